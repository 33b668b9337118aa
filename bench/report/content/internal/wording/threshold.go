package wording

import (
	"math"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
)

// Judged formats the value of a metric that was checked against a threshold. If it missed, it has enough digits to
// show that: 199.2ms for a limit of 199ms.
func Judged(metric, threshold string, value float64, met bool) string {
	unit := doc.Unit(measure.Lookup(metric).Unit)
	if unit == doc.One && value >= 0 && value == math.Trunc(value) {
		return doc.Whole.Format(value)
	}
	t, err := stat.ParseLimit(threshold)
	if err != nil || met {
		return unit.Format(value)
	}
	digits := t.DigitsOfMiss(value)
	if unit == doc.Fraction { // Its usual form rounds down, which shows every miss of a lower limit but no other.
		if t.AtLeast {
			return unit.Format(value)
		}
		digits = max(digits, 4)
	}
	return unit.FormatDigits(value, digits)
}
