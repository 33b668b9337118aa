package wording

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func sideNames(sides []finding.Side) []string {
	return lists.Map(sides, func(s finding.Side) string { return s.Name })
}

func isRanked(s finding.Side) bool { return s.Standing != finding.Unranked }

func isIdentical(s finding.Side) bool {
	return s.Standing == finding.Identical && (s.Costs == finding.Identical || s.Costs == finding.Unranked)
}

// largestChanges returns the facts that name the largest changes of each side.
func largestChanges(f *finding.Comparison) doc.Facts {
	sides := f.Sides[1:]
	change := "change"
	if len(f.FailedRuns) > 0 {
		change = "change in the valid runs"
	}
	describe := func(direction string, c *finding.Change) string {
		if c == nil {
			return ""
		}
		return "the " + direction + " " + change + " is " + ChangeText(c)
	}
	changes := slices.Concat(
		perSide("Better", sides, func(s finding.Side) string { return describe("best", s.Gain) }),
		perSide("Worse", sides, func(s finding.Side) string { return describe("worst", s.Loss) }),
		perSide("Added cost", sides, func(s finding.Side) string { return ChangeText(s.Cost) }),
		perSide("Saved cost", sides, func(s finding.Side) string { return ChangeText(s.Saving) }),
	)
	open := perSide("Inconclusive", sides, inconclusive)
	isUnseen := func(s finding.Side) bool { // Without a significant change, the verdict names the doubt.
		return s.Doubt != nil && differs(s) && !f.Shows(s.Doubt.Line)
	}
	if !slices.ContainsFunc(sides, isUnseen) {
		open = doc.Verbose.Facts(open)
	}
	return append(doc.Verbose.Facts(changes), open...)
}

// inconclusive describes the largest change of a side that has no verdict, or else names the rows without one.
func inconclusive(s finding.Side) string {
	if s.Doubt == nil {
		return Briefly(s.Open)
	}
	if s.Doubt.Base.AtLeast || s.Doubt.Side.AtLeast { // More runs would not decide it.
		return ChangeText(s.Doubt) + ", because a value with > is only a lower bound"
	}
	if s.Doubt.Line.Lacks == result.LacksOneCluster {
		return ChangeText(s.Doubt) + ", because it lies between the fast and the slow commands"
	}
	return ChangeText(s.Doubt) + ", which may be chance"
}

// perSide returns one line for each distinct text of the sides, under one label. Empty texts are left out.
func perSide(label string, sides []finding.Side, text func(finding.Side) string) doc.Facts {
	var lines []string
	for _, g := range lists.GroupBy(sides, text) {
		switch {
		case g.Key == "":
		case len(g.Values) == len(sides):
			lines = append(lines, g.Key)
		default:
			lines = append(lines, doc.And(sideNames(g.Values))+": "+g.Key)
		}
	}
	return LabeledLines(label, doc.Plain, lines)
}

// ChangeText describes a change, as in "response.p99 +8% (132ms to 143ms)". It returns "" for nil.
func ChangeText(c *finding.Change) string {
	if c == nil {
		return ""
	}
	text := c.Line.Metric
	if c.Line.Region != "" {
		text += " in " + c.Line.Region
	}
	if c.Setting != "" {
		text += " at " + c.Setting + ":" // it may end with a number
	}
	figures := changedFigures(c)
	switch {
	case c.Line.TotalMessages != nil:
		return text + " from " + doc.Keep(figures) + " (all messages " + RatioInWords(*c.Line.TotalMessages) + ")"
	case c.Line.AllMessages != nil || !hasFactor(c):
		return text + " from " + figures
	}
	return text + " " + doc.Keep(PercentChange(c.Line)) + " (" + doc.Keep(figures) + ")"
}

// hasFactor reports whether a change has a ratio that means something.
func hasFactor(c *finding.Change) bool {
	return c.Line.Ratio != nil && *c.Line.Ratio != 0 && !c.OfStall
}

// changedFigures returns a text such as "132ms to 143ms".
func changedFigures(c *finding.Change) string {
	figure := func(f finding.Cell) string {
		f.Known = true
		cell := FigureOf(c.Metric, f, c.Line.MeanA == nil)
		return cmp.Or(cell.Text, cell.Format())
	}
	return figure(c.Base) + " to " + figure(c.Side)
}

// Limits returns what a reader must know before any ranking: the invalid runs, the guarantees that differ, the
// sides that were overloaded or stalled, and the models that do not apply.
func Limits(f *finding.Comparison) doc.Facts {
	var skipped, overloaded, stalled, models, routes []string
	for _, s := range f.SingleSides() {
		describe := func(evidence []string) string {
			return fmt.Sprintf("%s in %d of %s (the first: %s)", s.Name, len(evidence), doc.Plural(s.Runs, "run"), evidence[0])
		}
		if s.Skipped > 0 {
			skipped = append(skipped, fmt.Sprintf("%s skipped %d of %s", s.Name, s.Skipped, doc.Plural(s.Scheduled, "scheduled fault")))
		}
		if len(s.Overloads) > 0 {
			overloaded = append(overloaded, describe(s.Overloads))
		}
		if len(s.Stalls) > 0 {
			stalled = append(stalled, describe(s.Stalls))
		}
	}
	for _, c := range f.Caveats {
		if c.Kind.AboutRouting() {
			routes = append(routes, CaveatText(f, c))
		}
		if c.Kind.LimitsModel() {
			models = append(models, CaveatText(f, c))
		}
	}
	out := slices.Concat(invalidRuns(f), DifferentGuarantees(f.Sides))
	if skipped != nil {
		out = append(out, Warning("Skipped", doc.And(skipped)+". A fault is skipped if it has no target, such as a "+
			"crash of the leader during an election. Name a node, or leave more time between the faults."))
	}
	if overloaded != nil {
		out = append(out, Warning("Overloaded", doc.And(overloaded)+". Such a run falls behind the load, so its latency grows with its length."))
	}
	if stalled != nil {
		out = append(out, Warning("Stalled", doc.And(stalled)+". Such a run ends in an outage, so its results depend on its length."))
	}
	return slices.Concat(out, LabeledLines("Routing", doc.Doubt, routes), LabeledLines("Model", doc.Doubt, models))
}

// DifferentGuarantees returns a line for each guarantee that is known to differ between the sides.
func DifferentGuarantees(sides []finding.Side) doc.Facts {
	var lines []string
	add := func(name string, value func(finding.Guarantees) string) {
		var parts []string
		for _, g := range lists.GroupBy(sides, func(s finding.Side) string { return value(s.Guarantees) }) {
			if g.Key != "" {
				parts = append(parts, g.Key+" for "+doc.And(sideNames(g.Values)))
			}
		}
		if len(parts) > 1 {
			lines = append(lines, name+": "+strings.Join(parts, "; "))
		}
	}
	count := func(n int) string {
		if n == finding.Unknown {
			return ""
		}
		return strconv.Itoa(n)
	}
	add("log", func(g finding.Guarantees) string { return string(g.Durability) })
	add("failures tolerated", func(g finding.Guarantees) string { return count(g.Failures) })
	if slices.ContainsFunc(sides, func(s finding.Side) bool { return s.Guarantees.Regions != s.Guarantees.Failures }) {
		add("region failures tolerated", func(g finding.Guarantees) string { return count(g.Regions) })
	}
	add("reads", func(g finding.Guarantees) string { return string(g.Reads) })
	return LabeledLines("Guarantees", doc.Doubt, lines)
}

// LeaderHits says in how many runs of each side a fault hit the leader. If it did so only in some, the outage of
// each kind of run follows.
func LeaderHits(sides []finding.Side) doc.Facts {
	facts := perSide("Leader hit", sides, func(s finding.Side) string {
		h := s.LeaderHits
		if h.Runs == 0 {
			return ""
		}
		text := fmt.Sprintf("a fault hit or deposed the leader in %d of %s", h.Hits, doc.Plural(h.Runs, "run"))
		if h.Mixed() {
			text += fmt.Sprintf(" (mean outage %s, otherwise %s)", h.HitOutage.Time(), h.OtherOutage.Time())
		}
		return text
	})
	if slices.ContainsFunc(sides, func(s finding.Side) bool { return s.LeaderHits.Mixed() }) {
		facts.Add("", "Each value below averages all runs, hit or not. Election times average only the runs with an election.")
	}
	if !slices.ContainsFunc(sides, func(s finding.Side) bool { return s.LeaderHits.Hits < s.LeaderHits.Runs }) {
		return doc.Verbose.Facts(facts)
	}
	return facts
}
