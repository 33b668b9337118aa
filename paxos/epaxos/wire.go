package epaxos

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// A message and a log record have the same layout. All numbers are unsigned varints.
//
//	head   cluster size, [header, in a message only], length of the items, items
//	item   op, flags, instance, ballot, other, and the vectors that the op has
//	body   the entry of each item with flagEntry, encoded by package window
type op uint8

// The ops of messages, followed by those of records. The comments name the fields that an op uses.
const (
	opPreAccept   op = iota + 1 // the initial dependencies
	opPreAccepted               // the dependencies of the vote
	opAccept                    // ballot, dependencies
	opAccepted                  // ballot
	opCommit                    // dependencies
	opRecover                   // ballot
	opPromise                   // ballot, other: the accepted ballot; dependencies, floor
	opValidate                  // ballot, the initial dependencies
	opValidated                 // ballot, other: a verdict; each owner's highest undecided conflict
	opReject                    // ballot, other: the promised ballot
	opFetch                     // asks for the committed value, or else for the entry
	opEntry                     // only carries the entry
	opDiscarded                 // the sender has dropped the instance
	opProgress                  // ballot: the applied index, other: the base index; committed, executed, known, base
	opMarks                     // floor, sealed, settled, known

	opLogVote    // ballot: promised, other: accepted; dependencies, initial dependencies
	opLogCommit  // ballot: promised, other: accepted; dependencies
	opLogReserve // other: the highest reserved number
	opLogMarks   // other: the base index; floor, sealed, settled, base
	opEnd
)

// The flags of an item.
const (
	flagEntry       = 1 << iota // the body has the entry of the instance
	flagNoop                    // the value is a no-op
	flagHolds                   // the sender has the entry
	flagUnchanged               // the sender has pre-accepted the initial dependencies
	flagStrong                  // see instance.strong
	flagPreAccepted             // the phase is smr.InstancePreAccepted
	flagInitial                 // see instance.hasInitial
)

// number says what a number in an item may be.
type number uint8

const (
	zero     number = iota
	count           // an index or a sequence number
	ballot          // the owner's ballot or that of a recovery
	recovery        // the ballot of a recovery
	optional        // a ballot or zero
	outcome         // a verdict
)

const (
	// maxSeq is the highest number of an instance. Four vectors for the largest cluster then fit into
	// the smallest message.
	maxSeq = 1<<48 - 1
	// maxHeader is the largest size of a head without its items.
	maxHeader = 64
)

func (k number) allows(v uint64) bool {
	b := roles.Ballot(v)
	switch k {
	case count:
		return v <= maxSeq*smr.MaxNodes
	case ballot, optional:
		return roles.Valid(b) || (b.Round() == 0 && (v != 0 || k == optional))
	case recovery:
		return roles.Valid(b)
	case outcome:
		return v < uint64(verdicts)
	}
	return v == 0
}

// shapes describes the items of each op.
var shapes = [opEnd]struct {
	name          string
	global        bool // the item has no instance
	flags         uint8
	ballot, other number
	vectors       int
}{
	opPreAccept:   {name: "pre-accept", flags: flagEntry, vectors: 1},
	opPreAccepted: {name: "pre-accepted", vectors: 1},
	opAccept:      {name: "accept", flags: flagEntry | flagNoop, ballot: ballot, vectors: 1},
	opAccepted:    {name: "accepted", ballot: ballot},
	opCommit:      {name: "commit", flags: flagEntry | flagNoop, vectors: 1},
	opRecover:     {name: "recover", ballot: recovery},
	opPromise:     {name: "promise", flags: flagNoop | flagHolds | flagUnchanged, ballot: recovery, other: optional, vectors: 2},
	opValidate:    {name: "validate", flags: flagEntry | flagStrong, ballot: recovery, vectors: 1},
	opValidated:   {name: "validated", ballot: recovery, other: outcome, vectors: 1},
	opReject:      {name: "reject", ballot: ballot, other: recovery},
	opFetch:       {name: "fetch", flags: flagHolds},
	opEntry:       {name: "entry", flags: flagEntry},
	opDiscarded:   {name: "discarded"},
	opProgress:    {name: "heartbeat", global: true, ballot: count, other: count, vectors: 4},
	opMarks:       {name: "marks", global: true, vectors: 4},
	opLogVote:     {name: "vote", flags: flagEntry | flagNoop | flagPreAccepted | flagInitial, ballot: optional, other: optional, vectors: 2},
	opLogCommit:   {name: "committed", flags: flagEntry | flagNoop, ballot: optional, other: optional, vectors: 1},
	opLogReserve:  {name: "reserved", global: true, other: count},
	opLogMarks:    {name: "marks", global: true, other: count, vectors: 4},
}

// item is one request, reply or state change.
type item struct {
	op            op
	flags         uint8
	id            smr.Instance
	ballot, other roles.Ballot
	vectors       vector          // in a decoded item: all of its vectors, one after the other
	entry         *window.Encoded // in a decoded item with flagEntry
}

func (it *item) has(flag uint8) bool { return it.flags&flag != 0 }

// vector returns vector i of a decoded item in a cluster of n.
func (it *item) vector(i, n int) vector { return it.vectors[i*n : (i+1)*n] }

// flagIf returns flag if set is true, and otherwise 0.
func flagIf(set bool, flag uint8) uint8 {
	if set {
		return flag
	}
	return 0
}

func appendItem(dst []byte, it *item, vectors ...vector) []byte {
	dst = append(dst, byte(it.op), it.flags)
	dst = binary.AppendUvarint(dst, uint64(it.id))
	dst = binary.AppendUvarint(dst, uint64(it.ballot))
	dst = binary.AppendUvarint(dst, uint64(it.other))
	for _, v := range vectors {
		dst = codec.AppendNumbers(dst, v...)
	}
	return dst
}

// The flags of a header.
const (
	fromNonVoter  = 1 << iota
	fromHealthy   // the sender can finish its own instances
	wantsSnapshot // the sender asks the receiver for a snapshot
	toSlow        // the sender finds the receiver slow
	fromBlocked   // flow control keeps commands waiting at the sender
	headerFlags   = 1<<iota - 1
)

// header is the part of a message that concerns the link.
type header struct {
	flags     uint64
	seq       uint64 // the number of the message
	echo      uint64 // the sender has sent its votes for the receiver's messages up to this one
	served    uint64 // likewise for its responses to fetches
	committed uint64 // the sender's committed prefix of its own instances, or 0
}

func (h *header) append(dst []byte) []byte {
	return codec.AppendNumbers(dst, h.flags, h.seq, h.echo, h.served, h.committed)
}

// malformed returns an error that wraps smr.ErrMalformed.
func malformed(format string, args ...any) error {
	return fmt.Errorf("epaxos: %w: %s", smr.ErrMalformed, fmt.Sprintf(format, args...))
}

// message is a decoded message or record. Decoding reuses its memory.
type message struct {
	n int
	header
	items   []item
	numbers vector
	entries []window.Encoded
}

// decode decodes and validates a message, or a record if isRecord is set. If memory is not nil, it
// copies the entries there, and the caller must call release.
func (m *message) decode(head, body []byte, isRecord bool, memory *arena.Arena) error {
	const unlimited = 1<<64 - 1
	r := codec.NewReader(head)
	m.n = int(r.Next(smr.MaxNodes))
	if !isRecord {
		m.header = header{r.Next(headerFlags), r.Next(unlimited), r.Next(unlimited), r.Next(unlimited), r.Next(maxSeq)}
	}
	length := r.Next(unlimited)
	switch rest := uint64(len(r.Rest())); {
	case len(body) > 0 && (r.Failed() || length != rest): // The parts are not split where the entries begin.
		return m.decode(slices.Concat(head, body), nil, isRecord, memory)
	case r.Failed() || m.n == 0 || length > rest:
		return malformed("invalid header")
	case len(body) == 0:
		body = r.Rest()[length:]
	}
	if err := m.decodeItems(r.Rest()[:length]); err != nil {
		return err
	}
	carried := 0
	for i := range m.items {
		if (m.items[i].op >= opLogVote) != isRecord {
			return malformed("unexpected item %q", shapes[m.items[i].op].name)
		}
		if m.items[i].has(flagEntry) {
			carried++
		}
	}
	m.entries = slices.Grow(m.entries[:0], carried)
	for i := range m.items {
		it := &m.items[i]
		if !it.has(flagEntry) {
			continue
		}
		e, rest, err := window.DecodeInto(memory, body)
		m.entries = append(m.entries, e)
		body = rest
		if err != nil || e.Index != uint64(it.id) || e.Ballot != 0 || e.Membership {
			m.reject(memory)
			return malformed("the entry of instance %d is missing or corrupt", it.id)
		}
		it.entry = &m.entries[len(m.entries)-1]
	}
	if len(body) > 0 {
		m.reject(memory)
		return malformed("%d bytes follow the last entry", len(body))
	}
	return nil
}

// decodeItems decodes items for a cluster of m.n, without their entries.
func (m *message) decodeItems(items []byte) error {
	m.items = m.items[:0]
	m.numbers = m.numbers[:0]
	for r := codec.NewReader(items); len(r.Rest()) > 0; {
		it := item{op: op(r.Next(uint64(opEnd - 1))), flags: uint8(r.Next(127))}
		it.id = smr.Instance(r.Next(maxSeq * uint64(m.n)))
		b, other := r.Next(1<<63), r.Next(1<<63)
		it.ballot, it.other = roles.Ballot(b), roles.Ballot(other)
		shape := &shapes[it.op]
		start, end := len(m.numbers), len(m.numbers)+shape.vectors*m.n
		m.numbers = slices.Grow(m.numbers, end-start)[:end] // Earlier items keep the old memory.
		it.vectors = m.numbers[start:end]
		r.Fill(it.vectors, maxSeq)
		badShape := it.op == 0 || it.flags&^shape.flags != 0 || shape.global != (it.id == 0)
		badBallots := !shape.ballot.allows(b) || !shape.other.allows(other)
		if r.Failed() || badShape || badBallots {
			return malformed("item %d is invalid", len(m.items)+1)
		}
		m.items = append(m.items, it)
	}
	return nil
}

// reject releases the entries of an invalid message.
func (m *message) reject(memory *arena.Arena) {
	window.Reject(memory, m.entries)
	m.entries = m.entries[:0]
}

// release releases the entries that no instance has kept.
func (m *message) release() {
	window.Drop(m.entries)
	m.entries = m.entries[:0]
}
