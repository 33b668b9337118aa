// Package scale maps values to positions on an axis and selects its ticks. Terminal plots and SVG
// figures share it, and each adds its own labels and layout.
package scale

import (
	"math"
	"time"

	"github.com/consbench/consbench/bench/report/doc"
)

// Scale maps a range of values to positions from 0 to 1.
type Scale struct {
	Kind        doc.Scale     // Linear if a logarithmic scale was requested for a narrow range
	Least, Most float64       // the smallest positive value (+Inf if there is none) and the largest value
	Clock       time.Duration // a minute or an hour if the ticks of a long time are multiples of that; otherwise 0

	lo, hi float64 // the range, in transformed coordinates
	zero   float64 // the coordinate of 0 on a logarithmic scale; NaN if 0 is not among the values
	whole  bool    // ticks must be whole numbers

	// Cover fixes the ticks, so that later padding does not change them.
	step   float64
	digits []float64
}

// Fit returns a scale for axis a that contains all values, ignoring those that it cannot show.
//
// A logarithmic axis becomes linear unless the largest value is more than logRatio times the smallest
// positive one. A linear scale includes 0, except on a horizontal axis that became linear in this way.
// If a logarithmic scale has the value 0, that gets its own position before the other values.
func Fit(a doc.Axis, vertical bool, logRatio float64, values ...float64) Scale {
	s := Scale{Kind: a.Scale, Least: math.Inf(1), Most: a.To, lo: math.Inf(1), hi: math.Inf(-1), zero: math.NaN()}
	s.whole = a.Unit == doc.Whole || a.Unit == doc.Bytes
	hasZero := false
	for _, v := range values {
		hasZero = hasZero || v == 0
		if v > 0 {
			s.Least = min(s.Least, v)
		}
		if finite(v) {
			s.Most = max(s.Most, v)
		}
	}
	if s.Kind == doc.Log && s.Most <= logRatio*s.Least {
		s.Kind = doc.Linear
	}
	if s.Kind == doc.Linear && (vertical || a.Scale == doc.Linear) {
		s.include(0)
	}
	if isTime := a.Unit == doc.Nanoseconds || a.Unit == doc.Instant; isTime && s.Kind == doc.Linear {
		for _, unit := range []time.Duration{time.Minute, time.Hour} {
			if s.Most >= float64(3*unit) {
				s.Clock = unit
			}
		}
	}
	if a.To > 0 {
		s.include(a.To)
	}
	for _, v := range values {
		s.include(v)
	}
	switch width := s.hi - s.lo; {
	case width < 0, s.Kind == doc.Linear && s.lo == 0 && s.hi == 0: // no values, or only zeros
		s.lo, s.hi = 0, 1
	case width > 0:
	case s.Kind == doc.Linear: // a single value goes in the middle
		s.lo, s.hi = s.lo-math.Abs(s.lo)/10-1e-9, s.hi+math.Abs(s.hi)/10+1e-9
	default:
		s.lo, s.hi = s.lo-.15, s.hi+.15
	}
	if hasZero && s.Kind == doc.Log {
		s.Pad(1./6, 0)
		s.zero = s.lo
	}
	return s
}

func finite(v float64) bool { return !math.IsNaN(v) && !math.IsInf(v, 0) }

// include widens the range to contain v, if the scale can show it.
func (s *Scale) include(v float64) {
	if t := s.transform(v); finite(t) {
		s.lo, s.hi = min(s.lo, t), max(s.hi, t)
	}
}

// Pad adds the given fractions of the range below and above it.
func (s *Scale) Pad(low, high float64) {
	width := s.hi - s.lo
	s.lo, s.hi = s.lo-low*width, s.hi+high*width
}

func (s *Scale) transform(v float64) float64 {
	switch {
	case s.Kind == doc.Log && v == 0:
		return s.zero
	case s.Kind == doc.Log:
		return math.Log10(v)
	case s.Kind == doc.Tail:
		return -math.Log10(1 - v)
	}
	return v
}

// Shows reports whether v has a position on the scale.
func (s *Scale) Shows(v float64) bool { return finite(s.transform(v)) }

// At returns the position of v. Values within the range have positions from 0 to 1.
func (s *Scale) At(v float64) float64 { return (s.transform(v) - s.lo) / (s.hi - s.lo) }

// rounding is the tolerance within which a value counts as equal to a tick.
const rounding = 1e-9

// Cover widens the range to the next ticks, so that no value lies beyond the last label. room is as for
// [Scale.Ticks].
func (s *Scale) Cover(room float64) {
	switch {
	case s.Most <= 0:
	case s.Kind == doc.Linear:
		s.step = s.linearStep(room)
		s.include(math.Floor(s.lo/s.step+rounding) * s.step)
		s.include(math.Ceil(s.hi/s.step-rounding) * s.step)
	case s.Kind == doc.Log:
		s.digits = s.logDigits(room)
		if !s.Shows(0) {
			below, _ := around(s.Least, s.digits)
			s.include(below)
		}
		_, above := around(s.Most, s.digits)
		s.include(above)
	}
}

// around returns the nearest values on both sides of v that are one of digits times a power of ten.
func around(v float64, digits []float64) (below, above float64) {
	power := math.Pow(10, math.Floor(math.Log10(v)))
	below, above = power, 10*power
	for _, d := range digits {
		if d*power <= v {
			below = d * power
		}
		if d*power >= v {
			above = min(above, d*power)
		}
	}
	return below, above
}

// linearStep returns the distance between the ticks of a linear scale.
func (s *Scale) linearStep(room float64) float64 {
	if s.step > 0 {
		return s.step
	}
	unit := float64(max(s.Clock, 1))
	step := unit * RoundUp((s.hi-s.lo)/max(room, 1)/unit)
	if s.whole {
		return max(step, 1)
	}
	return step
}

// logStart returns the coordinate at which logarithmic ticks start. The gap after 0 has none.
func (s *Scale) logStart() float64 {
	if s.Shows(0) {
		return math.Log10(s.Least)
	}
	return s.lo
}

// logDigits returns the first digits of the ticks in each decade.
func (s *Scale) logDigits(room float64) []float64 {
	switch decades := s.hi - s.logStart(); {
	case s.digits != nil:
		return s.digits
	case 3*decades <= 1.15*room:
		return []float64{1, 2, 5}
	case 2*decades <= room:
		return []float64{1, 3}
	}
	return []float64{1}
}

// Tick is a value to label on an axis.
type Tick struct {
	Value float64
	Step  float64 // the precision that its label needs
}

// Ticks returns round values within the range, in ascending order. It divides a linear scale into at
// most room intervals, and a logarithmic one into about that many but at least one per decade. A tail
// scale has ticks at 0, 0.5, 0.9, 0.99 and so on.
func (s *Scale) Ticks(room float64) (out []Tick) {
	add := func(v, step float64) {
		if at := s.At(v); at >= -rounding && at <= 1+rounding {
			out = append(out, Tick{v, step})
		}
	}
	switch s.Kind {
	case doc.Tail:
		add(0, 1)
		add(.5, .1)
		for i := 1; i <= 9; i++ {
			add(1-math.Pow10(-i), math.Pow10(-i))
		}
	case doc.Log:
		add(0, 1)
		lo, digits := s.logStart(), s.logDigits(room)
		for e := math.Floor(lo); e <= s.hi+rounding; e++ {
			for _, d := range digits {
				if v := d * math.Pow(10, e); math.Log10(v) >= lo-rounding {
					add(v, v)
				}
			}
		}
	default:
		step := s.linearStep(room)
		for i := range int(room) + 3 {
			add((math.Ceil(s.lo/step-rounding)+float64(i))*step, step)
		}
	}
	return out
}

// RoundUp returns the smallest number at or above x that is 1, 2 or 5 times a power of ten.
func RoundUp(x float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(x)))
	for _, d := range []float64{1, 2, 5} {
		if x <= d*power*(1+1e-9) {
			return d * power
		}
	}
	return 10 * power
}
