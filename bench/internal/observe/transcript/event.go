// Package transcript describes what happens in a cluster as a stream of typed events.
// A [Recorder] derives the events from the inputs and outputs of the protocol cores, and a
// [Printer] formats them as text. The transcripts of consbench run and consbench check are
// printed from these events, as are the last events of a failed live run (see [Ring]).
package transcript

import "github.com/consbench/consbench/bench/smr"

// Kind is the type of an [Event].
type Kind string

// The kinds of event. Each comment lists the fields that are set.
const (
	Started    Kind = "started"     // for the first time: Term, First to Last, Commit, Snapshot
	Restarted  Kind = "restarted"   // after recovery from its log: the same fields
	Crashed    Kind = "crashed"     // Text is the reason, unless a fault was injected
	Received   Kind = "received"    // a message: Peer, Text
	Sent       Kind = "sent"        // a message: Peer, Text
	Dropped    Kind = "dropped"     // a message from Node to Peer: Text, Reason; see [Recorder.RecordDrops]
	Proposed   Kind = "proposed"    // a batch of its clients' commands: Value
	Declined   Kind = "declined"    // such a batch, rejected by a non-leader: Value
	Written    Kind = "written"     // a record, which is not durable yet: Write, Text
	Accepted   Kind = "accepted"    // an entry in such a record: Write, Term, First, Last, Value; or a state of Instance: Write, Text
	Promised   Kind = "promised"    // a term or ballot, by such a record: Write, Term; Peer gets the vote
	Persisted  Kind = "persisted"   // all writes up to Write are durable
	Committed  Kind = "committed"   // First to Last; Value, if it is one entry; Instance, if that has one
	Decided    Kind = "decided"     // a proposal of this replica is chosen: Value, Path; Instance, if it is known
	Election   Kind = "election"    // a step of an election: Step, Term; Peer is the leader that it follows
	Saved      Kind = "saved"       // its own snapshot is durable: Snapshot
	Installed  Kind = "installed"   // a peer's snapshot is durable: Snapshot
	LeftBehind Kind = "left behind" // Peer needs entries that are no longer in the log
	Members    Kind = "members"     // the newest membership that it knows, if that may change: Text
	Note       Kind = "note"        // Text

	ReadRequested Kind = "read requested" // a read index for new reads: Request, Reads, Text
	ReadConfirmed Kind = "read confirmed" // the requests up to Request have the read index Commit
	ReadRefused   Kind = "read refused"   // the requests up to Request get no read index
	ReadServed    Kind = "read served"    // from the state at index Commit: Reads, Text
)

// Event is one thing that happens in a cluster.
type Event struct {
	At       smr.Time // since the cluster started
	Kind     Kind
	Node     smr.NodeID // None for an event of the whole cluster
	Peer     smr.NodeID
	Step     smr.EventType
	Term     uint64 // or ballot
	First    uint64 // index of the first entry
	Last     uint64 // index of the last entry, inclusive
	Commit   uint64 // index up to which entries are known to be chosen, inclusive
	Snapshot uint64 // index of the last entry that the snapshot covers
	Write    uint64 // Number of the [smr.Ready] with the record
	Value    string // name of an entry's data: see [smr.Name]
	Text     string // the protocol's description
	Label    string // a message's short name, for diagrams
	Reason   string // why a message was dropped

	Instance smr.Instance // only in a protocol with a partial order
	Name     string       // the name of Instance
	Path     smr.Path

	Request smr.ReadTag // a request for a read index
	Reads   int         // the number of reads
}
