package sweepreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// overloads names the values at which each curve is overloaded. The verbose report has the evidence.
func overloads(s *result.Sweep, f *finding.Sweep) doc.Facts {
	var places, evidence []string
	for _, c := range lists.Pointers(s.Curves) {
		if where, first := c.Overloaded(); first != nil && len(s.Objective) == 0 {
			place := finding.CurveName(s, c) + " " + where
			places, evidence = append(places, place), append(evidence, place+": "+first.Overload)
		}
	}
	if places == nil {
		return nil
	}
	const effect = "(these latencies grow with the length of the run)"
	explained := doc.Doubt.Labeled("Overload", append(evidence, effect)...)
	if finding.OutcomeOfSweep(s, f) == finding.SweepLimitedCurve { // The conclusion names the values.
		return doc.Verbose.Facts(explained)
	}
	return doc.Doubt.Labeled("Overload", append(places, effect)...).OrVerbose(explained)
}

// sweepFindings reports search results, knees and runs that are not valid. The default report omits the result
// of a search that has no doubts, because its table has the value.
func sweepFindings(s *result.Sweep) (out doc.Facts) {
	var knees, explained []string
	var invalid, unhealthy doc.Facts
	for _, c := range lists.Pointers(s.Curves) {
		name := finding.CurveName(s, c)
		if c.Found != nil {
			tone, label, text := foundText(s, c)
			found := tone.Labeled(label, name+": "+text)
			if tone == doc.Good && c.Found.Missed() != "" && c.Found.Doubts == "" && !c.Found.Unsettled {
				found = doc.Verbose.Facts(found)
			}
			out = append(out, found...)
		}
		if c.Knee != nil {
			explained = append(explained, name+": "+kneeText(s, c))
		}
		switch k := c.Knee; {
		case k == nil, k.Edge != "":
		case k.Again > 0:
			knees = append(knees, name+": uncertain, "+c.Points[k.Point].Value+" or "+c.Points[k.Again].Value)
		case len(s.Curves) > 1:
			knees = append(knees, name+": "+c.Points[k.Point].Value)
		}
		for _, p := range c.Points {
			if k := slices.IndexFunc(p.Samples, func(s result.SweepSample) bool { return s.Status != result.Good }); k >= 0 {
				word, reason := wording.SampleProblem(&p.Samples[k].Sample)
				text := fmt.Sprintf("%s %s=%s, seed %d: %s", name, s.Over[0].Setting, p.Value, p.Samples[k].Seed, reason)
				invalid = append(invalid, doc.Bad.Fact(word, text))
			}
			for _, sample := range p.Samples {
				if unhealthy == nil {
					unhealthy = wording.UnhealthySample(&sample.Sample)
				}
			}
		}
	}
	out = slices.Concat(out, bottlenecks(s), doc.Labeled("Knee", knees...).OrVerbose(doc.Labeled("Knee", explained...)),
		invalid.Abbreviated(wording.MaxNamed, "invalid point"), unhealthy)
	if s.Interrupted {
		out = append(out, doc.Doubt.Fact("Interrupted", "the results cover only the runs that finished before the interruption"))
	}
	return out
}

// stalls names the values at which most runs of each curve ended in an outage.
func stalls(s *result.Sweep) doc.Facts {
	var items []string
	for _, c := range lists.Pointers(s.Curves) {
		stalled := lists.Filter(c.Points, func(p result.SweepPoint) bool { return p.HasStalled() })
		if len(stalled) > 0 && len(s.Objective) == 0 {
			values := lists.Map(stalled, func(p result.SweepPoint) string { return p.Value })
			items = append(items, finding.CurveName(s, c)+" at "+doc.And(values))
		}
	}
	if items == nil {
		return nil
	}
	return doc.Doubt.Labeled("Stalled", append(items, "(most of these runs ended in an outage)")...)
}

func kneeText(s *result.Sweep, c *result.SweepCurve) string {
	k := c.Knee
	axis := s.Over[0].Setting + " "
	pt := &c.Points[k.Point]
	switch k.Edge {
	case "last":
		return fmt.Sprintf("no knee up to %s%s: power (throughput / mean response time) is still rising; try higher values", axis, pt.Value)
	case "first":
		return fmt.Sprintf("no knee from %s%s upward: power (throughput / mean response time) is highest at the first value; try lower values", axis, pt.Value)
	}
	text := fmt.Sprintf("%s%s (between %s and %s): %s/s with a mean response time of %s; power (throughput / mean response time) peaks here",
		axis, pt.Value, c.Points[k.Point-1].Value, c.Points[k.Point+1].Value,
		doc.Number(doc.FourDigits(average(pt, "throughput"))), doc.Duration(average(pt, "response.mean")))
	if k.Again > 0 {
		other := &c.Points[k.Again]
		text += fmt.Sprintf("; the knee is uncertain, because power at %s is back at %s of the peak; increase --repeat or --duration, or add more values", other.Value, wording.Share(*other.Power / *pt.Power))
	}
	return text
}

// foundText returns the tone, label and text that report the result of a search.
func foundText(s *result.Sweep, c *result.SweepCurve) (doc.Tone, string, string) {
	f, d := c.Found, directionOf(s)
	missed := f.Missed()
	point := func(value string) *result.SweepPoint { return cmp.Or(c.PointAt(value), &result.SweepPoint{}) }
	axis := s.Over[0].Setting
	var parts []string
	color, label := doc.Good, "FOUND"
	switch {
	case f.Unfinished != "":
		color, label = doc.Doubt, "SO FAR"
		if hasIncorrect(c) {
			color, label = doc.Bad, "NOT FOUND"
		}
		parts = append(parts, "the search did not finish: "+f.Unfinished)
		if f.Value != "" {
			parts = append(parts, fmt.Sprintf("%s %s met the threshold", axis, f.Value))
		}
		if missed != "" {
			parts = append(parts, fmt.Sprintf("%s missed the threshold: %s", missed, point(missed).Why))
		}
		if point(f.Value).Short {
			parts = append(parts, f.Value+" had only a short run, so the answer may be "+d.back)
		}
		return color, label, strings.Join(parts, "; ")
	case f.Value == "" && missed == "":
		return doc.Doubt, "NOT FOUND", "no value was tried"
	case f.Value == "":
		color, label = doc.Bad, "NOT FOUND"
		points := searchOrder(s, c)
		first, last := points[0], point(missed)
		if end := points[len(points)-1]; last == first && end.Why != "" {
			last = end
		}
		if last == first {
			parts = append(parts, fmt.Sprintf("even the %s %s, %s, missed the threshold: %s", d.start, axis, missed, first.Why))
			break
		}
		parts = append(parts, fmt.Sprintf("%s %s missed the threshold: %s; %s also missed it: %s", axis, first.Value, first.Why, last.Value, last.Why))
	case missed == "" && !s.FindMin && (axis == "rate" || axis == "rate-scale") && hasNoLimit(s):
		return doc.Doubt, "NO LIMIT", fmt.Sprintf("%s %s met the threshold, but nothing limits throughput in this simulation; add a limit with --cost epyc, --bandwidth 100Mbit/s or --network tcp", axis, f.Value)
	case missed == "":
		parts = append(parts, fmt.Sprintf("%s %s met the threshold and is the end of the search range", axis, f.Value))
		if start := missedStart(s, c); start != nil {
			parts = append(parts, fmt.Sprintf("%s missed it: %s", start.Value, start.Why))
		}
	default:
		parts = append(parts, fmt.Sprintf("%s %s met the threshold; %s missed it: %s", axis, f.Value, missed, point(missed).Why))
	}
	if offered := point(f.Value).Offered; axis == "rate-scale" && offered != nil {
		parts = append(parts, "the mean rate at "+f.Value+" was "+doc.PerSecond.Format(*offered))
	}
	if !s.Exact {
		parts = append(parts, fmt.Sprintf("each bound is based on at least %s", doc.Plural(f.Confirmed, "run")))
	}
	if f.IsUnconfirmed() {
		color = doc.Doubt
	}
	if doubts := c.Doubts(); len(doubts) > 0 {
		color = doc.Doubt
		parts = append(parts, "the result is INCONCLUSIVE, because "+doc.And(doubts))
	}
	if f.Fresh != nil && !f.Fresh.Holds {
		parts = append(parts, "runs with fresh seeds did not confirm this; increase --repeat or --duration")
	}
	if f.Unsettled {
		parts = append(parts, "the bounds changed when they were measured again, because the noise is larger than the search step; increase --repeat or --duration")
	}
	if f.Doubts != "" {
		parts = append(parts, "the result is uncertain, because the outcome is not monotonic "+d.past+" the bound: "+f.Doubts)
	}
	return color, label, strings.Join(parts, "; ")
}

// hasNoLimit reports whether the simulation has no limit on throughput.
func hasNoLimit(s *result.Sweep) bool {
	c := s.Config.Value()
	return !c.RanksThroughput()
}
