package multi

import (
	"encoding/binary"
	"math"

	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// A message consists of this little-endian header and a body of encoded entries:
//
//	0      1      2       3       4        8        16     24     32      40      48
//	+------+------+-------+-------+--------+--------+------+------+-------+-------+-- - -
//	| 'm'  | type | flags | count | wanted | ballot | slot | last | known | other | count spans
//	+------+------+-------+-------+--------+--------+------+------+-------+-------+-- - -
//
//	a span, 24 bytes: lo, hi (both inclusive), ballot
const (
	kindMulti = 'm'
	headSize  = 48   // the size in bytes of a header without its spans
	spanSize  = 24   // the size in bytes of an encoded span
	maxSpans  = 16   // the most spans in one message, not counting gaps
	maxNoops  = 1024 // the most slots in a span of no-ops
)

// messageType is the type of a Multi-Paxos message.
type messageType uint8

// The message types, with the meaning of the header fields. Fields that are not mentioned are 0.
// The field ballot is always that of the candidate or leader concerned.
const (
	// msgPreVote asks whether the receiver would promise ballot.
	//   - known: the sender's commit index, if smr.Config.Reconfigures is set
	msgPreVote messageType = iota + 1

	// msgPreVoteReply answers a msgPreVote, with flagGranted if the sender would promise.
	//   - other: the sender's current promise
	msgPreVoteReply

	// msgPrepare is phase 1a for all slots from slot onward.
	//   - spans: the ballots of the entries that the candidate already holds there
	//   - last: the ballot whose leader asked for this campaign, or 0
	//   - known: the sender's commit index, if smr.Config.Reconfigures is set
	//   - other: the highest page number received
	msgPrepare

	// msgPromise is one page of phase 1b, for the slots slot..last. It may have flagFinal, flagMore
	// or flagBehind.
	//   - known: the sender's commit index
	//   - other: the page number
	//   - body: accepted entries
	msgPromise

	// msgReject rejects a prepare or accept.
	//   - other: the higher ballot that the sender has promised
	msgReject

	// msgAccept is phase 2a, or a heartbeat if the body is empty. It may have flagSettled and flagBehind.
	//   - slot: the leader's base, its commit index when it was elected
	//   - last: the highest slot sent to this peer
	//   - known: the leader's commit index
	//   - other: the sequence number of this message
	//   - wanted: see message.wanted
	//   - spans: slots in which the leader proposes the same value as the span's ballot did. A single
	//     span with ballot 0 proposes no-ops instead, and the body is then empty.
	msgAccept

	// msgAccepted is phase 2b. The slots in (base, slot] and in spans are durably accepted.
	//   - last: the number of gaps, which follow the spans and are included in count. A gap is a
	//     span of slots that the sender lacks. Up to base, it fetches chosen entries, and its ballot
	//     is that of the entries that the sender holds there. Otherwise its ballot is 0.
	//   - known: the sender's commit index
	//   - other: the highest sequence number received
	msgAccepted

	// msgLearn answers a fetch for the slots slot..last.
	//   - other: the sequence number of this message
	//   - body: chosen entries
	//   - spans: slots in which the receiver's entry is the chosen one if it has the span's ballot
	msgLearn

	// msgTakeOver asks the receiver to campaign at once. The leader of ballot has given up its lease.
	//   - known: the leader's commit index
	msgTakeOver

	// msgDismiss says that the receiver is not a voter. It may have flagSettled. It answers a request
	// with this ballot, or is the last message from the leader of ballot.
	//   - known: the sender's commit index
	msgDismiss

	msgEnd
)

var typeNames = [...]string{"?", "pre-vote", "pre-vote-reply", "prepare", "promise", "reject", "accept", "accepted", "learn", "take-over", "dismiss"}

func (t messageType) String() string {
	if t < msgEnd {
		return typeNames[t]
	}
	return "?"
}

const (
	flagGranted  = 1 << iota // pre-vote reply: the sender would promise
	flagFinal                // promise: nothing is accepted above last
	flagMore                 // promise: ask again for the slots after last
	flagBehind               // promise: slot has left the acceptor's in-memory log, which starts at last; accept: it counts as catch-up
	flagNonVoter             // accepted: the sender is in no quorum (smr.Config.NonVoter)
	flagUnlogged             // accepted: the sender may forget in a restart which epoch is in force at known
	flagSettled              // accept, dismiss: the newest membership chosen up to known is settled
	flagsAll     = 1<<iota - 1
)

// allWanted is the largest value of message.wanted. It means that any slot may still be asked for.
const allWanted = math.MaxUint32

// span is an inclusive range of slots whose entries have the same ballot.
type span struct {
	lo, hi uint64
	ballot roles.Ballot
}

// ballotIn returns the ballot of the span that contains slot s, or 0 if there is none.
func ballotIn(spans []span, s uint64) roles.Ballot {
	for _, sp := range spans {
		if sp.lo <= s && s <= sp.hi {
			return sp.ballot
		}
	}
	return 0
}

// message is a parsed message, or the header of one to be sent.
type message struct {
	typ    messageType
	flags  uint8
	ballot roles.Ballot
	slot   uint64
	last   uint64
	known  uint64
	other  uint64
	wanted uint32 // accept: how many of the slots ending at known some replica may still ask for

	spans   []span
	gaps    []span
	entries []window.Encoded // decoded and verified
	changes bool             // some of the entries are membership entries
}

func appendMessage(dst []byte, m *message, spans []span) []byte {
	dst = append(dst, kindMulti, byte(m.typ), m.flags, byte(len(spans)))
	dst = binary.LittleEndian.AppendUint32(dst, m.wanted)
	for _, v := range [...]uint64{uint64(m.ballot), m.slot, m.last, m.known, m.other} {
		dst = binary.LittleEndian.AppendUint64(dst, v)
	}
	for _, s := range spans {
		dst = binary.LittleEndian.AppendUint64(dst, s.lo)
		dst = binary.LittleEndian.AppendUint64(dst, s.hi)
		dst = binary.LittleEndian.AppendUint64(dst, uint64(s.ballot))
	}
	return dst
}

// decodeSpans appends the encoded spans in p to dst.
func decodeSpans(dst []span, p []byte) []span {
	for ; len(p) > 0; p = p[spanSize:] {
		dst = append(dst, span{
			lo:     binary.LittleEndian.Uint64(p),
			hi:     binary.LittleEndian.Uint64(p[8:]),
			ballot: roles.Ballot(binary.LittleEndian.Uint64(p[16:])),
		})
	}
	return dst
}

// parse parses and verifies a whole message, reusing its slices. If body is not empty, frame holds
// only the header. After an error, m is not a valid message. If memory is not nil, the entries are
// copied into it and the caller must call drop. Otherwise they refer to the input.
func (m *message) parse(frame, body []byte, memory *arena.Arena) error {
	m.entries = m.entries[:0]
	m.changes = false
	if len(frame) < headSize || frame[0] != kindMulti {
		return codec.Malformed("message of %d bytes has no valid Multi-Paxos header", len(frame))
	}
	m.typ = messageType(frame[1])
	m.flags = frame[2]
	count := frame[3]
	validType := m.typ != 0 && m.typ < msgEnd
	spansFit := count <= maxSpans+flow.MaxGaps && int(count)*spanSize <= len(frame)-headSize
	if !validType || m.flags > flagsAll || !spansFit {
		return codec.Malformed("invalid header: type %d, flags %x, %d spans in %d bytes", m.typ, m.flags, count, len(frame))
	}
	m.ballot = roles.Ballot(binary.LittleEndian.Uint64(frame[8:]))
	m.slot = binary.LittleEndian.Uint64(frame[16:])
	m.last = binary.LittleEndian.Uint64(frame[24:])
	m.known = binary.LittleEndian.Uint64(frame[32:])
	m.other = binary.LittleEndian.Uint64(frame[40:])
	m.wanted = binary.LittleEndian.Uint32(frame[4:])
	end := headSize + int(count)*spanSize
	gaps := uint64(0)
	if m.typ == msgAccepted {
		gaps = m.last
	}
	if gaps > min(uint64(count), flow.MaxGaps) || uint64(count)-gaps > maxSpans {
		return codec.Malformed("%v has an invalid count of spans: %d, of which %d are gaps", m.typ, count, gaps)
	}
	split := end - int(gaps)*spanSize
	m.spans = decodeSpans(m.spans[:0], frame[headSize:split])
	m.gaps = decodeSpans(m.gaps[:0], frame[split:end])
	validWanted := m.typ == msgAccept && (m.wanted == allWanted || uint64(m.wanted) <= m.known)
	if m.wanted != 0 && !validWanted {
		return codec.Malformed("%v has an invalid count of wanted slots: %d of %d", m.typ, m.wanted, m.known)
	}
	validLast := m.last <= codec.MaxSlot || m.typ == msgPrepare // In a prepare, last is a ballot.
	validSlots := m.slot <= codec.MaxSlot && m.known <= codec.MaxSlot && validLast
	if !roles.Valid(m.ballot) || !validSlots {
		return codec.Malformed("%v has a field out of range: ballot %v, slots %d..%d, commit index %d", m.typ, m.ballot, m.slot, m.last, m.known)
	}
	otherIsBallot := m.typ == msgPreVoteReply || m.typ == msgReject
	if otherIsBallot && m.other != 0 && !roles.Valid(roles.Ballot(m.other)) {
		return codec.Malformed("%v names the invalid ballot %v", m.typ, roles.Ballot(m.other))
	}
	namesAuthority := m.typ == msgPrepare && m.last != 0
	if by := roles.Ballot(m.last); namesAuthority && (!roles.Valid(by) || by >= m.ballot) {
		return codec.Malformed("%v with ballot %v names the invalid authority %v", m.typ, m.ballot, by)
	}
	if len(body) == 0 {
		body = frame[end:]
	}
	for i, s := range m.spans {
		validRange := 0 < s.lo && s.lo <= s.hi && s.hi <= codec.MaxSlot
		inherited := m.slot < s.lo && s.hi <= m.last && s.ballot < m.ballot
		fitsType := m.typ != msgAccept || inherited
		validNoops := m.proposesNoops() && s.hi-s.lo < maxNoops && len(body) == 0
		validBallot := roles.Valid(s.ballot) || validNoops
		if !validRange || !validBallot || !fitsType {
			return codec.Malformed("span %d of %v is invalid: slots %d..%d, ballot %v", i, m.typ, s.lo, s.hi, s.ballot)
		}
	}
	previous := uint64(0)
	for i, g := range m.gaps {
		validRange := previous < g.lo && g.lo <= g.hi && g.hi <= codec.MaxSlot
		validBallot := g.ballot == 0 || roles.Valid(g.ballot)
		if !validRange || !validBallot {
			return codec.Malformed("gap %d of %v is invalid: slots %d..%d, ballot %v", i, m.typ, g.lo, g.hi, g.ballot)
		}
		previous = g.hi
	}
	return m.parseEntries(body, memory)
}

// proposesNoops reports whether m is an accept with a span of no-ops.
func (m *message) proposesNoops() bool {
	return m.typ == msgAccept && len(m.spans) == 1 && m.spans[0].ballot == 0
}

// expandNoops replaces the span of no-ops with the entries that it stands for.
func (m *message) expandNoops() {
	for s := m.spans[0].lo; s <= m.spans[0].hi; s++ {
		m.entries = append(m.entries, window.Encoded{Ballot: uint64(m.ballot), Index: s})
	}
	m.spans = m.spans[:0]
}

// drop releases the entries that parse has copied.
func (m *message) drop() {
	window.Drop(m.entries)
	m.entries = m.entries[:0]
}

// parseEntries parses the body. The entries must be in ascending order and match the slots and
// ballot of the header.
func (m *message) parseEntries(run []byte, memory *arena.Arena) error {
	lo, hi := m.slot, m.last
	switch {
	case m.typ == msgAccept:
		lo++
	case m.typ == msgLearn, m.typ == msgPromise && m.flags&flagBehind == 0:
	case len(run) != 0:
		return codec.Malformed("%d extra bytes after a %v", len(run), m.typ)
	}
	var err error
	m.entries, err = window.DecodeAll(m.entries[:0], memory, run)
	if err != nil {
		return codec.Malformed("entry of %v: %v", m.typ, err)
	}
	for i := range m.entries {
		e := &m.entries[i]
		if e.Membership {
			m.changes = true
		}
		b := roles.Ballot(e.Ballot)
		validSlot := e.Index != 0 && lo <= e.Index && e.Index <= hi
		fitsHeader := b == m.ballot || (b < m.ballot && m.typ != msgAccept)
		if !validSlot || !roles.Valid(b) || !fitsHeader {
			return codec.Malformed("%v with ballot %v for slots %d..%d has an unexpected entry: slot %d, ballot %v", m.typ, m.ballot, m.slot, m.last, e.Index, b)
		}
		lo = e.Index + 1
	}
	return nil
}
