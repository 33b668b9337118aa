package doc

import (
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/workload"
)

// integer and number are the types in which results store counts and times.
type (
	integer interface{ ~int | ~int64 | ~uint64 }
	number  interface{ integer | ~float64 }
)

// unit is a unit of time.
type unit struct {
	name string
	ns   float64
}

var units = []unit{{"ns", 1}, {"µs", 1e3}, {"ms", 1e6}, {"s", 1e9}}

// unitFor is the unit for a column of times: the one that suits the largest, or the
// next smaller one if the smallest would be lost in it.
func unitFor(ns []float64) unit {
	least, most := extent(ns)
	i := suits(most)
	if i > 0 && least < units[i].ns/100 {
		i--
	}
	return units[i]
}

// oneUnit is a unit in which all of ns read well, if there is one: values below a hundredth
// of it, or with many digits before the point, do not. See also [unit.overflows].
func oneUnit(ns []float64) (unit, bool) {
	least, most := extent(ns)
	small, large := units[suits(least)], units[suits(most)]
	switch {
	case most < 1e4*small.ns && !small.overflows(most):
		return small, true
	case least >= large.ns/100:
		return large, true
	case most < 1e5*small.ns && !small.overflows(most):
		return small, true
	}
	return unit{}, false
}

// overflows reports whether ns is a thousand or more of a unit below a millisecond. People read 1,500ms at a glance, but
// mistake 4,231µs for much more than a 4.62ms beside it.
func (u unit) overflows(ns float64) bool { return u.ns < 1e6 && ns >= 1e3*u.ns }

// suits is the largest unit of which ns is at least one.
func suits(ns float64) int {
	i := 0
	for i+1 < len(units) && ns >= units[i+1].ns {
		i++
	}
	return i
}

// extent returns the smallest and largest of ns, zeros left out.
func extent(ns []float64) (least, most float64) {
	for _, v := range ns {
		if v > 0 && (least == 0 || v < least) {
			least = v
		}
		most = max(most, v)
	}
	return least, most
}

// sharedUnit is the unit that shows all of ns best.
func sharedUnit(ns []float64) unit {
	if u, ok := oneUnit(ns); ok {
		return u
	}
	return unitFor(ns)
}

func (u unit) format(ns float64) string {
	if ns == 0 {
		return "0"
	}
	return Number(ns/u.ns) + u.name
}

// Duration shows a time in nanoseconds in the unit that suits it: 1.92ms.
func Duration[N number](ns N) string { return unitFor([]float64{float64(ns)}).format(float64(ns)) }

// Seconds shows an instant of a run, in nanoseconds since its start: 2.50s, or 0.004s where two
// decimals would hide it.
func Seconds(ns int64) string {
	decimals := 2
	for least := int64(1e8); ns > 0 && ns < least && ns%1e7 != 0; least /= 10 {
		decimals++
	}
	return strconv.FormatFloat(float64(ns)/1e9, 'f', decimals, 64) + "s"
}

// Short formats a configured duration, in nanoseconds, as a user would type it: 1ms, 1.5s, 2m30s.
func Short[N integer](ns N) string { return workload.FormatDuration(time.Duration(ns)) }

// PlusMinus shows a delay and its jitter in one unit: 1ms ±0.2ms.
func PlusMinus(delay, jitter int64) string {
	if jitter == 0 {
		return Short(delay)
	}
	u := unitFor([]float64{float64(delay)})
	plain := func(ns int64) string { return strconv.FormatFloat(float64(ns)/u.ns, 'f', -1, 64) + u.name }
	return plain(delay) + " ±" + plain(jitter)
}

// Number shows x with three significant digits, all digits of its whole part, and
// commas between thousands.
func Number(x float64) string {
	a := math.Abs(x)
	switch {
	case math.IsNaN(x) || math.IsInf(x, 0):
		return "-"
	case a == 0:
		return "0"
	case a >= 99.95:
		return workload.Group(strconv.FormatFloat(x, 'f', 0, 64))
	case a >= 9.995:
		return strconv.FormatFloat(x, 'f', 1, 64)
	case a >= 0.9995:
		return strconv.FormatFloat(x, 'f', 2, 64)
	case a < 0.0001 && x > 0:
		return "<0.0001"
	}
	return strconv.FormatFloat(x, 'f', 2-int(math.Floor(math.Log10(a))), 64)
}

// Prefixed shows a count or a rate with up to three digits and a decimal prefix: 950, 12k, 1.5M.
func Prefixed(v float64) string {
	size, unit := 1.0, ""
	for i, prefix := range []string{"k", "M", "G", "T"} {
		if power := math.Pow10(3 * (i + 1)); v >= power*(1-1e-9) {
			size, unit = power, prefix
		}
	}
	return strconv.FormatFloat(Significant(v/size, 3), 'f', -1, 64) + unit
}

// Significant rounds x to a number of significant digits.
func Significant(x float64, digits int) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', digits, 64), 64) // It parses all formatted values.
	return rounded
}

// FourDigits rounds a rate from a live run to four significant digits, because further digits are
// noise.
func FourDigits(x float64) float64 {
	if x < 10_000 {
		return x // Number shows at most four digits of it
	}
	scale := math.Pow(10, math.Floor(math.Log10(x))-3)
	return math.Round(x/scale) * scale
}

// Count shows a whole number with commas between its thousands.
func Count[N integer](n N) string { return workload.Count(uint64(n)) }

// Unit determines how a value is formatted. The first four units are those of the metric registry in
// bench/measure.
type Unit string

// Units.
const (
	Nanoseconds Unit = "ns"
	PerSecond   Unit = "1/s"
	Bytes       Unit = "B"
	One         Unit = "1"
	Whole       Unit = "n"        // a whole number, shown with all of its digits
	Share       Unit = "%"        // a fraction: 0.05 is 5%
	Fraction    Unit = "fraction" // like Share, but with the digits that matter close to 100%
	Quantile    Unit = "q"        // a fraction, with enough digits to distinguish it from 0 and 1: 0.9995 is 99.95%
	Ratio       Unit = "x"        // of two values: 1.083
	Change      Unit = "+%"       // relative: 0.123 is +12.3%
	Instant     Unit = "t"        // nanoseconds since the start of a run
	BitRate     Unit = "bit/s"
	ByteRate    Unit = "B/s"
	Bar         Unit = "bar" // a fraction, drawn as a bar and not written
	Sparkline   Unit = "~"   // several values, drawn as a small curve and not written
)

// suffixes follow the numbers of the units that are not scaled.
var suffixes = map[Unit]string{PerSecond: "/s", Bytes: "B"}

// Drawn reports whether values are drawn and not written.
func (u Unit) Drawn() bool { return u == Bar || u == Sparkline }

// Format shows one value on its own.
func (u Unit) Format(v float64) string {
	switch u {
	case Nanoseconds:
		return Duration(v)
	case Ratio:
		return ratio(v)
	case Change:
		return change(v)
	case Share:
		return Number(100*v) + "%"
	case Fraction:
		return fraction(v)
	case Quantile:
		return quantile(v)
	case Whole:
		return Count(uint64(v))
	case BitRate, ByteRate:
		return Prefixed(v) + string(u)
	case Instant:
		return Seconds(int64(v))
	}
	return Number(v) + suffixes[u]
}

// FormatDigits is like [Unit.Format], but shows at least the given number of significant digits. It is for a change
// and for the units of metrics.
func (u Unit) FormatDigits(v float64, digits int) string {
	const usual, usualOfChange = 3, 2
	precise := func(u Unit) string {
		text, _ := u.AlikeFrom(v, v, max(digits, usual))
		return text
	}
	switch {
	case u == Change && digits > usualOfChange && v > 0:
		return "+" + precise(Fraction)
	case u == Change && digits > usualOfChange:
		return precise(Fraction)
	case digits > usual:
		return precise(u)
	}
	return u.Format(v)
}

// Between formats a range and writes the unit once if it suits both ends: 33,493-33,920/s.
func (u Unit) Between(low, high float64) string {
	switch u {
	case Nanoseconds:
		if t := units[suits(high)]; low >= t.ns {
			return Number(low/t.ns) + "-" + t.format(high)
		}
	case PerSecond, Bytes:
		return Number(low) + "-" + u.Format(high)
	}
	return u.Format(low) + "-" + u.Format(high)
}

// fraction formats a share as a percentage, with three significant digits, and at least two digits of its distance from
// 100%. It rounds down, so that a value just below a limit such as 99.9% does not seem to meet it.
func fraction(v float64) string {
	scale := 1e3
	for v > 0 && v < 1 && scale < 1e9 && (v*scale < 100 || (1-v)*scale < 10) {
		scale *= 10
	}
	const roundingError = 1e-6
	return strconv.FormatFloat(math.Floor(v*scale+roundingError)*100/scale, 'f', -1, 64) + "%"
}

// quantile formats a fraction with two significant digits of its distance from 0 or 1.
func quantile(q float64) string {
	decimals := 0
	if rest := 100 * min(q, 1-q); rest > 1e-9 {
		decimals = max(0, 1-int(math.Floor(math.Log10(rest)+1e-9)))
	}
	text := strconv.FormatFloat(100*q, 'f', decimals, 64)
	if decimals > 0 {
		text = strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
	}
	return text + "%"
}

// Range shows a range of times in the unit of its lower end: 1-2ms.
func Range(from, to float64) string {
	u := unitFor([]float64{from})
	if from == 0 {
		u = unitFor([]float64{to})
	}
	short := func(x float64) string { return strconv.FormatFloat(x/u.ns, 'g', 4, 64) }
	return short(from) + "-" + short(to) + u.name
}

// UnitOf is the unit that suits times, and how many nanoseconds it has.
func UnitOf(ns ...float64) (name string, scale float64) {
	u := unitFor(ns)
	return u.name, u.ns
}

// Alike formats two values in the same unit, with enough digits to distinguish them.
func (u Unit) Alike(a, b float64) (string, string) { return u.AlikeFrom(a, b, 3) }

// AlikeFrom is like [Unit.Alike], but shows at least the given number of significant digits.
func (u Unit) AlikeFrom(a, b float64, least int) (string, string) {
	suffix, scale := suffixes[u], 1.0
	if u == Nanoseconds {
		suffix, scale = UnitOf(a, b)
	}
	if u == Fraction {
		suffix, scale = "%", 0.01
	}
	if math.Abs(a-b) < roundingError*math.Abs(a) {
		b = a
	}
	counts := u == One && a == math.Trunc(a) && b == math.Trunc(b)
	show := func(x float64, digits int) string {
		switch {
		case x == 0:
			return "0"
		case counts:
			digits = 0
		case digits == 3:
			return Number(x/scale) + suffix
		default:
			digits = max(0, digits-1-int(math.Floor(math.Log10(math.Abs(x/scale)))))
		}
		return Grouped(strconv.FormatFloat(x/scale, 'f', digits, 64)) + suffix
	}
	for digits := least; ; digits++ {
		x, y := show(a, digits), show(b, digits)
		if x != y || a == b || digits >= 17 {
			return x, y
		}
	}
}

// ratio formats a ratio with three decimals, or with more if three would hide a difference from 1.
func ratio(x float64) string {
	for digits := 4; x != 1 && math.Abs(x-1) < .0005 && digits <= 6; digits++ {
		if math.Abs(x-1) >= .5*math.Pow10(-digits) {
			return strconv.FormatFloat(x, 'f', digits, 64)
		}
	}
	if x >= .1 && x < 9.9995 {
		return strconv.FormatFloat(x, 'f', 3, 64)
	}
	return Number(x)
}

// roundingError is the relative difference below which two figures differ only by the rounding of their sums.
const roundingError = 1e-10

// change shows a relative change: +12.3%, -0.04%.
func change(x float64) string {
	decimals := 1
	switch a := math.Abs(100 * x); {
	case a < 100*roundingError:
		return "0%"
	case a >= 99.95:
		decimals = 0
	case a >= 0.1 && a < 0.995:
		decimals = 2
	case a < 0.1:
		decimals = min(2-int(math.Ceil(math.Log10(a))), 9)
	}
	s := Grouped(strconv.FormatFloat(100*x, 'f', decimals, 64))
	if x > 0 {
		s = "+" + s
	}
	return s + "%"
}

// Grouped puts commas between the thousands of a number that may have decimals.
func Grouped(s string) string {
	whole, fraction, some := strings.Cut(s, ".")
	if some {
		fraction = "." + fraction
	}
	return workload.Group(whole) + fraction
}
