package finding

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
)

// untestedFaults finds the faults that no command met, and names those that began first.
func untestedFaults(_ *config.Config, r *result.Run) []Finding {
	untested := lists.Filter(r.Faults, untestedIn(r))
	if len(untested) == 0 || r.Commands.Offered == 0 || r.Interrupted {
		return nil
	}
	first := lists.Filter(untested, func(f result.Fault) bool { return f.At == untested[0].At })
	return []Finding{{Count: len(untested), Subject: faultsAt(first)}}
}

func untestedFaultText(f Finding) string {
	if f.Count > 1 {
		return fmt.Sprintf("%s during %d faults (starting with %s), so their effect on clients was not tested",
			nothingSent, f.Count, f.Subject)
	}
	return fmt.Sprintf("%s during the fault (%s), so its effect on clients was not tested", nothingSent, f.Subject)
}

// untestedIn returns a function that reports whether no command was due during a fault of r, and none waited for it.
// Clients can also meet a short fault through the longer outage that follows it.
func untestedIn(r *result.Run) func(result.Fault) bool {
	outages := outage.Index(outage.Of(r))
	all := intervals.New(lists.Pointers(r.Periods), func(p *result.Period) (from, to int64) { return p.From, p.Until })
	return func(f result.Fault) bool {
		until := endOf(r, &f)
		if !wasInjected(f) || f.Unavailable >= until-f.At {
			return false
		}
		periods := all.Overlapping(f.At, until)
		hadCommands := slices.ContainsFunc(periods, func(p *result.Period) bool { return p.Offered > 0 })
		return len(periods) > 0 && !hadCommands && !outages.Overlaps(f.At, until)
	}
}

// endOf returns when a fault ended, or else the end of the measured period.
func endOf(r *result.Run, f *result.Fault) int64 {
	if f.Until == nil {
		return r.Measured
	}
	return min(*f.Until, r.Measured)
}
