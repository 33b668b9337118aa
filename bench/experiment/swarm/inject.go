package swarm

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/wal"
)

// inject starts a fault of the case and schedules its end.
func (r *run) inject(f Fault) {
	if f.Node == 0 {
		f.Node = int(max(r.cluster.Leader(), 1))
	}
	hitsLeader := slices.Contains(target(f.Node, f.Side).Nodes, r.led)
	if hitsLeader && r.protocol.CannotSurvive&smr.LeaderCrashes != 0 && kinds[f.Kind].needs&(smr.Crashes|smr.LostLogs) != 0 {
		return
	}
	if f.Kind != Interrupt { // Each interruption counts instead.
		r.out.Faults[f.Kind]++
	}
	effect := r.record.fault(r.cluster.Now(), &f)
	switch end := r.cluster.Now() + smr.Time(f.For); f.Kind {
	case Interrupt:
		r.interrupt(&f, end)
	case Depose:
		r.onElected = func(id smr.NodeID) {
			if r.cluster.Now() < end {
				r.inject(Fault{Kind: Isolate, Node: int(id), For: f.Extra, OneWay: f.OneWay})
				r.inject(Fault{Kind: DiskSlow, Node: int(id), For: f.Extra, Extra: f.Sync})
			}
		}
	default:
		for _, part := range r.parts(&f) {
			r.injectPart(&f, part, end, effect)
		}
	}
}

// parts returns the effect of f on each link or replica, as a benchmark run derives it.
func (r *run) parts(f *Fault) []cluster.Fault {
	action := fault.Action{Fault: f.scheduled(r.Nodes)}
	effect, err := action.Resolve(cluster.Targets{System: r.cluster})
	if err != nil || f.Kind == Partition && (f.Side == 0 || f.Side == everyone(r.Nodes)) {
		return nil // No link is between its targets.
	}
	return inject.Parts(action.Fault, &effect)
}

// injectPart starts f on one link or replica. effect is the position of f in Account.Effects.
func (r *run) injectPart(f *Fault, part cluster.Fault, end smr.Time, effect int) {
	switch id := part.Node; f.Kind {
	case Crash:
		r.crash(id, end)
	case CrashPoint:
		at, _ := boundary(f.Point)
		r.local.CrashAt(id, local.CrashPoint{At: at, Nth: f.Nth, Restart: smr.Time(f.For)})
	case PowerLoss:
		r.crash(id, r.cluster.Now()+smr.Time(r.rng.Int64N(int64(f.For)+1)))
	case DiskTear:
		r.injectUntil(end, diskFault(id, wal.Fault{Kind: wal.Torn, Seed: r.rng.Uint64()}))
	case DiskCorrupt:
		// Corrupt each disk at most once, because two flipped bits in the data of the last sync
		// look like a torn write; see bench/wal.
		if r.corrupted.Add(int(id - 1)) {
			part.Disk.Seed = r.rng.Uint64()
			_ = r.cluster.Inject(part) // fails if the log is empty
		}
	case DiskLose:
		if r.cluster.Inject(part) == nil {
			for _, g := range r.groups {
				r.observe(g, &watch.Event{Kind: watch.Wiped, Node: id, At: r.cluster.Now()})
			}
			r.at(end, func() { r.restart(id) })
		}
	case Replay:
		for _, g := range r.groups {
			g.archives[id-1].begin(end, f.P)
		}
	case Disconnect:
		r.disconnects[id-1].begin(end, f.P)
	case Jump:
		// Backward jumps add up, and the clock would stand still for their sum even after healAll.
		if r.cluster.Inject(part) == nil && part.Jump < 0 {
			r.active = append(r.active, part)
		}
	case Hold:
		part.Link.Reorder = 1
		fallthrough
	default:
		r.injectUntil(end, part)
		if part.Kind == cluster.LinkFailure {
			r.record.impaired(effect, id, part.To)
		}
	}
}

// injectUntil injects f and schedules its end. It does nothing if the cluster rejects f. The
// function that it returns ends the fault early.
func (r *run) injectUntil(end smr.Time, f cluster.Fault) (heal func()) {
	if r.cluster.Inject(f) != nil {
		return func() {}
	}
	// Link faults and drifts accumulate, so healAll must heal each of them exactly once.
	if f.Kind == cluster.LinkFailure || f.Kind == cluster.ClockDrift {
		r.active = append(r.active, f)
	}
	healed := false
	heal = func() {
		if healed {
			return
		}
		healed = true
		if i := slices.Index(r.active, f); i >= 0 {
			r.active = slices.Delete(r.active, i, i+1)
		}
		_ = r.cluster.Heal(f)
		if f.Kind == cluster.DiskFailure && (f.Disk.Kind == wal.Full || f.Disk.Kind == wal.Fail) {
			r.restart(f.Node) // the fault may have stopped the replica
		}
	}
	r.at(end, heal)
	return heal
}

// crash crashes a replica until end, unless it is already down.
func (r *run) crash(id smr.NodeID, end smr.Time) {
	if r.cluster.Up(id) {
		r.injectUntil(end, cluster.Fault{Kind: cluster.ReplicaCrash, Node: id})
	}
}

// restart restarts a replica that is down. A failed recovery appears in the cluster's Problems.
func (r *run) restart(id smr.NodeID) {
	_ = r.cluster.Heal(cluster.Fault{Kind: cluster.ReplicaCrash, Node: id})
}

func diskFault(id smr.NodeID, f wal.Fault) cluster.Fault {
	return cluster.Fault{Kind: cluster.DiskFailure, Node: id, Disk: f}
}

// healAll ends all faults, including the message loss of the case, and cancels all scheduled actions.
func (r *run) healAll() {
	for _, f := range r.active {
		_ = r.cluster.Heal(f)
	}
	r.actions, r.active, r.down, r.onElected, r.inForce = nil, nil, smr.Set{}, nil, nil
	r.interrupter, r.snapshots = nil, inputFault{}
	for _, g := range r.groups {
		g.archives, g.steps = nil, nil
	}
	clear(r.disconnects)
	if r.operator != nil {
		r.operator.waiters = nil
	}
	for id := smr.NodeID(1); int(id) <= r.Nodes; id++ {
		if r.local != nil {
			r.local.CrashAt(id, local.CrashPoint{})
		}
		_ = r.cluster.Heal(cluster.Fault{Kind: cluster.ReplicaPause, Node: id})
		for _, kind := range []wal.FaultKind{wal.Slow, wal.Stall, wal.Full, wal.Fail, wal.Torn} {
			_ = r.cluster.Heal(diskFault(id, wal.Fault{Kind: kind}))
		}
		r.restart(id)
	}
	r.record.healed(r.cluster.Now())
}
