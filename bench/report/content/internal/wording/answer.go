package wording

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// mostInSentence is the number of sides above which the first sentence names only the extremes.
const mostInSentence = 2

// answerWithStalls is like [answer], but says so if only some sides ended in an outage.
func answerWithStalls(f *finding.Comparison) string {
	stalled := lists.Filter(f.SingleSides(), func(s finding.Side) bool { return s.StalledRuns > 0 })
	serving := lists.Filter(f.SingleSides(), func(s finding.Side) bool { return s.StalledRuns == 0 && s.Runs > 0 })
	if len(stalled) == 0 || len(serving) == 0 {
		return answer(f)
	}
	stalls, runs := 0, 0
	for _, s := range stalled {
		stalls += s.StalledRuns
		runs += s.Runs
	}
	names := doc.And(FewOrCount(sideNames(stalled), MaxNamed, "side"))
	stopped := fmt.Sprintf("%s stopped answering and did not recover in %d of %s", names, stalls, doc.Plural(runs, "run"))
	return answer(f) + " Differences can depend on the length of the runs, because " + stopped + "."
}

// comparedWith returns the words that open the answer.
func comparedWith(f *finding.Comparison) string {
	if f.Simulated {
		return "Compared with " + f.Sides[0].Name + " in simulation, "
	}
	return "Compared with " + f.Sides[0].Name + ", "
}

// answer returns the sentence that says which sides are better or worse than the base, in what, and by how much.
func answer(f *finding.Comparison) string {
	others := f.ComparableSides()
	scope := "for clients"
	if f.MissesCapacity {
		scope = "in response time"
	}
	opening := comparedWith(f)
	differing := lists.Filter(others, differs)
	if len(differing) == 0 {
		var clauses []string
		for _, g := range lists.GroupBy(others, isRanked) {
			names := doc.And(FewOrCount(sideNames(g.Values), MaxNamed, "other side"))
			clauses = append(clauses, names+" "+withoutDifference(g.Values, scope))
		}
		return opening + strings.Join(clauses, "; ") + "."
	}
	if len(others) > mostInSentence {
		return opening + extremes(differing) + "."
	}
	clauses := lists.Map(others, func(s finding.Side) string { return s.Name + " " + standing(s, scope) })
	return opening + strings.Join(clauses, "; ") + "."
}

// differs reports whether clients would notice a significant difference between s and the base.
func differs(s finding.Side) bool { return s.Gain != nil || s.Loss != nil }

// standing returns the predicate of a sentence about one side, such as "did worse in throughput (-20%)".
func standing(s finding.Side, scope string) string {
	changes := s.Changes()
	if len(changes) == 0 {
		return withoutDifference([]finding.Side{s}, scope)
	}
	clauses := lists.Map(changes, func(c *finding.Change) string { return c.Line.Verdict + " in " + changeInWords(c) })
	text := "did " + strings.Join(clauses, " but ")
	if changes[0].IsMinor() && s.Doubt != nil && !s.Doubt.IsMinor() {
		return "may differ in " + changeInWords(s.Doubt) + ", which these runs cannot confirm, and " + text
	}
	return text
}

// withoutDifference returns the predicate for sides that have neither a gain nor a loss. scope says in what.
func withoutDifference(sides []finding.Side, scope string) string {
	isUndecided := func(s finding.Side) bool { return s.Standing == finding.Undecided }
	switch {
	case !slices.ContainsFunc(sides, isRanked):
		return "could not be ranked"
	case slices.ContainsFunc(sides, isUndecided):
		return "may differ" + cmp.Or(largestDoubt(sides), ", but these runs are inconclusive")
	}
	if only := lists.FlatMap(sides, func(s finding.Side) []string { return s.OnlyRanked }); len(only) > 0 {
		scope = "in " + doc.And(lists.Distinct(only, MetricInWords)) + ", but response times were not ranked"
	}
	text := "showed no significant difference " + scope
	if bound := leastCertain(sides); bound != "" {
		text += ", and " + bound
	}
	return text
}

// largestDoubt returns the words after "may differ" that give the largest change without a verdict, and what a verdict
// needs. It returns "" if there is no such change.
func largestDoubt(sides []finding.Side) string {
	doubted := lists.Filter(sides, func(s finding.Side) bool { return s.Doubt != nil })
	if len(doubted) == 0 {
		return ""
	}
	side := slices.MinFunc(doubted, func(a, b finding.Side) int { return finding.ByImportance(a.Doubt, b.Doubt) })
	text := " in " + changeInWords(side.Doubt)
	if len(sides) > 1 {
		text = ", above all " + side.Name + text
	}
	needed := side.Doubt.Line.Needed
	if needed == 0 {
		return text + ", but these runs cannot confirm that"
	}
	unit := "pairs"
	if side.Doubt.Metric.Kind == measure.PerFailover {
		unit = "failovers"
	}
	return fmt.Sprintf("%s, but a verdict needs about %d %s", text, stat.TwoDigits(needed), unit)
}

// leastCertain returns a clause with the widest bound among the figures without a verdict. It returns "" if there is no
// such figure, or if one has no bound.
func leastCertain(sides []finding.Side) string {
	sides = lists.Filter(sides, func(s finding.Side) bool { return len(s.Open) > 0 })
	if len(sides) == 0 || slices.ContainsFunc(sides, func(s finding.Side) bool { return s.Widest == nil }) {
		return ""
	}
	l := slices.MaxFunc(sides, func(a, b finding.Side) int { return cmp.Compare(*a.Widest.Within, *b.Widest.Within) }).Widest
	figure := MetricInWords(l.Metric)
	if l.Region != "" {
		figure += " in " + l.Region
	}
	subject := "even the least certain of the main metrics"
	open := lists.FlatMap(sides, func(s finding.Side) []*result.Line { return s.Open })
	if slices.ContainsFunc(open, func(l *result.Line) bool { return l.Lacks == result.LacksSamples }) {
		subject += " with enough samples"
	}
	return subject + " (" + figure + ") is " + Within(*l.Within)
}

// Within describes a [result.Line.Within], as in "within 8%". It rounds up, so that the statement stays true.
func Within(difference float64) string {
	if difference < 1 {
		return doc.Keep(fmt.Sprintf("within %.0f%%", math.Ceil(100*difference)))
	}
	return "within a factor of " + strconv.FormatFloat(math.Ceil(10*(1+difference))/10, 'f', -1, 64)
}

// extremes names the largest gain and the largest loss among sides, the more important first.
func extremes(sides []finding.Side) string {
	changes := lists.FlatMap(lists.Pointers(sides), (*finding.Side).Changes)
	slices.SortStableFunc(changes, finding.ByImportance)
	var clauses []string
	for _, sameVerdict := range lists.GroupBy(changes, func(c *finding.Change) string { return c.Line.Verdict }) {
		most, verb := sameVerdict.Values[0], " lost"
		side := lists.Find(sides, func(s finding.Side) bool { return s.Gain == most || s.Loss == most })
		if side.Gain == most {
			verb = " gained"
		}
		clauses = append(clauses, side.Name+verb+" most, in "+changeInWords(most))
	}
	return strings.Join(clauses, "; ")
}

// changeInWords describes a change, as in "median response time in eu-west-1 (+8%)".
func changeInWords(c *finding.Change) string {
	text := MetricInWords(c.Line.Metric)
	if c.Line.Region != "" {
		text += " in " + c.Line.Region
	}
	if c.Setting != "" {
		text += " at " + c.Setting
	}
	size := PercentChange(c.Line)
	if !hasFactor(c) || c.IsMinor() {
		size = changedFigures(c)
	}
	if c.IsOutweighed {
		return text + " (" + doc.Keep(size) + ", although it is worse over all clients)"
	}
	return text + " (" + doc.Keep(size) + ")"
}

// plainNames holds the plain names of the metrics that are not statistics of a latency.
var plainNames = map[string]string{
	"unavailable":           "longest outage",
	"read.unavailable":      "longest outage of reads",
	"write.unavailable":     "longest outage of writes",
	"election.unavailable":  "outage time per failover",
	"election.first_commit": "failover time",
	"quorum.recovery":       "time to resume after a lost quorum",
	"needless_elections":    "needless elections",
	"late":                  "commands answered after the timeout",
	"refused":               "refused commands",
	"timed_out":             "commands never sent",
	"unknown":               "unanswered commands",
	"cross_region_bytes/op": "bytes between regions per command",
}

// latencyNames holds the plain names of the families of latencies.
var latencyNames = map[string]string{
	"response": "response time", "read": "read time", "write": "write time",
	"commit": "commit latency", "execution": "execution latency",
}

// MetricInWords returns the name of a metric for a sentence, such as "median response time". A metric without a
// plain name keeps its own.
func MetricInWords(metric string) string {
	if whole, isAfter := strings.CutSuffix(metric, "@"+measure.After); isAfter {
		return MetricInWords(whole) + " after the faults"
	}
	if statistic, isTail := strings.CutPrefix(metric, "election.first_commit."); isTail {
		return statistic + " " + plainNames["election.first_commit"]
	}
	family, statistic, _ := strings.Cut(metric, ".")
	latency := latencyNames[family]
	if latency == "" || measure.Lookup(metric).Statistic == 0 {
		return cmp.Or(plainNames[metric], metric)
	}
	switch statistic {
	case "p50":
		statistic = "median"
	case "max":
		statistic = "longest"
	}
	return statistic + " " + latency
}

// notTried says that sides without any difference may differ under other conditions.
func notTried(f *finding.Comparison) doc.Facts {
	if slices.ContainsFunc(f.Sides, differs) {
		return nil
	}
	return doc.Labeled("Not tried", "other loads, faults and regions (compare "+doc.Keep("--scenarios standard")+")")
}
