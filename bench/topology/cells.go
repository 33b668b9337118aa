package topology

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
	"github.com/consbench/consbench/bench/support/textfile"
)

// cell is one field of a table.
type cell struct {
	text         string
	line, column int // in the file, from 1
}

func (c cell) wrong(format string, args ...any) error {
	return fmt.Errorf("%d:%d: %s", c.line, c.column, fmt.Sprintf(format, args...))
}

// maxCells is enough for all pairs of regions with a few columns more.
const maxCells = 16 * MaxRegions * MaxRegions

// table is the cells of a file. All rows are of one length, and none is empty.
type table struct {
	rows      [][]cell
	separator rune
	comment   []string // the cells of the comment right above the first row
	more      bool     // the file has further tables
}

// noTable lists the signatures of unsupported file formats, each with advice for converting it.
var noTable = []struct{ magic, what string }{
	{"PK\x03\x04", "this is a workbook; save it as CSV"}, // .xlsx, .ods, .numbers
	{"\xd0\xcf\x11\xe0", "this is a workbook; save it as CSV"},
	{"\x93NUMPY", "this is a NumPy array; save it with numpy.savetxt"},
	{"\x1f\x8b", "this file is compressed; unpack it"},
	{"%PDF", "this is a PDF; copy the table into a spreadsheet and save it as CSV"},
	{"<", "this is a web page; copy the table into a spreadsheet and save it as CSV"},
	{"{", "JSON is not supported; " + asPairs},
	{"[", "arrays are not supported; write one line per row, with commas and without brackets"},
	{`\begin`, "LaTeX is not supported; replace & with commas and remove the commands"},
}

const asPairs = "write the header from,to,ms and then one line for each pair of regions"

// nested matches YAML structure: keys or a list under a key, or inline lists and maps.
var nested = regexp.MustCompile(`(?m)^[^\s#|,;][^|,;\t\n]*:[ \t\r]*\n[ \t]*(- |[^|,;\t\n]+:[ \t])|^- +[\w-]+:[ \t]|^[\w.-]+:[ \t]*[\[{]`)

// rule matches a horizontal rule in Markdown, database and reStructuredText tables.
var rule = regexp.MustCompile(`^[-+|:=\s]*[-=]{2}[-+|:=\s]*$`)

// cells splits a file into cells. It detects the separator, unless the file begins with a line such
// as "sep=;", which some spreadsheets write.
func cells(data []byte) (*table, error) {
	data = textfile.Decode(data)
	for _, f := range noTable {
		if bytes.HasPrefix(bytes.TrimSpace(data), []byte(f.magic)) {
			return nil, fmt.Errorf("1:1: %s", f.what)
		}
	}
	if at := nested.FindIndex(data); at != nil {
		return nil, fmt.Errorf("%d:1: YAML is not supported; %s", 1+bytes.Count(data[:at[0]], []byte("\n")), asPairs)
	}
	lines := strings.SplitAfter(string(data), "\n")
	t, comment := &table{}, ""
	t.firstOfPage(lines)
	for i, line := range lines {
		switch line = strings.TrimSpace(line); {
		case line == "" || rule.MatchString(line):
		case strings.HasPrefix(line, "#"):
			comment = strings.TrimLeft(line, "# ")
		case strings.HasPrefix(line, "sep=") && len(line) == len("sep=;"):
			t.separator, lines[i] = rune(line[4]), "\n"
		default:
			if t.separator == 0 {
				t.separator = separator(lines[i:])
			}
			if comment != "" {
				t.comment, _ = reader(comment, separator([]string{comment})).Read()
			}
			return t, t.read(lines)
		}
	}
	return t, nil
}

// firstOfPage blanks every line except the first Markdown table and the line above it, if there is
// such a table. A page can have other text and further tables.
func (t *table) firstOfPage(lines []string) {
	inTable := func(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), "|") }
	from := slices.IndexFunc(lines, inTable)
	if from < 0 {
		return
	}
	t.separator = '|'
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
			t.more = true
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

func (t *table) read(lines []string) error {
	for i, line := range lines {
		if rule.MatchString(strings.TrimSpace(line)) {
			lines[i] = "\n"
		}
	}
	in := reader(strings.Join(lines, ""), t.separator)
	width, left := 0, -1 // of what is filled
	for {
		fields, err := in.Read()
		if err == io.EOF {
			break
		}
		if e := (*csv.ParseError)(nil); errors.As(err, &e) {
			return fmt.Errorf("%d:%d: %w", e.Line, e.Column, e.Err)
		}
		var row []cell
		filled := 0
		for i, field := range fields {
			field = strings.Trim(strings.TrimSpace(field), "*`") // the bold and the code of Markdown
			if field == "" && t.separator == ' ' {
				continue // columns that are aligned
			}
			c := cell{text: field}
			c.line, c.column = in.FieldPos(i)
			if !utf8.ValidString(field) {
				return c.wrong("%q is not UTF-8: save the file as \"CSV UTF-8\"", field)
			}
			row = append(row, c)
			if field != "" {
				filled = len(row)
				if left < 0 || len(row)-1 < left {
					left = len(row) - 1
				}
			}
		}
		if filled == 0 || strings.HasPrefix(row[0].text, "#") { // behind blanks or a quote
			continue
		}
		width = max(width, filled)
		t.rows = append(t.rows, row)
	}
	if len(t.rows)*width > maxCells {
		return fmt.Errorf("1:1: the table is too large (%d rows of up to %d cells); the limit is %d regions", len(t.rows), width, MaxRegions)
	}
	for i, row := range t.rows {
		for last := row[len(row)-1]; len(row) < width; {
			row = append(row, cell{line: last.line, column: last.column})
		}
		t.rows[i] = row[left:width]
	}
	return nil
}
