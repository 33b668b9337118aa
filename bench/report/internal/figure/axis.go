package figure

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/internal/scale"
)

// logRatio is the ratio of the largest to the smallest value above which an axis can be logarithmic.
const logRatio = 12

// axis is a scale with a title and a place on the canvas.
type axis struct {
	scale.Scale
	title  string // includes the unit of the tick labels
	unit   doc.Unit
	tick   float64 // the size of that unit, such as 1e6 for milliseconds
	at, to float64 // the canvas coordinates of the ends
}

// newAxis returns an axis that contains all values.
func newAxis(a doc.Axis, vertical bool, values ...[]float64) *axis {
	x := &axis{Scale: scale.Fit(a, vertical, logRatio, slices.Concat(values...)...), title: a.Title, unit: a.Unit, tick: 1}
	unit := ""
	switch a.Unit {
	case doc.Nanoseconds, doc.Instant:
		unit, x.tick = doc.UnitOf(x.Most)
		if a.Unit == doc.Nanoseconds && x.tick >= 1e9 && (x.Most < 3e9 || x.Kind == doc.Log && x.Least < 1e8) {
			unit, x.tick = "ms", 1e6
		}
	case doc.Share, doc.Quantile, doc.Change:
		unit, x.tick = "%", .01
	case doc.Bytes:
		unit = "B"
	case doc.PerSecond:
		unit = "per second"
	}
	if unit != "" {
		x.title = strings.TrimPrefix(x.title+", "+unit, ", ")
	}
	if x.Kind == doc.Log {
		x.title += ", logarithmic"
		if x.Shows(0) {
			x.title += " except for 0"
		}
	}
	return x
}

// lay places the axis between two canvas coordinates, and pads its range by the fractions low and high.
func (x *axis) lay(at, to, low, high float64) {
	x.Pad(low, high)
	x.at, x.to = at, to
}

// pos returns the canvas coordinate of v.
func (x *axis) pos(v float64) float64 { return x.at + x.At(v)*(x.to-x.at) }

// tick is a label and its canvas coordinate.
type tick struct {
	pos  float64
	text string
}

// tickRoom returns the largest number of intervals that an axis with about n ticks may have.
func tickRoom(n int) float64 { return 1.4 * float64(n) }

// ticks returns about n ticks.
func (x *axis) ticks(n int) (out []tick) {
	for _, t := range x.Ticks(tickRoom(n)) {
		out = append(out, tick{x.pos(t.Value), tickText(t.Value/x.tick, t.Step/x.tick)})
	}
	return out
}

// tickText formats v with enough decimals to distinguish ticks that are step apart.
func tickText(v, step float64) string {
	if math.Abs(v) < step/2 {
		return "0"
	}
	decimals := 0
	if step < 1 {
		decimals = min(int(math.Ceil(-math.Log10(step)-1e-9)), 9)
	}
	text := doc.Grouped(strconv.FormatFloat(math.Abs(v), 'f', decimals, 64))
	if v < 0 {
		text = "−" + text
	}
	return text
}
