package loadtrace

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/sheet"
)

var (
	// rateUnit matches what follows a number, such as Grafana's "K req/s". Its groups are the multiplier, the period
	// after a slash and the period of an abbreviation. Units of data and of time do not match.
	rateUnit = regexp.MustCompile(`^(k|K|Mil|M)? ?(?i:` +
		`(?:c|p|rd|wr|io|tx|(?:op|req|request|evt|event|msg|rec|row|read|write|cmd|command)s?)? ?/ ?(\pL+)|` +
		`(?:[ceoqrtw]|req|io)p([sm]))?$`)
	multipliers = map[string]float64{"": 1, "k": 1e3, "K": 1e3, "M": 1e6, "Mil": 1e6}

	// headingPeriod matches the period in a heading such as "requests per minute", "ops/h" or "rpm".
	headingPeriod = regexp.MustCompile(`(?i)(?:per[ _-]?|/ ?)(s|sec|second|ms|m|min|minute|h|hr|hour|day)(?:$|[^\pL/])|` +
		`(?:^|[^\pL])(?:[qrtw]|req)p([sm])(?:$|[^\pL])`)
	// labels matches the labels of a Prometheus series, whose values may contain paths.
	labels = regexp.MustCompile(`\{.*\}`)
)

// periodOfHeadings returns the time to which rates refer, according to the first heading that names one. The default
// is a second.
func periodOfHeadings(headings ...string) time.Duration {
	for _, heading := range headings {
		if m := headingPeriod.FindStringSubmatch(labels.ReplaceAllString(heading, "")); m != nil {
			return cmp.Or(timeUnit(m[1]+m[2]), time.Second)
		}
	}
	return time.Second
}

// readRate returns the commands per second in a cell. per is the period of a number that names none.
func readRate(c sheet.Cell, decimal string, per time.Duration) (float64, error) {
	if isMissing(c) {
		return 0, c.Errorf("there is a gap, because this row has no rate; add one, or 0 if there was no load")
	}
	value, unit, isNumber := readNumber(c.Text, decimal)
	m := rateUnit.FindStringSubmatch(unit)
	if m != nil && m[2]+m[3] != "" {
		per = timeUnit(m[2] + m[3])
	}
	if !isNumber || m == nil || per == 0 {
		return 0, c.Errorf("%.40q is not a rate of commands, such as 1500, 1.5k/s or 1.5K req/s", c.Text)
	}
	return value * multipliers[m[1]] / per.Seconds(), nil
}

// readNumber reads a number that may have a sign and a unit.
func readNumber(text, decimal string) (value float64, unit string, ok bool) {
	text, negative := strings.CutPrefix(strings.Replace(text, "−", "-", 1), "-")
	n, ok := sheet.SplitNumber(strings.TrimPrefix(text, "+"))
	value, err := strconv.ParseFloat(n.Plain(cmp.Or(decimal, ".")), 64)
	if negative {
		value = -value
	}
	return value, n.Unit, ok && err == nil
}
