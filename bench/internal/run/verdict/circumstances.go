package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// circumstances returns the end of the explanation of a violation, given its time on the cluster's clock.
func (r *Run) circumstances(at smr.Time) string {
	return "; " + FaultsAt(r.disturbances(), at-r.From, r.To-r.From) + clockNote
}

// disturbances returns the faults and the restarts, in order of time.
func (r *Run) disturbances() []result.Fault {
	all := slices.Clone(r.Faults)
	for _, op := range r.Operations {
		if op.Restart != nil {
			all = append(all, result.Fault{Action: op.Action, Target: smr.NodeID(op.Node).String(), At: *op.At, Until: op.Until})
		}
	}
	slices.SortStableFunc(all, func(a, b result.Fault) int { return cmp.Compare(a.At, b.At) })
	return all
}

const clockNote = " (times count from the start of the measured period)"

// circumstancesSince is like circumstances, for a violation that consists of two operations or events. since is when the first
// one began.
func (r *Run) circumstancesSince(since, at smr.Time) string {
	between := faultsBetween(r.disturbances(), since-r.From, at-r.From, r.To-r.From)
	if between == "" {
		return r.circumstances(at)
	}
	return "; the faults in between were " + between + clockNote
}

// mostListed is the number of faults that an explanation names.
const mostListed = 8

// faultsBetween lists the faults that were active at any time between from and to, in a measured period of the given
// length. Those that end a process come first, because a run may have many others that only delay messages.
func faultsBetween(faults []result.Fault, from, to, length smr.Time) string {
	var stopping, others []string
	for _, f := range faults {
		end := endOf(&f, length)
		if f.Skipped != "" || smr.Time(f.At) > to || end < from {
			continue
		}
		text := fmt.Sprintf("%q from %.3fms to %.3fms", nameOf(&f), float64(f.At)/1e6, float64(end)/1e6)
		endsProcess := func(v fault.Verb) bool { return (v.Stops() || v.Restarts()) && v.String() == f.Action }
		if slices.ContainsFunc(fault.Verbs(), endsProcess) {
			stopping = append(stopping, text)
		} else {
			others = append(others, text)
		}
	}
	all := append(stopping, others...)
	if more := len(all) - mostListed; more > 0 {
		all = append(all[:mostListed], fmt.Sprintf("and %d more in the timeline", more))
	}
	return strings.Join(all, ", ")
}

func nameOf(f *result.Fault) string {
	return strings.TrimSpace(f.Action + " " + f.Target + " " + f.Amount)
}

// endOf returns when a fault ended in a measured period of the given length.
func endOf(f *result.Fault, length smr.Time) smr.Time {
	if f.Until == nil {
		return length
	}
	return smr.Time(*f.Until)
}

// FaultsAt names the faults that were active at a time in a measured period of the given length, or else the one
// that had ended last.
func FaultsAt(faults []result.Fault, at, length smr.Time) string {
	var active []string
	var last string
	var lastEnd smr.Time
	for _, f := range faults {
		name, end := nameOf(&f), endOf(&f, length)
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
