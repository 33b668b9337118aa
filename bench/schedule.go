package bench

import (
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/operate"
	"github.com/consbench/consbench/bench/smr"
)

// defaultTransferLimit is how long a system whose timeouts are unknown may take for a
// leadership transfer.
const defaultTransferLimit = smr.Time(10 * time.Second)

// operatorOptions returns the options for the transfers and membership changes of the schedule.
func (r *runner) operatorOptions() operate.Options {
	cfg := r.cfg
	o := operate.Options{
		Core: cfg.CoreConfig(), Regions: cfg.NodeRegions(), Groups: cfg.Groups, Note: r.note,
		Actions: fault.Expand(r.schedule, smr.Time(cfg.Duration), cfg.Seed),
		Grace:   smr.Time(cfg.Trip()+cfg.SlowSync()+cfg.ExtraWait()) + r.faults.LongestDelay(),

		RestartedAt: r.faults.RestartedAt,
	}
	if !r.backend.Has(capability.HostedReplicas) {
		o.Grace = defaultTransferLimit
	}
	return o
}

// poller returns the function that advances the schedule while the runner waits, or nil if nothing
// in the schedule depends on the state of the cluster now. The function reports whether a fault or
// the last due operation has ended.
func (r *runner) poller() func() bool {
	healing, operating := r.faults.AwaitsHealing(), r.operator.Busy()
	if !healing && !operating {
		return nil
	}
	return func() bool {
		if operating {
			r.operator.Step()
		}
		return healing && r.faults.EndOvercome() || operating && !r.operator.Busy()
	}
}
