package logtext

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

const number = `(?P<value>\d(?:[\d.,]*\d)?[kKM]?(?:/[a-z]+)?)`

// namedNumbers match "tps: 200" and "200 tps". The first has priority, because both match in "thds: 8 tps: 200".
var namedNumbers = []*regexp.Regexp{
	regexp.MustCompile(`(?P<name>[A-Za-z][\w/.-]*)"? ?[:=] *(?:\.{2,} )?"?` + number),
	regexp.MustCompile(number + ` (?:current )?(?P<name>[A-Za-z][\w/]*)(?:$|[,;.)\]"]| +\D)`),
}

// A Series holds the numbers that lines give one name, and the times of those lines.
type Series struct {
	Name          string
	Times, Values []sheet.Cell
}

// Series returns the numbers that at least half of the lines of some times name. If most times are followed by lines
// without one, those belong to the same report. Of the numbers with one name in a report, it takes the first.
func (l *Log) Series(times []sheet.Cell) []*Series {
	const longestReport = 50 // lines
	adjacent := 0
	for i := 1; i < len(l.Sample); i++ {
		if l.Sample[i].Line == l.Sample[i-1].Line+1 {
			adjacent++
		}
	}
	withNextLines := 2*adjacent < len(l.Sample)-1
	var all []*Series
	byName := map[string]*Series{}
	for i, at := range times {
		last := at.Line
		if withNextLines {
			last = min(at.Line+longestReport, len(l.lines))
		}
		if i+1 < len(times) {
			last = min(last, times[i+1].Line-1)
		}
		report := strings.Join(l.lines[at.Line-1:last], "\n")
		for _, pattern := range namedNumbers {
			for _, match := range pattern.FindAllStringSubmatch(report, -1) {
				name, value := match[pattern.SubexpIndex("name")], at
				value.Text = match[pattern.SubexpIndex("value")]
				if s := byName[name]; s == nil {
					byName[name] = &Series{name, []sheet.Cell{at}, []sheet.Cell{value}}
					all = append(all, byName[name])
				} else if s.Times[len(s.Times)-1] != at {
					s.Times, s.Values = append(s.Times, at), append(s.Values, value)
				}
			}
		}
	}
	return lists.Filter(all, func(s *Series) bool { return 2*len(s.Times) >= len(times) })
}

// A Kind is a word that tells some lines from the others.
type Kind struct {
	Pattern string // a word, or a regular expression for the methods of HTTP
	Lines   int
}

var (
	methods       = strings.Fields("GET HEAD POST PUT PATCH DELETE OPTIONS")
	anyMethod     = "(" + strings.Join(methods, "|") + ")"
	calendarWords = strings.Fields("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun AM PM")
)

// Kinds returns the words by which the lines of some cells first differ, starting with the most common one. It returns
// nil if the lines are alike, or if they differ only in rare words such as identifiers.
func (f *File) Kinds(cells []sheet.Cell) (kinds []Kind) {
	var words []string
	counts, listed := map[string]int{}, map[string]bool{}
	for _, c := range cells {
		words = appendWords(words[:0], f.lines[c.Line-1])
		for _, word := range words {
			counts[word]++
		}
	}
	for _, c := range cells {
		words = appendWords(words[:0], f.lines[c.Line-1])
		for _, word := range words {
			if counts[word] < len(cells) && !listed[word] {
				kinds, listed[word] = append(kinds, Kind{word, counts[word]}), true
			}
			if !nearlyAll(counts[word], len(cells)) { // The later words only describe this kind.
				break
			}
		}
	}
	slices.SortStableFunc(kinds, func(a, b Kind) int { return cmp.Compare(b.Lines, a.Lines) })
	most := lists.MaxOf(kinds, func(k Kind) int { return k.Lines })
	if most < 2 || nearlyAll(len(cells)-most, len(cells)) {
		return nil
	}
	return kinds
}

// appendWords appends the first different words of a line. Numbers, paths, addresses and dates are not words. The
// methods of HTTP count as one word. What follows it only describes the request, except in JSON, whose fields have no order.
func appendWords(words []string, line string) []string {
	const mostWords = 40
	isLetter := func(r rune) bool { return unicode.IsLetter(r) || r == '_' }
	endsField := func(r rune) bool { return !isLetter(r) && !unicode.IsDigit(r) && r != '/' && r != '.' && r != '-' }
	for field := range strings.FieldsFuncSeq(line, endsField) {
		isWord := len(field) > 1 && strings.TrimLeftFunc(field, isLetter) == ""
		switch {
		case strings.HasPrefix(field, "Mozilla/"): // The names of browsers follow.
			return words
		case !isWord || slices.Contains(words, field) || slices.Contains(calendarWords, field):
		case slices.Contains(methods, field):
			if !slices.Contains(words, anyMethod) {
				words = append(words, anyMethod)
			}
			if !strings.HasPrefix(line, "{") {
				return words
			}
		case len(words) >= mostWords:
			return words
		default:
			words = append(words, field)
		}
	}
	return words
}
