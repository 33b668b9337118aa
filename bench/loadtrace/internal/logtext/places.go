package logtext

import (
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

const (
	month = `[ADFJMNOS][aceopu][bcglnprtvy]` // A list of the names would slow down the search.
	date  = `\d{1,4}[-/](?:\d\d?|[A-Za-z]{3})[-/]\d{1,4}|\d{2,4}\.\d\d\.\d{2,4}|` +
		`\d\d? ` + month + ` \d{4}|` + month + ` +\d\d?(?:,? \d{4})?|` +
		`(?:20[1-3]\d|[IWEF])` + monthAndDay // as in 20260314 and klog's I0314
	shortDate   = `[1-3]\d` + monthAndDay // as in 260314
	monthAndDay = `(?:0[1-9]|1[0-2])[0-3]\d`

	compact  = `20\d{6}T\d{6}(?:\.\d+)?(?:Z|[+-]\d{4})?`
	clock    = `\d\d?:\d\d:\d\d(?:[.,]\d+|:\d{3}\b)?(?: (?:[AP]M|[ap]m)\b)?(?:Z| ?[+-]\d\d:?\d\d)?`
	unixTime = `[12]\d{9}(?:\d{3}){0,3}(?:\.\d+)?\b`
)

var (
	// The groups of these three forms are the time, and the text between its date and its time of day.
	pointInTime = pointWith(date + `|` + shortDate)
	uptime      = regexp.MustCompile(`\[ *(\d+\.\d{6})()\]`) // as Linux and systemd write it
	elapsedTime = regexp.MustCompile(`\b(\d+(?:\.\d+)?() ?(?:s|secs?))\b`)

	pointWithoutShortDate = pointWith(date)

	accessTime = regexp.MustCompile(`^\d\d/\pL{3}/\d{4}:`)

	// lead matches the end of the text before a time: a key of JSON or logfmt, or else one character.
	lead = regexp.MustCompile(`("[\w$@.-]+": ?"?|\w+="?|[[:ascii:]])$`)
)

// pointWith returns the form of the points in time that may begin with some dates.
func pointWith(dates string) *regexp.Regexp {
	return regexp.MustCompile(`\b((?:(?:` + dates + `)([T:_,;@\s-]{1,3}))?` + clock + `|` + compact + `|` + unixTime + `)`)
}

// A Place is where lines have a time, such as after the second tab that precedes one.
type Place struct {
	pattern *regexp.Regexp // matches a time with its lead
	index   int            // among the matches in a line
	format  format
}

// format tells apart the ways in which the parts of one program write their times.
type format struct{ hasDate, hasT, hasZone bool }

// formatOf returns the format of a time that one of the three forms has matched in a line.
func formatOf(line string, match []int) format {
	_, afterHour, _ := strings.Cut(line[match[2]:match[3]], ":")
	hasDate := match[4] < match[5]
	return format{hasDate: hasDate, hasT: hasDate && line[match[4]] == 'T', hasZone: strings.ContainsAny(afterHour, "Z+-")}
}

// placesOf returns the place at which most lines have a time of some form, and those that are nearly as common.
func placesOf(form *regexp.Regexp, lines []sheet.Cell) (places []Place) {
	const (
		timesToTry  = 8 // in each line
		longestLead = 40
	)
	type occurrence struct {
		lead   string
		index  int
		format format
	}
	var all []occurrence
	for _, line := range lines {
		earlier := map[string]int{}
		for _, match := range form.FindAllStringSubmatchIndex(line.Text, timesToTry) {
			pattern := "^"
			if start := match[0]; start > 0 {
				pattern = regexp.QuoteMeta(lead.FindString(line.Text[max(0, start-longestLead):start]))
			}
			all = append(all, occurrence{pattern, earlier[pattern], formatOf(line.Text, match)})
			earlier[pattern]++
			if dateEnd, clockStart := match[4], match[5]; dateEnd < clockStart {
				// A pattern with this lead also finds the time of day that follows the date.
				if inner := line.Text[clockStart-1 : clockStart]; inner != pattern {
					earlier[inner]++
				}
			}
		}
	}
	groups := lists.GroupBy(all, func(o occurrence) occurrence { return o })
	most := lists.MaxOf(groups, func(g lists.Group[occurrence, occurrence]) int { return len(g.Values) })
	for _, g := range groups {
		if nearlyAll(len(g.Values), most) {
			places = append(places, Place{regexp.MustCompile(g.Key.lead + form.String()), g.Key.index, g.Key.format})
		}
	}
	return places
}

func nearlyAll(some, all int) bool { return 10*some >= 9*all }

// find returns the indexes of the match and its groups in a line, or nil.
func (p Place) find(line string) (match []int) {
	if p.index == 0 {
		match = p.pattern.FindStringSubmatchIndex(line)
	} else if matches := p.pattern.FindAllStringSubmatchIndex(line, p.index+1); len(matches) > p.index {
		match = matches[p.index]
	}
	if match == nil || formatOf(line, match) != p.format {
		return nil
	}
	return match
}

// Times returns the times that some lines have at p, and the lines that have none.
func (p Place) Times(lines []sheet.Cell) (times, without []sheet.Cell) {
	times = make([]sheet.Cell, 0, len(lines))
	for _, line := range lines {
		match := p.find(line.Text)
		if match == nil {
			without = append(without, line)
			continue
		}
		start, end, dateEnd, clockStart := match[2], match[3], match[4], match[5]
		text := line.Text[start:end]
		if dateEnd < clockStart && !isUsualJoin(line.Text[start:dateEnd], line.Text[dateEnd:clockStart]) {
			text = line.Text[start:dateEnd] + " " + line.Text[clockStart:end]
		}
		if comma := strings.LastIndexByte(text, ','); comma > strings.LastIndexByte(text, ':') {
			if strings.HasPrefix(line.Text[end:], ",") { // The digits are the next field, and not a fraction.
				text = text[:comma]
			}
		}
		times = append(times, sheet.Cell{Text: PlainTime(text), Line: line.Line, Column: start + 1})
	}
	return times, without
}

// isUsualJoin reports whether the text after a date is a space, or that of ISO 8601 or the common log format.
func isUsualJoin(date, join string) bool {
	isISO := join == "T" && len(date) == len("2006-01-02") && date[4] == '-'
	isOfAccessLog := join == ":" && len(date) == len("02/Jan/2006") && date[2] == '/'
	return join == " " || isISO || isOfAccessLog
}

// WithEarlierTimes gives each line without a time that of the nearest earlier line with one at p, selected or not.
// It returns all times in the order of their lines, and the lines that precede the first time.
func (f *File) WithEarlierTimes(p Place, times, without []sheet.Cell) (all, left []sheet.Cell) {
	latest, searched := "", 0
	for _, line := range without {
		for n := line.Line - 1; n > searched; n-- {
			if found, _ := p.Times([]sheet.Cell{{Text: f.lines[n-1]}}); len(found) > 0 {
				latest = found[0].Text
				break
			}
		}
		searched = line.Line
		if latest == "" {
			left = append(left, line)
		} else {
			times = append(times, sheet.Cell{Text: latest, Line: line.Line, Column: 1})
		}
	}
	slices.SortFunc(times, func(a, b sheet.Cell) int { return a.Line - b.Line })
	return times, left
}
