// Package sheet reads tables and their numbers as spreadsheets, databases and people write them.
package sheet

import (
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/consbench/consbench/bench/support/lists"
)

// Cell is one field of a table.
type Cell struct {
	Text         string
	Line, Column int // in the file, from 1
}

// Error is a mistake at a position in a file. Its message begins with the line and the column.
type Error struct {
	at   Cell
	text string
}

func (e *Error) Error() string { return fmt.Sprintf("%d:%d: %s", e.at.Line, e.at.Column, e.text) }

// Errorf returns an [Error] at c.
func (c Cell) Errorf(format string, args ...any) error {
	return &Error{c, fmt.Sprintf(format, args...)}
}

// start is the position of errors about a table as a whole.
var start = Cell{Line: 1, Column: 1}

// MaxCells limits the cells of any table, including the empty ones. Each takes about 100 bytes while it is read.
const MaxCells = 4_000_000

// Table holds the cells of a file. All rows are of one length, and none is empty.
type Table struct {
	Rows      [][]Cell
	Separator rune
	Comment   []string // the cells of the comment right above the first row
	More      bool     // the file has further tables
}

// Filled returns the number of cells in a row that are not empty.
func Filled(row []Cell) int {
	return lists.Count(row, func(c Cell) bool { return c.Text != "" })
}

// Header returns the index of the row that names the columns, or -1 if there is none. first is the index of the
// first row of data. The rows above the header are titles.
func (t *Table) Header(first int) int {
	at, most := -1, 1
	for i, row := range t.Rows[:first] {
		if n := lists.Count(row, func(c Cell) bool { return !Missing(c.Text) }); n > most {
			at, most = i, n
		}
	}
	return at
}

// noTable lists the signatures of unsupported file formats, each with advice for converting it.
var noTable = []struct{ magic, what string }{
	{"PK\x03\x04", "this is a workbook; save it as CSV"}, // .xlsx, .ods, .numbers
	{"\xd0\xcf\x11\xe0", "this is a workbook; save it as CSV"},
	{"\x93NUMPY", "this is a NumPy array; save it with numpy.savetxt"},
	{"\x1f\x8b", "this file is compressed; unpack it"},
	{"%PDF", "this is a PDF; copy the table into a spreadsheet and save it as CSV"},
	{"<", "this is a web page; copy the table into a spreadsheet and save it as CSV"},
	{"[", "arrays are not supported; write one line per row, with commas and without brackets"},
	{`\begin`, "LaTeX is not supported; replace & with commas and remove the commands"},
}

// rule matches a horizontal rule in Markdown, database and reStructuredText tables.
var rule = regexp.MustCompile(`^[-+|:=\s]*[-=]{2}[-+|:=\s]*$`)

// Split splits UTF-8 text into cells. It detects the separator, unless the text begins with a line such
// as "sep=;", which some spreadsheets write. Errors begin with a line and a column. A table with more than
// maxCells cells is refused, and limit says what that means to the user, as in "100 regions".
func Split(data []byte, maxCells int, limit string) (*Table, error) {
	for _, f := range noTable {
		if bytes.HasPrefix(bytes.TrimSpace(data), []byte(f.magic)) {
			return nil, start.Errorf("%s", f.what)
		}
	}
	lines := strings.SplitAfter(string(data), "\n")
	t, comment := &Table{}, ""
	t.firstOfPage(lines)
	for i, line := range lines {
		switch line = strings.TrimSpace(line); {
		case line == "" || rule.MatchString(line):
		case strings.HasPrefix(line, "#"):
			comment = strings.TrimLeft(line, "# ")
		case strings.HasPrefix(line, "sep=") && len(line) == len("sep=;"):
			t.Separator, lines[i] = rune(line[4]), "\n"
		default:
			if t.Separator == 0 {
				t.Separator = separator(lines[i:])
			}
			if cells := countCells(data, t.Separator); cells > MaxCells {
				return nil, start.Errorf("the table is too large (about %d cells); the limit is %s", cells, limit)
			}
			if comment != "" {
				t.Comment, _ = reader(comment, separator([]string{comment})).Read()
			}
			return t, t.read(lines, maxCells, limit)
		}
	}
	return t, nil
}

// countCells estimates the size of a table without allocating its cells.
func countCells(data []byte, separator rune) (cells int) {
	if separator != ' ' {
		return bytes.Count(data, []byte(string(separator))) + bytes.Count(data, []byte("\n"))
	}
	for range bytes.FieldsSeq(data) {
		cells++
	}
	return cells
}

// firstOfPage blanks every line except the first Markdown table and the line above it, if there is
// such a table. A page can have other text and further tables.
func (t *Table) firstOfPage(lines []string) {
	inTable := func(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "|") }
	from := slices.IndexFunc(lines, inTable)
	if from < 0 {
		return
	}
	t.Separator = '|'
	if first := strings.TrimSpace(lines[from]); strings.HasPrefix(first, "||") && strings.HasSuffix(first, "||") { // a heading of Jira
		for i, line := range lines {
			lines[i] = strings.ReplaceAll(line, "||", " |")
		}
	}
	title := from - 1
	for title > 0 && strings.TrimSpace(lines[title]) == "" {
		title--
	}
	within := true
	for i, line := range lines {
		if within && i >= from {
			within = inTable(line) || rule.MatchString(strings.TrimSpace(line))
		}
		if !within && inTable(line) {
			t.More = true
		}
		isPreamble := i < from && i != title
		if isPreamble || !within {
			lines[i] = "\n"
		}
	}
}

func reader(s string, separator rune) *csv.Reader {
	in := csv.NewReader(strings.NewReader(s))
	in.Comma, in.Comment, in.FieldsPerRecord = separator, '#', -1
	in.LazyQuotes = separator == '|' // in which quotes mean nothing
	return in
}

// separator returns the separator that occurs in the most lines. A space is the fallback, because
// names can also contain spaces.
func separator(lines []string) rune {
	rows := lists.Filter(lists.Map(lines, strings.TrimSpace), func(line string) bool {
		return line != "" && line[0] != '#' && !rule.MatchString(line)
	})
	count := func(c rune) int {
		return lists.Count(rows, func(row string) bool { return strings.ContainsRune(row, c) })
	}
	best := slices.MaxFunc([]rune("|;\t,"), func(a, b rune) int { return count(a) - count(b) })
	if len(rows) == 0 || 2*count(best) < len(rows) {
		return ' '
	}
	return best
}

func (t *Table) read(lines []string, maxCells int, limit string) error {
	for i, line := range lines {
		if rule.MatchString(strings.TrimSpace(line)) {
			lines[i] = "\n"
		}
	}
	in := reader(strings.Join(lines, ""), t.Separator)
	width, left := 0, -1 // of what is filled
	for {
		fields, err := in.Read()
		if err == io.EOF {
			break
		}
		if e, ok := errors.AsType[*csv.ParseError](err); ok {
			return Cell{Line: e.Line, Column: e.Column}.Errorf("%v", e.Err)
		}
		row := make([]Cell, 0, min(width, len(fields)))
		filled := 0
		for i, field := range fields {
			field = strings.Trim(strings.TrimSpace(field), "*`") // the bold and the code of Markdown
			if field == "" && t.Separator == ' ' {
				continue // columns that are aligned
			}
			c := Cell{Text: field}
			c.Line, c.Column = in.FieldPos(i)
			if !utf8.ValidString(field) {
				return c.Errorf("%q is not UTF-8: save the file as \"CSV UTF-8\"", field)
			}
			row = append(row, c)
			if field != "" {
				filled = len(row)
				if left < 0 || len(row)-1 < left {
					left = len(row) - 1
				}
			}
		}
		if filled == 0 || strings.HasPrefix(row[0].Text, "#") { // behind blanks or a quote
			continue
		}
		width = max(width, filled)
		t.Rows = append(t.Rows, row)
	}
	if len(t.Rows)*width > maxCells {
		return start.Errorf("the table is too large (%d rows of up to %d cells); the limit is %s", len(t.Rows), width, limit)
	}
	for i, row := range t.Rows {
		for last := row[len(row)-1]; len(row) < width; {
			row = append(row, Cell{Line: last.Line, Column: last.Column})
		}
		t.Rows[i] = row[left:width]
	}
	return nil
}
