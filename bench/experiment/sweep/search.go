package sweep

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Limits of a search.
const (
	// maxTries ends a search whose bounds will not settle.
	maxTries = 200
	// maxRounds is how often bounds are confirmed anew after one did not hold.
	maxRounds = 4
	// beyond is how far past the bound that missed a search looks once more, for
	// something that does well there.
	beyond = 1.25
	// thinning is the growth of the steps back from a refuted value. Each step costs a long run.
	thinning = 3
)

// search moves along an axis, and looks for the last value at which an objective is met. That is the highest one, or
// the lowest one if from is above to. Its comments and names describe a search for the highest value.
type search struct {
	kind      Kind
	from, to  float64
	precision float64 // relative; on a linear scale of the whole range
	confirm   bool    // both bounds, with further runs
	endFirst  bool    // the upper end is likely to meet the objective, and ends the search then
	// meets reports whether v meets the objective. It may add runs to a value that was tried,
	// and all of them decide.
	meets func(v Value) (met bool, err error)
	// low reports whether a value that does not meet it is too low for that: a higher one may.
	low func(v Value) bool
	// transient reports whether a value missed the objective only because its backlog grew. If a
	// higher value meets the objective, that growth would have ended once batches became larger.
	transient func(v Value) bool
	// hopeless reports whether a value missed the objective in a way that rules out all higher ones. It may be nil.
	hopeless func(v Value) bool

	tried []try // in the direction of the search
}

type try struct {
	v                   Value
	met, low, transient bool
	stale               bool // it has fewer or shorter runs than a bound needs
	refuted             bool // it missed the objective in a long run, which more short runs must not outvote
}

// outcome is what a search came to.
type outcome struct {
	best, above Value // without Text: none
	below       Value // too low; without Text: none, or there is a best
	confirmed   bool
	unsettled   bool // the bounds moved whenever they were confirmed
}

// descends reports whether the search is for the lowest value.
func (s *search) descends() bool { return s.to < s.from }

// distance returns how far b lies past a in the direction of the search. It is negative if b comes first.
func (s *search) distance(a, b float64) float64 {
	if s.descends() {
		return a - b
	}
	return b - a
}

// precedes reports whether the search reaches a before b.
func (s *search) precedes(a, b float64) bool { return s.distance(a, b) > 0 }

// advance moves v by a factor in the direction of the search.
func (s *search) advance(v, factor float64) float64 {
	if s.descends() {
		return v / factor
	}
	return v * factor
}

// run carries out the search. An error is that of meets.
func (s *search) run() (o outcome, err error) {
	if s.endFirst {
		if met, err := s.try(s.kind.at(s.to)); met || err != nil {
			return s.bounds(), err
		}
		s.tried = nil // the search begins at the lowest
	}
	for round := 0; ; round++ {
		if err := s.narrow(); err != nil {
			return s.bounds(), err
		}
		o = s.bounds()
		if !s.confirm {
			return o, nil
		}
		if round == maxRounds || len(s.tried) > maxTries {
			o.unsettled = true
			return o, nil
		}
		held, err := s.holds(o)
		if held || err != nil {
			o.confirmed = held
			return o, err
		}
	}
}

// holds tries both bounds again, and reports whether the lower one still meets the objective and the upper
// one still misses it.
func (s *search) holds(o outcome) (bool, error) {
	for _, v := range []Value{o.best, o.above} {
		if v.Text == "" {
			continue
		}
		if met, err := s.try(v); err != nil || met != (v == o.best) {
			return false, err
		}
	}
	return true, nil
}

// narrow brings the bounds as close together as was asked for.
func (s *search) narrow() error {
	if len(s.tried) == 0 {
		if _, err := s.try(s.kind.at(s.from)); err != nil {
			return err
		}
	}
	hasMoved := false
	for len(s.tried) <= maxTries {
		o, next := s.bounds(), s.next()
		if next.Text == "" {
			return nil
		}
		met, err := s.try(next)
		isRefuted := next == o.best && !met || next == o.above && met
		if err == nil && isRefuted && !hasMoved {
			// A bound that did not hold is usually close to the answer, so one step may spare another bisection.
			hasMoved, o = true, s.bounds()
			if v := s.adjacent(next, met); o.best.Text != "" && o.above.Text != "" && s.isBetween(o.best, v, o.above) {
				_, err = s.try(v)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// next returns the value to try next, which has no text if the bounds are final. Some value must have been tried.
func (s *search) next() (next Value) {
	o := s.bounds()
	switch lower := cmp.Or(o.best, o.below); {
	case s.isStale(lower):
		next = lower
	case s.isStale(o.above):
		next = o.above
	case o.above.Text == "" && !s.tried[0].met && s.tried[0].stale: // the report names this miss
		next = s.tried[0].v
	case lower.Text == "" && s.precedes(s.kind.at(s.from).Number, s.tried[0].v.Number): // only the upper end was tried
		next = s.kind.at(s.from)
	case lower.Text == "": // even the lowest value fails
	case o.above.Text == "":
		next = s.further(lower.Number)
	default:
		next = s.between(lower.Number, o.above.Number)
		if next.Text == "" && o.best.Text != "" {
			next = s.beyond(o.above.Number)
		}
	}
	if next.Text == "" && o.best.Text == "" {
		next = s.otherEnd(o.above)
	}
	return next
}

// otherEnd returns the upper end of the range if it may still meet an objective that no other value has met. missed is
// the lowest value that missed it.
func (s *search) otherEnd(missed Value) Value {
	end, last := s.kind.at(s.to), s.tried[len(s.tried)-1]
	isHopeless := func(v Value) bool { return s.hopeless != nil && s.hopeless(v) }
	isDecided := last.v == end && (!last.stale || isHopeless(end))
	if s.endFirst || isDecided || isHopeless(missed) {
		return Value{}
	}
	return end
}

// isBetween reports whether the search reaches v after first and before last.
func (s *search) isBetween(first, v, last Value) bool {
	return s.precedes(first.Number, v.Number) && s.precedes(v.Number, last.Number)
}

// adjacent returns a value that is just within the precision above or below a bound, or else the bound.
func (s *search) adjacent(bound Value, upward bool) Value {
	for _, steps := range []float64{1, 0.85, 0.7, 0.5} { // Rounding can take a whole step beyond the precision.
		if !upward {
			steps = -steps
		}
		v := s.kind.Round(s.advance(bound.Number, math.Pow(1+s.precision, steps)))
		if s.between(bound.Number, v.Number).Text == "" {
			return v
		}
	}
	return bound
}

// widen lowers the lower bound as far as the precision allows, so that it is more likely to hold in further runs.
func (s *search) widen() error {
	o := s.bounds()
	v := s.adjacent(o.above, false)
	if o.above.Text == "" || o.best.Text == "" || s.precedes(v.Number, s.from) || !s.precedes(v.Number, o.best.Number) {
		return nil
	}
	met, err := s.try(v)
	if met {
		s.tried = slices.DeleteFunc(s.tried, func(t try) bool { return s.isBetween(v, t.v, o.above) })
	}
	return err
}

// markStale selects the values that need more or longer runs. narrow tries them again only if they are a bound.
func (s *search) markStale(isStale func(Value) bool) {
	for i := range s.tried {
		s.tried[i].stale = !s.tried[i].refuted && isStale(s.tried[i].v)
	}
}

// refute records that a value has missed the objective after all.
func (s *search) refute(v Value) { s.record(try{v: v, refuted: true}) }

// thinOut forgets values below the upper bound until each lies at least thinning times as far from it as the next one.
// If they all have to be tried again, the search then moves down in growing steps.
func (s *search) thinOut() {
	above, least := s.bounds().above.Number, 0.0
	for i := len(s.tried) - 1; i > 0; i-- {
		v := s.tried[i].v.Number
		switch distance := s.distance(v, above); {
		case distance <= 0:
		case distance < least && s.precedes(above, s.advance(v, 2)): // Lower ones come from doubling.
			s.tried = slices.Delete(s.tried, i, i+1)
		default:
			least = thinning * distance
		}
	}
}

func (s *search) isStale(v Value) bool {
	return slices.ContainsFunc(s.tried, func(t try) bool { return t.v == v && t.stale })
}

// try has v run and notes the outcome.
func (s *search) try(v Value) (bool, error) {
	met, err := s.meets(v)
	if err != nil {
		return false, err
	}
	s.record(try{v: v, met: met, low: !met && s.low != nil && s.low(v), transient: !met && s.transient != nil && s.transient(v)})
	return met, nil
}

// record stores the outcome of a value in the place of any earlier one.
func (s *search) record(now try) {
	i, found := slices.BinarySearchFunc(s.tried, now, func(a, b try) int { return cmp.Compare(0, s.distance(a.v.Number, b.v.Number)) })
	if found {
		s.tried[i] = now
	} else {
		s.tried = slices.Insert(s.tried, i, now)
	}
}

// bounds are the lowest value that fails, those that are too low left out, and the highest
// below it: from there on nothing is to be relied on. If nothing below that miss meets the objective
// but the upper end does, that end is the best value.
func (s *search) bounds() (o outcome) {
	for i, t := range s.tried {
		switch {
		case t.met:
			o.best, o.below = t.v, Value{}
		case t.transient && slices.ContainsFunc(s.tried[i:], func(t try) bool { return t.met }):
		case t.low && o.best.Text == "":
			o.below = t.v
		case o.best.Text == "" && s.endMeets():
			return outcome{best: s.kind.at(s.to)}
		default:
			o.above = t.v
			return o
		}
	}
	return o
}

// endMeets reports whether the upper end of the range was tried, and met the objective.
func (s *search) endMeets() bool {
	last := s.tried[len(s.tried)-1]
	return last.met && last.v == s.kind.at(s.to)
}

func (s *search) logarithmic() bool { return min(s.from, s.to) > 0 }

// further is what to try above a value that does well; none at the upper end.
func (s *search) further(v float64) Value {
	switch {
	case !s.precedes(v, s.to):
		return Value{}
	case !s.logarithmic():
		return s.kind.at(s.to)
	}
	return s.withinRange(s.advance(v, 2))
}

// withinRange rounds v, and replaces it with the upper end if it lies at or above that.
func (s *search) withinRange(v float64) Value {
	if rounded := s.kind.Round(v); s.precedes(v, s.to) && s.precedes(rounded.Number, s.to) {
		return rounded
	}
	return s.kind.at(s.to)
}

// between is the middle of two bounds; none if they are close enough, or if there is
// nothing between them.
func (s *search) between(a, b float64) Value {
	lo, hi := min(a, b), max(a, b)
	near := hi-lo <= s.precision*s.distance(s.from, s.to)
	middle := (lo + hi) / 2
	if s.logarithmic() {
		near = hi/lo <= 1+s.precision
		middle = math.Sqrt(lo * hi)
	}
	if near || s.kind == Whole && hi-lo <= 1 {
		return Value{}
	}
	v := s.kind.Round(middle)
	if v.Number <= lo || v.Number >= hi { // rounded away
		v = s.kind.at(middle)
		if s.kind != Rate && s.kind != Share && s.kind != Factor && s.kind != Decimal {
			v = s.kind.at(math.Floor(middle))
		}
	}
	if v.Number <= lo || v.Number >= hi {
		return Value{}
	}
	return v
}

// beyond is a value well above the upper bound, if none there was tried yet: one that
// does well would show that the objective is not monotonic.
func (s *search) beyond(above float64) Value {
	v := s.withinRange(s.advance(above, beyond))
	if !s.precedes(s.tried[len(s.tried)-1].v.Number, v.Number) {
		return Value{}
	}
	return v
}

// doubts tells of values above the bounds that do well: the objective is not
// monotonic there, or the noise is larger than the step.
func (s *search) doubts() string {
	above := s.bounds().above
	var well []string
	for _, t := range s.tried {
		if above.Text != "" && t.met && !t.stale && s.precedes(above.Number, t.v.Number) {
			well = append(well, t.v.Text)
		}
	}
	if len(well) == 0 {
		return ""
	}
	return fmt.Sprintf("%s missed the threshold but %s met it", above.Text, strings.Join(well, ", "))
}
