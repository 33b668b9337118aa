package bench

import (
	"cmp"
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

func (r *runner) shutdownLimit() smr.Time {
	return max(cmp.Or(r.ownLimits().Stop, smr.Time(leastShutdownLimit)), smr.Time(r.cfg.Timeout))
}

// operatorOptions returns the options for the operations of the schedule.
func (r *runner) operatorOptions() operate.Options {
	cfg := r.cfg
	o := operate.Options{
		Core: cfg.CoreConfig(), Regions: cfg.NodeRegions(), Groups: cfg.Groups, Note: r.note,
		Actions: fault.Expand(r.schedule, smr.Time(cfg.Duration), cfg.Seed),
		Grace:   smr.Time(cfg.Trip()+cfg.SlowSync()+cfg.ExtraWait()) + r.faults.LongestDelay(),

		RestartedAt: r.faults.RestartedAt,
		RoundTrip:   r.roundTrips(),
		Restarts: operate.RestartOptions{
			View: r.faults, Stop: r.stopReplica, Start: r.startReplica, Leaderless: !r.protocol.Routing().HasLeader(),
			HandsOver:     r.backend.Has(capability.OwnProcesses) && r.backend.Has(capability.Transfers),
			Upgrades:      cfg.UpgradeTo != "" && r.backend.Has(capability.Upgrades),
			KnowsLag:      r.backend.Has(capability.Commits),
			ShutdownLimit: r.shutdownLimit(),
			Allowance:     smr.Time(cfg.Heartbeat+2*cfg.Jitter+cfg.SlowSync()+cfg.ExtraWait()) + r.lagInterval(),
		},
	}
	if !r.backend.Has(capability.HostedReplicas) || r.protocol.IsDescribed() {
		o.Grace = defaultTransferLimit
	}
	return o
}

// roundTrips returns the function for [operate.Options.RoundTrip].
func (r *runner) roundTrips() func(a, b smr.NodeID) smr.Time {
	world := r.cfg.World()
	return func(a, b smr.NodeID) smr.Time {
		trip := smr.Time(2 * r.cfg.Delay)
		if world != nil {
			trip = world.OneWay(world.Of(a), world.Of(b)) + world.OneWay(world.Of(b), world.Of(a))
		}
		return trip + r.faults.AddedRoundTrip(a, b)
	}
}

// stopReplica implements [operate.RestartOptions.Stop].
func (r *runner) stopReplica(id smr.NodeID) error {
	now := r.clients.Now()
	if err := r.faults.StopReplica(id); err != nil {
		return err
	}
	if r.measured.Has(now) { // The figures of a recovery need one observation in which the replica is down.
		r.observeCatchUps()
		r.lags.noteFault()
		r.lags.sample(now, r.measured.From())
	}
	return nil
}

// startReplica implements [operate.RestartOptions.Start].
func (r *runner) startReplica(id smr.NodeID) {
	isMeasured := r.measured.Has(r.clients.Now())
	r.faults.StartReplica(id)
	if isMeasured {
		r.observeCatchUps()
		r.lags.noteFault()
	}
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
