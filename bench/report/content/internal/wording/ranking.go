package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Ranking is the answer of compare, sweep or history diff: the verdict, what limits it, one table, the conditions and
// the next step.
type Ranking struct {
	*finding.Comparison
	Live bool // the figures were measured in real time

	// Before and After are the sentences around the verdict. Those about failed runs precede all others.
	Before, After string
	// Asked are the metrics that the user chose. The verdict follows a sentence about the first.
	Asked   []measure.Metric
	AskedIn *finding.Comparison // has the rows of those metrics
	// Unranked replaces the verdict and the largest changes, if it is not empty.
	Unranked string

	Limits doc.Facts   // what a reader must know before the table, besides the [Limits] of the comparison
	Table  []doc.Block // with its legend and its figures
	Facts  doc.Facts   // further findings, and the conditions
	Notes  doc.Facts
	Rerun  []string
}

// Section returns the section of the ranking.
func (r *Ranking) Section() (s doc.Section) {
	f := r.Comparison
	limits := slices.Concat(r.Limits, Limits(f))
	verdict := cmp.Or(r.Unranked, whyUnranked(f))
	var changes, next doc.Facts
	if verdict == "" {
		verdict, changes, next = rankingInWords(f, len(limits) > 0), largestChanges(f), notTried(f)
	}
	s.Add(doc.Finding(Sentences(FailedRuns(f.FailedRuns), r.Before, r.asked(), verdict, r.After)))
	s.Add(slices.Concat(limits, changes, LeaderHits(f.Sides), Qualifications(f)))
	s.Add(r.Table...)
	s.Add(slices.Concat(AlsoWorse(f), r.Facts, r.Notes, next, doc.Command("Rerun", r.Rerun).OrVerbose(nil)))
	return s
}

func isIncorrect(s finding.Side) bool { return s.Incorrect }

// whyUnranked returns the sentence that takes the place of a ranking, or "" if the sides can be ranked.
func whyUnranked(f *finding.Comparison) string {
	isAnyRanked := slices.ContainsFunc(f.Sides[1:], isRanked)
	switch {
	case len(f.Rows) == 0:
		return "Nothing was compared, because no pair has a valid run on both sides."
	case slices.ContainsFunc(f.Sides, isIncorrect):
		return OnlyOtherRuns
	case len(f.Workload) > 0 && !isAnyRanked:
		return differentWorkloads(f) + " They are not ranked."
	case slices.ContainsFunc(f.Warnings, invalidates) && !isAnyRanked:
		return "Nothing is ranked, because too many runs did not measure what was asked for."
	}
	return ""
}

func differentWorkloads(f *finding.Comparison) string {
	return "The sides have different workloads (--" + strings.Join(f.Workload, ", --") + ")."
}

// rankingInWords returns the sentences that rank the sides. Figures are not called identical if they have limits.
func rankingInWords(f *finding.Comparison, hasLimits bool) (text string) {
	others := f.Sides[1:]
	if lists.Count(others, isIdentical) == len(others) && !hasLimits {
		names := doc.And(FewOrCount(sideNames(others), MaxNamed, "other side"))
		return "Compared with " + f.Sides[0].Name + ", the results of " + names + " are identical."
	}
	for _, s := range []struct {
		applies  bool
		sentence string
	}{
		{len(f.FailedRuns) > 0, OnlyOtherRuns},
		{len(f.Workload) > 0, differentWorkloads(f)},
		{true, Sentences(answerWithStalls(f), whoseDowntime(f))},
		{f.GuaranteesDiffer, "Their guarantees differ."},
		{f.MissesCapacity, "To compare capacity, use " + doc.Keep("--clients max") + "."},
	} {
		if s.applies {
			text = Sentences(text, s.sentence)
		}
	}
	return text
}

// RankingBottlenecks is like [Bottlenecks], but the default report omits the sides that only their load limited.
func RankingBottlenecks(all []Limited, join func(indexes []int) string) doc.Facts {
	telling := lists.Map(all, func(l Limited) Limited {
		if IsOnlyLoad(l.Limit) {
			l.Limit = nil
		}
		return l
	})
	return Bottlenecks(telling, join).OrVerbose(Bottlenecks(all, join))
}

// IsOnlyLoad reports whether no resource is known to have limited the runs with a bottleneck, apart from outages.
func IsOnlyLoad(b *result.Bottleneck) bool {
	if b == nil {
		return true
	}
	b = cmp.Or(b.Otherwise, b)
	return b.Resource.IsLoad() && !b.NearlyFull() && !b.ExceedsCapacity() && !b.SyncBound
}

// Plotted returns blocks that a page shows with the answer, and a terminal only with --verbose.
func Plotted(blocks ...doc.Block) doc.Block {
	return doc.Always.Of(doc.Page.Of(blocks...), doc.Verbose.Of(doc.Terminal.Of(blocks...)))
}
