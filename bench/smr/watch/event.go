// Package watch turns the calls on a core into a stream of [Event] values. Invariant
// checkers and transcripts consume these events instead of calling cores themselves.
package watch

import "github.com/consbench/consbench/bench/smr"

// Kind identifies the type of an event.
type Kind uint8

// The event kinds. Most correspond to a method of [smr.Core], and each comment names the
// fields of [Event] that are set. An input is reported before the core processes it. The
// exceptions are Propose and Meta, which are reported afterwards.
const (
	Created   Kind = iota // A new incarnation is about to read its log. Sets Config.
	Restored              // The replica read its snapshot at Index. Sets Data to its metadata.
	Started               // Recovery finished. Sets Status, Vote, Members and Slots.
	Received              // A message arrived. Sets Peer, Data and Body.
	Refused               // The core returned Err for the preceding message from Peer.
	Ticked                // The core's deadline passed.
	Proposed              // The core accepted a proposal. Sets Tag and Data.
	Declined              // The core rejected a proposal. Sets Data and Err.
	Persisted             // Writes up to Ready Number are durable.
	Saved                 // The replica's own snapshot at Index is durable.
	Installed             // A peer's snapshot at Index is durable. Sets Data to its metadata.
	Output                // The core returned a Ready. Sets Ready, Status, Vote, Members and Slots.

	// Cores do not see the following events, so the replica reports them.
	Crashed       // The incarnation ended. Text gives the reason, unless it was an injected fault.
	Wiped         // The replica lost its entire log.
	PieceSent     // A snapshot chunk or its acknowledgement was sent. Sets Peer and Text.
	PieceReceived // A snapshot chunk or its acknowledgement arrived. Sets Peer and Text.
	Dropped       // A message from Node to Peer was lost. Sets Data, and Text gives the reason.
	Measured      // The measured period began. Sets Text; Node is None.
	Noted         // Text is a note about the whole cluster; Node is None.

	// The replica also reports the reads that bypass the log. The core's results are in the
	// Ready of an Output event.
	ReadsRequested // The replica is about to request a read index for Reads. Sets ReadTag.
	ReadsServed    // The replica responded to Reads from its state at Index.

	IndexRequested // The core is about to get a call of RequestRead. Sets ReadTag. [Outline] omits it.

	// The following events are reported only for an [smr.PartialOrder] protocol, and [Outline] omits them.
	Replayed // The core is about to replay the log record in Data.
	Captured // The core returned the metadata in Data for a snapshot at Index.
)

// Event describes one thing that happened on a replica. Its Kind determines which fields
// are valid. The event and everything it points to are valid only during the call that
// delivers it.
type Event struct {
	Kind    Kind
	Life    int        // the incarnation number, starting at 1
	Running bool       // whether the incarnation has finished recovery
	Node    smr.NodeID // the replica on which the event happened
	Peer    smr.NodeID // the other end of a message
	At      smr.Time   // the true time
	Clock   smr.Time   // the time on the replica's clock, which may be skewed
	Index   uint64     // the last index that a snapshot covers, or that is applied
	Number  uint64     // the argument of Persisted
	Tag     smr.Tag    // the tag of a proposal
	Data    []byte     // a message, the data of a proposal, a log record or the metadata of a snapshot
	Body    []byte     // the rest of a message that arrived in two parts; see [smr.Gatherer]
	Err     error
	Text    string
	Ready   *smr.Ready
	Status  smr.Status
	Vote    *Vote       // nil if the core is not an [smr.Voter]
	Members *Members    // nil unless the membership may change and recovery has finished
	Slots   []Slot      // the recovered log for Started; the entries written for Output
	Core    smr.Core    // the core itself, for read-only calls
	Config  *smr.Config // the configuration that the core was created with

	ReadTag smr.ReadTag // the tag of a request for a read index
	Reads   []Read
}

// Read is a client's read that bypasses the log.
type Read struct {
	Session uint32 // the client, numbered from 0
	Key     uint32 // numbered from 1
	Seq     uint64 // the number of the read in its session
	Version uint64 // once it is served: the ID of the command that wrote the value, or 0 for the initial value
	Value   []byte // once it is served: the value, or nil for the initial value
}

// Vote is a replica's vote in a term. To is None if the replica has not voted.
type Vote struct {
	Term uint64
	To   smr.NodeID
}

// Members is the result of [smr.Reconfigurer.Membership].
type Members struct {
	smr.Membership
	Stable bool
}

// Slot describes an entry in a replica's log.
type Slot struct {
	Index  uint64
	Ballot uint64 // the term or ballot
	Sum    uint32 // the CRC-32C checksum of Data
	Data   []byte // nil in a Started event

	Membership bool // Data is an encoded [smr.Membership]; false in a Started event
}
