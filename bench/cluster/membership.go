package cluster

import "github.com/consbench/consbench/bench/smr"

// Membership returns the membership as the leader knows it. Without a leader, it returns that of the
// replica with the highest commit index. If the membership cannot change, or if all replicas are
// down, every replica is a voter.
func Membership(replicas []ReplicaStatus) (m smr.Membership) {
	var best *ReplicaStatus
	leader := Leader(replicas, smr.ToLeader)
	for i := range replicas {
		r := &replicas[i]
		if r.View.Members.Voters.Len() > 0 && (best == nil || r.ID == leader || best.ID != leader && r.View.Commit > best.View.Commit) {
			best = r
		}
	}
	if best != nil {
		return best.View.Members.Membership
	}
	for i := range replicas {
		m.Voters.Add(i)
	}
	return m
}

// Targets lets a schedule choose among the replicas of a system. It implements fault.View.
type Targets struct {
	System     System
	Leaderless bool     // see [Leader]
	Regions    []string // by node; nil if the replicas have no regions
}

// Members returns all replicas, including spare and removed ones.
func (t Targets) Members() []smr.NodeID { return Members(len(t.System.Replicas())) }

// Voters returns the voters of the current [Membership].
func (t Targets) Voters() []smr.NodeID {
	m := Membership(t.System.Replicas())
	voters := m.Voters.Union(m.Outgoing)
	return voters.IDs()
}

// Witnesses returns the nodes without data.
func (t Targets) Witnesses() []smr.NodeID {
	if s, ok := t.System.(Witnessed); ok {
		return s.Witnesses()
	}
	return nil
}

// Live reports whether a replica is running and not paused.
func (t Targets) Live(id smr.NodeID) bool { return t.System.Replicas()[id-1].Live }

// Leader returns the current leader, as defined by [Leader].
func (t Targets) Leader() smr.NodeID {
	return Leader(t.System.Replicas(), smr.RoutingOf(t.Leaderless, false))
}

// Region returns the region of a replica, or "" if it has none.
func (t Targets) Region(id smr.NodeID) string {
	if int(id) > len(t.Regions) {
		return ""
	}
	return t.Regions[id-1]
}
