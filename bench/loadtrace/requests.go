package loadtrace

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

// countRows is the value of --rate-column which says that each row of a table is one request.
const countRows = "count-rows"

// countAdvice is the remedy for a table that was expected to hold rates.
const countAdvice = "if each row is one request, use --rate-column " + countRows

// k6Requests matches the metrics of k6 that have one row for each request or message.
var k6Requests = regexp.MustCompile(`_reqs$|^grpc_req_duration$|_msgs_sent$|^iterations$`)

// requestLog is a table that has one row for each request, in any order.
type requestLog struct {
	times     column
	kinds     column // names what each row measured; it has no cells if the format has no such column
	usualKind string // the kind that counts unless the user names one; empty if all count
	sums      []bool // by row: it adds up other rows; nil if none does
}

// logOfTool returns the log in the columns of a file from JMeter or k6, or nil for any other table.
func logOfTool(columns []column) *requestLog {
	named := func(heading string) column {
		if c := lists.Find(columns, func(c column) bool { return c.heading.Text == heading }); c != nil {
			return *c
		}
		return column{}
	}
	has := func(heading string) bool { return named(heading).cells != nil }
	switch {
	case has("metric_name") && has("timestamp") && has("metric_value"):
		return &requestLog{times: named("timestamp"), kinds: named("metric_name"), usualKind: "http_reqs"}
	case has("timeStamp") && has("elapsed"):
		// A transaction controller writes a further row for the requests that it contains.
		isTransaction := func(c sheet.Cell) bool { return strings.HasPrefix(c.Text, "Number of samples in transaction") }
		sums := lists.Map(named("responseMessage").cells, isTransaction)
		return &requestLog{times: named("timeStamp"), kinds: named("label"), sums: sums}
	}
	return nil
}

// rowsOf returns the rows that a value of --rate-column selects, and their kind if that is not every kind.
func (l *requestLog) rowsOf(name string) (rows []int, kind string, err error) {
	if kind = name; name == "" || name == sum || name == countRows {
		kind = l.usualKind
	}
	for row := range l.times.cells {
		if kind == "" || (l.kinds.cells != nil && l.kinds.cells[row].Text == kind) {
			rows = append(rows, row)
		}
	}
	if rows != nil {
		return rows, kind, nil
	}
	others := lists.Distinct(l.kinds.cells, func(c sheet.Cell) string { return c.Text })
	if l.usualKind != "" {
		others = lists.Filter(others, k6Requests.MatchString)
	}
	if others == nil {
		return nil, "", fileStart.Errorf("the file has no rows of %.80q, and no other requests to choose from", kind)
	}
	return nil, "", fileStart.Errorf("the file has no rows of %.80q; choose from %s with --rate-column", kind, listNames(others))
}

// read returns the times of the selected rows, and their number in each second.
func (l *requestLog) read(name string, separator rune) (*recording, error) {
	rows, kind, err := l.rowsOf(name)
	if err != nil {
		return nil, err
	}
	r := &recording{Reading: Reading{Column: kind, Unit: "rows of one request each", Step: time.Second}}
	r.gaps, r.counts = gapsAreIdle, true
	if slices.Contains(l.sums, true) {
		if requests := lists.Filter(rows, func(row int) bool { return !l.sums[row] }); requests != nil {
			rows = requests
		} else {
			r.Warnings = []string{"the rows are transactions, and each counts once, however many requests it made"}
		}
	}
	selected := l.times.only(rows)
	times, parseTime, err := readOwnTimes(selected, separator)
	if err != nil {
		return nil, err
	}
	r.parseTime = parseTime
	requests := make([]sample, len(times))
	for i, at := range times {
		requests[i] = sample{at: at, cell: &selected.cells[i]}
	}
	slices.SortStableFunc(requests, byTime)
	lacksSeconds := selected.hasClocks() && !hasSeconds.MatchString(selected.cells[0].Text)
	if lacksSeconds {
		r.Step = time.Minute
	}
	start := requests[0].at.Truncate(r.Step)
	offsets := lists.Map(requests, func(s sample) time.Duration { return s.at.Sub(start).Truncate(time.Microsecond) })
	r.requests = &arrivals{offsets: offsets, resolution: resolutionOf(offsets)}
	if lacksSeconds {
		r.requests.resolution = time.Minute
	}
	var seconds []sample
	for _, request := range requests {
		request.at = request.at.Truncate(r.Step)
		if seconds == nil || byTime(request, seconds[len(seconds)-1]) > 0 {
			seconds = append(seconds, request)
		}
		seconds[len(seconds)-1].rate += 1 / r.Step.Seconds()
	}
	if len(seconds) < 2 {
		return nil, fileStart.Errorf("all requests are in the same second; for a constant load, use --rate")
	}
	return r, r.setRows(seconds)
}

// readOwnTimes is like [readTimes], for a column that must show its decimal mark by itself.
func readOwnTimes(c column, separator rune) ([]time.Time, func(string) (time.Time, bool), error) {
	decimal, err := sheet.DecimalMark(c.cells, separator, "numbers", anyValue)
	if err != nil {
		return nil, nil, err
	}
	return readTimes(c, decimal)
}

// spacing describes the times of a table.
type spacing struct {
	uneven   bool // they repeat, or have no usual step
	dense    bool // they are less than a second apart, which is rare in monitoring
	measured bool // they are uneven, and too precise to have been chosen by a person
}

// spacing returns the spacing of the longest series. That of a table with a heading of rates does not matter.
func (c *contents) spacing() spacing {
	if slices.ContainsFunc(c.series, series.isRequestRate) {
		return spacing{}
	}
	longest := slices.MaxFunc(c.series, func(a, b series) int { return cmp.Compare(len(a.times.cells), len(b.times.cells)) })
	times, _, err := readOwnTimes(longest.times, c.separator)
	if err != nil || len(c.times.cells) < 3 {
		return spacing{} // Reading the series reports the error.
	}
	samples := lists.Map(times, func(at time.Time) sample { return sample{at: at} })
	slices.SortFunc(samples, byTime)
	lengths := intervals(samples)
	step, regular := usualStep(samples)
	// The gaps in a series of rates are whole steps, and its jitter is small.
	offGrid := lists.Count(lengths, func(d time.Duration) bool { return (d - d.Round(step)).Abs() > step/10 })
	uneven := !regular || slices.Contains(lengths, 0) || 4*offGrid > len(lengths)
	const roundTime = 50 * time.Millisecond
	precise := lists.Count(times, func(at time.Time) bool { return !at.Equal(at.Truncate(roundTime)) })
	return spacing{uneven: uneven, dense: step < time.Second, measured: uneven && 2*precise > len(times)}
}

// asLog returns the table as a log of requests if it is one, or nil if it holds rates. If it could be either and name
// does not say which, the error asks the user.
func (c *contents) asLog(name string) (*requestLog, error) {
	if c.log != nil || c.times.cells == nil {
		return c.log, nil
	}
	if !c.times.isTimes() {
		if name == countRows {
			return nil, c.times.cells[0].Errorf("found no column with the times of the requests; write them as Unix times " +
				"or as dates such as 2026-03-14 09:30:00, or give a column of offsets the heading time")
		}
		return nil, nil
	}
	namesOther := name == countRows || (name != "" && c.series != nil)
	if empty := c.emptyRates; empty != nil && !namesOther {
		return nil, empty.Errorf("the column of rates, %.80q, is empty; export a time range that has data", empty.Text)
	}
	log := &requestLog{times: c.times}
	if name == countRows || c.series == nil {
		return log, nil
	}
	if name != "" && name != sum {
		return nil, nil
	}
	times := c.spacing()
	hasNoRates := lists.Count(c.series, series.isOtherQuantity) == len(c.series)
	hasTimesOfRequests := times.uneven || times.dense
	needsChoice := len(c.series) > 1 && (hasTimesOfRequests || hasNoRates)
	switch {
	case hasTimesOfRequests && hasNoRates:
		return log, nil
	case name == "" && (times.measured || needsChoice):
		headings := lists.Distinct(c.series, func(s series) string { return cmp.Or(s.values.heading.Text, sum) })
		return nil, fileStart.Errorf("the rows may be requests or rates; %s; "+
			"otherwise choose the rates from %s with --rate-column", countAdvice, listNames(headings))
	}
	return nil, nil
}
