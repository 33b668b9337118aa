package loadtrace

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/workload"
)

const tableAdvice = "write the header time,rate and then one line for each time, such as 0,1500"

// Limits that refuse a huge table before it is interpreted. They leave room for empty lines and for further columns.
const (
	maxLines = 3 * MaxRows
	maxCells = 8 * MaxRows
)

var (
	timeHeading = regexp.MustCompile(`(?i)^[_@]?(t|ts|time|timestamp|date|datetime|offset|elapsed|epoch|` +
		`seconds?|minutes?|hours?)($|[^\pL])`)
	summaryLabel = regexp.MustCompile(`(?i)^(average|avg|mean|median|sum|(grand )?total|min|max):?$`)
)

// column is one column of a table.
type column struct {
	heading sheet.Cell // its text is empty if the table has no header
	cells   []sheet.Cell
}

// parseTable reads a table with a column of times and a column of rates.
func parseTable(data []byte) (*Trace, error) {
	if bytes.Count(data, []byte("\n")) > maxLines {
		return nil, fileStart.Errorf("%v", errTooManyRows)
	}
	table, err := sheet.Split(data, maxCells, workload.Count(maxCells)+" cells")
	if err != nil {
		return nil, err
	}
	columns, title := dataColumns(table)
	times, rates, err := chooseColumns(columns)
	if err != nil {
		return nil, err
	}
	if len(times.cells) > MaxRows {
		return nil, times.cells[MaxRows].Errorf("%v", errTooManyRows)
	}
	anyValue := func(_, _ string) bool { return true }
	decimal, err := sheet.DecimalMark(slices.Concat(rates.cells, times.cells), table.Separator, "numbers", anyValue)
	if err != nil {
		return nil, err
	}
	instants, err := readTimes(times, decimal)
	if err != nil {
		return nil, err
	}
	per := periodOfHeadings(rates.heading.Text, title)
	samples := make([]sample, len(instants))
	for i, at := range instants {
		samples[i] = sample{at: at, cell: times.cells[i]}
		if samples[i].rate, err = readRate(rates.cells[i], decimal, per); err != nil {
			return nil, err
		}
	}
	return fromSamples(samples)
}

// isValue reports whether a cell looks like a time or a rate, and not like a label.
func isValue(c sheet.Cell) bool {
	text := strings.TrimLeft(c.Text, "-−+~.,")
	return text != "" && '0' <= text[0] && text[0] <= '9' || namedMonth.MatchString(text)
}

// dataColumns returns the columns that hold values, without the rows above and below the data. title is the text
// above the header.
func dataColumns(table *sheet.Table) (columns []column, title string) {
	rows := table.Rows
	first := slices.IndexFunc(rows, func(row []sheet.Cell) bool { return lists.Count(row, isValue) >= 2 })
	if first < 0 {
		return nil, ""
	}
	// A row of data may have a missing or invalid rate. It must be reported, and not skipped like a title.
	for first > 0 && isDamagedData(rows[first-1], rows[first]) {
		first--
	}
	header := table.Header(first)
	if first > 0 && sheet.Filled(rows[first-1]) >= sheet.Filled(rows[first]) {
		header = first - 1 // With two columns, a line such as "Host,db1" above it is as wide as the header.
	}
	for _, row := range rows[:first] {
		if sheet.Filled(row) == 1 {
			title += " " + row[0].Text
		}
	}
	for len(rows) > first+1 && isFooter(rows[len(rows)-1]) {
		rows = rows[:len(rows)-1]
	}
	for i, top := range rows[first] {
		c := column{heading: sheet.Cell{Line: top.Line, Column: top.Column}}
		c.cells = lists.Map(rows[first:], func(row []sheet.Cell) sheet.Cell { return row[i] })
		if header >= 0 {
			c.heading = rows[header][i]
		} else if len(table.Comment) == len(rows[first]) {
			c.heading.Text = strings.TrimSpace(table.Comment[i])
		}
		if slices.ContainsFunc(c.cells, isValue) {
			columns = append(columns, c)
		}
	}
	return columns, title
}

// isDamagedData reports whether the first value in row is of the same kind as in the next row, which holds data.
func isDamagedData(row, next []sheet.Cell) bool {
	hasLetters := func(c sheet.Cell) bool { return strings.ContainsFunc(c.Text, unicode.IsLetter) }
	for i, c := range row {
		if isValue(next[i]) && !isMissing(c) {
			return isValue(c) && hasLetters(c) == hasLetters(next[i])
		}
	}
	return false
}

// isMissing reports whether a cell has no value. Grafana writes "undefined" into some.
func isMissing(c sheet.Cell) bool { return sheet.Missing(c.Text) || c.Text == "undefined" }

// isFooter reports whether a row is a total or a remark.
func isFooter(row []sheet.Cell) bool {
	isSummary := summaryLabel.MatchString(row[0].Text) && lists.Count(row, isValue) < 2
	return isSummary || !slices.ContainsFunc(row, isValue)
}

// chooseColumns finds the times and the rates. It never chooses among several columns that could be the rates.
func chooseColumns(columns []column) (times, rates column, err error) {
	if len(columns) > 2 && columns[0].numbersRows() && columns[1].heading.Text != "" {
		columns = columns[1:]
	}
	if len(columns) > 2 && dateOnly.MatchString(columns[0].cells[0].Text) && columns[1].hasClocks() {
		for i, clock := range columns[1].cells {
			columns[0].cells[i].Text += " " + clock.Text
		}
		columns = slices.Delete(columns, 1, 2)
	}
	columns = slices.DeleteFunc(columns, column.isLabel)
	if len(columns) < 2 {
		return times, rates, fileStart.Errorf("found no columns of times and rates; %s", tableAdvice)
	}
	at := slices.IndexFunc(columns, column.hasClocks)
	if at < 0 {
		at = max(0, slices.IndexFunc(columns, func(c column) bool { return timeHeading.MatchString(c.heading.Text) }))
	}
	times = columns[at]
	others := slices.Delete(columns, at, at+1)
	if len(others) > 1 {
		return times, rates, others[1].heading.Errorf("both %s and %s could be the rates; "+
			"keep only the times and one column of rates, or their sum", others[0].name(), others[1].name())
	}
	return times, others[0], nil
}

// name describes c in an error.
func (c column) name() string {
	if c.heading.Text != "" {
		return fmt.Sprintf("the column %.60q", c.heading.Text)
	}
	example := lists.Find(c.cells, isValue)
	return fmt.Sprintf("the column with %.40q in line %d", example.Text, example.Line)
}

// hasClocks reports whether c begins with a time of day, with or without a date.
func (c column) hasClocks() bool { return hasClock.MatchString(c.cells[0].Text) }

// isLabel reports whether c repeats one text that is neither a number nor a time, such as the address of a server.
func (c column) isLabel() bool {
	first := c.cells[0].Text
	_, isNumber := sheet.SplitNumber(strings.TrimPrefix(first, "-"))
	varies := slices.ContainsFunc(c.cells, func(cell sheet.Cell) bool { return cell.Text != first })
	return !isNumber && !varies && !c.hasClocks()
}

// numbersRows reports whether c is the index without a heading that pandas and R write.
func (c column) numbersRows() bool {
	first, _ := strconv.Atoi(c.cells[0].Text)
	for i, cell := range c.cells {
		if cell.Text != strconv.Itoa(first+i) {
			return false
		}
	}
	return c.heading.Text == "" && first <= 1
}
