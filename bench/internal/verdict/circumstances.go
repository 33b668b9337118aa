package verdict

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// circumstances returns the end of the explanation of a violation, given its time on the cluster's clock.
func (r *Run) circumstances(at smr.Time) string {
	return "; " + FaultsAt(r.Faults, at-r.From, r.To-r.From) + " (times count from the start of the measured period)"
}

// FaultsAt names the faults that were active at a time in a measured period of the given length, or else the one
// that had ended last.
func FaultsAt(faults []result.Fault, at, length smr.Time) string {
	var active []string
	var last string
	var lastEnd smr.Time
	for _, f := range faults {
		name := strings.TrimSpace(f.Action + " " + f.Target + " " + f.Amount)
		end := length
		if f.Until != nil {
			end = smr.Time(*f.Until)
		}
		switch {
		case f.Skipped != "" || smr.Time(f.At) > at:
		case at <= end:
			active = append(active, fmt.Sprintf("%q had been active since %.3fms", name, float64(f.At)/1e6))
		case end >= lastEnd:
			last, lastEnd = name, end
		}
	}
	switch {
	case len(active) > 0:
		return "the fault " + strings.Join(active, ", and ")
	case last != "":
		return fmt.Sprintf("the last fault, %q, had ended at %.3fms", last, float64(lastEnd)/1e6)
	}
	return "no fault had been injected"
}
