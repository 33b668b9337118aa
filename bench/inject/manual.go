package inject

import (
	"slices"

	"github.com/consbench/consbench/bench/fault"
)

// Withhold removes the remaining actions from the schedule, so that the caller can choose their times.
func (j *Injector) Withhold() []fault.Action {
	actions := j.actions
	j.actions = nil
	j.cancelHolds()
	return actions
}

// Start starts another occurrence of a withheld fault now. It returns the occurrence and the function that ends it.
func (j *Injector) Start(a fault.Action) (f *Applied, end func()) {
	a.ID, a.At = len(j.all), j.now()-j.from
	j.actions = slices.Insert(j.actions, 0, a)
	j.Step()
	f = j.all[a.ID]
	return f, func() { j.end(f) }
}
