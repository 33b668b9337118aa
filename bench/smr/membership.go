package smr

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
)

// Membership says which replicas belong to the cluster. A membership can change only if the
// replicas are numbered from 1 without gaps, so replica n is at position n-1 in each [Set].
type Membership struct {
	// Voters count toward quorums and may become the leader.
	Voters Set

	// Outgoing holds the previous voters during joint consensus, and is otherwise empty. Elections
	// and commits then need a quorum of Voters and a quorum of Outgoing (Ongaro's dissertation,
	// section 4.3).
	Outgoing Set

	// Learners receive the log but count toward no quorum. None of them is in Voters. A learner
	// keeps its log and can be promoted, unlike a replica with Config.NonVoter.
	Learners Set
}

// InitialVoters returns the number of voters that the cluster starts with.
func (c *Config) InitialVoters() int { return len(c.Peers) - c.Spares }

// InitialMembership returns the membership that is in force until the log changes it. It never
// replaces a membership that a replica has recovered from its log or snapshot.
func (c *Config) InitialMembership() (m Membership) {
	for i := range c.InitialVoters() {
		m.Voters.Add(i)
	}
	return m
}

// Joint reports whether m is a joint membership.
func (m Membership) Joint() bool { return m.Outgoing != Set{} }

// Votes reports whether a replica is in Voters or in Outgoing.
func (m Membership) Votes(id NodeID) bool {
	return m.Voters.Has(int(id)-1) || m.Outgoing.Has(int(id)-1)
}

// Contains reports whether a replica is a voter or a learner.
func (m Membership) Contains(id NodeID) bool { return m.Votes(id) || m.Learners.Has(int(id)-1) }

// WithVoter returns m with the replica as a voter.
func (m Membership) WithVoter(id NodeID) Membership {
	m = m.Without(id)
	m.Voters.Add(int(id) - 1)
	return m
}

// WithLearner returns m with the replica as a learner.
func (m Membership) WithLearner(id NodeID) Membership {
	m = m.Without(id)
	m.Learners.Add(int(id) - 1)
	return m
}

// Without returns m with the replica neither in Voters nor in Learners.
func (m Membership) Without(id NodeID) Membership {
	m.Voters.Remove(int(id) - 1)
	m.Learners.Remove(int(id) - 1)
	return m
}

// IDs returns the replicas in s in ascending order, if they are numbered from 1 without gaps.
func (s *Set) IDs() (ids []NodeID) {
	for i := range MaxNodes {
		if s.Has(i) {
			ids = append(ids, NodeID(i+1))
		}
	}
	return ids
}

// String describes m, for example as "voters {n1 n2 n4} and {n1 n2 n3}, learners {n5}".
func (m Membership) String() string {
	list := func(s Set) string { return "{" + strings.Trim(fmt.Sprint(s.IDs()), "[]") + "}" }
	text := "voters " + list(m.Voters)
	if m.Joint() {
		text += " and " + list(m.Outgoing)
	}
	if m.Learners.Len() > 0 {
		text += ", learners " + list(m.Learners)
	}
	return text
}

// Valid reports whether m has a voter, has no replica that is both in Voters and in Learners, and
// names only the first n replicas.
func (m Membership) Valid(n int) bool {
	all := m.Voters.Union(m.Outgoing)
	all = all.Union(m.Learners)
	for i := n; i < MaxNodes; i++ {
		if all.Has(i) {
			return false
		}
	}
	return m.Voters.Len() > 0 && m.Voters.Intersection(m.Learners) == Set{}
}

// MembershipSize is the size of an encoded [Membership]. It consists of Voters, Outgoing and
// Learners, each as a little-endian 128-bit integer in which bit n-1 stands for replica n.
const MembershipSize = 3 * MaxNodes / 8

// Append encodes m, appends it to dst and returns the result.
func (m Membership) Append(dst []byte) []byte {
	for _, s := range [...]Set{m.Voters, m.Outgoing, m.Learners} {
		for _, word := range s {
			dst = binary.LittleEndian.AppendUint64(dst, word)
		}
	}
	return dst
}

var errMembership = fmt.Errorf("%w membership", ErrMalformed)

// ParseMembership decodes a membership of a cluster with n replicas. The error wraps [ErrMalformed].
func ParseMembership(data []byte, n int) (m Membership, err error) {
	if len(data) != MembershipSize {
		return m, errMembership
	}
	for _, s := range [...]*Set{&m.Voters, &m.Outgoing, &m.Learners} {
		for i := range s {
			s[i], data = binary.LittleEndian.Uint64(data), data[8:]
		}
	}
	if !m.Valid(n) {
		return Membership{}, errMembership
	}
	return m, nil
}

// ChangeRule says when an entry that changes the membership takes effect. The invariant checker
// uses it to find the membership in which it counts each quorum.
type ChangeRule uint8

// The change rules.
const (
	// NoChanges means that the protocol cannot change its membership.
	NoChanges ChangeRule = iota

	// ChangeOnAppend means that a replica uses the last membership in its log, whether or not it is
	// committed, and that the voters change through joint consensus (Ongaro's dissertation, chapter 4).
	ChangeOnAppend

	// ChangeOnApply is like ChangeOnAppend, but a replica uses the last membership that it has
	// returned in Ready.Committed, as etcd does.
	ChangeOnApply

	// ChangeAfterAlpha means that a membership chosen in slot i governs the slots from i+α on
	// (Paxos Made Simple, section 3). See [Config.EffectiveAlpha].
	ChangeAfterAlpha
)

// DefaultAlpha is the value of α if Config.Alpha is 0.
const DefaultAlpha = 1024

// EffectiveAlpha returns α for [ChangeAfterAlpha]. A leader proposes only in slots whose membership
// it knows, so α also limits the entries in flight while Reconfigures is set.
func (c *Config) EffectiveAlpha() uint64 { return uint64(cmp.Or(c.Alpha, DefaultAlpha)) }

// Errors returned by [Reconfigurer] and [Transferer], besides [ErrNotLeader] and [ErrFull].
var (
	// ErrBusy means that the leader is not serving yet, or that a membership change or a leadership
	// transfer is in progress.
	ErrBusy = errors.New("smr: the leader is busy with an election, a membership change or a transfer")

	// ErrBadTarget means that the requested membership or leader is not possible.
	ErrBadTarget = errors.New("smr: the requested membership or leader is not possible")
)

// Reconfigurer is an optional interface for a Core whose membership can change. The replica uses it
// only if Config.Reconfigures is set. A change is an entry of the log (see Entry.Membership), and the
// core also stores its membership in the result of Core.Meta.
type Reconfigurer interface {
	// Reconfigure asks the leader to move the cluster to the target membership, which must be valid
	// and not joint. Any number of replicas may join, leave or change their role at once. It is the
	// caller's task to let a new voter catch up as a learner first. A target that equals the current
	// membership has no effect.
	//
	// Reconfigure may return ErrBadTarget if too many voters of the target are known to have lost their
	// logs. If it returns an error, the core is unchanged. Otherwise the change may still be lost
	// with the leader. Once its first entry is committed, every later leader completes it. A leader
	// that is not a voter in the target steps down when the change is complete.
	Reconfigure(target Membership) error

	// Membership returns the newest membership that this replica knows. The result stable is true only
	// at a serving leader whose membership is committed, in force and not joint.
	Membership() (m Membership, stable bool)
}

// Transferer is an optional interface for a Core whose leader can hand over to another replica
// without waiting for an election timeout (Ongaro's dissertation, section 3.10).
type Transferer interface {
	// TransferLeadership asks the leader to hand over to another voter. The transfer starts at the
	// next Ready. Until it ends, Propose returns ErrFull, so that the target can catch up. If the
	// leader has not been replaced within Config.ElectionMax, it accepts proposals again. If
	// TransferLeadership returns an error, the core is unchanged.
	//
	// Clients can retry during the target's election if the old leader names the target in
	// Ready.Leader, and if the target's Propose returns ErrFull instead of ErrNotLeader.
	TransferLeadership(to NodeID) error
}

// ProgressReporter is an optional interface for a Core with a leader. The replica uses it to refuse a
// transfer or a membership change that depends on unresponsive replicas. Without it, these operations
// are carried out anyway, and are reported as unchecked.
type ProgressReporter interface {
	// Progress returns the index up to which a peer has told this leader that its log is durable, and
	// a count that grows with each of the peer's replies to entries or heartbeats. The replica calls it
	// only on a leader. It expects the leader's own progress in Status.Durable.
	Progress(peer NodeID) (acknowledged, replies uint64)
}
