package swarm

import (
	"math/rand/v2"
	"slices"
	"time"
)

// The random search ends when the case is small, or after the number of tries in stalled without an
// improvement. While more than a quarter of the events is left, it continues until the time limit.
const (
	smallPart  = 20 // as a divisor of the original number of events
	smallCount = 30 // events
	stalled    = 2000
)

func (s *shrinker) small(idle int) bool {
	now, before := s.best.Outcome.Events, s.best.Before
	return now <= max(smallCount, before/smallPart) || now <= before/4 && idle >= stalled
}

// After the number of tries in fruitless without an improvement, the search also tries cases that keep
// only the last faults. They are shorter by a factor of up to 2^depths.
const (
	fruitless = 800
	depths    = 5
)

// searchRandomly tries random changes with other seeds, because a failure that takes many events in
// one run may take few in another. If that finds nothing, half of the rounds try many more cases that
// are much shorter. While more than a quarter of the events is left, it also tries new cases.
func (s *shrinker) searchRandomly(limit time.Duration) (found bool) {
	for idle := 0; !s.small(idle) && s.until(limit); idle += tries {
		depth := 0
		if idle >= fruitless {
			depth = max(0, s.rng.IntN(2*depths+1)-depths)
		}
		better := s.try(s.score>>depth-1, s.changed(depth)...)
		if s.best.Outcome.Events > s.best.Before/4 {
			better = s.try(s.score/2, s.newCases()...) || better
		}
		if better {
			found, idle = true, 0
		}
	}
	return found
}

// newCases draws new cases and shortens them. A common failure may occur earlier in one of them.
func (s *shrinker) newCases() []*Case {
	cases := make([]*Case, tries)
	for i := range cases {
		c := Draw(s.protocol, s.rng.Uint64N(1<<32))
		if c.Keys = min(c.Keys, s.best.Case.Keys); s.best.Case.KeyValue == (KeyValue{}) {
			c.KeyValue = KeyValue{}
		}
		c.Span = fraction(s.rng, c.Span)
		c.Load = c.Span
		c.Faults = slices.DeleteFunc(c.Faults, func(f Fault) bool { return f.At > c.Span })
		c.Operations = slices.DeleteFunc(c.Operations, func(o Operation) bool { return o.At > c.Span })
		cases[i] = c
	}
	return cases
}

// changed draws shorter variants of the best case.
func (s *shrinker) changed(depth int) []*Case {
	n, end := tries<<depth, Time(s.best.Outcome.Violation.At)
	cases, mutations := make([]*Case, 0, n), mutations
	if s.best.Case.operates() {
		mutations = slices.Concat(mutations, operationMutations, operationMutations)
	}
	for draws := 0; len(cases) < n && draws < 10*n; draws++ {
		c := s.copy()
		if s.rng.IntN(3) > 0 {
			c.Seed = s.seed()
		}
		if depth > 0 {
			keepEnd(s.rng, c, end, Time(float64(end>>depth)*(.5+s.rng.Float64())))
		}
		for range 1 + s.rng.IntN(4) {
			mutations[s.rng.IntN(len(mutations))](s.rng, c, end)
		}
		if c.Validate() == nil {
			cases = append(cases, c)
		}
	}
	return cases
}

// keepEnd keeps only the faults and operations of the last span before end, and leaves time for an
// election before them.
func keepEnd(rng *rand.Rand, c *Case, end, span Time) {
	from := max(0, end-span)
	gone := from - min(from, fraction(rng, 3*c.ElectionMax))
	c.Faults = slices.DeleteFunc(c.Faults, func(f Fault) bool { return f.At < from && f.At+f.For < from })
	for i := range c.Faults {
		f := &c.Faults[i]
		if f.At < from { // The fault is still active then.
			f.For -= min(f.For, from-f.At)
			f.At = from
		}
		f.At -= gone
	}
	advanceOperations(c, from, gone)
}

// advance moves the faults and operations from the given time on earlier, and removes those that
// they pass.
func advance(c *Case, from, by Time) {
	c.Faults = slices.DeleteFunc(c.Faults, func(f Fault) bool { return f.At > from-by && f.At < from })
	for i := range c.Faults {
		if f := &c.Faults[i]; f.At >= from {
			f.At -= by
		}
	}
	advanceOperations(c, from, by)
}

// streamShrink selects a separate random stream for shrinking.
const streamShrink = 0x5412_1c4b

// fraction draws part of a time.
func fraction(rng *rand.Rand, t Time) Time { return Time(float64(t) * rng.Float64()) }

// mutations make a case smaller or move its faults earlier. end is the time of its violation.
var mutations = []func(rng *rand.Rand, c *Case, end Time){
	func(*rand.Rand, *Case, Time) {}, // Only the seed changes.
	func(rng *rand.Rand, c *Case, _ Time) {
		if n := len(c.Faults); n > 0 {
			i := rng.IntN(n)
			c.Faults = slices.Delete(c.Faults, i, i+1)
		}
	},
	func(rng *rand.Rand, c *Case, _ Time) {
		if n := len(c.Faults); n > 1 {
			i := rng.IntN(n)
			c.Faults = slices.Delete(c.Faults, i, min(n, i+1+rng.IntN(n/2)))
		}
	},
	func(rng *rand.Rand, c *Case, _ Time) { // A random subset of the faults remains.
		share := rng.Float64()
		c.Faults = slices.DeleteFunc(c.Faults, func(Fault) bool { return rng.Float64() > share })
	},
	func(rng *rand.Rand, c *Case, _ Time) { // One fault starts earlier.
		if n := len(c.Faults); n > 0 {
			f := &c.Faults[rng.IntN(n)]
			f.At = fraction(rng, f.At)
		}
	},
	func(rng *rand.Rand, c *Case, _ Time) { // One fault is shorter and repeats less often.
		if n := len(c.Faults); n > 0 {
			f := &c.Faults[rng.IntN(n)]
			f.For, f.Again, f.Nth = f.For/2, f.Again/8, max(f.Nth/2, min(f.Nth, 1))
		}
	},
	func(rng *rand.Rand, c *Case, _ Time) { // Everything starts earlier.
		by := .3 + .7*rng.Float64()
		for i := range c.Faults {
			c.Faults[i].At = Time(float64(c.Faults[i].At) * by)
		}
		for i := range c.Operations {
			c.Operations[i].At = Time(float64(c.Operations[i].At) * by)
		}
	},
	func(rng *rand.Rand, c *Case, _ Time) { // The time before a fault is shortened.
		if n := len(c.Faults); n > 0 {
			first := c.Faults[rng.IntN(n)].At
			advance(c, first, fraction(rng, first))
		}
	},
	func(rng *rand.Rand, c *Case, end Time) { c.Load = fraction(rng, min(c.Load, end)) },
	func(rng *rand.Rand, c *Case, end Time) {
		c.Span = fraction(rng, min(c.Span, end))
		c.Load = min(c.Load, c.Span)
	},
	func(rng *rand.Rand, c *Case, _ Time) { c.Rate = (.5 + 8*rng.Float64()) * 1e9 / float64(c.ElectionMax) },
	func(_ *rand.Rand, c *Case, _ Time) { c.Sessions, c.Open = max(1, c.Sessions/2), max(1, c.Open/2) },
	func(rng *rand.Rand, c *Case, _ Time) {
		if c.Nodes > 2 {
			without(c, 1+rng.IntN(c.Nodes))
		}
	},
	func(rng *rand.Rand, c *Case, _ Time) { options[rng.IntN(len(options))](c) },
	func(rng *rand.Rand, c *Case, _ Time) { options[rng.IntN(len(options))](c) },
}
