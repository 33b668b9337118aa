package lag

import (
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// recoveries returns when a replica restarted, was healed or joined, and how long it then took to be current.
func (a *Analysis) recoveries(node int) (all []result.LagRecovery) {
	healings := a.healings(node)
	var open *result.LagRecovery
	for k := 1; k < len(a.log.times); k++ {
		before, s := a.log.sample(k - 1)[node], a.log.sample(k)[node]
		own := a.statesOf(k)[node]
		if own.unobserved {
			open = nil
			continue
		}
		cause, at := a.recoveryAt(node, k, healings)
		// The end of some fault must not cut the figure of a restart short.
		continues := open != nil && open.Cause != result.AfterHealing && cause == result.AfterHealing
		if cause != "" && !continues && at < a.options.Length {
			all = append(all, result.LagRecovery{Node: uint32(node + 1), Cause: cause, At: int64(at)})
			open = &all[len(all)-1]
		}
		if open == nil {
			continue
		}
		open.Took = max(int64(a.start(k))-open.At, 0)
		open.Snapshot = open.Snapshot || s.installs > before.installs
		open.AtLeast = !own.current
		failedAgain := a.statesOf(k - 1)[node].inService && !own.inService
		if own.current || failedAgain || !s.member {
			open = nil
		}
	}
	return all
}

// slipped returns [result.ReplicaLag.Slipped], given the replica's recoveries.
func (a *Analysis) slipped(node int, recoveries []result.LagRecovery) (highest smr.Time) {
	for k := 1; k < len(a.log.times); k++ {
		now := int64(a.start(k))
		for len(recoveries) > 0 && recoveries[0].At+recoveries[0].Took < now {
			recoveries = recoveries[1:]
		}
		recovering := len(recoveries) > 0 && recoveries[0].At <= now
		own := a.statesOf(k)[node]
		isBehind := a.log.sample(k)[node].voter && own.inService && !own.current && !own.unobserved
		// In an outage, the lag of a replica that lacks only the last commit grows too.
		if progress := a.frontier[k].entries > a.frontier[k-1].entries; isBehind && progress && !recovering {
			highest = max(highest, own.lag)
		}
	}
	return highest
}

// healings maps the first sample after the end of each fault of a replica to the time of that end.
func (a *Analysis) healings(node int) map[int]smr.Time {
	ends := map[int]smr.Time{}
	for _, c := range a.options.Changes {
		if c.Heals && c.Nodes.Has(node) {
			ends[a.firstAt(c.At)] = c.At
		}
	}
	return ends
}

// recoveryAt returns the event with which a replica began to recover between sample k and the one before, if any.
func (a *Analysis) recoveryAt(node, k int, healings map[int]smr.Time) (cause result.RecoveryCause, at smr.Time) {
	before, s := a.log.sample(k - 1)[node], a.log.sample(k)[node]
	healedAt, healed := healings[k]
	switch {
	case !s.member:
	case !before.member:
		return result.AfterJoining, a.log.times[k]
	case s.up && !before.up:
		return result.AfterRestart, a.restartTime(node, k)
	case healed && s.up && !a.statesOf(k - 1)[node].current: // A replica that stayed current has nothing to recover.
		return result.AfterHealing, healedAt
	}
	return "", 0
}

// restartTime returns when the restart began that sample k is the first to show.
func (a *Analysis) restartTime(node, k int) smr.Time {
	for _, restart := range a.restarts.Overlapping(a.log.times[k-1], a.log.times[k]+1) {
		if restart.Nodes.Has(node) {
			return restart.At
		}
	}
	return a.log.times[k]
}
