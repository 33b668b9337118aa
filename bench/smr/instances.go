package smr

import "strconv"

// Instance identifies a slot of a protocol in which the replicas own the slots in turn. In a cluster
// of n replicas, instance 1 belongs to the replica at position 0 of Config.Peers, instance n to the
// last replica, and instance n+1 to the first one again. The zero value means "no instance".
type Instance uint64

// NewInstance returns the instance that is number seq, counted from 1, among those of the replica at
// position owner in a cluster of n.
func NewInstance(owner int, seq uint64, n int) Instance {
	return Instance((seq-1)*uint64(n) + uint64(owner) + 1)
}

// Owner returns the position of the replica that owns i in a cluster of n.
func (i Instance) Owner(n int) int { return int((uint64(i) - 1) % uint64(n)) }

// Seq returns the number of i among the instances of its owner in a cluster of n, counted from 1.
func (i Instance) Seq(n int) uint64 { return (uint64(i)-1)/uint64(n) + 1 }

// Name formats i by its owner and its number there, as in "n2.17".
func (i Instance) Name(peers []NodeID) string {
	if i == 0 {
		return "-"
	}
	return peers[i.Owner(len(peers))].String() + "." + strconv.FormatUint(i.Seq(len(peers)), 10)
}

// Access is a read or a write of one key by a command.
type Access struct {
	Key   uint32
	Write bool
}

// Conflicts reports whether the order of two accesses matters: they have the same key, and at least
// one of them writes it.
func (a Access) Conflicts(b Access) bool { return a.Key == b.Key && (a.Write || b.Write) }

// PartialOrder describes a protocol that orders only entries that conflict, such as EPaxos. Two
// entries conflict if any of their accesses do (see Config.Accesses). The contract of package smr
// changes in these ways:
//
//   - Each entry is chosen in its own [Instance], and Entry.Instance names it. An instance that is
//     chosen as a no-op is returned in Ready.Committed too, with empty data.
//   - Ready.Committed lists entries in the order of their execution on this replica. All replicas
//     execute conflicting entries in the same order.
//   - Every index, such as Entry.Index, Status.Commit and the index of a snapshot, is the number of
//     instances that this replica has executed. Two replicas at the same index may have executed
//     different instances. Status.Last is Status.Commit plus the number of instances that the replica
//     knows of and has not executed. Status.Durable is a number of applied instances that a restart
//     is certain to recover. Status.First is not checked.
//   - Core.Meta must record which instances a snapshot includes.
//   - The replica installs a peer's snapshot only if its index is higher than the applied index. The
//     snapshot may still lack instances that this replica has executed. After Core.Installed, and
//     after a restart from that snapshot, the core returns those instances again, with tag 0.
//   - A core may therefore discard an instance, from memory or from its log, only when every state of
//     any replica that has a higher index than its own is certain to include that instance.
type PartialOrder struct {
	// FastQuorum returns the number of replicas, including the owner, that must have durably
	// pre-accepted an instance with its initial dependencies for a commit on the fast path in a
	// cluster of n.
	FastQuorum func(n int) int

	// NewReader returns a reader of log records. The invariant checker uses it to count quorums.
	NewReader func() RecordReader
}

// RecordReader calls visit for each state of an instance that a log record stores. The state is valid
// only during the call of visit. A RecordReader need not be safe for concurrent use.
type RecordReader func(head, body []byte, visit func(*InstanceState)) error

// InstancePhase is the progress of an instance on one replica.
type InstancePhase uint8

// The phases of an instance.
const (
	InstanceUnknown     InstancePhase = iota // The replica has not voted. It may have promised a ballot.
	InstancePreAccepted                      // It has voted in the owner's first round, and added its own dependencies.
	InstanceAccepted                         // It has accepted the value and the dependencies in ballot Accepted.
	InstanceCommitted                        // It knows that the value and the dependencies are chosen.
)

// InstanceState is what a replica has logged about an instance of a [PartialOrder] protocol. A core
// logs the phase InstanceCommitted no later than in the Ready that executes the instance, but need
// not wait until that record is durable.
type InstanceState struct {
	Instance Instance
	Phase    InstancePhase

	// Promised is the highest ballot that the replica has joined, and Accepted is the ballot of its
	// latest vote. The owner's first round and its slow path have ballot 0.
	Promised, Accepted uint64

	// Noop is true if the value is a no-op and not the entry that the owner proposed.
	Noop bool

	// Data is the entry that the owner proposed. It is nil if this record does not repeat it.
	Data []byte

	// Deps has one element for each position in Config.Peers. The instance depends on all instances
	// of that replica whose [Instance.Seq] is at most the element, except for itself. In the phase
	// InstanceUnknown, Deps may be nil.
	Deps []uint64
}

// Decision reports that a proposal of this replica is chosen. See Ready.Decided.
type Decision struct {
	Tag  Tag
	Path Path
}

// Path says how a proposal was chosen.
type Path uint8

// The paths.
const (
	OnlyPath Path = iota // The protocol has no fast path.
	FastPath             // The first round trip was enough.
	SlowPath             // It took a second round trip, or recovery.
)

// Cost is what a protocol needs for one entry when there are no faults and no conflicts, all links
// have the same delay, and a single replica proposes.
type Cost struct {
	// RoundTrips is the number of round trips until the proposer can apply the entry.
	RoundTrips int

	// Messages is the largest number of messages per peer, in both directions together.
	Messages int
}

// EntryCost returns p.Cost if it is set. Otherwise it returns the cost of one phase, or of both
// phases of Paxos if the protocol is leaderless.
func (p *Protocol) EntryCost() Cost {
	switch {
	case p.Cost != Cost{}:
		return p.Cost
	case !p.Routing().HasLeader():
		return Cost{RoundTrips: 2, Messages: 4}
	}
	return Cost{RoundTrips: 1, Messages: 2}
}
