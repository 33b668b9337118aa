package loadtrace

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/workload"
)

// Limits of a trace. A file may exceed them, if only a part of it is replayed.
const (
	MaxRows   = 200_000
	MaxLength = 48 * time.Hour
	maxRate   = 1e9 // commands per second
)

const partAdvice = "replay a part of it, such as --rate-from peak -d 10m"

var (
	errTooManyRows = fmt.Errorf("the trace has more than %s rows, which is the limit; %s", workload.Count(MaxRows), partAdvice)
	errTooLong     = fmt.Errorf("the trace lasts longer than %s, which is the limit; %s", workload.FormatDuration(MaxLength), partAdvice)
)

// Trace is a sequence of rates, each of which holds for some time. It never changes once it has been created.
type Trace struct {
	rows []workload.Phase // each is steady or a pause
	ends []time.Duration  // of each row
	text string

	counts bool // see [Trace.CountsRequests]
}

// countsPrefix begins the text of a trace that counts requests.
const countsPrefix = "requests "

// CountsRequests reports whether t has the number of requests in each step of a log. Such steps can be so short that
// their rates mean nothing. It is false if t is nil.
func (t *Trace) CountsRequests() bool { return t != nil && t.counts }

// add appends a row to a trace that is being created.
func (t *Trace) add(rate float64, length time.Duration) error {
	switch {
	case len(t.rows) == MaxRows:
		return errTooManyRows
	case length > MaxLength-t.Length():
		return errTooLong
	case rate < 0:
		return fmt.Errorf("the rate %g is negative; use 0 for a time without commands", rate)
	case !(rate <= maxRate):
		return fmt.Errorf("the rate %g is out of range: use 0 to 1000M/s; if it is a counter, export its rate", rate)
	}
	if t.counts { // The text has the count, so this makes it give the same rate again.
		rate = rounded(rate*length.Seconds()) / length.Seconds()
	}
	row := workload.Phase{Kind: workload.Pause, For: length}
	if rate > 0 {
		row.Kind, row.From = workload.Steady, workload.Rate(rate)
	}
	t.ends = append(t.ends, t.Length()+length)
	t.rows = append(t.rows, row)
	return nil
}

// finish completes a trace after its last row.
func (t *Trace) finish() (*Trace, error) {
	if workload.OpeningRate(t.rows) == 0 {
		return nil, errors.New("all rates are 0 in the replayed part, so no command would be sent")
	}
	var text []byte
	var step time.Duration
	for _, row := range t.rows {
		if t.counts && row.Kind == workload.Pause && 0 < step && step < row.For && row.For%step == 0 {
			text = fmt.Appendf(text, " 0*%d", row.For/step)
			continue
		}
		if row.For != step {
			step = row.For
			text = fmt.Appendf(text, "; every %s:", workload.FormatDuration(step))
		}
		value := float64(row.From)
		if t.counts {
			value = rounded(row.Commands())
		}
		text = append(text, ' ')
		text = strconv.AppendFloat(text, value, 'g', -1, 64)
	}
	t.text = strings.TrimPrefix(string(text), "; ")
	if t.counts {
		t.text = countsPrefix + t.text
	}
	return t, nil
}

// Typed reports whether a value is meant for [Parse], and is not the name of a file.
func Typed(value string) bool {
	return strings.HasPrefix(strings.TrimPrefix(value, countsPrefix), "every ") && strings.Contains(value, ":")
}

// Parse reads a trace such as "every 1s: 100 250 0; every 5s: 80". The rates are in commands per second. In a trace
// such as "requests every 1ms: 3 0*19 1", the numbers count the requests of each step, and 0*19 is a pause of 19 steps.
func Parse(text string) (*Trace, error) {
	const example = "'every 10s: 100 2500 300'"
	t := new(Trace)
	text, t.counts = strings.CutPrefix(text, countsPrefix)
	for part := range strings.SplitSeq(text, ";") {
		head, rates, _ := strings.Cut(strings.TrimSpace(part), ":")
		interval, hasKeyword := strings.CutPrefix(head, "every ")
		length, err := time.ParseDuration(strings.TrimSpace(interval))
		if !hasKeyword || err != nil || length <= 0 || rates == "" {
			return nil, fmt.Errorf("%.40q is not an interval with rates, such as %s", part, example)
		}
		for word := range strings.FieldsSeq(rates) {
			rate, lasts, ok := t.parseRow(word, length)
			if !ok {
				return nil, fmt.Errorf("%.40q is not a plain number of commands per second, as in %s", word, example)
			}
			if err := t.add(rate, lasts); err != nil {
				return nil, err
			}
		}
	}
	return t.finish()
}

// parseRow reads a number in the text of t, and returns the rate and the length of its row.
func (t *Trace) parseRow(word string, step time.Duration) (rate float64, length time.Duration, ok bool) {
	if steps, isPause := strings.CutPrefix(word, "0*"); isPause && t.counts {
		n, err := strconv.ParseInt(steps, 10, 64)
		return 0, time.Duration(n) * step, err == nil && 0 < n && n <= int64(MaxLength/step)
	}
	rate, err := strconv.ParseFloat(word, 64)
	if t.counts {
		rate /= step.Seconds()
	}
	return rate, step, err == nil
}

// String returns the text from which [Parse] reads an equal trace. It is empty if t is nil.
func (t *Trace) String() string {
	if t == nil {
		return ""
	}
	return t.text
}

// MarshalText implements encoding.TextMarshaler.
func (t *Trace) MarshalText() ([]byte, error) { return []byte(t.text), nil }

// UnmarshalText implements encoding.TextUnmarshaler.
func (t *Trace) UnmarshalText(text []byte) error {
	parsed, err := Parse(string(text))
	if err == nil {
		*t = *parsed
	}
	return err
}

// Phases returns one phase for each row, or nil if t is nil. The caller must not change them.
func (t *Trace) Phases() []workload.Phase {
	if t == nil {
		return nil
	}
	return t.rows
}

// Length returns the time that the trace covers.
func (t *Trace) Length() time.Duration {
	if len(t.ends) == 0 {
		return 0
	}
	return t.ends[len(t.ends)-1]
}

// Rates returns the mean and the highest rate in [from, to), in commands per second. If t counts requests, the highest
// rate is that of the busiest whole second that overlaps this time.
func (t *Trace) Rates(from, to time.Duration) (mean, peak float64) {
	mean, peak = t.ratesOfRows(from, to)
	if !t.counts {
		return mean, peak
	}
	peak = mean
	for at := from.Truncate(time.Second); at < min(to, t.Length()); at += time.Second {
		peak = max(peak, t.rateOfSecond(at))
	}
	return mean, peak
}

// OpeningRate returns the rate of the first row with commands. If t counts requests, it is that of the first such second.
func (t *Trace) OpeningRate() workload.Rate {
	if !t.counts {
		return workload.OpeningRate(t.rows)
	}
	first := slices.IndexFunc(t.rows, func(row workload.Phase) bool { return row.Kind != workload.Pause })
	start := t.ends[first] - t.rows[first].For
	return workload.Rate(t.rateOfSecond(start.Truncate(time.Second)))
}

func (t *Trace) rateOfSecond(from time.Duration) float64 {
	mean, _ := t.ratesOfRows(from, min(from+time.Second, t.Length()))
	return rounded(mean)
}

func (t *Trace) ratesOfRows(from, to time.Duration) (mean, peak float64) {
	if to <= from {
		return 0, 0
	}
	commands := 0.0
	i, _ := slices.BinarySearch(t.ends, from+1)
	for at := from; at < to && i < len(t.rows); i++ {
		rate, end := float64(t.rows[i].From), min(t.ends[i], to)
		commands += float64(rate * (end - at).Seconds())
		peak = max(peak, rate)
		at = end
	}
	return commands / (to - from).Seconds(), peak
}

// Warnings returns the reasons why t may not be the load that its author meant.
func (t *Trace) Warnings() []string { return t.warnings("") }

func (t *Trace) warnings(adviceForUnevenRows string) (warnings []string) {
	if t.counts {
		return nil
	}
	if rate, resembles := t.asCounter(); resembles {
		warnings = append(warnings, fmt.Sprintf("the values only rise, apart from any resets, so they may be a counter and "+
			"not rates; if so, the mean load is about %.3g/s, so export its rate, as in rate(requests_total[1m])", rate))
	}
	shortest, longest := longestRecording, time.Duration(0)
	for _, row := range t.rows {
		shortest, longest = min(shortest, row.For), max(longest, row.For)
	}
	if longest >= 2*shortest {
		warnings = append(warnings, fmt.Sprintf("the rows are between %s and %s apart, and each rate holds until the next row%s",
			workload.FormatDuration(shortest), workload.FormatDuration(longest), adviceForUnevenRows))
	}
	return warnings
}
