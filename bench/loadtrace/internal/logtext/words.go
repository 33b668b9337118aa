package logtext

import (
	"regexp"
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
