package topology

import (
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/sheet"
)

// units maps the unit names used in tables to durations.
var units = map[string]time.Duration{
	"ns": time.Nanosecond, "nanos": time.Nanosecond, "nanoseconds": time.Nanosecond,
	"us": time.Microsecond, "µs": time.Microsecond, "μs": time.Microsecond, "usec": time.Microsecond, "micros": time.Microsecond, "microseconds": time.Microsecond,
	"ms": time.Millisecond, "msec": time.Millisecond, "millis": time.Millisecond, "milliseconds": time.Millisecond,
	"s": time.Second, "sec": time.Second, "secs": time.Second, "seconds": time.Second,
}

func isTime(s string) bool {
	n, ok := sheet.SplitNumber(s)
	return ok && !isAddress(s) && (n.Unit == "" || units[strings.ToLower(n.Unit)] > 0)
}

// times reads the times of one table, which are all written alike.
type times struct {
	unit    time.Duration // where a cell names none
	factor  time.Duration // 2 where the times are of one way
	decimal string        // the mark of fractions, "" if no time has one
}

// marks determines the decimal mark of the table.
func (t *times) marks(all []cell, separator rune) (err error) {
	plausible := func(digits, unit string) bool { return t.read(digits, unit) <= maxRTT }
	t.decimal, err = sheet.DecimalMark(all, separator, "times", plausible)
	return err
}

// read converts plain digits and a unit to a duration. It returns -1 if they are invalid.
func (t *times) read(digits, unit string) time.Duration {
	u := t.unit
	if unit != "" {
		u = units[strings.ToLower(unit)]
	}
	n, err := strconv.ParseFloat(digits, 64)
	n = float64(n * float64(u*t.factor))
	inRange := n >= 0 && n < 1<<62 // false for NaN
	if err != nil || u == 0 || !inRange {
		return -1
	}
	return time.Duration(n + .5)
}

func (t *times) time(c cell) (time.Duration, error) {
	rtt := time.Duration(-1)
	if n, ok := sheet.SplitNumber(c.Text); ok {
		rtt = t.read(n.Plain(t.decimal), n.Unit)
	}
	if rtt < 0 || rtt > maxRTT {
		return 0, c.Errorf("%q is not a valid round-trip time; use 0 to %d milliseconds", c.Text, maxRTT/time.Millisecond)
	}
	return rtt, nil
}
