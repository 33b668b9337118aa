package basic

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/minheap"
)

// alarm holds the deadline of an attempt as its key, and the slot as its value.
type alarm = minheap.Item[smr.Time, uint64]

// alarms is a min-heap ordered by time. When an attempt finishes or is rescheduled, its old alarm
// stays in the heap and is skipped later (see isPending). An alarm costs O(log n), whereas scanning
// all attempts at each deadline would be quadratic in the backlog.
type alarms = minheap.Heap[smr.Time, uint64]

// isPending reports whether an attempt is still waiting for the alarm.
func (c *replica) isPending(a alarm) bool {
	p := c.attemptAt(a.Value)
	return p != nil && p.deadline == a.Key
}

// schedule sets the deadline of an attempt.
func (c *replica) schedule(p *attempt, at smr.Time) {
	p.deadline = at
	c.wake = min(c.wake, at)
	if n := cap(c.alarms); len(c.alarms) == n { // full: drop stale alarms, and grow if that frees too little
		c.alarms = slices.DeleteFunc(c.alarms, func(a alarm) bool { return !c.isPending(a) })
		slices.SortFunc(c.alarms, func(a, b alarm) int { return cmp.Compare(a.Key, b.Key) }) // a sorted slice is a valid heap
		if 2*len(c.alarms) >= n {
			c.alarms = slices.Grow(c.alarms, max(64, n))
		}
	}
	c.alarms.Push(alarm{Key: at, Value: p.slot})
}

// fireAlarms retries the attempts whose deadline has passed, in slot order.
func (c *replica) fireAlarms(now smr.Time) {
	if now < c.wake {
		return
	}
	c.dueSlots = c.dueSlots[:0]
	for len(c.alarms) > 0 && (c.alarms[0].Key <= now || !c.isPending(c.alarms[0])) {
		a := c.alarms.Pop()
		if c.isPending(a) {
			c.dueSlots = append(c.dueSlots, a.Value)
		}
	}
	c.wake = smr.Never
	if len(c.alarms) > 0 {
		c.wake = c.alarms[0].Key
	}
	slices.Sort(c.dueSlots)
	for _, slot := range c.dueSlots {
		if p := c.attemptAt(slot); p != nil && p.deadline <= now {
			c.retry(now, p)
		}
	}
}
