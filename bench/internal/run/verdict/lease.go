package verdict

import (
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Lease describes the clock assumption of a run in lease mode, and the faults that may break it.
// It is zero for other runs.
type Lease struct {
	MaxDrift float64
	Clocks   []ClockFault // in the order of time
}

// ClockFault is a clock drift or jump that was injected.
type ClockFault struct {
	result.Fault
	Drift float64 // the fraction of real time that the clock gains; 0 for a jump
}

// Add records an injected fault if it affects a clock.
func (l *Lease) Add(f *fault.Fault, record result.Fault) {
	drifts := f.Verb.Subject() == fault.OnClockRate && f.Amount.Percent != 0
	if record.Skipped == "" && (drifts || f.Verb.Subject() == fault.OnClockTime) {
		l.Clocks = append(l.Clocks, ClockFault{record, f.Amount.Percent / 100})
	}
}

// cause names the last fault that took a clock beyond the bound by the given time of the measured
// period. It returns a clause to append to a message, or "" if there is no such fault.
func (l *Lease) cause(by smr.Time) string {
	for _, f := range slices.Backward(l.Clocks) {
		if f.At > int64(by) {
			continue
		}
		how := "exceeds"
		switch {
		case f.Drift == 0:
			how = "breaks the assumption of"
		case l.exceeds(f.Drift):
		case slices.ContainsFunc(f.Nodes, func(n uint32) bool { return l.exceeds(l.driftAt(n, f.At)) }):
			how = "together with other drifts exceeds"
		default:
			continue
		}
		return fmt.Sprintf("; the likely cause is the fault \"%s %s %s at %v\", which %s --max-clock-drift %.6g%%, so a lease could outlast the election of a new leader",
			f.Action, f.Amount, f.Target, rounded(smr.Time(f.At)), how, 100*l.MaxDrift)
	}
	return ""
}

func (l *Lease) exceeds(drift float64) bool { return math.Abs(drift) > l.MaxDrift+1e-9 }

// driftAt returns the drift of a replica's clock at a time. Simultaneous drifts multiply.
func (l *Lease) driftAt(node uint32, at int64) float64 {
	rate := 1.0
	for _, f := range l.Clocks {
		if f.At <= at && (f.Until == nil || *f.Until > at) && slices.Contains(f.Nodes, node) {
			rate *= 1 + f.Drift
		}
	}
	return rate - 1
}
