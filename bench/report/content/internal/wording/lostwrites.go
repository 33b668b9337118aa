package wording

import (
	"cmp"
	"math"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// LostCount formats a mean number of lost writes. It never rounds a loss to 0.
func LostCount(mean float64, atLeast bool) string {
	text := doc.Count(uint64(math.Round(mean)))
	if mean < 10 {
		text = strconv.FormatFloat(mean, 'g', 2, 64)
	}
	switch {
	case atLeast && mean == 0:
		return "an unknown number"
	case atLeast:
		return "at least " + text
	}
	return text
}

// LostWrites returns a sentence with the lost writes of each side or, if there are many, with the fewest and the most.
// It needs no verdict, because a loss is a fact. It returns "" if no valid run has counted them.
func LostWrites(sides []result.Side, nameOf func(side int) string) string {
	const subject = "The lost writes per run were "
	type loss struct {
		mean float64
		text string
	}
	var losses []loss
	for i := range sides {
		if mean := finding.MeanOf(sides[i].Samples, "lost.writes"); mean.Known {
			losses = append(losses, loss{mean.Value, LostCount(mean.Value, mean.AtLeast) + " with " + nameOf(i)})
		}
	}
	if losses == nil {
		return ""
	}
	if len(losses) <= MaxNamed+1 {
		return subject + doc.And(lists.Map(losses, func(l loss) string { return l.text })) + "."
	}
	slices.SortStableFunc(losses, func(a, b loss) int { return cmp.Compare(a.mean, b.mean) })
	return subject + "between " + losses[0].text + " and " + losses[len(losses)-1].text + "."
}
