// Package logtext finds the times and the named numbers in the lines of a log, without knowing its format.
// Like package sheet for tables, it returns cells of text, and leaves their meaning to its caller.
package logtext

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

// File holds the lines of a text.
type File struct {
	lines []string
	match *regexp.Regexp
}

// colourCode matches the escape sequences with which programs colour their logs.
var colourCode = regexp.MustCompile(`\x1b\[[\d;]*m`)

// Split splits text into plain lines, of which match selects some. The empty pattern selects all of them.
func Split(text string, match *regexp.Regexp) *File {
	text = strings.ReplaceAll(text, "\u00a0", " ")
	if strings.Contains(text, "\x1b") {
		text = colourCode.ReplaceAllString(text, "")
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = strings.TrimSuffix(line, "\r")
	}
	return &File{lines, match}
}

// IsFiltered reports whether a pattern selects the lines of f.
func (f *File) IsFiltered() bool { return f.match.String() != "" }

// Selects reports whether the line with a number, from 1, is selected.
func (f *File) Selects(line int) bool { return !f.IsFiltered() || f.match.MatchString(f.lines[line-1]) }

// SelectsAny reports whether f has a selected line.
func (f *File) SelectsAny() bool { return slices.ContainsFunc(f.lines, f.match.MatchString) }

// SelectsOnlyBlanks reports whether a pattern selects no line with any text.
func (f *File) SelectsOnlyBlanks() bool {
	isSelectedText := func(line string) bool { return f.mayBeEntry(line) && f.match.MatchString(line) }
	return f.IsFiltered() && !slices.ContainsFunc(f.lines, isSelectedText)
}

// mayBeEntry reports whether a line has text. A comment counts only if a pattern can select it.
func (f *File) mayBeEntry(line string) bool {
	text := strings.TrimSpace(line)
	return text != "" && (text[0] != '#' || f.IsFiltered())
}

// entries returns the selected lines that may be entries.
func (f *File) entries() []sheet.Cell {
	entries := make([]sheet.Cell, 0, len(f.lines))
	for i, line := range f.lines {
		if f.mayBeEntry(line) && f.Selects(i+1) {
			entries = append(entries, sheet.Cell{Text: line, Line: i + 1, Column: 1})
		}
	}
	return entries
}

// Log is a file whose lines have a time at the same place.
type Log struct {
	*File
	Entries []sheet.Cell // the selected lines, of which some may have no time
	Sample  []sheet.Cell // some lines that have a time at all places
	Places  []Place      // in the order in which the lines have them
	Elapsed bool         // the times are seconds since a start, and could also be latencies

	IsAccessLog bool // the only place has the times of the common log format, which are those of requests

	DateWarning string // says how numbers that may or may not be dates were read, if there are any
}

// figure matches a number with the marks that monitoring tools add, as in 41.0k, 0.4%, *0 and 2|0.
var figure = regexp.MustCompile(`^\*?\d[\d.,|]*[\pL%]?$`)

// HasOnlyFigures reports whether most lines of l have little but numbers beside their times.
func (l *Log) HasOnlyFigures() bool {
	return mostly(l.Sample, func(line string) bool {
		fields := strings.Fields(pointInTime.ReplaceAllString(line, ""))
		return 4*lists.Count(fields, figure.MatchString) > 3*len(fields)
	})
}

const (
	sampledLines  = 200
	sampledBytes  = 2000 // of each line
	enoughLines   = 5    // The title of a table may have a few times.
	enoughReports = 3    // Lines with elapsed times count only if they name a rate, and a long summary may follow them.
)

// Log returns f as a log, or nil if its lines have no times or are the rows of a table.
func (f *File) Log() *Log {
	entries := f.entries()
	start := max(0, len(entries)-sampledLines) / 2 // The middle is far from banners and summaries.
	sample := slices.Clone(entries[start:min(len(entries), start+sampledLines)])
	for _, line := range lists.Pointers(sample) {
		line.Text = line.Text[:min(len(line.Text), sampledBytes)]
	}
	l := f.logWith(entries, sample, false)
	if l != nil && (!f.IsFiltered() || 2*len(l.Sample) > len(sample)) {
		return l
	}
	hasTime := func(line sheet.Cell) bool { return pointInTime.MatchString(line.Text) }
	if mostHaveTimes := 4*lists.Count(sample, hasTime) > 3*len(sample); mostHaveTimes {
		return l
	}
	if timed := f.firstTimedLines(); timed != nil { // Few lines have a time, or few selected ones.
		return cmp.Or(f.logWith(entries, timed, true), l)
	}
	return l
}

// mayHaveTime reports whether a line has a point in time. Unless lines are selected, it spares long tables of numbers
// the search, and ignores comments.
func (f *File) mayHaveTime(line string) bool {
	isCandidate := f.IsFiltered() || strings.Contains(line, ":")
	return isCandidate && f.mayBeEntry(line) && pointInTime.MatchString(line)
}

// firstTimedLines returns a sample of the lines that have a time, selected or not, or nil if only a title has any.
func (f *File) firstTimedLines() (timed []sheet.Cell) {
	linesToTry := min(len(f.lines), 50_000)
	for i := 0; i < linesToTry && len(timed) < sampledLines; i++ {
		text := f.lines[i][:min(len(f.lines[i]), sampledBytes)]
		if f.mayHaveTime(text) {
			timed = append(timed, sheet.Cell{Text: text, Line: i + 1, Column: 1})
		}
	}
	if len(timed) < enoughLines || (len(timed) < sampledLines && 2*timed[len(timed)-1].Line < linesToTry) {
		return nil
	}
	return timed
}

// logWith returns the log whose times are where some sampled lines have them, or nil. areFew says that most other
// lines have no time, which is not so in a table.
func (f *File) logWith(entries, sample []sheet.Cell, areFew bool) *Log {
	point, dateWarning := f.formOfPoints(sample)
	for _, form := range []*regexp.Regexp{point, uptime, elapsedTime} {
		l := &Log{File: f, Entries: entries, Sample: sample, Elapsed: form == elapsedTime, DateWarning: dateWarning}
		for _, p := range placesOf(form, sample) {
			timed := lists.Filter(l.Sample, func(line sheet.Cell) bool { return p.find(line.Text) != nil })
			if l.Places == nil || nearlyAll(len(timed), len(l.Sample)) { // Otherwise it belongs to other lines.
				l.Places, l.Sample = append(l.Places, p), timed
			}
		}
		needed := enoughLines
		if l.Elapsed {
			needed = enoughReports
		}
		if l.Places == nil || (len(l.Sample) < needed && 2*len(l.Sample) <= len(sample)) {
			continue
		}
		isOfRequests := func(p Place) bool {
			times, _ := p.Times(l.Sample[:1])
			return accessTime.MatchString(times[0].Text)
		}
		if access := lists.Find(l.Places, isOfRequests); access != nil {
			l.Places, l.IsAccessLog = []Place{*access}, true
		}
		hasHeader := !l.Elapsed && l.hasHeader() // Such lines are a log only if they name a rate, whatever precedes them.
		if hasHeader || (!l.IsAccessLog && !areFew && mostly(l.Sample, isRowOfTable)) {
			return nil
		}
		return l
	}
	return nil
}

// mostly reports whether at least half of some lines match.
func mostly(lines []sheet.Cell, match func(line string) bool) bool {
	return 2*lists.Count(lines, func(line sheet.Cell) bool { return match(line.Text) }) >= len(lines)
}

// withinCell matches text in which a comma is no separator: a quotation, or the milliseconds of Python and Log4j.
var withinCell = regexp.MustCompile(`"[^"]*"|:\d\d,\d{3}[ \]]`)

// hasHeader reports whether a line above the first time has as many separators as most lines with a time.
func (l *Log) hasHeader() bool {
	const linesToTry = 50
	for _, line := range l.lines[:min(len(l.lines), linesToTry)] {
		if l.Places[0].find(line) != nil {
			break
		}
		if strings.HasPrefix(line, "#") || strings.HasPrefix(line, "{") {
			continue
		}
		for _, separator := range []string{",", ";", "\t", "|"} {
			count := func(text string) int { return strings.Count(withinCell.ReplaceAllString(text, ""), separator) }
			separatesHeadings := count(strings.TrimRight(line, separator+" ")) > 0 // A semicolon may only end a statement.
			if n := count(line); separatesHeadings && mostly(l.Sample, func(row string) bool { return count(row) == n }) {
				return true
			}
		}
	}
	return false
}

// isRowOfTable reports whether a line has nothing but times, or has numbers and a few labels. Brackets and colons
// are the punctuation of a message.
func isRowOfTable(line string) bool {
	const mostLabels = 3
	rest := pointInTime.ReplaceAllString(strings.ReplaceAll(line, ",", ";"), ";")
	fields := strings.FieldsFunc(rest, func(r rune) bool { return strings.ContainsRune(" \t;|\"", r) })
	words := lists.Filter(fields, func(field string) bool {
		_, isNumber := sheet.SplitNumber(field)
		return !isNumber
	})
	text := strings.Join(words, " ")
	isMessage := len(words) > mostLabels || (text != "[ ]" && strings.Contains(text, "]")) || strings.Contains(text+" ", ": ")
	return len(fields) == 0 || (len(words) < len(fields) && !isMessage)
}
