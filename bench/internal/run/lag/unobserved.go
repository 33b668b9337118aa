package lag

import (
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// aftermath is how long a fault or a start still explains a replica's silence after it has ended. A request from
// that time may first have to time out.
const aftermath = smr.Time(2500 * time.Millisecond)

// hindrance says until when something kept a replica from its work.
type hindrance struct {
	halted  smr.Time // it could not apply entries
	excused smr.Time // it had a reason not to report
}

// observe decides what is known about a replica in sample k. It returns the time for which its position holds.
// electing says that a failure has left the cluster without a leader.
func (a *Analysis) observe(k, node int, faults Faults, electing bool) (at smr.Time) {
	now, s := a.log.times[k], a.log.sample(k)[node]
	own, last := &a.statesOf(k)[node], &a.hindrances[node]
	if !s.live || s.silent && !own.inService {
		last.halted = now
	}
	if !own.inService || s.starting || faults.Slow.Has(node) || electing {
		last.excused = now + aftermath
	}
	own.unexplained = own.running && s.silent && now > last.excused
	own.unobserved = own.unexplained || own.running && k >= a.comparable
	if s.at < last.halted { // Its report is from before a fault, which has kept it at that position.
		return now
	}
	return s.at
}

// isElecting reports whether a voter has failed in sample k, and no other one leads.
func (a *Analysis) isElecting(k int, faults Faults) (electing bool) {
	for i, s := range a.log.sample(k) {
		hasFailed := !s.live || faults.Blocked.Has(i)
		if s.leads && !hasFailed {
			return false
		}
		electing = electing || s.voter && hasFailed
	}
	return electing
}

// comparableSamples returns the number of samples whose positions can be compared. New numbers look like the replay of
// a log until a backend notices them, so the samples since the start of that replay do not count either.
func (a *Analysis) comparableSamples() (count int) {
	for k := range a.log.times {
		replays := false
		for i, s := range a.log.sample(k) {
			if s.renumbered {
				return count
			}
			replays = replays || s.live && s.applied < a.statesOf(k)[i].furthest
		}
		if !replays {
			count = k + 1
		}
	}
	return len(a.log.times)
}

// Renumbered returns from when the positions of the replicas cannot be compared, if that happened.
func (a *Analysis) Renumbered() (from smr.Time, happened bool) {
	return a.start(a.comparable), a.comparable < len(a.log.times)
}

// Silences returns the times in which a voter did not report, although nothing explains that. Each begins with the
// voter's last report.
func (a *Analysis) Silences() (all []result.LagSpan) {
	for node := range a.log.nodes {
		isSilent := func(k int) (smr.NodeID, bool) {
			return smr.NodeID(node + 1), a.statesOf(k)[node].unexplained && a.log.sample(k)[node].voter
		}
		const anyLength = -1 // The last sample has none.
		for _, span := range a.spans(anyLength, isSilent) {
			first := a.log.sample(a.firstAt(smr.Time(span.From)))[node]
			span.From = max(int64(first.at), 0)
			all = append(all, span)
		}
	}
	return all
}

// isIncomplete reports whether the lag of a running voter is unknown in sample k.
func (a *Analysis) isIncomplete(k int) bool {
	for i, s := range a.log.sample(k) {
		if s.voter && a.statesOf(k)[i].unobserved {
			return true
		}
	}
	return false
}
