package smr

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/probe"
)

// NodeID identifies a replica. Valid IDs start at 1.
type NodeID uint32

// None is the NodeID that means "no replica".
const None NodeID = 0

// String returns the ID in the form "n1", or "-" for None.
func (id NodeID) String() string {
	if id == None {
		return "-"
	}
	return "n" + strconv.FormatUint(uint64(id), 10)
}

// Time is a time in nanoseconds since the cluster started, or a duration in nanoseconds. A
// core receives the current time as an argument and never reads a clock.
type Time int64

// Never is a deadline that never expires.
const Never Time = math.MaxInt64

// String formats t as a time.Duration, or returns "never".
func (t Time) String() string {
	if t == Never {
		return "never"
	}
	return time.Duration(t).String()
}

// Tag identifies a proposal on the replica that made it. Tag 0 marks an entry that is not a
// pending proposal of this replica. Such an entry is a no-op, a proposal of another
// replica, or a proposal that was already reported in Ready.Lost.
type Tag uint64

// Kind classifies a message by its purpose. Reports show how many messages of each kind a
// commit takes.
type Kind uint8

// The message kinds.
const (
	Replication Kind = iota // The message carries or acknowledges entries for the first time.
	Election                // The message requests or grants a vote, pre-vote or promise.
	Heartbeat               // The message only shows that the sender is alive, and gives its commit index.
	CatchUp                 // The message is a retransmission, or helps a lagging replica to catch up.
	Read                    // The message obtains a read index (see [ReadIndexer]). It is no part of the cost of a commit.

	// Kinds is the number of message kinds in a run without read indexes, which excludes Read.
	Kinds = 4

	// AllKinds is the number of all message kinds.
	AllKinds = Kinds + 1
)

var kindNames = [AllKinds]string{"replication", "election", "heartbeat", "catch-up", "read"}

// String returns the kind's name, such as "catch-up".
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return "kind(" + strconv.Itoa(int(k)) + ")"
}

// Config holds the parameters that every protocol receives. Sizes are in bytes.
type Config struct {
	// ID identifies this replica.
	ID NodeID

	// Peers lists all replicas in ascending order, including ID. They are all voters, unless
	// Reconfigures is set.
	Peers []NodeID

	// Reconfigures is set if the membership may change (see [Reconfigurer]). Peers must then be
	// numbered from 1 without gaps. If it is not set, a core must behave exactly as if it had no
	// support for membership changes.
	Reconfigures bool `json:",omitempty"`

	// Spares is the number of replicas at the end of Peers that are not members at first. They run
	// like the others, and wait until a leader adds them. It requires Reconfigures.
	Spares int `json:",omitempty"`

	// Alpha is the number of slots after which a membership change takes effect under
	// [ChangeAfterAlpha]. Zero means [DefaultAlpha]. See [Config.EffectiveAlpha].
	Alpha int `json:",omitempty"`

	// Seed initializes the core's random number generator. It differs for each replica and
	// each incarnation.
	Seed uint64

	// ElectionMin and ElectionMax bound the election timeout. Each timeout is drawn
	// uniformly from this range, including both ends.
	ElectionMin, ElectionMax Time

	// Heartbeat is the interval at which an idle leader sends heartbeats.
	Heartbeat Time

	// MaxFrame is the maximum size of a message, counting both Frame.Head and Frame.Body.
	MaxFrame int

	// Inflight limits the total size of the entries that a leader has proposed but not yet
	// committed. Propose returns ErrFull when this limit is reached.
	Inflight int

	// Pipeline limits the append requests in flight to each follower. Zero means no limit. A request carries all
	// entries that wait for the follower, possibly in several messages, and is in flight until the follower has
	// acknowledged them as durable. Heartbeats and retransmissions do not count. See [Protocol.LimitsPipeline].
	Pipeline int `json:",omitempty"`

	// Bandwidth is the nominal capacity of the link to each peer in bytes per second, or 0 if
	// it is unknown. Flow control uses it to limit the size of messages and the first
	// window, which are sent before anything has been measured.
	Bandwidth int64 `json:",omitempty"`

	// OverTCP is set if the links are TCP connections across a real or modelled network, whose congestion
	// control may deliver far less than Bandwidth. Flow control then keeps less data in the sockets.
	OverTCP bool `json:",omitempty"`

	// Retain is the number of bytes of committed entries to keep in memory for lagging peers.
	// A peer that falls further behind needs a snapshot. See also [Config.Spare] and [Config.PromptReserve].
	Retain int

	// Prefault asks the core to write to every page of its in-memory log at startup. The
	// operating system then maps those pages early, and they cause no page faults while a live
	// run is being measured.
	Prefault bool

	// PreVote enables the pre-vote phase: a replica checks that it could win an election
	// before it increases its term (Ongaro's dissertation, section 9.6).
	PreVote bool

	// CheckQuorum makes a leader step down if it has not heard from a quorum within the
	// minimum election timeout (Ongaro's dissertation, section 6.2).
	CheckQuorum bool

	// SingleVoteRequest makes a candidate ask for each vote or promise only once per election timeout,
	// as etcd does. Otherwise it repeats an unanswered request every heartbeat interval.
	SingleVoteRequest bool `json:",omitempty"`

	// AdvanceFirstTimeout shortens the first election timeout after a start by ElectionMin less two
	// heartbeat intervals, as etcd does. It must have no effect where a lease relies on that timeout.
	AdvanceFirstTimeout bool `json:",omitempty"`

	// Q1 and Q2 are the quorum sizes for phase 1 (elections) and phase 2 (replication).
	// Zero means a majority. See [Protocol.Flexible].
	Q1, Q2 int

	// OutOfOrder asks the core to fill Ready.Upcoming. It requires [Protocol.CommitsOutOfOrder].
	OutOfOrder bool `json:",omitempty"`

	// ReadMode says how reads are served. It is empty if the workload has no reads outside the
	// log, and a core must then behave exactly as if it had no support for them.
	ReadMode ReadMode `json:",omitempty"`

	// MaxClockDrift bounds the rate of every clock to between 1-MaxClockDrift and
	// 1+MaxClockDrift times real time. Only leases rely on it; see [Config.LeaseTime].
	MaxClockDrift float64 `json:",omitempty"`

	// NonVoter is set if the replica has lost its log and must never count toward a quorum
	// again. The package documentation lists the rules for non-voters.
	NonVoter bool

	// Accesses appends to dst the keys that an entry's data reads and writes, and returns the result.
	// A key may appear more than once. Only a [PartialOrder] protocol needs it. If it is nil, all
	// entries conflict.
	Accesses func(dst []Access, data []byte) []Access `json:"-"`

	// Memory is a pool of buffers. In a live run it outlives the core, which saves the next incarnation page
	// faults. In a simulation it is not safe for concurrent use. If Memory is nil, the core uses a private pool.
	Memory *arena.Pool `json:"-"`

	// Offer is nil unless the replica lets the core keep the memory of messages and proposals, which it does in a live
	// run in one process. A core accepts by passing Offer to package window. Its entries may then have the checksum
	// [Unchecked], so it must carry an entry's checksum along with the data, and never compute it again.
	Offer *arena.Offer `json:"-"`

	// Share is nil unless the replica's node runs several groups.
	Share *Share `json:"-"`

	// Probes counts how often simulation testing reaches each marked code path. If it is nil,
	// nothing is counted.
	Probes *probe.Set
}

// Spare returns the size, in bytes, to which a replica may shrink its committed entries in
// memory when no peer is lagging. (Retain applies while a peer still needs them.) Every
// peer already has the spare entries, but a peer that loses its disk may ask for them
// again. The number is much smaller than Retain, so that the log stays in the CPU cache.
func (c *Config) Spare() int { return c.Retain / 16 }

// RetainLimit returns how many bytes of applied entries a replica may now keep for lagging peers. That is
// Retain, unless several groups share it.
func (c *Config) RetainLimit() int {
	if c.Share != nil {
		return c.Share.Retained.Limit()
	}
	return c.Retain
}

// PromptReserve returns how many bytes beyond [Config.RetainLimit] a leader keeps for followers that have
// replied within ElectionMin. It is one window, because a quorum can commit that much before a healthy
// follower acknowledges any of it.
func (c *Config) PromptReserve() int {
	if c.Share != nil {
		return c.Share.Window
	}
	return c.Inflight
}

// Overhead is the number of bytes of MaxFrame reserved for a protocol's own headers. The
// data of one entry is at most MaxFrame - Overhead bytes.
const Overhead = 256

// Quorums returns the effective quorum sizes for phase 1 and phase 2 in the initial membership.
func (c *Config) Quorums() (q1, q2 int) {
	q1, q2 = c.Q1, c.Q2
	if q1 == 0 {
		q1 = c.InitialVoters()/2 + 1
	}
	if q2 == 0 {
		q2 = c.InitialVoters()/2 + 1
	}
	return q1, q2
}

// Protocol describes an implementation that can be benchmarked. A program passes its
// protocols to cmd.Main. Exactly one of New, Library, Service and Command must be set.
type Protocol struct {
	// Name is the value of --protocol that selects this protocol.
	Name string

	// Doc is a one-line description.
	Doc string

	// New creates the core of one replica.
	New func(Config) (Core, error)

	// Library is set instead of New if the replicas run their own goroutines. The function is
	// called once per cluster. It returns an error if the library does not support the
	// configuration, such as the requested network.
	Library func(LibraryConfig) (StartReplica, error)

	// HostsGroups is true if the Library supports --groups. Its replicas must then implement [GroupHost].
	HostsGroups bool

	// GroupMemory is a lower bound in bytes on the memory that a [GroupHost] needs for each group of a node.
	// A run whose groups cannot fit is refused.
	GroupMemory int64

	// Service is set instead of New for an external cluster. The Name of such a Protocol ends
	// in "-server". A user selects the cluster by giving --system that name without the
	// suffix. For example, --system etcd selects the Protocol named "etcd-server".
	Service *ServiceType

	// Command is set instead of New if each replica is a process that speaks the protocol of
	// docs/your-system/node-protocol.md. It is the shell command that starts one. See [Exec].
	Command string
	// Upgrade takes the place of Command for the replicas that a run upgrades. It may be empty.
	Upgrade string
	// Description is the path of the file that describes the replicas, if they are the servers of --server. [Exec] and
	// bench.Run derive it from Command, which then holds the form that configurations store; see [DescribedPrefix].
	Description string
	// Endpoints are the addresses of the described servers, if they are already running.
	Endpoints []string

	// Leaderless is true if any replica may propose and there are no elections.
	Leaderless bool

	// Nearest is true if clients should send their commands to the nearest live replica. It
	// requires Leaderless. Otherwise the clients of a leaderless protocol follow --proposers.
	Nearest bool

	// OwnedSlots is true if the replicas own the indexes of one log in turn, like an [Instance], and
	// only its owner may propose anything but a no-op at an index. An owner can then skip its index:
	// it chooses a no-op there without a quorum. It requires Leaderless.
	OwnedSlots bool

	// CommitsOutOfOrder is true if the protocol honours Config.OutOfOrder.
	CommitsOutOfOrder bool

	// PartialOrder is set if the protocol orders only entries that conflict. It requires Leaderless.
	PartialOrder *PartialOrder

	// Cost is the cost of one entry. It may be zero; see [Protocol.EntryCost].
	Cost Cost

	// RandomizesTimeout is true if the cores derive a range of election timeouts from Config.ElectionMin
	// alone. A run with equal ElectionMin and ElectionMax then gets no warning.
	RandomizesTimeout bool

	// Flexible is true if the protocol honours Config.Q1 and Config.Q2.
	Flexible bool

	// LimitsPipeline is true if the protocol honours Config.Pipeline. Its cores should then implement [Pipeliner].
	LimitsPipeline bool

	// IgnoresCheckQuorum is true if Config.CheckQuorum has no effect on the protocol.
	IgnoresCheckQuorum bool

	// LogMatching is true if the protocol has Raft's Log Matching property: two logs that
	// hold an entry with the same index and term are identical up to that entry. Such a
	// protocol may truncate its log and overwrite the removed entries.
	LogMatching bool

	// ReadModes lists the supported read modes besides [ReadLog]. If a mode needs a read index,
	// the protocol's cores must implement [ReadIndexer].
	ReadModes []ReadMode

	// Changes says when a membership change takes effect. If it is not [NoChanges], the protocol's
	// cores must implement [Reconfigurer].
	Changes ChangeRule

	// Transfers is true if a leader can hand over to another replica. The protocol's cores must
	// then implement [Transferer], or its Service must implement [LeaderMover].
	Transfers bool

	// Sleeps is true if idle groups can sleep. The protocol's cores must then implement [Sleeper].
	Sleeps bool

	// CannotSurvive lists the faults that the protocol is not designed to tolerate. The
	// check command and the conformance suite do not inject them.
	CannotSurvive Faults

	// Describe returns a readable description of a message. It is used in transcripts, which
	// list the events of a run as text. If Describe is nil, transcripts show only message
	// sizes.
	Describe func(frame []byte) string

	// Label summarizes a message in at most three words for diagrams. If Label is nil,
	// diagrams show the first word that Describe returns.
	Label func(frame []byte) string

	// DescribeRecord returns a readable description of a log record. It may be nil.
	DescribeRecord func(record []byte) string

	// DescribeTerm formats a term or ballot. If it is nil, the number is printed.
	DescribeTerm func(term uint64) string

	// Setup lists the version and settings of third-party code, for reports.
	Setup []string

	// Rules lists rules from the protocol's papers. For each event of a run, "consbench play"
	// shows the first rule whose pattern matches the description of the event. See [Rule].
	Rules []Rule

	// Guide is the optional text that "consbench help NAME" prints for this protocol. It
	// explains how the protocol works and how to observe its mechanisms in a run.
	Guide string
}

// ExecName is the name of the protocols that [Exec] returns.
const ExecName = "exec"

// Exec returns the protocol whose replicas are started by a shell command, or by a description of servers.
func Exec(command string) Protocol {
	p := Protocol{Name: ExecName, Doc: "the program that --exec names", Command: command}
	p.Describe = func(m []byte) string { return string(m) }
	if path, isDescribed := strings.CutPrefix(command, DescribedPrefix); isDescribed {
		p.Description = path
	}
	return p
}

// DescribedPrefix begins a stored command that is the path of a description of servers, and no shell command.
const DescribedPrefix = "--server "

// IsDescribed reports whether the replicas are servers that a file describes. That file says which operations they have.
func (p *Protocol) IsDescribed() bool { return strings.HasPrefix(p.Command, DescribedPrefix) }

// IsLive reports whether the protocol can run only in real time, because its replicas use
// their own clocks.
func (p *Protocol) IsLive() bool { return p.Library != nil || p.Service != nil }

// Errors returned by Core.Propose.
var (
	// ErrNotLeader means that this replica may not propose.
	ErrNotLeader = errors.New("smr: not the leader")

	// ErrFull means that too many entries are in flight. The replica retries later.
	ErrFull = errors.New("smr: too many entries are in flight")
)

// ErrMalformed must be wrapped by every error that Core.Step and Core.Replay return.
var ErrMalformed = errors.New("smr: malformed")

// Core is the protocol logic of one replica. The package documentation describes the order
// of calls and the ownership of buffers. A Core returns an error for invalid input, and
// panics if one of its own invariants is violated.
type Core interface {
	// Restore is called once, before Replay and Start, with the replica's latest snapshot.
	// The index argument is the last log index that the snapshot covers, or 0 if there is no
	// snapshot. The meta argument holds the bytes that Meta returned for the snapshot.
	Restore(index uint64, meta []byte) error
	// Replay is called for each record from the latest durable checkpoint onward, in the order
	// in which the records were written. Its argument is the record's Head followed by its
	// Body. The core must skip entries that the snapshot already covers. After each record the
	// replica calls Ready. If that Ready has committed entries, the replica applies them and
	// calls Applied. The core can then discard those entries, so the log may be larger than
	// the core's memory.
	Replay(record []byte) error
	// Start ends recovery. The core starts its timers at the given time.
	Start(now Time)

	// Step processes one message from a peer. The frame argument is the message's Head
	// followed by its Body. If the message is malformed, Step returns an error and must leave
	// the core unchanged. A message from a correct peer is never malformed, however old it is.
	Step(now Time, from NodeID, frame []byte) error
	// Tick notifies the core that the Deadline of the last Ready has passed. The core must
	// tolerate early and redundant calls.
	Tick(now Time)
	// Propose asks the core to replicate the given data as one entry. The tag argument
	// identifies the proposal (see [Tag]) and is never 0. If Propose returns ErrNotLeader or
	// ErrFull, the core must be unchanged. The caller must not pass more than MaxFrame -
	// Overhead bytes. If it does, Propose returns a different error.
	Propose(now Time, tag Tag, data []byte) error
	// Peer is called when the connection to the given replica goes up or down. The call is
	// only a hint. Messages in flight to that replica may have been lost.
	Peer(now Time, id NodeID, up bool)
	// Persisted notifies the core that records have become durable. It covers the Ready with
	// the given Number and all earlier Readys.
	Persisted(now Time, number uint64)
	// Applied notifies the core that the state machine has applied all entries up to and
	// including the given index. The core may now discard applied entries, except for the
	// newest Config.Retain bytes of them. It must discard the older entries when its in-memory
	// log fills up, even if no snapshot covers them yet. If the core were to keep them until
	// the next snapshot, it could deadlock. Its full log would accept no new entries, and the
	// replica might need new entries before it takes the next snapshot.
	Applied(index uint64)

	// Meta encodes the protocol state that must be stored with a snapshot. It appends that
	// state to dst and returns the result. The snapshot is taken at the given index, which is
	// the last applied index. The replica either sends the snapshot to a peer or saves it
	// locally. After a local save, the replica calls Snapshotted. It skips that call if a newer
	// snapshot from a peer has replaced the local one in the meantime.
	Meta(index uint64, dst []byte) []byte
	// Snapshotted notifies the core that its local snapshot at the given index is durable. The
	// core must put a checkpoint in its next Ready (see Ready.Baseline). There is one
	// exception, because a checkpoint must contain the entries that follow the snapshot. If
	// the core has already discarded any of those entries, it writes no checkpoint.
	Snapshotted(index uint64)
	// Installed notifies the core that a snapshot from a peer is durable on this replica and
	// has been restored into the state machine. The arguments index and meta have the same
	// meaning as in Restore. The core may write a checkpoint afterwards.
	Installed(now Time, index uint64, meta []byte)

	// Ready resets rd and fills it with the core's pending output. It reuses the slices in rd.
	// If the core sets rd.More, the replica calls Ready again before passing new input.
	Ready(now Time, rd *Ready)
	// Status fills the given Status value with the core's current state.
	Status(*Status)
}

// Inspector is an optional interface that exposes the entries in a Core's log. The
// invariant checker uses this interface to verify the log after a restart. That checker
// runs in "consbench check" and in package bench/smr/smrtest, which tests that a core
// follows the rules of this package. If a core is not an Inspector, the checker trusts the
// core's Status.
type Inspector interface {
	// Slot describes the entry at the given index. It returns the entry's term (or ballot) and
	// its checksum. The last result is false if the core holds no such entry.
	Slot(index uint64) (ballot uint64, sum uint32, ok bool)
}

// Reader is an optional interface that exposes the data in a Core's log. A core that
// implements Reader must also implement [Inspector]. At the end of a run, the data of each
// entry is verified against the entry's checksum.
type Reader interface {
	// Data returns the data of the entry at the given index. It is called only for entries
	// that the core holds.
	Data(index uint64) []byte
}

// Gatherer is an optional interface for a Core that can process a message whose Head and
// Body are in separate buffers. On the in-process network, such a core reads the Body
// directly from the sender's memory, which saves a copy.
type Gatherer interface {
	// StepParts is like Core.Step, but takes the Head and Body of a [Frame] separately.
	StepParts(now Time, from NodeID, head, body []byte) error
}

// Step passes a message to c. If c is not a Gatherer and the message has a body, Step first
// copies the head and the body into one buffer.
func Step(c Core, now Time, from NodeID, head, body []byte) error {
	if len(body) == 0 {
		return c.Step(now, from, head)
	}
	if g, ok := c.(Gatherer); ok {
		return g.StepParts(now, from, head, body)
	}
	return c.Step(now, from, slices.Concat(head, body))
}

// Pacer is an optional interface for a Core with flow control (see package bench/smr/flow).
// It lets the replica adapt its batches to the capacity of the network.
type Pacer interface {
	// Room returns the size in bytes that the next proposal should not exceed. A single command
	// may still be larger. If Room returns 0, the replica waits and asks again after the next
	// input. A core that would return ErrNotLeader must not return 0.
	Room() int
}

// Pipeliner is an optional interface for a Core that honours Config.Pipeline. It lets a run tell whether the
// pipeline limited its throughput.
type Pipeliner interface {
	// Unsent returns how many entries at the end of a leader's log have not been sent to a quorum yet. It returns 0
	// on other replicas.
	Unsent() int
}

// Promiser is an optional interface for a Core that makes a separate Paxos promise for each
// slot (log index). It lets "consbench play" display those promises.
type Promiser interface {
	// Promised returns the lowest ballot that the core would accept in the given slot, or 0 if
	// it has made no promise.
	Promised(slot uint64) (ballot uint64)
}

// Voter is an optional interface that exposes a Core's vote to the invariant checker.
// Without this interface, the checker assumes that a replica whose term is durable has
// voted for the leader of that term. That assumption holds in Paxos, because a ballot
// belongs to one proposer. A durable promise for a ballot is therefore a vote for that
// proposer.
type Voter interface {
	// Vote returns the core's current term and the replica that it voted for in that term. The
	// replica is None if the core has not voted.
	Vote() (term uint64, to NodeID)
}

// Role is a replica's current role in its protocol.
type Role uint8

// The roles. A PreCandidate is in the pre-vote phase (see Config.PreVote).
const (
	Follower Role = iota
	PreCandidate
	Candidate
	Leader
)

var roleNames = [...]string{"follower", "pre-candidate", "candidate", "leader"}

// String returns the role's name, such as "pre-candidate".
func (r Role) String() string {
	if int(r) < len(roleNames) {
		return roleNames[r]
	}
	return "role(" + strconv.Itoa(int(r)) + ")"
}

// Status describes the current state of a core.
type Status struct {
	// Role is the replica's current role.
	Role Role

	// Term is the current term, or the highest ballot promised. It must be durable before
	// any message carries it. It is 0 in a protocol without terms or ballots.
	Term uint64

	// Leader is the leader known to this replica, or None. It must equal the Leader field of
	// the last Ready.
	Leader NodeID

	// First is the lowest index in the in-memory log, or Last+1 if that log is empty.
	First uint64

	// Last is the highest index that has an entry.
	Last uint64

	// Commit is the commit index: this replica knows that all entries up to this index are
	// committed. When Ready.More is false, the core must have returned all of those entries in
	// Ready.Committed, except for any that a snapshot covers.
	Commit uint64

	// Durable is the highest index up to which all entries are durable on this replica.
	Durable uint64
}
