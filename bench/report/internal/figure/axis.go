package figure

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/internal/scale"
	"github.com/consbench/consbench/bench/support/lists"
)

// logRatio is the ratio of the largest to the smallest value above which an axis can be logarithmic.
const logRatio = 12

// axis is a scale with a title and a place on the canvas.
type axis struct {
	scale.Scale
	title  string // includes the unit of the tick labels
	of     doc.Axis
	tick   float64 // the size of that unit, such as 1e6 for milliseconds
	at, to float64 // the canvas coordinates of the ends
}

// newAxis returns an axis that contains all values.
func newAxis(a doc.Axis, vertical bool, values ...[]float64) *axis {
	x := &axis{Scale: scale.Fit(a, vertical, logRatio, slices.Concat(values...)...), title: a.Title, of: a, tick: 1}
	unit := ""
	switch a.Unit {
	case doc.Nanoseconds, doc.Instant:
		unit, x.tick = doc.UnitOf(x.Most)
		if a.Unit == doc.Nanoseconds && x.tick >= 1e9 && (x.Most < 3e9 || x.Kind == doc.Log && x.Least < 1e8) {
			unit, x.tick = "ms", 1e6
		}
		switch x.Clock {
		case time.Minute:
			unit, x.tick = "minutes", float64(x.Clock)
		case time.Hour:
			unit, x.tick = "hours", float64(x.Clock)
		}
	case doc.Share, doc.Quantile, doc.Change:
		unit, x.tick = "%", .01
	case doc.Bytes:
		unit = "B"
	case doc.BitRate, doc.ByteRate:
		unit, x.tick = "M"+string(a.Unit), 1e6
	case doc.PerSecond:
		unit = "per second"
	}
	if unit != "" && a.Ticks == nil {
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
	if x.of.Ticks != nil {
		return lists.Map(x.of.Ticks, func(t doc.Tick) tick { return tick{x.pos(t.Value), t.Text} })
	}
	format := tickText
	if x.tick == 1 && x.Most >= 10_000 { // Times have the prefix in their unit.
		format = prefixed
	}
	for _, t := range x.Ticks(tickRoom(n)) {
		out = append(out, tick{x.pos(t.Value), format(t.Value/x.tick, t.Step/x.tick)})
	}
	return out
}

// prefixed is like [tickText], but shortens large numbers, as in 200k or 1.8M.
func prefixed(v, step float64) string {
	for i, prefix := range slices.Backward([]string{"k", "M", "G", "T"}) {
		if size := math.Pow10(3 * (i + 1)); math.Abs(v) >= size {
			return tickText(v/size, step/size) + prefix
		}
	}
	return tickText(v, step)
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
