package loadtrace

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/workload"
)

const tableAdvice = "write the header time,rate and then one line for each time, such as 0,1500"

// maxLines refuses a huge table before it is interpreted. It leaves room for a week with one row per second.
const maxLines = 1_000_000

var (
	timeHeading = regexp.MustCompile(`(?i)^[_@]?(t|ts|time|timestamp|date|datetime|offset|elapsed|epoch|` +
		`seconds?|minutes?|hours?)($|[^\pL])`)
	arrivalHeading = regexp.MustCompile(`(?i)time|stamp|arriv|start|sent|_at$`)
	summaryLabel   = regexp.MustCompile(`(?i)^(average|avg|mean|median|sum|(grand )?total|min|max):?$`)
)

// column is one column of a table.
type column struct {
	heading sheet.Cell // its text is empty if the table has no header
	cells   []sheet.Cell
}

// parseTable reads a table with a column of times. Its rows hold rates, or are requests.
func parseTable(data []byte) (*contents, error) {
	if bytes.Count(data, []byte("\n")) > maxLines {
		return nil, fileStart.Errorf("the file has more than %s lines, which is the limit; "+
			"export a shorter time or a longer step", workload.Count(maxLines))
	}
	limit := workload.Count(sheet.MaxCells) + " cells, so export fewer series or a shorter time"
	table, err := sheet.Split(data, sheet.MaxCells, limit)
	if err != nil {
		return nil, err
	}
	columns, title := dataColumns(table)
	c := &contents{title: strings.TrimSpace(title), separator: table.Separator, log: logOfTool(columns)}
	if c.log != nil {
		return c, nil
	}
	c.times, c.series = findSeries(columns)
	isNamedTime := func(other column) bool { return timeHeading.MatchString(other.heading.Text) && other.isLabel() }
	if named := lists.Find(columns, isNamedTime); named != nil && c.series != nil && !c.times.isTimes() {
		return nil, notTime(named.cells[0]) // Another column would be taken for the times.
	}
	if c.series == nil && !c.times.isTimes() {
		return nil, fileStart.Errorf("found no columns of times and rates; %s", tableAdvice)
	}
	c.markLocust()
	c.findEmptyRates(columns)
	return c, nil
}

// findEmptyRates notes a column without values that has the heading of a rate, or is the only one beside the times.
// The rows would otherwise be taken for requests, or another column for the rates.
func (c *contents) findEmptyRates(columns []column) {
	if slices.ContainsFunc(c.series, series.isRequestRate) {
		return
	}
	for _, other := range columns {
		isEmpty := lists.Count(other.cells, isMissing) == len(other.cells)
		isOnlyOne := len(columns) == 2 && other.heading.Text != ""
		if isEmpty && (isOnlyOne || series{values: other}.isRequestRate()) {
			c.emptyRates = &other.heading
		}
	}
}

// isValue reports whether a cell looks like a time or a rate, and not like a label.
func isValue(c sheet.Cell) bool {
	text := strings.TrimLeft(c.Text, "-−+~.,")
	return text != "" && '0' <= text[0] && text[0] <= '9' || namedMonth.MatchString(text)
}

// dataColumns returns the columns of a table, without the rows above and below the data. title is the text
// above the header.
func dataColumns(table *sheet.Table) (columns []column, title string) {
	rows := table.Rows
	first := slices.IndexFunc(rows, func(row []sheet.Cell) bool { return lists.Count(row, isValue) >= 2 })
	if first < 0 { // A log of requests may have nothing but times.
		first = slices.IndexFunc(rows, func(row []sheet.Cell) bool { return slices.ContainsFunc(row, isValue) })
	}
	if first < 0 {
		return nil, ""
	}
	for first+1 < len(rows) && isHeaderOf(rows[first], rows[first+1]) {
		first++
	}
	// A row of data may have a missing or invalid rate. It must be reported, and not skipped like a title.
	for first > 0 && isDamagedData(rows[first-1], rows[first]) && !isHeaderOf(rows[first-1], rows[first]) {
		first--
	}
	header := table.Header(first)
	if first > 0 && sheet.Filled(rows[first-1]) >= sheet.Filled(rows[first]) {
		header = first - 1 // With two columns, a line such as "Host,db1" above it is as wide as the header.
	}
	hasUnitsRow := header > 0 && sheet.Filled(rows[header-1]) > 1 && namesTime(rows[header-1]) && !namesTime(rows[header])
	for _, row := range rows[:first] {
		if sheet.Filled(row) == 1 {
			title += " " + row[0].Text
		}
	}
	for len(rows) > first+1 && isFooter(rows[len(rows)-1], rows[first]) {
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
		if hasUnitsRow {
			c.heading.Text = rows[header-1][i].Text + " " + c.heading.Text
		}
		columns = append(columns, c)
	}
	return columns, title
}

// isHeaderOf reports whether row names the time, or has a word above the first value of the next row. Its other
// headings may look like values, as 200 and 99% do.
func isHeaderOf(row, next []sheet.Cell) bool {
	for i, c := range row {
		if timeHeading.MatchString(c.Text) && isValue(next[i]) {
			return true
		}
	}
	for i, c := range row {
		if isValue(next[i]) && !isMissing(c) {
			return !isValue(c)
		}
	}
	return false
}

func namesTime(row []sheet.Cell) bool {
	return slices.ContainsFunc(row, func(c sheet.Cell) bool { return timeHeading.MatchString(c.Text) })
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

// isFooter reports whether a row is a total or a remark below a table that starts with the row first.
func isFooter(row, first []sheet.Cell) bool {
	isSummary := summaryLabel.MatchString(row[0].Text) && (isValue(first[0]) || lists.Count(row, isValue) < 2)
	return isSummary || !slices.ContainsFunc(row, isValue)
}

// findSeries returns the column of times, and a series for each column of numbers and each label.
func findSeries(all []column) (times column, found []series) {
	columns := lists.Filter(all, func(c column) bool { return slices.ContainsFunc(c.cells, isValue) })
	if len(columns) > 2 && columns[0].numbersRows() && columns[1].heading.Text != "" {
		columns = columns[1:]
	}
	if len(columns) > 1 && dateOnly.MatchString(columns[0].cells[0].Text) && columns[1].hasClocks() {
		for i, clock := range columns[1].cells {
			columns[0].cells[i].Text += " " + clock.Text
		}
		columns = slices.Delete(columns, 1, 2)
	}
	columns = slices.DeleteFunc(columns, column.isLabel)
	if len(columns) == 0 {
		return column{}, nil
	}
	at := slices.IndexFunc(columns, column.hasDates)
	if at < 0 {
		at = max(0, slices.IndexFunc(columns, func(c column) bool { return timeHeading.MatchString(c.heading.Text) }))
	}
	times = columns[at]
	numbers := slices.DeleteFunc(slices.Delete(columns, at, at+1), column.hasDates)
	for _, group := range groupRows(times, lists.Filter(all, column.isLabel)) {
		ownTimes := times.only(group.Values)
		for i, c := range numbers {
			if c.heading.Text == "" && len(numbers) > 1 {
				c.heading.Text = "series " + strconv.Itoa(i+1)
			}
			found = append(found, series{label: group.Key, times: ownTimes, values: c.only(group.Values)})
		}
	}
	return times, found
}

// groupRows returns the rows of each series by its label. A table holds several series in one column only if its times
// repeat. Otherwise the labels are remarks.
func groupRows(times column, labels []column) (groups lists.Groups[string, int]) {
	distinct := func(c column) int {
		return len(lists.Distinct(c.cells, func(cell sheet.Cell) string { return cell.Text }))
	}
	labels = lists.Filter(labels, func(c column) bool { return distinct(c) > 1 })
	if labels != nil && distinct(times) == len(times.cells) {
		labels = nil
	}
	rows := make([]int, len(times.cells))
	for i := range rows {
		rows[i] = i
	}
	return lists.GroupBy(rows, func(row int) string {
		return strings.TrimSpace(strings.Join(lists.Map(labels, func(c column) string { return c.cells[row].Text }), " "))
	})
}

// only returns some rows of c.
func (c column) only(rows []int) column {
	if len(rows) < len(c.cells) {
		c.cells = lists.Map(rows, func(row int) sheet.Cell { return c.cells[row] })
	}
	return c
}

// hasDates reports whether c begins with a date, a time of day or both.
func (c column) hasDates() bool { return c.hasClocks() || isoDate.MatchString(c.cells[0].Text) }

// isTimes reports whether c shows by itself that it holds times, and not rates or status codes.
func (c column) isTimes() bool {
	if c.cells == nil {
		return false
	}
	first, _, _ := readNumber(c.cells[0].Text, ".")
	return c.hasDates() || timeHeading.MatchString(c.heading.Text) || first >= earliestUnix || c.hasArrivals()
}

// hasArrivals reports whether c has ascending offsets under a heading such as arrived_at. The heading alone is not
// enough, because request_time is a latency.
func (c column) hasArrivals() bool {
	offsets := lists.Map(c.cells, func(cell sheet.Cell) float64 {
		offset, _, _ := readNumber(strings.Replace(cell.Text, ",", ".", 1), ".")
		return offset
	})
	return arrivalHeading.MatchString(c.heading.Text) && slices.IsSorted(offsets)
}

// hasClocks reports whether c begins with a time of day, with or without a date.
func (c column) hasClocks() bool { return hasClock.MatchString(c.cells[0].Text) }

// isLabel reports whether c has neither numbers nor times, but texts such as the addresses of servers.
func (c column) isLabel() bool {
	return !c.hasDates() && !slices.ContainsFunc(c.cells, func(cell sheet.Cell) bool {
		_, _, withPoint := readNumber(cell.Text, ".")
		_, _, withComma := readNumber(cell.Text, ",")
		_, err := time.ParseDuration(cell.Text)
		return withPoint || withComma || err == nil || dateOnly.MatchString(cell.Text)
	})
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
