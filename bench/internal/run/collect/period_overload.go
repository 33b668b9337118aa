package collect

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file finds the times in which a cluster fell behind a varying load; see "Periods" in docs/reports/metrics.md.

const (
	overloadSlot     = smr.Time(100 * time.Millisecond) // the commands that are due in this time are judged together
	shortestOverload = 5 * overloadSlot                 // random arrivals cause shorter queues below the capacity
	// mostListedOverloads is the number of overloads that get their own periods. With the periods between them, they
	// fill the table of the brief report. If there are more, they are pooled.
	mostListedOverloads = 4
)

// findOverloads sets d.overloads. outages are those that a fault may have caused.
func (d *divider) findOverloads(outages []measure.Gap) {
	slots := d.responses.Slots(overloadSlot, measure.OnlyWrites) // Fast reads would hide a queue of writes.
	if len(slots) == 0 {
		slots = d.responses.Slots(overloadSlot, measure.OnlyReads)
	}
	d.overloads = overloads(slots, d.unqueued, outages)
}

// overloads returns the ascending, disjoint times in which most commands waited in a queue that grew at some point.
// unqueued is the longest response time without a queue. A wait during one of the outages does not count as growth.
func overloads(slots []measure.Slot, unqueued smr.Time, outages []measure.Gap) []measure.Gap {
	type queue struct {
		measure.Gap
		first smr.Time // the median response time at its start
		grew  bool
	}
	var queues []queue
	for _, slot := range slots {
		if slot.Median <= unqueued {
			continue
		}
		waiting := measure.Gap{From: slot.From, To: slot.From + overloadSlot + slot.Median}
		if len(queues) == 0 || queues[len(queues)-1].To < waiting.From {
			queues = append(queues, queue{Gap: waiting, first: slot.Median})
		}
		q := &queues[len(queues)-1]
		q.To = max(q.To, waiting.To)
		if !q.grew && slot.Median > q.first+unqueued {
			q.grew = len(intersection([]measure.Gap{waiting}, outages)) == 0
		}
	}
	queues = slices.DeleteFunc(queues, func(q queue) bool { return !q.grew || q.Length() < shortestOverload })
	return lists.Map(queues, func(q queue) measure.Gap { return q.Gap })
}
