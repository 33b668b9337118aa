package measure

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Voters are the voters of a cluster from a time on, with their quorum sizes.
type Voters struct {
	From   smr.Time
	Set    smr.Set // replica n is at position n-1
	Q1, Q2 int
}

// Has reports whether a replica is one of the voters.
func (v *Voters) Has(id smr.NodeID) bool { return v.Set.Has(int(id) - 1) }

// VotersAt returns the element of history that is in force at t. history is in order of time, and its
// first element also covers all earlier times.
func VotersAt(history []Voters, t smr.Time) *Voters {
	i := len(history) - 1
	for i > 0 && history[i].From > t {
		i--
	}
	return &history[i]
}

// Handover is an operation that may replace the leader on purpose. Either To or From is set.
type Handover struct {
	ID        int // the caller's name for it
	At, Until smr.Time
	To        smr.NodeID // the target of a transfer
	From      smr.NodeID // the replica that is removed or drained
}

// handover returns the operation because of which leader lost its office at lost, or nil. The next
// leader was elected at next.
func (r *reader) handover(leader observation, lost, next smr.Time) *Handover {
	for _, h := range slices.Backward(r.handovers.At(lost)) {
		if leader.Time > h.Until || leader.by == h.To {
			continue
		}
		campaigns := func(o observation) bool { return o.by == h.To && o.Type == smr.Campaign }
		if leader.by == h.From || slices.ContainsFunc(r.between(h.At, min(next, h.Until+r.Timeout)+1), campaigns) {
			return h
		}
	}
	return nil
}
