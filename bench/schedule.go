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

// leastShutdownLimit is how long a node may take to shut down, unless --timeout is longer. Docker allows the same.
const leastShutdownLimit = 10 * time.Second

func (r *runner) shutdownLimit() smr.Time { return smr.Time(max(leastShutdownLimit, r.cfg.Timeout)) }

// operatorOptions returns the options for the operations of the schedule.
func (r *runner) operatorOptions() operate.Options {
	cfg := r.cfg
	o := operate.Options{
		Core: cfg.CoreConfig(), Regions: cfg.NodeRegions(), Groups: cfg.Groups, Note: r.note,
		Actions: fault.Expand(r.schedule, smr.Time(cfg.Duration), cfg.Seed),
		Grace:   smr.Time(cfg.Trip()+cfg.SlowSync()+cfg.ExtraWait()) + r.faults.LongestDelay(),

		RestartedAt: r.faults.RestartedAt,
		Restarts: operate.RestartOptions{
			View: r.faults, Cycle: r.cycle, Leaderless: !r.protocol.Routing().HasLeader(),
			HandsOver:     r.backend.Has(capability.OwnProcesses) && r.backend.Has(capability.Transfers),
			Upgrades:      cfg.UpgradeTo != "" && r.backend.Has(capability.Upgrades),
			KnowsLag:      r.backend.Has(capability.Commits),
			ShutdownLimit: r.shutdownLimit(),
		},
	}
	if !r.backend.Has(capability.HostedReplicas) || r.protocol.IsDescribed() {
		o.Grace = defaultTransferLimit
	}
	return o
}

// cycle implements [operate.RestartOptions.Cycle].
func (r *runner) cycle(id smr.NodeID) error {
	now := r.clients.Now()
	if !r.measured.Has(now) {
		return r.faults.Cycle(id, func() {})
	}
	err := r.faults.Cycle(id, func() { // The figures of a recovery need one observation in which the replica is down.
		r.observeCatchUps()
		r.lags.noteFault()
		r.lags.sample(now, r.measured.From())
	})
	r.observeCatchUps()
	r.lags.noteFault()
	return err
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
