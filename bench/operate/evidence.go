package operate

import (
	"fmt"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// refusal is the error of an operation that depends on unresponsive replicas.
type refusal string

func (r refusal) Error() string { return string(r) }

// patience returns how long a replica may make no progress before it counts as unresponsive.
func (o *Operator) patience() smr.Time {
	return max(min(o.opts.Core.ElectionMax, smr.Time(time.Second)), o.opts.Core.ElectionMin+2*o.opts.Grace)
}

// unresponsive reports whether the leader has waited too long for a member to make progress. A member that is running
// may have just returned, with its acknowledgement still on the way, so its silence counts only from the given time.
func (o *Operator) unresponsive(s *state, id smr.NodeID, since smr.Time) bool {
	silence := s.leader.Acks[id-1].Idle
	if s.replicas[id-1].Live {
		silence = min(silence, s.now-since)
	}
	return silence > o.patience()
}

// responsiveWithin returns how recently a replica must have made progress to count as responsive.
func (o *Operator) responsiveWithin() smr.Time { return o.opts.Core.Heartbeat + 2*o.opts.Grace }

// refuse returns a refusal that names the unresponsive replicas and what follows from that.
func (o *Operator) refuse(consequence string, ids ...smr.NodeID) error {
	return refusal(fmt.Sprintf("%s acknowledged nothing new for over %v, %s; %s", names(ids), o.patience(), consequence, adviseForce))
}

// adviseForce ends a refusal.
const adviseForce = `add "force" to the operation to carry it out anyway`

func names(ids []smr.NodeID) string { return strings.Join(lists.Map(ids, smr.NodeID.String), ", ") }

// abandon returns a refusal if a later operation is waiting for an unresponsive learner.
func (o *Operator) abandon(learner smr.NodeID) error {
	if !o.due() {
		return nil
	}
	return o.refuse("and remains a learner so that the next operation can start", learner)
}

// guard holds a request back until the leader has evidence that the replicas it depends on respond.
type guard struct {
	term    uint64   // of the leader whose evidence is awaited
	goal    uint64   // what that leader had committed when the wait began
	since   smr.Time // when that was
	waiting string   // see [step]; empty unless the guard is holding the request back

	absent smr.NodeID // a voter that must not count, because it is about to stop; may be None
}

// passes reports whether the replica needed, unless that is None, and a quorum of the voters have
// acknowledged the goal and are still making progress. It returns a refusal if waiting is pointless.
func (g *guard) passes(o *Operator, s *state, needed smr.NodeID, voters smr.Set) (bool, error) {
	l, op, core := s.leader, o.current, &o.opts.Core
	if op.Forced || l.Acks == nil {
		op.Unchecked = !op.Forced
		return true, nil
	}
	if g.term != l.View.Term {
		g.term, g.goal, g.since = l.View.Term, l.View.Commit, s.now
	}
	var doubtful, unresponsive, lost smr.Set
	for _, id := range voters.IDs() {
		a := l.Acks[id-1]
		if !a.Seen || a.Index < g.goal || a.Idle > o.responsiveWithin() {
			doubtful.Add(int(id) - 1)
		}
		if o.unresponsive(s, id, g.since) {
			unresponsive.Add(int(id) - 1)
		}
		if s.replicas[id-1].NonVoter || id == g.absent {
			lost.Add(int(id) - 1)
		}
	}
	switch i := int(needed) - 1; {
	case needed != smr.None && doubtful.Has(i):
		g.waiting = fmt.Sprintf("the leader was waiting for %v to acknowledge its log", needed)
		if !unresponsive.Has(i) {
			return false, nil
		}
		if !s.members.Votes(needed) {
			return false, o.abandon(needed)
		}
		return false, o.refuse("so it cannot take over", needed)
	case unresponsive.Len() > 0 && !core.Viable(voters, unresponsive.Union(lost)):
		return false, o.refuse(fmt.Sprintf("so the %v would have no responsive quorum", smr.Membership{Voters: voters}), unresponsive.IDs()...)
	case !core.Viable(voters, doubtful.Union(lost)):
		g.waiting = fmt.Sprintf("the leader was waiting for a quorum of the %v to acknowledge its log", smr.Membership{Voters: voters})
		return false, nil
	}
	g.waiting = ""
	return true, nil
}
