package gatereport

import (
	"cmp"
	"fmt"
	"math"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// pairedNote defines the values of the rows for which [isPaired] is true.
const pairedNote = "in live runs, before and now are medians, and the change is estimated within the pairs"

// limitsValue reports whether the limit of a row applies to its new value, such as <=2ms, and not to its change.
func limitsValue(r *result.GateRow) bool { return r.LimitKind == result.LimitAbsolute }

// hasRatio reports whether both values of a row are known exactly and can be compared.
func hasRatio(r *result.GateRow) bool {
	return r.Old != nil && r.New != nil && r.Change != nil && !r.OldAtLeast && !r.NewAtLeast
}

// isPaired reports whether a row was judged by the change within pairs of live runs. That change can differ
// from the ratio of the two medians, even in its sign.
func isPaired(r *result.GateRow) bool {
	pooled := r.Metric == result.FailedShare || r.Metric == result.FailedAfterFault // its values are shares of the commands of all pairs
	return r.Layer == result.LayerMeasured && hasRatio(r) && !limitsValue(r) && !pooled
}

// showsShares reports whether a row counts an event so rare that the share of the seeds with one says more than the mean.
func showsShares(r *result.GateRow) bool {
	if events[r.Metric] == "" || r.Old == nil || r.New == nil {
		return false
	}
	sameDirection := (*r.New-*r.Old)*(r.NewShare-r.OldShare) > 0
	isRate := r.Metric == "needless_elections" // One in a short run is thousands per hour.
	return sameDirection && (isRate || max(*r.Old, *r.New) <= 1)
}

// percent formats a share of seeds. Only none of them is shown as 0%.
func percent(share float64) string {
	return fmt.Sprintf("%g%%", cmp.Or(math.Round(100*share), doc.Significant(100*share, 1)))
}

// Values formats the old and new values of a row in the same unit. It marks lower bounds.
func Values(r *result.GateRow) (before, now string) {
	if showsShares(r) {
		return percent(r.OldShare), percent(r.NewShare)
	}
	return meanValues(r)
}

// meanValues is like [Values], but never gives shares of seeds.
func meanValues(r *result.GateRow) (before, now string) {
	if r.Old == nil && r.New == nil {
		return "-", "-"
	}
	unit := doc.Unit(r.Unit)
	a := *cmp.Or(r.Old, r.New)
	b := *cmp.Or(r.New, r.Old)
	digits := digitsFor(a, b)
	if limitsValue(r) {
		digits = max(digits, digitsOfMiss(r, b))
	}
	if r.Layer == result.LayerMeasured && unit == doc.PerSecond { // further digits are noise
		a = doc.Significant(a, max(digits, 4))
		b = doc.Significant(b, max(digits, 4))
	}
	before, now = unit.AlikeFrom(a, b, digits)
	if r.Old == nil {
		before = "-"
	}
	if r.New == nil {
		now = "-"
	}
	return doc.Bound(before, r.OldAtLeast), doc.Bound(now, r.NewAtLeast)
}

// digitsOfMiss returns the number of significant digits that show that a row missed its threshold, or 0 if it did not.
// value is the figure that the threshold limits.
func digitsOfMiss(r *result.GateRow, value float64) int {
	t, err := stat.ParseThreshold(r.Metric + r.Limit) // A default limit is not a threshold.
	if err != nil || r.Outcome == stat.Pass.String() {
		return 0
	}
	return t.DigitsOfMiss(value)
}

// changeText formats the relative change of a row, which must have one.
func changeText(r *result.GateRow) string {
	return doc.Change.FormatDigits(*r.Change, digitsOfMiss(r, *r.Change))
}

// digitsFor returns the number of significant digits at which rounding a and b changes their difference by at
// most a tenth. It is at least 3.
func digitsFor(a, b float64) int {
	const most = 10 // Figures that agree in so many digits differ only by rounding errors.
	for digits := 3; digits < most; digits++ {
		rounded := doc.Significant(b, digits) - doc.Significant(a, digits)
		if math.Abs(rounded-(b-a)) <= math.Abs(b-a)/10 {
			return digits
		}
	}
	return 3
}

// Change returns the relative change of a row with its confidence interval. If a value is missing,
// redefined or a lower bound, or if the old one is zero, the cell has a word instead. For the growth of the
// heap, it has the difference.
func Change(r *result.GateRow) doc.Cell {
	switch {
	case r.Old == nil && r.New == nil:
		return doc.Cell{}
	case r.Redefined:
		return doc.Words("redefined")
	case r.Old == nil:
		return doc.Words("new")
	case r.New == nil:
		return doc.Words("gone")
	case r.OldAtLeast || r.NewAtLeast:
		return doc.Words("unknown")
	case r.Metric == "heap.growth": // a percentage of almost zero is meaningless
		return doc.Words(fmt.Sprintf("%+.1fB", *r.New-*r.Old))
	case r.Change == nil, *r.Old == 0 && *r.New != 0:
		return doc.Words("from 0")
	case showsShares(r):
		return doc.Change.Cell(r.NewShare/r.OldShare - 1)
	}
	c := doc.Change.Cell(*r.Change)
	if text := changeText(r); !limitsValue(r) && text != c.Unit.Format(c.Value) {
		c.Text = text
	}
	switch {
	case r.Judgement == result.JudgedInconclusive && r.Low != nil && r.High != nil:
		c.Low, c.High = *r.Low, *r.High
	case r.Layer != result.LayerMeasured:
	case limitsValue(r) && *r.Old != 0: // the limit applies to the new median, so the row shows both medians
		c.Value = *r.New / *r.Old - 1
	case r.Low != nil && r.High != nil:
		c.Low, c.High = *r.Low, *r.High
	default:
		c.Note = "no interval"
	}
	return c
}
