package swarm

import (
	"math/rand/v2"
	"slices"
)

// operations removes operations one at a time.
func (s *shrinker) operations() (better bool) {
	for i := len(s.best.Case.Operations) - 1; i >= 0 && s.hasTime(); i = min(i, len(s.best.Case.Operations)) - 1 {
		c := s.copy()
		c.Operations = slices.Delete(c.Operations, i, i+1)
		better = s.try(s.score, s.reseed(c)...) || better
	}
	return better
}

// dropBit removes the bit of node n from a set of nodes, and renumbers the nodes after it.
func dropBit(nodes uint64, n int) uint64 {
	low := uint64(1)<<(n-1) - 1
	return nodes&low | nodes>>1&^low
}

// operationsWithout takes node n out of the operations of a case.
func operationsWithout(c *Case, n int) {
	c.Operations = slices.DeleteFunc(c.Operations, func(o Operation) bool {
		return o.Node == n || o.Side == 1<<(n-1) || o.Kind == DirectChange && dropBit(o.Voters, n) == 0
	})
	for i := range c.Operations {
		o := &c.Operations[i]
		if o.Node > n {
			o.Node--
		}
		o.Side = dropBit(o.Side, n)
		o.Voters, o.Learners = dropBit(o.Voters, n), dropBit(o.Learners, n)
	}
}

// advanceOperations moves the operations from the given time on earlier, and removes those that
// they pass.
func advanceOperations(c *Case, from, by Time) {
	c.Operations = slices.DeleteFunc(c.Operations, func(o Operation) bool { return o.At > from-by && o.At < from })
	for i := range c.Operations {
		if o := &c.Operations[i]; o.At >= from {
			o.At -= by
		}
	}
}

// operationMutations are used in addition to mutations if a case has operations.
var operationMutations = []func(rng *rand.Rand, c *Case, end Time){
	func(rng *rand.Rand, c *Case, _ Time) { // A range of operations is removed.
		if n := len(c.Operations); n > 0 {
			i := rng.IntN(n)
			c.Operations = slices.Delete(c.Operations, i, min(n, i+1+rng.IntN(n/2+1)))
		}
	},
	func(rng *rand.Rand, c *Case, _ Time) { // Only one operation and the faults that are aimed at it remain.
		if n := len(c.Operations); n > 0 {
			at := c.Operations[rng.IntN(n)].At
			far := func(t Time) bool { return max(t-at, at-t) > us }
			c.Operations = slices.DeleteFunc(c.Operations, func(o Operation) bool { return far(o.At) })
			c.Faults = slices.DeleteFunc(c.Faults, func(f Fault) bool { return f.On != "" && far(f.At) })
		}
	},
	func(rng *rand.Rand, c *Case, _ Time) { // The time before an operation is shortened.
		if n := len(c.Operations); n > 0 {
			from := max(0, c.Operations[rng.IntN(n)].At-us)
			advance(c, from, fraction(rng, from))
		}
	},
	func(_ *rand.Rand, c *Case, _ Time) { // Without changes, the membership can be fixed.
		if !slices.ContainsFunc(c.Operations, func(o Operation) bool { return !o.Kind.transfers() }) && c.Spares == 0 {
			c.Reconfigures, c.Alpha = false, 0
		}
	},
}
