package logtext

import (
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

const (
	method  = `(GET|HEAD|POST|PUT|PATCH|DELETE|OPTIONS)`
	outcome = `([\s",;|:=][1-5]\d\d($|[\s",;|)}])|\d ?ms\b)` // a status or a duration
)

var (
	// answeredRequest matches a line with a method of HTTP and an outcome, which a server logs once for each request.
	answeredRequest = regexp.MustCompile(`\b` + method + `\b.*` + outcome + `|` + outcome + `.*"` + method + ` `)
	// token matches an arrow, or a word, number, path or address.
	token = regexp.MustCompile(`[\pL\w/.-]*[\pL\w/]|<-+|-+>`)
	// detail matches the tokens that differ between lines of one kind.
	detail = regexp.MustCompile(`[\d/]|^` + method + `$`)
)

// UnlikeLines returns the numbers of two lines of some cells that have different words, or nil if the lines are alike
// or nearly all are answered requests of HTTP. Of a long file, it compares a few blocks of lines.
func (f *File) UnlikeLines(cells []sheet.Cell) []int {
	const blockLines, mostBlocks = 400, 5
	const linesPerOther = 50 // An access log has a few malformed requests.
	var sample []sheet.Cell
	for start := 0; start < len(cells); start += max(blockLines, len(cells)/mostBlocks+1) {
		sample = append(sample, cells[start:min(len(cells), start+blockLines)]...)
	}
	textOf := func(c sheet.Cell) string { return f.lines[c.Line-1][:min(len(f.lines[c.Line-1]), sampledBytes)] }
	others := lists.Count(sample, func(c sheet.Cell) bool { return !answeredRequest.MatchString(textOf(c)) })
	if linesPerOther*others <= len(sample) {
		return nil
	}
	words := wordsOf(textOf(sample[0]))
	other := lists.Find(sample, func(c sheet.Cell) bool { return !slices.Equal(wordsOf(textOf(c)), words) })
	if other == nil {
		return nil
	}
	return []int{sample[0].Line, other.Line}
}

var calendarWords = strings.Fields("Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun " +
	"January February March April June July August September October November December " +
	"Monday Tuesday Wednesday Thursday Friday Saturday Sunday AM PM am pm")

// wordsOf returns the parts of a line that are no numbers, paths, dates or methods of HTTP.
func wordsOf(line string) []string {
	isDetail := func(text string) bool { return detail.MatchString(text) || slices.Contains(calendarWords, text) }
	return slices.DeleteFunc(token.FindAllString(line, -1), isDetail)
}
