package main

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
)

// publishedTolerance is the largest relative difference from a paper that needs no explanation.
const publishedTolerance = 0.15

// reproduction is a published latency and our measurement of it.
type reproduction struct {
	name      string
	published span
	ours      cell
	why       explanation // shown if the difference is above publishedTolerance
}

// span is a published value or range, in milliseconds.
type span struct {
	low, high float64
	plotted   bool // it was read off a plot
}

func stated(ms float64) span  { return span{low: ms, high: ms} }
func plotted(ms float64) span { return span{low: ms, high: ms, plotted: true} }

func (s span) String() string {
	switch {
	case s.plotted:
		return fmt.Sprintf("%gms (plot)", s.low)
	case s.low < s.high:
		return fmt.Sprintf("%g-%gms", s.low, s.high)
	}
	return fmt.Sprintf("%gms", s.low)
}

// explanation is the cause of a difference. It covers only relative differences between from and
// to, so that it cannot hide a later change in a core.
type explanation struct {
	title, text string
	from, to    float64
}

// difference returns our median relative to the nearest value in the published span, minus one.
func (r reproduction) difference() float64 {
	ours := r.ours.Median / 1e6
	nearest := min(max(ours, r.published.low), r.published.high)
	return ours/nearest - 1
}

// besidePublished returns a table of the rows and the explanations of their differences. A
// difference above publishedTolerance that no explanation covers is an error.
func (l *lab) besidePublished(heading string, rows []reproduction) string {
	var b strings.Builder
	var causes []explanation
	fmt.Fprintf(&b, "| %s | paper | consbench | difference | cause, if above 15%% |\n|---|---:|---:|---:|---|\n", heading)
	for _, r := range rows {
		difference, cause := r.difference(), ""
		percent := int(math.Round(100 * difference))
		if math.Abs(difference) > publishedTolerance {
			if difference < r.why.from || difference > r.why.to {
				l.fail(r.name, fmt.Errorf("no explanation covers the difference of %+d%% from the published %v; find the cause and add it to tools/protocols/published*.go", percent, r.published))
			}
			cause = r.why.title
			if !slices.Contains(causes, r.why) {
				causes = append(causes, r.why)
			}
		}
		fmt.Fprintf(&b, "| %s | %v | %s | %+d%% | %s |\n", r.name, r.published, r.ours.text(doc.Nanoseconds), percent, cause)
	}
	for _, c := range causes {
		fmt.Fprintf(&b, "\n**%s.** %s\n", c.title, c.text)
	}
	return b.String()
}

// inTopology runs one protocol with the given flags, which are separated by spaces.
func (l *lab) inTopology(protocol, topology, flags string) sample {
	all := append([]string{"--topology", topology}, strings.Fields(flags)...)
	return l.samples([]contender{{protocol: protocol}}, all...)[0]
}

// latency summarizes a metric of time over the seeds of s.
func (l *lab) latency(metric string, s sample) cell {
	return l.row(metric, metric, doc.Nanoseconds, []sample{s}).cells[0]
}
