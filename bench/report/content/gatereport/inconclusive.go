package gatereport

import (
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// inconclusive says what an inconclusive gate does not know, and what would decide it. It states no change as a fact.
func (g *report) inconclusive() string {
	open := lists.Filter(g.found.Decisive, func(r *result.GateRow) bool { return r.Outcome == stat.Inconclusive.String() })
	// More time or more runs would not decide these rows, so they come first.
	lasting := slices.IndexFunc(open, func(r *result.GateRow) bool {
		return r.Metric == result.Unexercised || r.Doubted || r.Obstacle != ""
	})
	switch {
	case lasting >= 0:
		return g.question(open[lasting])
	case g.Expired:
		return "--deadline expired before it had judged everything."
	case len(open) > 0 && open[0].Metric == result.Progress:
		return g.stuck(open[0]) + " The baseline was also stuck in some seeds, so this may be chance."
	case len(g.Unmeasured) > 0:
		return "No live runs were compared for " + doc.And(g.Unmeasured) + ". A larger --budget would decide it."
	case len(open) == 0:
		return "It did not finish its comparisons. A larger --budget would decide it."
	case open[0].Judgement == result.JudgedInconclusive && !g.comparesFiles():
		return g.doubt(open[0]) + " " + g.moreSeeds(open[0])
	}
	return g.question(open[0])
}

// question says that a row is inconclusive, why, and what would decide it.
func (g *report) question(r *result.GateRow) string {
	text := "It cannot tell whether " + r.Metric + " of " + RunName(r) + " is within its threshold"
	switch {
	case r.Metric == result.Unexercised:
		return "It cannot judge the change, because " + r.Note + "."
	case r.Doubted:
		return "The runs of " + RunName(r) + " cannot show that " + r.Metric + r.Limit + " holds: " + r.Note + "."
	case r.Note != "" && r.Visible == nil:
		text += ": " + r.Note
	}
	observed := ""
	if before, now := Values(r); r.Low == nil && r.Old != nil && r.New != nil && before != now {
		observed = "In these runs, it is " + now + " instead of " + before + "."
	}
	return wording.Sentences(text+".", observed, changeBetween(r), g.remedy(r))
}

// remedy says what would decide a row of live runs or of two files. It returns "" if only its note does.
func (g *report) remedy(r *result.GateRow) string {
	needs := "The default thresholds need at least " + strconv.Itoa(stat.MinPairs) + " runs in each file."
	switch {
	case r.Obstacle == result.ObstacleNoTakeover:
		return ""
	case r.Obstacle == result.ObstacleFewFailovers:
		return needs + " Set your own threshold instead, such as " + doc.Keep("--threshold 'unavailable<=+50%'") + "."
	case g.Repeat != nil || g.RepeatOld != nil:
		return needs + " Repeat them with " + g.higherRepeat() + ", or set your own threshold with --threshold."
	case r.Redefined && g.comparesFiles():
		return "The files define it differently, so save both with one version of consbench."
	case r.Redefined:
		return "An absolute threshold, or a newer baseline or revision, would decide it."
	case r.OldAtLeast || r.NewAtLeast:
		return "A value is only a lower bound, so runs with a longer --duration may decide it."
	case !g.comparesFiles():
		return "A larger --budget or a quieter machine may decide it."
	case r.Old == nil || r.New == nil:
		return "A file has no value for it."
	case r.Disturbed:
		return "The runs lost processor time, so results from a quieter machine may decide it."
	}
	return "Results with " + g.higherRepeat() + " may decide it."
}

// doubt says what the seeds of a changed row leave open.
func (g *report) doubt(r *result.GateRow) string {
	question := " cannot show whether " + subjectOf(r) + g.place(r) + " is worse."
	units := "seeds"
	if r.Elections {
		units = "trials"
	}
	switch text := Sample(r) + question; {
	case r.Seeds == 0:
		return "Too few " + units + " have a value, so the gate" + question
	case r.OldAtLeast || r.NewAtLeast:
		return text + " Some " + units + " have only a lower bound, so the size of the change is unknown."
	case r.Low != nil && r.High != nil && (*r.Low > 0 || *r.High < 0):
		return text + " Among so many metrics and workloads, a change like this one can be chance. " + changeBetween(r)
	default:
		return wording.Sentences(text, changeBetween(r))
	}
}

// changeBetween states the confidence interval of a row. It returns "" if the row has none.
func changeBetween(r *result.GateRow) string {
	if r.Low == nil || r.High == nil {
		return ""
	}
	return "Its change is between " + doc.Change.Format(*r.Low) + " and " + doc.Change.Format(*r.High) + "."
}

// The range of --seeds that a report suggests. A baseline stores all seeds only if the flag is above its default.
const leastSeeds, mostSeeds = 100, 1000

// moreSeedsFlag returns the flag that about halves the interval of a row.
func moreSeedsFlag(r *result.GateRow) string {
	return doc.Keep("--seeds " + strconv.Itoa(min(mostSeeds, max(leastSeeds, 4*r.Seeds))))
}

// moreSeeds says how to get more seeds for an inconclusive row.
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
