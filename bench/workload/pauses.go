package workload

import "github.com/consbench/consbench/bench/smr"

// Interval is a time since the start of the first phase.
type Interval struct{ From, To smr.Time }

// Pauses returns the times at which phases send nothing, in order.
func Pauses(phases []Phase) (pauses []Interval) {
	var start smr.Time
	for _, p := range phases {
		end := start + smr.Time(p.For)
		if p.Commands() == 0 {
			pauses = append(pauses, Interval{start, end})
		}
		start = end
	}
	return pauses
}
