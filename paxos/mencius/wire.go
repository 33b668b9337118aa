package mencius

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// A message is a header, a list of spans and a list of entries:
//
//	type, flags (1 byte), life, echoLife (4 bytes each, little endian)
//	the other fields of header (unsigned varints), with two varints for each set
//	the number of spans (varint), and for each: op (1 byte), lo, hi-lo, ballot, other (varints)
//	entries, encoded by package window
//
// The entries belong to the last span. A header and one span fit in smr.Overhead together with the
// header of an entry.
const (
	messageType = 'M'
	blockedType = 'B' // the same, with flagBlocked
)

const (
	// laneShift is the number of bits in a slot number. The remaining ones can name a lane (see rangeOf).
	laneShift = 48
	// maxSlot is the highest slot that a message or record may name.
	maxSlot = 1<<(laneShift-1) - 1
	// maxSpans limits the spans of one message, so that they fit in the smallest smr.Config.MaxFrame.
	maxSpans = 96
)

// flags describe the sender of a message.
type flags uint16

const (
	flagActive   flags = 1 << iota // it can get its own slots chosen
	flagNonVoter                   // it has lost its log
	flagHung                       // its log has stalled
	flagHears                      // it has recently heard from the recipient
	flagFull                       // it has no room for more of the recipient's suggestions
	flagSnapshot                   // it asks the recipient for a snapshot

	// These two only tell a transcript which fields of the header are new.
	flagAck    // accepted
	flagNotice // known

	// flagBlocked says that flow control keeps commands waiting. The byte of flags is full, so the type encodes it.
	flagBlocked
)

// when returns f if on is true, and otherwise no flags.
func (f flags) when(on bool) flags {
	if on {
		return f
	}
	return 0
}

// header is the part that every message has. All of it describes the sender's current state, so any
// later message makes up for a lost one.
type header struct {
	flags flags

	// Flow control. A life is a random number that identifies an incarnation.
	life     uint32
	seq      uint64   // the number of the sender's last numbered message, which may be this one
	echoLife uint32   // the recipient's life, or 0 if this message echoes nothing and lists no wants
	echo     uint64   // the number of the recipient's last message whose effects are durable
	held     smr.Time // how long ago that message arrived

	// The sender's log.
	released, commit, top uint64

	// The sender's lane.
	sent          uint64 // it has sent the recipient its slots up to here
	voided, known uint64 // its values after slot voided and up to slot known are chosen

	// The recipient's lane. The sender has promised a revocation the slots up to through. It
	// acknowledges the suggestions after that slot and up to accepted.
	through, accepted uint64

	// Failure detection; see health.
	prompt, vouched smr.Set
}

// op is the type of a span.
type op uint8

// The first four types may have entries. In them, a slot without an entry is a no-op.
const (
	opSuggest  op = iota + 1 // the owner suggests the entries and skips the other slots
	opLearn                  // all slots are chosen
	opPromise                // phase 1b; the slots without an entry were accepted in ballot other, or not at all if it is 0
	opAccept                 // phase 2a
	opPrepare                // phase 1a
	opAccepted               // phase 2b
	opChosen                 // what was accepted in the ballot is chosen
	opReject                 // the sender has promised the ballot, which is higher than that of a request
	opWant                   // the sender lacks the slots
)

// span is a statement about the slots of one lane from lo to hi, including both.
type span struct {
	op            op
	lo, hi        uint64
	ballot, other roles.Ballot
}

// message is a decoded message.
type message struct {
	header
	spans   []span
	entries []window.Encoded
}

func malformed(format string, args ...any) error {
	return fmt.Errorf("mencius: %w: %s", smr.ErrMalformed, fmt.Sprintf(format, args...))
}

func appendHeader(dst []byte, h *header) []byte {
	first := byte(messageType)
	if h.flags&flagBlocked != 0 {
		first = blockedType
	}
	dst = append(dst, first, byte(h.flags))
	dst = binary.LittleEndian.AppendUint32(dst, h.life)
	dst = binary.LittleEndian.AppendUint32(dst, h.echoLife)
	return codec.AppendNumbers(dst, h.seq, h.echo, uint64(h.held), h.released, h.commit, h.top, h.sent, h.voided, h.known,
		h.through, h.accepted, h.prompt[0], h.prompt[1], h.vouched[0], h.vouched[1])
}

func appendSpans(dst []byte, spans []span) []byte {
	dst = binary.AppendUvarint(dst, uint64(len(spans)))
	for i := range spans {
		sp := &spans[i]
		dst = codec.AppendNumbers(append(dst, byte(sp.op)), sp.lo, sp.hi-sp.lo, uint64(sp.ballot), uint64(sp.other))
	}
	return dst
}

// reader decodes the fields of a message or record.
type reader struct{ codec.Reader }

func (r *reader) number() uint64 { return r.Next(math.MaxUint64) }

func (r *reader) slot() uint64 { return r.Next(maxSlot) }

// spans reads a list of at most most spans and appends them to dst.
func (r *reader) spans(dst []span, most int) []span {
	for count := r.Next(uint64(most)); count > 0 && !r.Failed(); count-- {
		sp := span{op: op(r.Next(uint64(opWant))), lo: r.slot()}
		sp.hi = sp.lo + r.slot()
		sp.ballot = roles.Ballot(r.number())
		sp.other = roles.Ballot(r.number())
		if !sp.valid() {
			r.Fail()
		}
		dst = append(dst, sp)
	}
	return dst
}

// valid reports whether the fields of a span suit its type.
func (sp *span) valid() bool {
	if sp.lo == 0 || sp.hi > maxSlot {
		return false
	}
	switch sp.op {
	case opSuggest, opLearn, opWant:
		return sp.ballot == 0 && sp.other == 0
	case opPromise:
		return roles.Valid(sp.ballot) && (sp.other == 0 || roles.Valid(sp.other))
	case opAccept, opPrepare, opAccepted, opChosen, opReject:
		return roles.Valid(sp.ballot) && sp.other == 0
	}
	return false
}

// fixedSize is the size of the fields of a message that precede the first varint.
const fixedSize = 10

// parseHead decodes the header and the spans, and returns the bytes that follow them.
func (m *message) parseHead(b []byte) (rest []byte, err error) {
	if len(b) < fixedSize || (b[0] != messageType && b[0] != blockedType) {
		return nil, malformed("a message of %d bytes has no valid header", len(b))
	}
	r := reader{codec.NewReader(b[fixedSize:])}
	m.header = header{
		flags: flags(b[1]) | flagBlocked.when(b[0] == blockedType),
		life:  binary.LittleEndian.Uint32(b[2:]), echoLife: binary.LittleEndian.Uint32(b[6:]),
		seq: r.number(), echo: r.number(), held: smr.Time(r.Next(math.MaxInt64)),
		released: r.slot(), commit: r.slot(), top: r.slot(),
		sent: r.slot(), voided: r.slot(), known: r.slot(), through: r.slot(), accepted: r.slot(),
		prompt: smr.Set{r.number(), r.number()}, vouched: smr.Set{r.number(), r.number()},
	}
	m.spans = r.spans(m.spans[:0], maxSpans)
	if r.Failed() {
		return nil, malformed("a message is truncated or has an invalid field")
	}
	if m.life == 0 || m.released > m.commit || m.commit > m.top {
		return nil, malformed("a header is inconsistent: life %d, released %d, commit %d, top %d", m.life, m.released, m.commit, m.top)
	}
	for i := 1; i < len(m.spans); i++ {
		if m.spans[i-1].op <= opAccept {
			return nil, malformed("a span that may have entries is not the last one")
		}
	}
	return r.Rest(), nil
}

// parseEntries decodes the entries of a message whose head has been parsed. If memory is not nil, the
// caller must release them with window.Drop, even after an error.
func (m *message) parseEntries(memory *arena.Arena, body []byte) error {
	m.entries = m.entries[:0]
	if len(body) == 0 {
		return nil
	}
	if len(m.spans) == 0 || m.spans[len(m.spans)-1].op > opAccept {
		return malformed("a message has %d bytes after its end", len(body))
	}
	sp := &m.spans[len(m.spans)-1]
	var err error
	m.entries, err = window.DecodeAll(m.entries, memory, body)
	if err != nil {
		return malformed("an entry of a message: %v", err)
	}
	next := sp.lo
	for i := range m.entries {
		e := &m.entries[i]
		if e.Index < next || e.Index > sp.hi || e.Membership {
			return malformed("the entry for slot %d does not belong in the slots %d to %d of its message", e.Index, next, sp.hi)
		}
		next = e.Index + 1
	}
	return nil
}
