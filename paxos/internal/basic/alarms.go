package basic

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// alarm is the deadline of the attempt in a slot.
type alarm struct {
	at   smr.Time
	slot uint64
}

// alarms is a min-heap ordered by time. When an attempt finishes or is rescheduled, its old alarm
// stays in the heap and is skipped later (see isPending). An alarm costs O(log n), whereas scanning
// all attempts at each deadline would be quadratic in the backlog.
type alarms []alarm

func (h *alarms) push(a alarm) {
	*h = append(*h, a)
	for i := len(*h) - 1; i > 0; {
		up := (i - 1) / 2
		if (*h)[up].at <= (*h)[i].at {
			return
		}
		(*h)[up], (*h)[i] = (*h)[i], (*h)[up]
		i = up
	}
}

func (h *alarms) pop() alarm {
	q := *h
	first, last := q[0], len(q)-1
	q[0], q = q[last], q[:last]
	for i := 0; ; {
		down := 2*i + 1
		if down+1 < last && q[down+1].at < q[down].at {
			down++
		}
		if down >= last || q[i].at <= q[down].at {
			break
		}
		q[i], q[down] = q[down], q[i]
		i = down
	}
	*h = q
	return first
}

// isPending reports whether an attempt is still waiting for the alarm.
func (c *replica) isPending(a alarm) bool {
	if !c.holds(a.slot) {
		return false
	}
	p := c.at(a.slot).attempt
	return p != nil && p.deadline == a.at
}

// schedule sets the deadline of an attempt.
func (c *replica) schedule(p *attempt, at smr.Time) {
	p.deadline = at
	c.wake = min(c.wake, at)
	if n := cap(c.alarms); len(c.alarms) == n { // full: drop stale alarms, and grow if that frees too little
		c.alarms = slices.DeleteFunc(c.alarms, func(a alarm) bool { return !c.isPending(a) })
		slices.SortFunc(c.alarms, func(a, b alarm) int { return cmp.Compare(a.at, b.at) }) // a sorted slice is a valid heap
		if 2*len(c.alarms) >= n {
			c.alarms = slices.Grow(c.alarms, max(64, n))
		}
	}
	c.alarms.push(alarm{at, p.slot})
}

// fireAlarms retries the attempts whose deadline has passed, in slot order.
func (c *replica) fireAlarms(now smr.Time) {
	if now < c.wake {
		return
	}
	c.dueSlots = c.dueSlots[:0]
	for len(c.alarms) > 0 && (c.alarms[0].at <= now || !c.isPending(c.alarms[0])) {
		if a := c.alarms.pop(); c.isPending(a) {
			c.dueSlots = append(c.dueSlots, a.slot)
		}
	}
	c.wake = smr.Never
	if len(c.alarms) > 0 {
		c.wake = c.alarms[0].at
	}
	slices.Sort(c.dueSlots)
	for _, slot := range c.dueSlots {
		if !c.holds(slot) {
			continue
		}
		if p := c.at(slot).attempt; p != nil && p.deadline <= now {
			c.retry(now, p)
		}
	}
}
