package finding

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	// degradedFactor is how many times worse than before the faults a period must be to count as degraded. The
	// figures of the whole run then describe neither time.
	degradedFactor = 2
	// liveDegradedFactor replaces it for a live period that may not be steady, because other work on the machine can
	// halve its speed for a while.
	liveDegradedFactor = 5
	// degradedResponses is the least length of a degraded period, in median response times before the faults. In a
	// shorter one, the throughput depends on where its ends fall between two batches.
	degradedResponses = 10
	// briefestDegradation is the least length in any case. It leaves out the pause of a leadership transfer.
	briefestDegradation = 100 * time.Millisecond
)

// degraded finds the worst period for the throughput of a closed loop and for each median, if that period was
// far worse than the time before the first fault or operation. Outages and overload have their own findings.
func degraded(c *config.Config, r *result.Run) (found []Finding) {
	before := lastBefore(r)
	if before == nil {
		return nil
	}
	final := finalMedians(c, r)
	candidates := lists.Filter(final, func(f Finding) bool { return worsening(f) >= degradedFactor })
	factor := float64(degradedFactor)
	if r.Network != config.NetworkSim {
		factor = liveDegradedFactor
	}
	if overloaded(c, r) == nil || unrecovered(c, r) != nil {
		for i := range r.Periods {
			for _, f := range changesInPeriod(c, r, before, i) {
				covers := func(lasting Finding) bool { return lasting.Metric == f.Metric && lasting.From <= f.From }
				if worsening(f) >= factor && !slices.ContainsFunc(final, covers) {
					candidates = append(candidates, f)
				}
			}
		}
	}
	for _, g := range lists.GroupBy(candidates, func(f Finding) string { return f.Metric }) {
		stated := []Finding{slices.MaxFunc(g.Values, byWorsening)}
		// A change that lasts matters even if an earlier period was worse.
		if first := g.Values[0]; first.Until >= r.Measured && first.From != stated[0].From {
			stated = append(stated, first)
		}
		stated[0].Detail = otherIncidents(g.Values, stated)
		found = append(found, stated...)
	}
	return found
}

func byWorsening(a, b Finding) int { return cmp.Compare(worsening(a), worsening(b)) }

// otherIncidents returns a clause about the degraded periods that lie outside the stated ones, or "" if there are none.
func otherIncidents(all, stated []Finding) string {
	others := lists.Filter(all, func(f Finding) bool {
		return !slices.ContainsFunc(stated, func(s Finding) bool { return s.From <= f.From && f.Until <= s.Until })
	})
	if len(others) == 0 {
		return ""
	}
	next := slices.MaxFunc(others, byWorsening)
	value := timeText(next.Value)
	if next.Metric == "throughput" {
		value = doc.Number(next.Value.Value) + "/s"
	}
	text := ", and it was " + value + " " + next.Subject
	if len(others) > 1 {
		text += fmt.Sprintf(" (%d periods were degraded)", len(others)+len(stated))
	}
	return text
}

// changesInPeriod returns the figures of period i that can be compared with those before the faults.
func changesInPeriod(c *config.Config, r *result.Run, before *result.Period, i int) (changes []Finding) {
	p := &r.Periods[i]
	usual, known := reliableMedian(before, "response")
	length := float64(p.Length) / float64(max(p.Occurrences, 1))
	longEnough := known && length >= max(degradedResponses*usual.Value, float64(briefestDegradation))
	// A period can end in an outage after a long time of slow responses, which no gap explains.
	median, _ := values.OfLatency(new(p.Latencies().Response), "p50")
	ofWrites, _ := values.Of(r, "write.unavailable")
	onlyOutage := p.Outage && median.Value <= degradedFactor*max(float64(r.Unavailable), ofWrites.Value)
	mixesSides := len(cutOffDuring(r, p.From, p.Until)) > 0 // Its figures describe neither side of the cut.
	if p.From < before.Until || onlyOutage || mixesSides || !longEnough || !sameLoad(c, before, p) {
		return nil
	}
	add := func(metric string, was, is values.Figure) {
		changes = append(changes, Finding{
			Metric: metric, From: p.From, Until: p.Until, Before: was, Value: is, Subject: periodText(r, i),
		})
	}
	if isClosedLoop(*c) && before.Throughput != nil && p.Throughput != nil {
		add("throughput", values.Figure{Value: *before.Throughput}, values.Figure{Value: *p.Throughput})
	}
	for _, name := range latenciesOf(r) {
		earlier, later := before.NamedLatency(name), p.NamedLatency(name)
		if earlier == nil || later == nil {
			continue
		}
		was, knownBefore := values.OfLatency(earlier, "p50")
		is, knownNow := values.OfLatency(later, "p50")
		// The periods may have few samples, so they need the wider margin.
		rose := knownBefore && knownNow && is.Value >= degradedFactor*was.Value
		if rose && mediansApart(earlier, later, liveEvidence.margin) {
			add(name+".p50", was, is)
		}
	}
	return changes
}

// periodText names the time of period i.
func periodText(r *result.Run, i int) string {
	p := &r.Periods[i]
	span := "from " + doc.Seconds(p.From) + " to " + doc.Seconds(p.Until)
	switch {
	case p.Occurrences > 1:
		return "for a total of " + doc.Duration(p.Length) + " in " + doc.Plural(p.Occurrences, "period") + " " + span
	case p.Until >= r.Measured && p.State == result.StateDraining:
		return "while a backlog cleared after " + doc.Seconds(p.From)
	case p.Until >= r.Measured:
		return sinceText(r, i)
	}
	return span
}

// worsening returns how many times worse the value of f is than the one before.
func worsening(f Finding) float64 {
	if measure.Lookup(f.Metric).Better == measure.Higher {
		return f.Before.Value / f.Value.Value
	}
	return f.Value.Value / f.Before.Value
}
