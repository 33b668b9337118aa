package logtext

import (
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

const number = `(?P<value>\d(?:[\d.,]*\d)?[kKM]?(?:/[a-z]+)?)`

// namedNumbers match "tps: 200", "200 tps" and "1000 in 00:00:05 = 200/s". The first has priority, because the
// second also matches in "thds: 8 tps: 200".
var namedNumbers = []*regexp.Regexp{
	regexp.MustCompile(`(?P<name>[A-Za-z][\w/.-]*)"? ?[:=] *(?:\.{2,} )?"?` + number),
	regexp.MustCompile(number + ` (?:current )?(?P<name>[A-Za-z][\w/]*)(?:$|[,;.)\]"]| +\D)`),
	regexp.MustCompile(`\d = +(?P<value>\d[\d.]*)(?P<name>/s)\b`),
}

// A Series holds the numbers that lines give one name, and the times of those lines.
type Series struct {
	Name          string
	Times, Values []sheet.Cell
}

// Series returns the numbers that at least half of the lines of some times name. If most times are followed by selected
// lines without one, those belong to the same report. Of a report's numbers with one name, it takes the first.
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
		report := strings.Join(lists.Filter(l.lines[at.Line-1:last], l.match.MatchString), "\n")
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

// anyMethod is the one word that stands for all methods of HTTP.
const anyMethod = "HTTP method"

var (
	methods       = strings.Fields("GET HEAD POST PUT PATCH DELETE OPTIONS")
	calendarWords = strings.Fields("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun AM PM")

	// token matches the name of a browser, an arrow, or a word, number, path or address.
	token = regexp.MustCompile(`Mozilla/[^"\t]*|[\pL\w/.-]*[\pL\w/]|<-+|-+>|[<>]+`)
)

// A word is a part of a line that is no number, path, date or name of a browser.
type word struct {
	text     string
	isDetail bool // It probably describes a request, as the name of a host or the status of a cache does.
}

// wordsOf returns the first different words of a line. After a method of HTTP, all are details but a word of prose
// that follows the path. That does not hold for JSON, whose fields have no order.
func wordsOf(line string) (words []word) {
	const mostTokens = 120
	method := mostTokens // the index of its token
	for i, at := range token.FindAllStringIndex(line, mostTokens) {
		text, before, after := line[at[0]:at[1]], line[:at[0]], line[at[1]:]
		standsAlone := strings.HasSuffix(before, " ") && (after == "" || after[0] == ' ')
		isProse := standsAlone && text == strings.ToLower(text)
		isDetail := i > method && (i != method+2 || !isProse)
		w := word{text, isDetail || strings.ContainsAny(text, ".-<>")}
		if slices.Contains(methods, text) {
			w.text = anyMethod
			if line[0] != '{' {
				method = min(method, i)
			}
		}
		isWord := len(text) > 1 && !strings.ContainsAny(text, "0123456789/")
		if strings.ContainsAny(text, "<>") {
			isWord = standsAlone
		}
		isNew := !slices.ContainsFunc(words, func(other word) bool { return other.text == w.text })
		if isWord && isNew && !slices.Contains(calendarWords, text) {
			words = append(words, w)
		}
	}
	return words
}
