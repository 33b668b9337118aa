package cluster

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// ReplicaStatus is the externally visible state of a replica.
type ReplicaStatus struct {
	ID       smr.NodeID
	Up       bool // it is running, possibly paused
	Live     bool // it is running and not paused
	Gone     bool // it is down permanently, because its log cannot be read
	NonVoter bool // it has lost its log and must not vote
	Starting bool // its process has been started, but does not answer yet
	Stopping bool // it has been asked to shut down, so it may already have left the protocol
	Opaque   bool // its View has only its role and term
	View     replica.View
	Acks     []replica.Ack // see [replica.Board.Acks]
	Failed   error         // the log failure that stopped it; nil while it is up

	// Reported is when the replica was asked for View. It is 0 if View is at most a few milliseconds old.
	Reported smr.Time
	Contact  Contact // of a replica that is neither down nor paused

	// Renumbered is set once positions in the log have fallen, so that View.Applied no longer shows who is behind.
	Renumbered bool

	Standstill measure.Standstill // the longest stall of its process, if it has its own
}

// Contact says whether a replica that must be asked for its status still answers.
type Contact uint8

// The states of contact. Except with Reporting, the View is old or empty, and Live may be false for that reason alone.
const (
	Reporting  Contact = iota
	MissedOnce         // its previous status still counts
	Silent             // its previous status is too old
)

// Leader returns the live leader with the highest term, or None. For a leaderless protocol it
// returns the replica that most recently had its own value chosen, or else the live replica with
// the lowest ID. With several groups, it returns the live node that leads the most.
func Leader(replicas []ReplicaStatus, routing smr.Routing) smr.NodeID {
	leader, best := smr.None, uint64(0)
	for i := range replicas {
		r := &replicas[i]
		if !r.Live || r.NonVoter {
			continue
		}
		rank := r.View.Term + 1
		if !routing.HasLeader() {
			rank = uint64(r.View.Chose) + 1
		} else if r.View.Leads > 0 {
			rank = r.View.Leads
		} else if r.View.Role != smr.Leader {
			continue
		}
		if rank > best {
			leader, best = r.ID, rank
		}
	}
	return leader
}

// Led returns how many of several groups have a live leader. It is 0 for a single group.
func Led(replicas []ReplicaStatus) (groups int) {
	for i := range replicas {
		if replicas[i].Live {
			groups += int(replicas[i].View.Leads)
		}
	}
	return groups
}

// Settled reports whether all replicas are up and have applied the leader's last entry. For a
// leaderless protocol they must have applied the last entry that any of them has. (With a leader, a
// follower may keep entries that no leader knows of and that will never be chosen.)
//
// With a partial order, equal counts do not imply equal entries, so the replicas must also have
// executed the same set of instances.
//
// A replica in a higher term than the leader must also have applied its last entry. The leader may
// have been replaced without knowing it, and its successor may have committed that entry: a replica
// that restarts keeps its entries, but can forget that they were committed.
//
// Replicas that are down permanently are ignored. The others must then be able to elect and commit
// on their own, under a leader with the highest term. This guarantees that one of them, and so all
// of them, know every committed entry.
//
// If the membership may change, it must be stable, and replicas outside it are ignored unless they
// are ahead of the leader.
//
// With several groups, each must have a leader, and the same term and applied index on all nodes.
func Settled(replicas []ReplicaStatus, o *replica.Options) bool {
	routing := o.Protocol.Routing()
	leader := Leader(replicas, routing)
	if leader == smr.None || Led(replicas) != o.Groups.Count {
		return false
	}
	lead := replicas[leader-1].View
	if o.Core.Reconfigures && (!lead.Members.Stable || !lead.Members.Votes(leader)) {
		return false
	}
	members := Membership(replicas)
	voters, highest := 0, uint64(0)
	for i := range replicas {
		r := &replicas[i]
		if r.Gone || !members.Contains(r.ID) && r.View.Commit <= lead.Applied {
			continue
		}
		open := r.View.Last > r.View.Applied && (routing.MayPropose(r.ID, leader) || r.View.Term > lead.Term || r.View.Leads > 0)
		if !r.Live || r.View.Applied != lead.Applied || r.View.Executed != lead.Executed || r.View.Commit != r.View.Applied || open {
			return false
		}
		highest = max(highest, r.View.Term)
		if !r.NonVoter && members.Votes(r.ID) {
			voters++
		}
	}
	q1, q2 := o.Core.QuorumSizes(members.Voters.Len())
	complete := voters == members.Voters.Len()
	return complete || voters >= max(q1, q2) && (!routing.HasLeader() || lead.Term == highest)
}

// Describe summarizes the state of each replica for an error message.
func Describe(replicas []ReplicaStatus) string {
	var out []string
	members := Membership(replicas)
	for i := range replicas {
		r := &replicas[i]
		role := r.View.Role.String()
		if r.View.Leads > 0 {
			role = fmt.Sprintf("leader of %d groups", r.View.Leads)
		} else if r.NonVoter {
			role = "non-voter"
		} else if !members.Votes(r.ID) {
			role = "learner"
		}
		switch {
		case !members.Contains(r.ID):
			out = append(out, fmt.Sprintf("%v is not a member", r.ID))
		case r.Gone:
			out = append(out, fmt.Sprintf("%v is down permanently", r.ID))
		case !r.Up:
			out = append(out, fmt.Sprintf("%v is down", r.ID))
		case r.Opaque:
			out = append(out, fmt.Sprintf("%v is a %s in term %d", r.ID, role, r.View.Term))
		default:
			out = append(out, fmt.Sprintf("%v (%s) has applied %d of %d", r.ID, role, r.View.Applied, r.View.Last))
			if slices.ContainsFunc(replicas[:i], func(o ReplicaStatus) bool {
				return o.Up && o.View.Applied == r.View.Applied && o.View.Executed != r.View.Executed
			}) {
				out[len(out)-1] += " (not the same instances)"
			}
		}
	}
	return strings.Join(out, ", ")
}

// Members returns the IDs of the replicas in a cluster of size n.
func Members(n int) (ids []smr.NodeID) {
	for i := range n {
		ids = append(ids, smr.NodeID(i+1))
	}
	return ids
}
