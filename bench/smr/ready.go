package smr

import (
	"strconv"

	"github.com/consbench/consbench/bench/smr/arena"
)

// SyncKind states why the records of a Ready must become durable. A storage model can
// assign a different latency to each kind.
type SyncKind uint8

// The sync kinds.
const (
	SyncNone     SyncKind = iota // the sync can wait, for example if only the commit index changed
	SyncEntries                  // entries must be durable before they are acknowledged
	SyncVote                     // a vote or promise must be durable before it is granted
	SyncCampaign                 // the replica's own candidacy must be durable before it is announced
)

// Record is one record of the write-ahead log.
type Record struct {
	// Head and Body form the record. The log stores only their concatenation.
	//
	// The invariant checker reads Body to learn which entries a replica has accepted, and
	// verifies that a quorum accepted each committed entry. It can read only entries that were
	// encoded by bench/smr/window, the package that implements an in-memory log. With any
	// other encoding, it skips that check.
	Head, Body []byte

	// Place optionally says where Body is stored in an [arena.Block], which is a
	// reference-counted buffer. The log can then take a reference to the block instead of
	// copying Body. If Place is zero, Body is valid only until the next call on the core.
	Place arena.Place
}

// Frame is one encoded message to a peer.
type Frame struct {
	// To is the recipient. It must be another replica in Config.Peers.
	To NodeID

	// Kind determines how reports count the message.
	Kind Kind

	// Head and Body form the message. Their concatenation must be between 1 and
	// Config.MaxFrame bytes long. Messages that carry the same entries to several peers can
	// share one Body. The transport checksums only Head, so Body must carry its own checksums.
	// Entries that were encoded by package bench/smr/window already include them.
	Head, Body []byte

	// Place optionally says where Body is stored in an [arena.Block], which is a
	// reference-counted buffer. Code in the same process that is given the Frame can then take
	// a reference to the block instead of copying Body. See also [Record].
	Place arena.Place
}

// Unchecked takes the place of the checksum of an entry that has none, because it stays in the memory of one
// process and is not in the sample that the run verifies. It occurs only in cores that use Config.Offer.
const Unchecked uint32 = 1<<32 - 1

// Entry is one committed entry of the replicated log.
type Entry struct {
	// Index is the entry's position in the log, starting at 1.
	Index uint64

	// Instance identifies the entry in a [PartialOrder] protocol, and is 0 in any other.
	Instance Instance

	// Tag is the tag passed to Propose if this replica proposed the entry, and otherwise 0.
	Tag Tag

	// Sum is the CRC-32C checksum of Data, or [Unchecked].
	Sum uint32

	// Membership is true if the entry changes the members of the cluster. Its Data is then an
	// encoded [Membership], its Tag is 0, and the state machine treats it as a no-op.
	Membership bool

	// Data holds a batch of client commands. It is empty for a no-op.
	Data []byte
}

// Ready holds the output of a core: the work that the replica must do next.
type Ready struct {
	// Number identifies this Ready in later calls to Persisted. It must increase with each
	// Ready that has Records, and must be 0 if there are none.
	Number uint64

	// Sync says why the Records must be written. A simulated disk can use a different latency
	// for each SyncKind.
	Sync SyncKind

	// Records must be appended to the write-ahead log, in order.
	Records []Record

	// Baseline is true if the records of this Ready form a checkpoint. (The field has nothing
	// to do with the baselines of consbench gate.) A checkpoint and the latest snapshot
	// together hold everything that the core needs to recover. Once the checkpoint is durable,
	// the log may discard all earlier records.
	Baseline bool

	// Frames lists the messages to send, in order. The replica sends them without waiting
	// for Records to become durable.
	Frames []Frame

	// Committed lists the entries to apply to the state machine. They are in index order and
	// have no gaps. The first one directly follows the entry that was last returned, or the
	// snapshot that was last restored.
	Committed []Entry

	// Decided lists the proposals of this replica that it now knows to be chosen. It is optional,
	// and meant for a protocol in which a chosen entry may have to wait for others before it can be
	// applied. The replica then measures commit latency up to this point, and execution latency up to
	// Committed. A core that uses Decided lists each proposal once, no later than in the Ready that
	// has it in Committed. A decided proposal can still be Lost, if a snapshot covers it.
	Decided []Decision

	// Upcoming lists entries beyond Committed, so that the replica can answer commands before it applies
	// them. It is empty unless Config.OutOfOrder is set. Indexes increase, also from one Ready to the next.
	//
	//   - An entry with a Tag is chosen at its index, and this or an earlier Ready has it in Decided.
	//   - At the index of any other entry, only that entry or a no-op can be chosen.
	//   - An omitted index below a listed one is already committed, or is chosen as a no-op.
	//
	// Each index still appears in Committed later. The data is valid until the next call of the core.
	Upcoming []Entry

	// Lost lists the proposals that this replica made but whose outcome it can no longer
	// determine. Clients retry the commands in those proposals. Each accepted proposal must
	// appear exactly once, in either Committed or Lost, unless the replica crashes first.
	Lost []Tag

	// Reads lists the results of read requests (see [ReadIndexer]), in the order of their tags.
	Reads []ReadResult

	// SnapshotTo lists the peers that need a snapshot, because the entries they are missing
	// are no longer in the in-memory log. The core lists such a peer in every Ready until that
	// peer has caught up.
	SnapshotTo []NodeID

	// Leader is the leader known to this replica, or None. In a leaderless protocol, it is
	// the replica whose value was chosen last.
	Leader NodeID

	// Events lists the election events since the previous Ready.
	Events []Event

	// Deadline is the time at which the replica must next call Tick, or Never.
	Deadline Time

	// More is true if the core has more output than it put in this Ready. The replica then
	// calls Ready again immediately.
	More bool
}

// Reset empties rd but keeps the capacity of its slices. A core calls it at the start of
// its Ready method.
func (rd *Ready) Reset() {
	// Assign field by field, because a composite literal would be built separately and
	// copied.
	rd.Records, rd.Frames, rd.Committed = emptied(rd.Records), emptied(rd.Frames), emptied(rd.Committed)
	rd.Decided = rd.Decided[:0]
	rd.Upcoming = rd.Upcoming[:0]
	rd.Lost, rd.Reads, rd.SnapshotTo, rd.Events = rd.Lost[:0], rd.Reads[:0], rd.SnapshotTo[:0], rd.Events[:0]
	rd.Number, rd.Sync, rd.Baseline, rd.Leader, rd.Deadline, rd.More = 0, SyncNone, false, None, Never, false
}

// emptied zeroes the elements of s and returns s[:0]. There are usually one or two, for which this loop is faster
// than the call that clear or a range loop compiles to.
func emptied[T any](s []T) []T {
	var zero T
	for i := len(s) - 1; i >= 0; i-- {
		s[i] = zero
	}
	return s[:0]
}

// EventType identifies a step of an election, as seen by one replica.
//
// The clients learn of a new leader at [Elected], and send their writes to it from then on. That saves a round trip
// compared with waiting for [Serving].
type EventType uint8

// The event types. Term and Node refer to the fields of [Event].
const (
	TimedOut    EventType = iota // The election timer expired. If pre-vote is enabled, the pre-vote starts next.
	Campaign                     // The replica became a candidate for Term and is requesting votes.
	Elected                      // The replica won the election for Term.
	Following                    // The replica received its first message from Node, the leader of Term.
	SteppedDown                  // The replica stopped being the leader or a candidate of Term.
	Serving                      // The leader of Term knows that all entries from earlier terms are committed.
)

var eventNames = [...]string{"timed-out", "campaign", "elected", "following", "stepped-down", "serving"}

// String returns the event type's name, such as "stepped-down".
func (t EventType) String() string {
	if int(t) < len(eventNames) {
		return eventNames[t]
	}
	return "event(" + strconv.Itoa(int(t)) + ")"
}

// Event records a step of an election on the replica that reports it.
type Event struct {
	Type EventType
	Time Time   // when the step happened
	Term uint64 // the term or ballot
	Node NodeID // the leader that the event refers to, or None
}
