package swarm

import (
	"errors"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/internal/observe/recovery"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
)

// recoveryEvery is the number of seeds per recovery case. Such a case has links of limited
// bandwidth, an open loop and one period of faults, and must recover from them. Missing the bound of
// package recovery is only a warning.
const recoveryEvery = 29

// recoveryKinds are the faults of a recovery case. Their effects end when they do.
var recoveryKinds = []Kind{Pause, Crash, PowerLoss, Isolate, Partition, Loss, Delay, DiskSlow, DiskStall}

// hasFlowControl reports whether the cores of p implement [smr.Pacer]. Other cores do not promise
// to recover in time, so they get no recovery cases.
func hasFlowControl(p smr.Protocol, c *Case) bool {
	if p.New == nil {
		return false
	}
	cfg := c.core()
	cfg.ID = 1
	core, err := p.New(cfg)
	if err != nil {
		return false // an ordinary case reports the error
	}
	_, ok := smr.As[smr.Pacer](core)
	return ok
}

// drawRecovery draws the recovery case of a seed. It has the default timers of a benchmark run.
// The links are slow, so that seconds of backlog take few events.
func (d *drawer) drawRecovery(p smr.Protocol) *Case {
	c := d.c
	c.Nodes = pick(d, 3, 3, 3, 4, 5)
	c.ElectionMin, c.ElectionMax, c.Heartbeat, c.PreVote, c.CheckQuorum = 150*ms, 300*ms, 50*ms, true, true
	c.MaxFrame, c.Inflight, c.Batch = 64<<10, 1<<20, 1024
	c.Retain, c.Compact = pick(d, 64<<10, 1<<20), 2<<20
	c.DelayMax, c.Sync = pick(d, ms, 5*ms, 20*ms), pick(d, 0, 0, ms)
	c.DelayMin = pick(d, c.DelayMax/2, c.DelayMax)
	c.Sessions, c.Open, c.Retry = 32, 64, c.ElectionMax
	c.Size = pick(d, 512, maxPayload)
	c.Bandwidth = int64(c.Size * (100 + d.IntN(150)))
	c.Rate = math.Floor(recovery.Capacity(c.Bandwidth, c.Size) * min(.4+.6*d.Float64(), recovery.MaxUtilisation))

	f := Fault{At: 500 * ms, Kind: pick(d, recoveryKinds...), For: Time(100+d.IntN(1900)) * ms}
	switch f.Kind {
	case Partition:
		f.Side = 1 + d.Uint64N(1<<c.Nodes-2)
	case Loss:
		f.P = .05 + .6*d.Float64()
	case Delay, DiskSlow:
		f.Extra = Time(10+d.IntN(390)) * ms
	}
	c.Faults = []Fault{f}
	if f.Kind != Partition && f.Kind != Loss && f.Kind != PowerLoss && d.IntN(2) == 0 {
		c.Faults = nil // the fault affects every node instead of the leader
		for f.Node = 1; f.Node <= c.Nodes; f.Node++ {
			c.Faults = append(c.Faults, f)
		}
	}
	c.exclude(p.CannotSurvive)
	return c
}

// validateRecovery returns an error if the bound does not apply to a case with limited bandwidth.
func (c *Case) validateRecovery() error {
	permanent := func(f Fault) bool { return !slices.Contains(recoveryKinds, f.Kind) }
	switch {
	case c.Bandwidth == 0:
		return nil
	case c.Rate == 0 || c.Rate > recovery.MaxUtilisation*recovery.Capacity(c.Bandwidth, c.Size):
		return errors.New("case: with bandwidth, rate must be above 0 and at most 80% of the link capacity")
	case c.Loss > 0 || c.Duplicate > 0 || c.Reorder > 0 || len(c.Lasting) > 0 || slices.ContainsFunc(c.Faults, permanent):
		return errors.New("case: with bandwidth, the only faults allowed are pause, crash, power-loss, isolate, partition, loss, delay, disk slow and disk stall")
	}
	return nil
}

// transient returns the period from the start of the first fault to the end of the last one.
func (c *Case) transient() (start smr.Time, t recovery.Transient) {
	if len(c.Faults) == 0 {
		return 0, t
	}
	from, to := maxSpan, Time(0)
	for _, f := range c.Faults {
		from, to = min(from, f.At), max(to, f.At+f.For+f.Extra)
	}
	return smr.Time(from), recovery.Transient{Length: smr.Time(to - from)}
}

// newMonitor returns the monitor of a recovery case.
func (c *Case) newMonitor(p smr.Protocol) *recovery.Monitor {
	_, t := c.transient()
	return recovery.NewMonitor(recovery.Cluster{
		Capacity: recovery.Capacity(c.Bandwidth, c.Size), Rate: c.Rate,
		Delay: smr.Time(c.DelayMax), Sync: smr.Time(c.Sync), ElectionMax: smr.Time(c.ElectionMax),
		RoundTrips: p.EntryCost().RoundTrips, Owners: hasOwners(p),
	}, t)
}

// runRecovery replaces the phase with faults in a recovery case. The load and the times of the
// faults start when there is a leader, so that the first election leaves no backlog.
func (r *run) runRecovery() error {
	led, err := r.await(r.patience(), func() bool { return r.protocol.Leaderless || r.cluster.Leader() != smr.None })
	if err != nil {
		return err
	}
	if !led {
		r.fail(invariant.Progress, smr.None, "no leader was elected within %v", r.patience())
	}
	began := r.cluster.Now()
	for i := range r.Faults {
		f := &r.Faults[i]
		r.at(began+smr.Time(f.At), func() { r.inject(*f) })
	}
	start, _ := r.transient()
	r.monitor.StartAt(began + start)
	r.cluster.Load(began, smr.Never)
	for r.cluster.Now() < r.monitor.Deadline()+recovery.Hold {
		if _, err := r.act(r.monitor.Deadline()+recovery.Hold, func() bool { return false }); err != nil {
			return err
		}
	}
	if r.monitor.Check(r.cluster.Now()) == nil {
		return nil
	}
	return r.awaitLateRecovery()
}

// awaitLateRecovery keeps up the load on a cluster that has missed the bound. The case gets a warning
// if the cluster catches up, and fails if the number of overdue commands stops falling.
func (r *run) awaitLateRecovery() error {
	m, began := r.monitor, r.cluster.Now()
	limit := max(r.patience(), m.Limit())
	fewest, fell := m.Overdue(began), began
	for !m.Steady(r.cluster.Now()) {
		if _, err := r.act(r.cluster.Now()+recovery.Hold/progressSamples, func() bool { return false }); err != nil {
			return err
		}
		now := r.cluster.Now()
		overdue := m.Overdue(now)
		if overdue == 0 && now >= began+limit {
			break // It keeps up with the load, although some commands are slow.
		}
		if overdue == 0 || overdue < fewest {
			fewest, fell = overdue, now
		}
		if now >= fell+limit {
			r.fail(invariant.Recovery, smr.None, "the cluster did not recover: %d commands are overdue, the backlog has not shrunk for %v, and %v", overdue, limit, m.Check(now))
		}
	}
	if late := m.Check(r.cluster.Now()); late != nil { // An election may have moved the deadline.
		r.out.Warning = "slow recovery: " + late.Error()
		r.record.operation(r.cluster.Now(), "WARNING: %s", r.out.Warning)
	}
	return nil
}
