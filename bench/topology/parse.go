package topology

import (
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/support/textfile"
)

// Parse reads a matrix or a list of region pairs. Errors about the contents begin with a line and a
// column, both counted from 1.
func Parse(r io.Reader) (*Matrix, error) {
	data, err := textfile.ReadAll(r, maxFile, "a topology file")
	if err != nil {
		return nil, fmt.Errorf("1:1: %w", err)
	}
	m, err := parseText(data)
	return m, textfile.WithEncodingAdvice(err, data)
}

// parseText is like [Parse] for the contents of a file.
func parseText(data []byte) (*Matrix, error) {
	t, err := cells(data)
	if err != nil {
		return nil, err
	}
	p := &parser{places: map[string]cell{}, times: times{unit: time.Millisecond, factor: 1}}
	if err := p.parse(t); err != nil {
		return nil, err
	}
	return p.matrix()
}

const noTimes = "no matrix found; write a header such as region,paris,tokyo and then one line of round-trip times per region, such as paris,0.5,220"

// parser puts the cells of a table into a matrix.
type parser struct {
	times
	regions []cell          // in order
	places  map[string]cell // of regions, by their names of one word
	entries []entry
	listed  bool     // as pairs, whose order means nothing
	left    []string // what was skipped
	notes   []string // what was skipped or inferred
}

// entry is a round trip from a region to another, by their names.
type entry struct{ from, to, rtt cell }

func (p *parser) note(format string, args ...any) {
	p.notes = append(p.notes, fmt.Sprintf(format, args...))
}

func (p *parser) parse(t *table) error {
	if len(t.Rows) == 0 {
		return fmt.Errorf("1:1: the file is empty; its first line must name the regions, as in region,paris,tokyo")
	}
	if t.More {
		p.note("only the first table is read")
	}
	header, body := t.header()
	for _, row := range t.Rows[:len(t.Rows)-len(body)] {
		if sheet.Filled(row) == 1 { // a title
			p.heading(row[slices.IndexFunc(row, func(c cell) bool { return c.Text != "" })].Text)
		}
	}
	if len(body) == 0 {
		return t.Rows[0][0].Errorf(noTimes)
	}
	header, body = withoutIndex(header, body)
	var err error
	if from, to := ends(header, body); from >= 0 {
		if named := t.fromComment(body, 0); header == nil && named != nil {
			if f, t := namedEnds(named); f >= 0 {
				header, from, to = named, f, t
			}
		}
		err = p.pairs(header, body, from, to)
	} else {
		err = p.square(t, header, body)
	}
	if err != nil {
		return err
	}
	all := lists.Map(p.entries, func(e entry) cell { return e.rtt })
	return p.marks(all, t.Separator)
}

// withoutIndex removes the numbers of the rows that pandas and R write without a heading before a column of names.
func withoutIndex(header []cell, body [][]cell) ([]cell, [][]cell) {
	if len(header) < 2 || header[0].Text != "" {
		return header, body
	}
	for _, row := range body {
		_, err := strconv.Atoi(row[0].Text)
		if isName := !sheet.Missing(row[1].Text) && !isTime(row[1].Text); err != nil || !isName {
			return header, body
		}
	}
	return header[1:], lists.Map(body, func(row []cell) []cell { return row[1:] })
}

// header finds the row that names the columns, nil if there is none, and the rows below it. Rows
// above it are titles.
func (t *table) header() (header []cell, body [][]cell) {
	first := slices.IndexFunc(t.Rows, func(row []cell) bool {
		return slices.ContainsFunc(row, func(c cell) bool { return isTime(c.Text) })
	})
	if first < 0 {
		first = len(t.Rows)
	}
	at := t.Header(first)
	if at < 0 && t.numbered(first) {
		at = first
	}
	if at < 0 {
		return nil, t.Rows[first:]
	}
	return t.Rows[at], t.Rows[at+1:]
}

// numbered reports whether a row names the regions by numbers, and the rows below begin with them.
func (t *table) numbered(at int) bool {
	if at+1 >= len(t.Rows) || len(t.Rows[at]) < 2 || isTime(t.Rows[at][0].Text) {
		return false
	}
	first, err := strconv.Atoi(t.Rows[at][1].Text)
	for i, c := range t.Rows[at][1:] {
		n, e := strconv.Atoi(c.Text)
		row := at + 1 + i
		rowNameDiffers := row < len(t.Rows) && t.Rows[row][0].Text != c.Text
		if err != nil || e != nil || rowNameDiffers {
			return false
		}
		if t.Rows[at][0].Text == "" && (first > 1 || n != first+i) {
			return false // a matrix without names and without times on its diagonal may look like that
		}
	}
	return true
}

// square reads a table with a row and a column for each region.
func (p *parser) square(t *table, header []cell, body [][]cell) error {
	if header != nil {
		header, body = p.columns(header, body)
	}
	named := len(header) > 1 && isTime(header[1].Text) // by numbers
	for _, row := range body {
		named = named || !sheet.Missing(row[0].Text) && !isTime(row[0].Text)
	}
	if !named && header != nil && len(body) == len(header)-1 && !slices.ContainsFunc(body, func(row []cell) bool { return row[0].Text != "" }) {
		header = header[1:] // the column of names is empty: the rows are in the order of the columns
		for i, row := range body {
			body[i] = row[1:]
		}
	}
	from := 0 // the first column of times
	if named {
		from = 1
	}
	if header == nil {
		header = t.fromComment(body, from)
		if header != nil {
			p.note("column names are taken from the comment above the table")
		}
	}
	width := len(body[0])
	switch {
	case header == nil && width-from != len(body):
		return body[0][0].Errorf("found %d rows of %d times but no header; add one such as region,paris,tokyo", len(body), width-from)
	case header == nil && named:
		for _, row := range body {
			p.regions = append(p.regions, row[0])
		}
	case header == nil:
		for i, row := range body {
			p.regions = append(p.regions, cell{Text: strconv.Itoa(i + 1), Line: row[0].Line, Column: row[0].Column})
		}
		p.note("the regions have no names and are numbered 1 to %d", len(body))
	case named && header[width-1].Text == "" && slices.ContainsFunc(body, func(row []cell) bool { return row[0].Text == header[0].Text }):
		p.regions = header[:width-1] // R leaves out the corner
	default:
		p.regions = header[from:]
		if named {
			p.heading(header[0].Text)
		}
	}
	if len(p.regions) == 0 {
		return body[0][0].Errorf(noTimes)
	}
	if !named && len(body) != len(p.regions) {
		return body[0][0].Errorf("found %d unnamed rows for %d regions", len(body), len(p.regions))
	}
	for i, row := range body {
		name := row[0]
		if !named {
			name = p.regions[i]
		}
		for j, c := range row[from:] {
			p.entries = append(p.entries, entry{name, p.regions[j], c})
		}
	}
	return nil
}

// summary matches the heading of a row or column of aggregates.
var summary = regexp.MustCompile(`(?i)^(average|avg|mean|median|sum|total|min|max)$`)

// columns moves the column of row names to the front and drops columns that hold no times.
func (p *parser) columns(header []cell, body [][]cell) ([]cell, [][]cell) {
	rows := append([][]cell{header}, body...)
	if names := nameColumn(header, body); names > 0 {
		for i, row := range rows {
			rows[i] = slices.Concat(row[names:names+1], row[:names], row[names+1:])
		}
	}
	for j := len(header) - 1; j > 0; j-- {
		title := rows[0][j].Text
		if summary.MatchString(title) || !slices.ContainsFunc(rows[1:], func(row []cell) bool { return isTime(row[j].Text) || row[0].Text == title }) {
			if title != "" {
				p.left = append(p.left, "column "+title)
			}
			for i, row := range rows {
				rows[i] = slices.Concat(row[:j], row[j+1:])
			}
		}
	}
	return rows[0], rows[1:]
}

// nameColumn returns the first column in which every cell matches a column heading, or -1.
func nameColumn(header []cell, body [][]cell) int {
	for i := range header {
		other := func(row []cell) bool {
			return sheet.Missing(row[i].Text) || !slices.ContainsFunc(header, func(c cell) bool { return c.Text == row[i].Text })
		}
		if !slices.ContainsFunc(body, other) {
			return i
		}
	}
	return -1
}

// fromComment returns the column names from the comment above the table, where numpy.savetxt writes
// them.
func (t *table) fromComment(body [][]cell, from int) []cell {
	names := t.Comment
	if len(names) == len(body[0])-1 && from == 1 {
		names = slices.Insert(slices.Clone(names), 0, "")
	}
	if len(names) != len(body[0]) || from == 1 && !slices.Contains(names, body[0][0].Text) {
		return nil
	}
	return lists.Map(names, func(name string) cell {
		return cell{Text: strings.TrimSpace(name), Line: body[0][0].Line, Column: 1}
	})
}
