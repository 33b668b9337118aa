package gatereport

import (
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// fewFailovers returns the opening of a gate of two files with too few failovers by hand. r is the row of their outage.
func fewFailovers(r *result.GateRow) string {
	before, now := Values(r)
	return "Undecided: in these runs, " + subjectOf(r) + " is " + now + " instead of " + before + ", but failovers vary. " +
		"Set your own limit, such as " + doc.Keep("--threshold 'unavailable<=+50%'") + ". The default limits need at least " +
		strconv.Itoa(stat.MinPairs) + " runs in each file, and you would have to cause a failover in each run."
}

// undecided returns the opening of an inconclusive gate: what is unknown, and what would decide it. It states no
// change as a fact.
func (g *report) undecided() string {
	open := lists.Filter(g.found.Decisive, func(r *result.GateRow) bool { return r.Outcome == stat.Inconclusive.String() })
	outage := slices.IndexFunc(open, func(r *result.GateRow) bool { return r.Note == result.NoteFewFailovers })
	doubted := slices.IndexFunc(open, func(r *result.GateRow) bool { return r.Doubted })
	unexercised := slices.IndexFunc(open, func(r *result.GateRow) bool { return r.Metric == result.Unexercised })
	switch {
	case unexercised >= 0:
		return "Undecided: " + open[unexercised].Note + "."
	case doubted >= 0:
		r := open[doubted]
		return "Undecided: the runs of " + RunName(r) + " cannot show that " + r.Metric + r.Limit + " holds: " + r.Note + "."
	case outage >= 0 && open[outage].Old != nil && open[outage].New != nil:
		return fewFailovers(open[outage])
	case g.comparesFiles() && len(open) > 0:
		return g.undecidedFiles(open[0])
	case g.Expired:
		return "Undecided: --deadline expired before the gate had judged everything."
	case len(open) > 0 && open[0].Metric == result.Progress:
		return "Undecided: " + g.stuck(open[0]) + " The baseline was also stuck in some seeds, so this may be chance."
	case len(g.Unmeasured) > 0:
		return "Undecided: no live runs were compared for " + doc.And(g.Unmeasured) + ". A larger --budget would decide it."
	case len(open) == 0:
		return "Undecided: the gate did not finish its comparisons. A larger --budget would decide it."
	case open[0].Judgement == result.JudgedInconclusive:
		return "Undecided: " + g.doubt(open[0]) + " " + g.moreSeeds(open[0])
	}
	r := open[0]
	question := "Undecided: the gate cannot tell whether " + r.Metric + " of " + RunName(r) + " is within its limit. "
	switch {
	case r.Redefined:
		return question + "An absolute threshold, or a newer baseline or revision, would decide it."
	case r.OldAtLeast || r.NewAtLeast:
		return question + "Runs in which every command and failover finishes would decide it; try a longer --duration."
	}
	if r.Low != nil && r.High != nil {
		question += changeBetween(r) + " "
	}
	return question + "A larger --budget or a quieter machine may decide it."
}

// doubt says what the seeds of a changed row leave open.
func (g *report) doubt(r *result.GateRow) string {
	question := " cannot show whether " + subjectOf(r) + g.place(r) + " is worse."
	if r.Seeds == 0 && r.Elections {
		return "too few trials have a value, so the gate" + question
	}
	if r.Seeds == 0 {
		return "too few seeds have a value, so the gate" + question
	}
	text := Sample(r) + question
	switch {
	case (r.OldAtLeast || r.NewAtLeast) && r.Elections:
		return text + " Some trials did not finish, so the size of the change is unknown."
	case r.OldAtLeast || r.NewAtLeast:
		return text + " Some seeds have only a lower bound, so the size of the change is unknown."
	case r.Low == nil || r.High == nil:
		return text
	case *r.Low > 0 || *r.High < 0:
		text += " Among so many metrics and workloads, a change like this one can be chance."
	}
	return text + " " + changeBetween(r)
}

// changeBetween states the confidence interval of a row that has one.
func changeBetween(r *result.GateRow) string {
	return "Its change is between " + doc.Change.Format(*r.Low) + " and " + doc.Change.Format(*r.High) + "."
}

// The range of --seeds that a report suggests. A baseline stores all seeds only if the flag is above its default.
const leastSeeds, mostSeeds = 100, 1000

// moreSeedsFlag returns the flag that about halves the interval of a row.
func moreSeedsFlag(r *result.GateRow) string {
	return doc.Keep("--seeds " + strconv.Itoa(min(mostSeeds, max(leastSeeds, 4*r.Seeds))))
}

// moreSeeds says how to get more seeds for an undecided row.
func (g *report) moreSeeds(r *result.GateRow) string {
	seeds := moreSeedsFlag(r)
	switch {
	case r.Elections:
		return "More trials may decide it: save the elections again with a larger --trials, on the unchanged code."
	case r.Seeds >= mostSeeds:
		return "A --threshold on that metric would decide it."
	case !slices.Contains(g.Baselines, r.Source):
		return "More seeds may decide it: repeat the gate with " + seeds + "."
	case r.Seeds == 0:
		return "More seeds may decide it: run --update on the unchanged code."
	}
	return "More seeds may decide it: run --update " + seeds + " on the unchanged code."
}
