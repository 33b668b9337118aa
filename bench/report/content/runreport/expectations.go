package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// expectations returns the outcome of the limits of a file. The figures of a run that is not correct prove nothing, so
// they meet no limit. The default report has one line for each threshold that was met.
func expectations(f *RunFile) []doc.Block {
	c, list := &f.config, f.Expectations
	unchecked := notJudged(c, f.File)
	if len(list) == 0 {
		return []doc.Block{doc.Doubt.Labeled("Expected", unchecked...)}
	}
	t := &doc.Table{Columns: []doc.Column{{}, {Name: "protocol", Words: true}, {Name: "expected", Words: true}, {Name: "found", Words: true}}}
	hasSeeds := slices.ContainsFunc(list, func(x result.Expectation) bool { return x.Seed != list[0].Seed })
	if hasSeeds {
		t.Columns = append(t.Columns, doc.Column{Name: "seed", Optional: 1})
	}
	runs := nameRuns([]RunFile{*f})
	summary := doc.Fact{Label: "Expected", Tone: doc.Good}
	var met lists.Groups[string, *result.Expectation] // by threshold
	var reasons []string
	count := 0
	for _, x := range lists.Pointers(list) {
		state := doc.Cell{Text: "met", Tone: doc.Good, Level: doc.Verbose}
		switch {
		case unjudged(f.File, x):
			state = doc.Cell{Text: "not valid", Tone: doc.Bad}
		case x.IsMissed():
			state = doc.Cell{Text: "MISSED", Tone: doc.Bad}
		case x.IsInconclusive():
			state = doc.Cell{Text: "INCONCLUSIVE", Tone: doc.Doubt}
			reasons = append(reasons, x.Metric+" is inconclusive, because "+doc.And(x.Doubts))
		default:
			met.Add(x.Threshold, x)
			count++
		}
		summary.Tone = max(summary.Tone, state.Tone)
		row := []doc.Cell{state, doc.Words(c.NameOf(x.Protocol)), doc.Words(x.Threshold), doc.Words(foundValue(f.RunOf(x), x))}
		if hasSeeds {
			row = append(row, doc.Words(strconv.FormatUint(x.Seed, 10)))
		}
		t.Rows = append(t.Rows, row)
	}
	text := fmt.Sprintf("%d of %s met", count, doc.Plural(len(list)+len(f.Unjudged), "threshold"))
	if invalid := voidRuns(runs); len(invalid) > 0 {
		text += ", but the run of " + invalid[0].name + " is " + invalid[0].OutcomeWord()
		summary.Tone = doc.Bad
	} else if len(unchecked) > 0 {
		summary.Tone = max(summary.Tone, doc.Doubt)
	}
	summary.Items = slices.Concat([]string{text}, lists.Unique(reasons), countedGaps(c, list, runs),
		unansweredCommands(c, list, runs), missingValues(f.File), unknownValues(f.File), unchecked)
	facts := doc.Facts{summary}
	for _, g := range met {
		facts = append(facts, doc.Fact{Level: doc.Brief, Items: []string{"met " + g.Key + " with " + foundInAll(g.Values)}})
	}
	isSingleMiss := len(list) == 1 && list[0].IsMissed() && len(voidRuns(runs)) == 0
	if isSingleMiss && len(summary.Items) == 1 {
		return []doc.Block{doc.Verbose.Of(facts, t)} // The alarm of the opening has all of this.
	}
	return []doc.Block{facts, t}
}

// foundInAll returns the range of the values of some expectations, which must all have one.
func foundInAll(all []*result.Expectation) string {
	slices.SortFunc(all, func(a, b *result.Expectation) int { return cmp.Compare(*a.Value, *b.Value) })
	return doc.FromTo(foundValue(nil, all[0]), foundValue(nil, all[len(all)-1]))
}

// allMet returns a sentence if the files have expectations, and valid runs have met every one of them.
func allMet(files []RunFile, runs []namedRun) string {
	total := 0
	for _, f := range lists.Pointers(files) {
		isOpen := func(x result.Expectation) bool { return x.IsMissed() || x.IsInconclusive() }
		if len(f.Unjudged) > 0 || len(notJudged(&f.config, f.File)) > 0 || slices.ContainsFunc(f.Expectations, isOpen) {
			return ""
		}
		total += len(f.Expectations)
	}
	switch {
	case total == 0 || slices.ContainsFunc(runs, namedRun.needsSection):
		return ""
	case total == 1:
		return "The threshold was met."
	}
	return "All " + doc.Plural(total, "threshold") + " were met."
}

// unmet returns an alarm for the expectations that were missed, and one for those that are inconclusive.
func unmet(files []RunFile) (alarms doc.Facts) {
	var missed, doubted []string
	total := 0
	for _, f := range lists.Pointers(files) {
		total += len(f.Expectations)
		for _, x := range lists.Pointers(f.Expectations) {
			subject := f.config.NameOf(x.Protocol) + " " + x.Threshold + ", found "
			if x.IsMissed() && !unjudged(f.File, x) {
				missed = append(missed, subject+Found(f.File, x)+tooLittleLoad(f, x))
			} else if x.IsInconclusive() {
				doubted = append(doubted, subject+FoundButDoubted(f.File, x))
			}
		}
	}
	add := func(label string, tone doc.Tone, all []string, most int) {
		if named := lists.Unique(all); len(named) > 0 {
			text := fmt.Sprintf("%d of %s: %s", len(all), doc.Plural(total, "threshold"), strings.Join(named[:min(len(named), most)], "; "))
			alarms = append(alarms, doc.Fact{Label: label, Tone: tone, Alarm: true, Items: []string{text}})
		}
	}
	add("Missed", doc.Bad, missed, wording.MaxNamed)
	add("Inconclusive", doc.Doubt, doubted, 1)
	return alarms
}

// missingValues says why expectations have no value. It gives each reason once for each metric.
func missingValues(file *result.File) []string {
	type reason struct {
		metric string
		cause  finding.MissingCause
	}
	missing := lists.Filter(lists.Pointers(file.Expectations), func(x *result.Expectation) bool {
		return !x.Met && x.Value == nil && file.RunOf(x) != nil && !unjudged(file, x)
	})
	reasonOf := func(x *result.Expectation) reason {
		return reason{x.Metric, finding.WhyMissing(file.RunOf(x), x.Metric).Cause}
	}
	return lists.Map(lists.GroupBy(missing, reasonOf), func(g lists.Group[reason, *result.Expectation]) string {
		return g.Key.metric + " has " + Found(file, g.Values[0])
	})
}

// unknownValues says why expectations were missed although their lower bounds do not show a miss.
func unknownValues(file *result.File) (reasons []string) {
	for _, x := range lists.Pointers(file.Expectations) {
		if why := finding.WhyUnknown(file.RunOf(x), x); why != "" && !unjudged(file, x) {
			reasons = append(reasons, x.Metric+" is unknown, because "+why)
		}
	}
	reasons = lists.Unique(reasons)
	return reasons[:min(len(reasons), wording.MaxNamed)]
}

// runOf returns the run that x refers to, or nil.
func runOf(x *result.Expectation, runs []namedRun) *namedRun {
	return lists.Find(runs, func(r namedRun) bool { return r.Protocol == x.Protocol && r.Seed == x.Seed })
}

// unjudged reports whether the run that x refers to did not pass its correctness checks.
func unjudged(file *result.File, x *result.Expectation) bool {
	r := file.RunOf(x)
	return r != nil && !r.Verdict.Correct
}

// Found formats the measured value of an expectation of file, or explains why there is none.
func Found(file *result.File, x *result.Expectation) string {
	r := file.RunOf(x)
	found, why := foundValue(r, x), finding.WhyUnknown(r, x)
	switch {
	case x.Value == nil && r != nil:
		c := file.Config.Value()
		return noValue + ", because " + finding.WhyNoValue(&c, r, x)
	case why == "":
		return found
	case found == unknownValue:
		return "that it is unknown, because " + why
	}
	return found + ", so the true value is unknown, because " + why
}

const noValue, unknownValue = "no value", "unknown"

// foundValue is like [Found], but gives no reason, so that it fits in a table. r may be nil.
func foundValue(r *result.Run, x *result.Expectation) string {
	countsNodes := strings.HasPrefix(x.Metric, "end.")
	isEmptyBound := strings.HasPrefix(x.Metric, "lost.") && x.Value != nil && *x.Value == 0 // ">0" would claim a loss.
	switch {
	case x.Value == nil:
		return noValue
	case finding.WhyUnknown(r, x) != "" && (countsNodes || isEmptyBound || finding.IsPlaceholder(r, x.Metric)):
		return unknownValue
	case countsNodes && x.AtLeast: // The sign > would claim one more node.
		return "at least " + doc.Count(uint64(*x.Value))
	case countsNodes:
		return doc.Count(uint64(*x.Value))
	}
	return doc.Bound(wording.Judged(x.Metric, x.Threshold, *x.Value, !x.IsMissed()), x.AtLeast)
}

// tooLittleLoad returns a remark if no cluster could have met x, because the load was below its limit on the throughput.
func tooLittleLoad(f *RunFile, x *result.Expectation) string {
	r := f.RunOf(x)
	limits, err := stat.ParseThreshold(x.Threshold)
	isOfAllCommands := x.Metric == "throughput" || x.Metric == "goodput"
	if r == nil || err != nil || !isOfAllCommands || !limits.AtLeast || f.config.Rate == 0 || r.Measured <= 0 {
		return ""
	}
	offered := float64(r.Commands.Offered) / time.Duration(r.Measured).Seconds()
	switch {
	case offered >= limits.Limit:
		return ""
	case f.config.Rate >= limits.Limit && f.config.Arrival == workload.ArrivalPoisson:
		return " (the random arrivals offered only " + rate(r, offered) + "/s; use --arrival constant)"
	}
	return " (the load offered only " + rate(r, offered) + "/s)"
}

// FoundButDoubted is like [Found] for an inconclusive expectation, and adds its doubts.
func FoundButDoubted(file *result.File, x *result.Expectation) string {
	return Found(file, x) + ", but " + doc.And(x.Doubts)
}
