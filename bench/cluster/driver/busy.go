package driver

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Busy is how long an event loop worked in the measured period. It includes any time in which the loop had
// work but no processor.
type Busy struct {
	Total   smr.Time   // includes the time to poll sockets between the iterations
	ByActor []smr.Time // the iterations of each actor that has run in the loop, by its number
}

// Measure makes the event loops count their work within period. It must be called before any actor is installed.
func (d *Live) Measure(period *measure.Period) {
	for _, l := range d.loops {
		l.busy.ByActor = make([]smr.Time, len(d.tasks))
		l.measured.Store(period)
	}
}

// Busy returns the work of each event loop. It may be called after Stop, or within Do if there is only one loop.
func (d *Live) Busy() []Busy {
	all := make([]Busy, len(d.loops))
	for i, l := range d.loops {
		all[i] = l.busy
	}
	return all
}

// Loops returns the number of event loops.
func (d *Live) Loops() int { return len(d.loops) }

// LoopOf returns the index of the event loop that runs an actor, and how long that loop has worked. It must be called
// within Do for that actor.
func (d *Live) LoopOf(actor int) (index int, busy smr.Time) {
	l := d.tasks[actor].loop.Load()
	return slices.Index(d.loops, l), l.busy.Total
}
