package topology

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// units maps the unit names used in tables to durations.
var units = map[string]time.Duration{
	"ns": time.Nanosecond, "nanos": time.Nanosecond, "nanoseconds": time.Nanosecond,
	"us": time.Microsecond, "µs": time.Microsecond, "μs": time.Microsecond, "usec": time.Microsecond, "micros": time.Microsecond, "microseconds": time.Microsecond,
	"ms": time.Millisecond, "msec": time.Millisecond, "millis": time.Millisecond, "milliseconds": time.Millisecond,
	"s": time.Second, "sec": time.Second, "secs": time.Second, "seconds": time.Second,
}

var (
	number = regexp.MustCompile(`^~?([0-9.,'’\x{a0}\x{202f}]*[0-9][.,]?)([eE][-+]?[0-9]+)?\s*(\pL*)$`)
	// grouped matches a number whose separator could mark either thousands or decimals.
	grouped = regexp.MustCompile(`^[1-9][0-9]{0,2}[.,][0-9]{3}$`)
	// thousands matches a number with thousands separators.
	thousands = regexp.MustCompile(`^[0-9]{1,3}([.,'’\x{a0}\x{202f}][0-9]{3})+$`)
)

// missing reports whether s is a placeholder for a missing time.
func missing(s string) bool {
	return slices.Contains([]string{"", "-", "–", "—", "--", "n/a", "na", "nan", "null", "none", "x"}, strings.ToLower(s))
}

func isTime(s string) bool {
	m := number.FindStringSubmatch(s)
	return m != nil && (m[3] == "" || units[strings.ToLower(m[3])] > 0)
}

// times reads the times of one table, which are all written alike.
type times struct {
	unit    time.Duration // where a cell names none
	factor  time.Duration // 2 where the times are of one way
	decimal string        // the mark of fractions, "" if no time has one
}

// marks determines the decimal mark of the table. A time such as 1.220 is ambiguous and does not
// decide it.
func (t *times) marks(all []cell, separator rune) error {
	var open *cell
	for i, c := range all {
		m := number.FindStringSubmatch(c.text)
		if m == nil {
			continue
		}
		digits := m[1]
		at := strings.LastIndexAny(digits, ".,")
		if at < 0 {
			continue
		}
		mark := digits[at : at+1]
		switch {
		case strings.Count(digits, mark) > 1: // thousands, and thousands of them
			mark = other(mark)
		case m[2] == "" && grouped.MatchString(digits) && t.read(strings.Replace(digits, mark, "", 1), m[3]) <= maxRTT:
			if open == nil {
				open = &all[i]
			}
			continue
		}
		if t.decimal != "" && t.decimal != mark {
			return c.wrong("%q: earlier times use %q as the decimal mark", c.text, t.decimal)
		}
		t.decimal = mark
	}
	if open == nil || t.decimal != "" {
		return nil
	}
	if strings.Contains(open.text, ".") && strings.ContainsRune(",| ", separator) { // no such table has decimal commas
		t.decimal = "."
		return nil
	}
	digits := number.FindStringSubmatch(open.text)[1]
	whole, fraction := digits[:len(digits)-4], digits[len(digits)-3:]
	return open.wrong("%q is ambiguous: write %s%s or %s.%s0", open.text, whole, fraction, whole, fraction)
}

func other(mark string) string {
	if mark == "." {
		return ","
	}
	return "."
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
	if m := number.FindStringSubmatch(c.text); m != nil {
		whole, fraction, _ := strings.Cut(m[1], t.decimal)
		if t.decimal == "" {
			whole, fraction = m[1], ""
		}
		if thousands.MatchString(whole) {
			whole = strings.NewReplacer(".", "", ",", "", "'", "", "’", "", "\u00a0", "", "\u202f", "").Replace(whole)
		}
		rtt = t.read(whole+"."+fraction+m[2], m[3])
	}
	if rtt < 0 || rtt > maxRTT {
		return 0, c.wrong("%q is not a valid round-trip time; use 0 to %d milliseconds", c.text, maxRTT/time.Millisecond)
	}
	return rtt, nil
}
