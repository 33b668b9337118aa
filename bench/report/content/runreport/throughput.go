package runreport

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// throughputs returns a line for each family of runs, with its throughput, its failed commands and its timeline.
// If named is set, each line starts with the name of its family.
func throughputs(runs []namedRun, named bool) (facts doc.Facts) {
	for _, family := range groupByFamily(runs) {
		family = representative(family)
		var failed, late uint64
		for _, r := range family {
			answered, answeredLate := answers(r.Run)
			failed += max(r.Commands.Offered, answered) - answered
			late += answeredLate
		}
		figures := append([]string{throughputRange(family) + "/s", doc.Count(failed) + " failed"}, counted(late, "late")...)
		fact := doc.Fact{Items: []string{doc.List(figures...)}}
		if named {
			fact.Items[0] = doc.Keep(runsName(family)+": ") + fact.Items[0]
		}
		if len(family) == 1 {
			fact.Series = course(family[0].Run)
		}
		facts = append(facts, fact)
	}
	widest := lists.MaxOf(facts, func(f doc.Fact) int { return columns.Width(f.Items[0]) })
	for _, f := range lists.Pointers(facts) { // The timelines line up.
		f.Items[0] += doc.Keep(strings.Repeat(" ", widest-columns.Width(f.Items[0])))
		facts[0].Label = "Throughput"
	}
	return facts
}

func throughputRange(runs []namedRun) string {
	return rangeOf(runs, "throughput", func(f values.Figure) string { return rate(runs[0].Run, f.Value) })
}

// course returns the throughput in each interval of a run. It is NaN in an outage of all clients, which the mean of a
// longer interval would hide.
func course(r *result.Run) []float64 {
	f := timeline(r)
	if f == nil {
		return nil
	}
	curve := f.Panels[0].Curves[0]
	for _, g := range outage.Of(r) {
		if g.Clients() != (result.Clients{}) || r.Groups != nil {
			continue
		}
		for i, from := range curve.X {
			next := float64(r.Measured)
			if i+1 < len(curve.X) {
				next = curve.X[i+1]
			}
			overlap := min(next, float64(g.Until)) - max(from, float64(g.From))
			if 2*overlap >= min(next-from, float64(g.Length())) {
				curve.Y[i] = math.NaN()
			}
		}
	}
	return curve.Y
}

// bottlenecks names what limited the valid runs of each family.
func bottlenecks(runs []namedRun) doc.Facts {
	all := lists.Map(groupByFamily(runs), func(family []namedRun) wording.Limited {
		valid := lists.Filter(family, namedRun.valid)
		limits := lists.Map(valid, func(r namedRun) *result.Bottleneck { return r.KnownLimit() })
		return wording.Limited{Name: runsName(family), Config: &family[0].file.config, Limit: result.TypicalBottleneck(limits)}
	})
	matters := slices.ContainsFunc(all, func(l wording.Limited) bool { return isResource(l.Limit) })
	return verboseUnless(matters).Facts(wording.Bottlenecks(all, nil))
}

// isResource reports whether something other than the load and the outages may have limited the throughput.
func isResource(b *result.Bottleneck) bool {
	return b != nil && !finding.HasRoom(b) && !b.WhileServing().Is(result.ResourceOutage)
}

// throughput returns the rate of acknowledgements with the offered rate and the goodput.
func throughput(c *config.Config, r *result.Run) doc.Facts {
	k := &r.Commands
	got := rate(r, r.Throughput) + " commands/s"
	if c.Rate > 0 && r.Measured > 0 {
		target := c.Rate
		if c.RateTrace != nil { // The run may have ended early.
			target, _ = c.RateTrace.Rates(0, time.Duration(r.Measured))
		}
		offered, asked := rate(r, float64(k.Offered)/(float64(r.Measured)/1e9)), rate(r, target)
		got += " of " + offered + "/s offered"
		if offered != asked {
			got += " (target: " + asked + "/s)" // Poisson arrivals only approximate the target
		}
	}
	over := "over " + doc.Short(r.Measured)
	if c.Count > 0 { // Its duration is not a round number, and may be only a limit.
		over = "over " + doc.Duration(r.Measured)
	} else if r.Interrupted {
		over = "over " + doc.Short(r.Measured/1e7*1e7) + " of " + doc.Short(c.Duration)
	} else if r.Outcome() == result.OutcomeUndecided && r.Measured > 0 && r.Measured < int64(c.Duration) {
		over = "over " + doc.Short(r.Measured/1e7*1e7) + " of " + doc.Short(c.Duration) + ": ended early"
	}
	items := []string{got, over, "goodput " + rate(r, r.Goodput) + "/s (answered within " + doc.Short(c.Timeout) + ")"}
	items = append(items, againstCopyBound(r)...)
	return doc.Labeled("Throughput", items...)
}

// load returns the throughput of a run, what limited it, and what happened to its commands.
func load(named namedRun) doc.Facts {
	c, r, k := &named.file.config, named.Run, &named.Commands
	out := doc.Facts{
		{Label: "Commands", Items: append([]string{doc.Count(k.Offered) + " offered", doc.Count(k.Acknowledged) + " acknowledged"},
			counted(k.Refused, "refused", k.TimedOut, "never sent", k.Unknown, "with unknown outcome", k.Late, "late", k.Retried, "retries",
				k.Duplicates, "duplicates ignored", r.Totals.Overflowed, "messages dropped by full queues")...)},
	}
	if r.Routing().HasLeader() && r.Covers(result.AspectTimers) {
		out.Add("Timers", timers(c)...)
	}
	return slices.Concat(
		doc.Brief.Facts(throughputs([]namedRun{named}, false)),
		doc.Verbose.Facts(throughput(c, r)),
		verboseUnless(isResource(r.KnownLimit())).Facts(wording.Bottleneck(c, r.KnownLimit())),
		doc.Verbose.Facts(slices.Concat(out, routing(r), serverRouting(c, r), fastPath(r))),
	)
}

// timers lists the settings that determine when elections start.
func timers(c *config.Config) []string {
	items := []string{"heartbeat " + doc.Short(c.Heartbeat), "election timeout " + workload.FormatRange(c.ElectionMin, c.ElectionMax)}
	if !c.PreVote {
		items = append(items, "no pre-vote")
	}
	if !c.CheckQuorum {
		items = append(items, "no check-quorum")
	}
	return items
}
