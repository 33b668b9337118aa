package paxos

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/basic"
	"github.com/consbench/consbench/paxos/internal/multi"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Basic is the protocol "paxos": a log of single-decree Paxos instances, each run as in Paxos Made
// Simple, section 2. Every slot takes both phases, and any replica may propose.
var Basic smr.Protocol = basic.Protocol

// Multi is the protocol "multipaxos": a stable leader runs phase 1 once for all slots and pipelines
// phase 2 (Paxos Made Simple, section 3).
var Multi smr.Protocol = multi.Protocol

// NewBasic returns an empty replica of basic Paxos, or an error if cfg is invalid. Call Restore,
// Replay and Start next.
func NewBasic(cfg smr.Config) (smr.Core, error) { return basic.New(cfg) }

// MultiPaxos is one replica of a Multi-Paxos log. It is always an acceptor and a learner, and it is
// a proposer while it campaigns or leads. It implements [smr.Core], [smr.Inspector], [smr.Reader],
// [smr.Gatherer], [smr.ReadIndexer], [smr.Reconfigurer], [smr.Transferer] and [smr.ProgressReporter].
type MultiPaxos = multi.MultiPaxos

// NewMulti returns an empty replica of Multi-Paxos, or an error if cfg is invalid. Call Restore,
// Replay and Start next.
func NewMulti(cfg smr.Config) (*MultiPaxos, error) { return multi.New(cfg) }

// Ballot is a proposal number, round<<16 | node. Ballots are totally ordered, and two replicas never
// use the same one. The zero value means "no ballot" and is lower than all others. The methods Round
// and Node return the two parts, and String formats them as in "3.n2".
type Ballot = roles.Ballot

// MaxNode is the highest replica ID that fits in a ballot.
const MaxNode = roles.MaxNode

// NewBallot returns the ballot of node in the given round. It panics if either is out of range.
func NewBallot(round uint64, node smr.NodeID) Ballot { return roles.NewBallot(round, node) }

// Next returns the ballot of node in the round after that of above.
func Next(above Ballot, node smr.NodeID) Ballot { return roles.Next(above, node) }

// Acceptor is the state of one acceptor in one instance: the fields Promised and Accepted hold the
// highest ballots that it has promised and accepted. Prepare is phase 1b and Accept is phase 2b;
// each reports whether the request was granted. Within applies a promise that covers many instances.
// The caller must make the state durable before it replies.
type Acceptor = roles.Acceptor

// Proposer is the state of one proposer in one instance. To run a ballot:
//
//  1. Call Prepare (phase 1a), and pass each promise to Promised until Prepared reports a quorum.
//  2. Call Accept (phase 2a), and pass each acceptance to Accepted until it reports that the value
//     is chosen.
//
// Pass rejections to Rejected. If the ballot is abandoned, Restart returns the next one to try.
type Proposer = roles.Proposer

// Phase is the progress of a [Proposer] with its current ballot.
type Phase = roles.Phase

// The phases of a [Proposer].
const (
	Idle      Phase = roles.Idle      // no ballot is in progress
	Preparing Phase = roles.Preparing // phase 1: collecting promises
	Accepting Phase = roles.Accepting // phase 2: collecting acceptances of one value
	Decided   Phase = roles.Decided   // the proposal is chosen
)

// Adopts reports whether a proposal numbered accepted, reported in a promise, replaces the best one
// known so far. This is rule P2c: propose the value of the highest-numbered accepted proposal.
func Adopts(best, accepted Ballot) bool { return roles.Adopts(best, accepted) }

// Learner counts the Acceptors that have accepted one Ballot. Accepted counts one acceptance, and
// Chosen reports whether a phase 2 quorum has accepted.
type Learner = roles.Learner

// Confirms reports whether a replica that accepted a proposal numbered accepted holds the chosen
// value, given a notice that the proposal numbered chosen was chosen in that slot. It does only if
// the two ballots are equal. Otherwise the replica must fetch the value.
func Confirms(accepted, chosen Ballot) bool { return roles.Confirms(accepted, chosen) }

// Batch is a parsed message of basic Paxos, which carries the items of many instances to one peer.
// Len and Item return the items. Entries holds the entries that they carry, and Body the same entries
// encoded. The sender knows that all slots up to Known are chosen. Parse reuses a Batch.
type Batch = basic.Batch

// Item is one message of one instance of basic Paxos. It has the fields Op, Slot, Ballot and Other.
// Carries reports whether an entry accompanies it.
type Item = basic.Item

// Op is the type of an [Item].
type Op = basic.Op

// The types of an [Item]. Slot, Ballot and Other are its fields.
const (
	OpPrepare  Op = basic.OpPrepare  // phase 1a: asks for a promise of Ballot in Slot
	OpPromise  Op = basic.OpPromise  // phase 1b: promises Ballot; Other is the ballot of the attached accepted entry, or 0
	OpReject   Op = basic.OpReject   // rejects phase 1a or 2a of Ballot, because the higher ballot Other is promised
	OpAccept   Op = basic.OpAccept   // phase 2a: asks to accept the attached entry under Ballot
	OpAccepted Op = basic.OpAccepted // phase 2b: Ballot is durably accepted
	OpChosen   Op = basic.OpChosen   // notice: the proposal numbered Ballot is chosen in Slot
	OpFetch    Op = basic.OpFetch    // asks for the chosen entry of Slot; Ballot is that of the sender's accepted entry, or 0
	OpLearn    Op = basic.OpLearn    // carries the chosen entry of Slot, which has the ballot Ballot
	OpBehind   Op = basic.OpBehind   // replies that Slot has left the sender's in-memory log; Ballot is 0
)

// Encoded sizes, in bytes.
const (
	BatchHeadSize = basic.BatchHeadSize // the header of a Batch, without its items
	ItemSize      = basic.ItemSize      // one Item
)

// AppendBatchHead appends the header of a [Batch] to dst. The sender knows that all slots up to
// known are chosen. Add items with [AppendItem], and then call [FinishBatch].
func AppendBatchHead(dst []byte, known uint64) []byte { return basic.AppendBatchHead(dst, known) }

// AppendItem appends an item to the header of a [Batch].
func AppendItem(head []byte, it Item) []byte { return basic.AppendItem(head, it) }

// FinishBatch writes the number of items into a header that is otherwise complete.
func FinishBatch(head []byte) { basic.FinishBatch(head) }

// ParseBatch parses and validates a whole message. The result refers to the bytes of frame.
func ParseBatch(frame []byte) (b Batch, err error) { return basic.ParseBatch(frame) }
