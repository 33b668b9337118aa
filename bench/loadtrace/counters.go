package loadtrace

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
)

// The headings of Locust's history of statistics.
const (
	locustUsers = "User Count"
	locustRate  = "Requests/s" // a trailing mean of 10 s, which hides bursts
	locustCount = "Total Request Count"
)

// locustReports is the longest time between two reports of a distributed Locust's workers. They report every 3 s, and
// the rows have whole seconds.
const locustReports = 4 * time.Second

var (
	// counterName matches the names that Prometheus's conventions give counters. Recording rules have a colon.
	counterName = regexp.MustCompile(`^\w+_(total|count)$`)
	// counterOfAmount matches the counters that do not count events.
	counterOfAmount = regexp.MustCompile(`_(seconds|bytes)_total$`)
)

// markLocust notes the peculiarities of Locust's history, if the table is one.
func (c *contents) markLocust() {
	has := func(heading string) bool {
		return slices.ContainsFunc(c.series, func(s series) bool { return s.values.heading.Text == heading })
	}
	c.isLocust = has(locustUsers) && has(locustRate)
	for _, s := range lists.Pointers(c.series) {
		s.isCounter = c.isLocust && s.values.heading.Text == locustCount
	}
}

// counterFor returns the counter from which the series s of Locust was computed, or s itself if there is none.
func (c *contents) counterFor(s series) series {
	isSource := func(other series) bool { return other.isCounter && other.label == s.label }
	if counter := lists.Find(c.series, isSource); counter != nil && s.values.heading.Text == locustRate {
		return *counter
	}
	return s
}

// isPrometheusCounter reports whether a series is a counter of events. The name alone is not enough, because many
// gauges end in _count too. A counter falls only in rare resets.
func isPrometheusCounter(name string, values []sheet.Cell) bool {
	const samplesPerReset = 10
	falls, hasSmallFall := 0, false
	for i := 1; i < len(values); i++ {
		before, _, _ := readNumber(values[i-1].Text, ".")
		now, _, isNumber := readNumber(values[i].Text, ".")
		if isNumber && now < before {
			falls++
			hasSmallFall = hasSmallFall || now > before/2
		}
	}
	mayBeGauge := hasSmallFall && strings.HasSuffix(name, "_count")
	rarelyFalls := falls <= 1+len(values)/samplesPerReset
	return counterName.MatchString(name) && !counterOfAmount.MatchString(name) && rarelyFalls && !mayBeGauge
}

// isIdleCounter reports whether s is a counter that never changes.
func (s series) isIdleCounter() bool {
	differs := func(c sheet.Cell) bool { return c.Text != s.values.cells[0].Text }
	return s.isCounter && !slices.ContainsFunc(s.values.cells, differs)
}

// readCounter returns the rate at which a counter rose from each of its samples to the next.
func (c *contents) readCounter(samples []sample, decimal string, r *recording) ([]sample, error) {
	samples = slices.DeleteFunc(samples, func(s sample) bool { return isMissing(*s.value) })
	for _, s := range lists.Pointers(samples) {
		count, suffix, isNumber := readNumber(s.value.Text, decimal)
		if !isNumber || suffix != "" {
			return nil, s.value.Errorf("%.40q is not a number of requests", s.value.Text)
		}
		s.rate = count
	}
	if c.isLocust {
		samples = withoutStaleCounts(samples, r)
	}
	for i, length := range intervals(samples) {
		rise := samples[i+1].rate - samples[i].rate
		if wasReset := rise < 0; wasReset {
			rise = samples[i+1].rate
		}
		samples[i].rate = rise / length.Seconds()
	}
	r.Unit, r.gaps = "commands per second, from the increase of a counter", noGaps
	return samples[:max(len(samples)-1, 0)], nil
}

// withoutStaleCounts removes the rows that a distributed Locust wrote between the reports of its workers. They would
// turn a steady load into a burst every third second.
func withoutStaleCounts(samples []sample, r *recording) []sample {
	var fresh []sample
	for from := 0; from < len(samples); {
		to := from + 1
		for to < len(samples) && samples[to].rate == samples[from].rate {
			to++
		}
		if to < len(samples) && samples[to].at.Sub(samples[from].at) <= locustReports {
			fresh = append(fresh, samples[from])
		} else {
			fresh = append(fresh, samples[from:to]...)
		}
		from = to
	}
	const commonShare = 5 // In a single process, few seconds have no requests.
	if stale := len(samples) - len(fresh); stale*commonShare < len(samples) {
		return samples
	}
	r.Warnings = lists.Unique(append(r.Warnings, "the count often stands still, as it does between the reports of "+
		"Locust's workers, so each rise was spread over the seconds before it"))
	return fresh
}
