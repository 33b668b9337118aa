package raft

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
)

// Message format, little-endian. Every message starts with a type, flags and six bytes that
// only an append and a vote reply use. Eight-byte fields follow.
//
//	           0    1     2..7  8     16    24         32        40            48
//	append     1  again wanted  term  seq   prevIndex  prevTerm  commit        entries...
//	reply      2  rej,nonv 0    term  seq   match      last      conflictTerm  conflictIndex  gaps...
//	vote       3  pre,xfer 0    term  round lastIndex  lastTerm
//	voteReply  4  pre,grant next term round
//	timeoutNow 5  0        0    term
//
// A gap consists of its first and its last index. Package readindex defines the messages for
// reads.
//
// A message is malformed if it sets an unlisted flag or a byte shown as 0. Decoding a
// message and encoding it again therefore gives the same bytes.
const (
	typeAppend byte = 1 + iota
	typeAppendReply
	typeVote
	typeVoteReply
	typeTimeoutNow
)

const (
	appendSize      = 48
	appendReplySize = 56
	gapSize         = 16
	voteSize        = 40
	voteReplySize   = 24
	timeoutNowSize  = 16
)

// Flags by message type.
const (
	flagAgain    = 1 // append
	flagRejected = 1 // reply
	flagNonVoter = 2 // reply
	flagPre      = 1 // vote, voteReply
	flagTransfer = 2 // vote
	flagGranted  = 2 // voteReply
)

func malformed(what string) error { return fmt.Errorf("raft: %w: %s", smr.ErrMalformed, what) }

// Errors of Step and Replay. They are created once, so that a flood of malformed messages
// causes no allocations.
var (
	errType       = malformed("unknown message type")
	errLength     = malformed("message has the wrong length")
	errFields     = malformed("message field is out of range")
	errEntry      = malformed("entry is truncated or its checksum does not match")
	errSequence   = malformed("entries are out of sequence")
	errNotPeer    = malformed("sender is not a peer")
	errTwoLeaders = malformed("append from a second leader of this term")
	errCommitted  = malformed("append contradicts a committed entry")
	errNeverSent  = malformed("reply acknowledges an entry or append that was never sent")
	errRecord     = malformed("log record")
	errMeta       = malformed("snapshot metadata")
	errMembership = malformed("membership is invalid, or this cluster is not configured for membership changes")
	errGap        = malformed("entries are missing between the snapshot and the end of the log")
)

// errReplayFull means that the log on disk does not fit in memory. Calling Ready and
// Applied between calls of Replay releases the committed entries.
var errReplayFull = errors.New("raft: the in-memory log is full; call Ready and Applied between calls of Replay")

func get(b []byte, off int) uint64 { return binary.LittleEndian.Uint64(b[off:]) }

// put appends the first eight bytes of a message or record, followed by its fields.
func put(dst []byte, first uint64, fields ...uint64) []byte {
	dst = binary.LittleEndian.AppendUint64(dst, first)
	for _, f := range fields {
		dst = binary.LittleEndian.AppendUint64(dst, f)
	}
	return dst
}

func first(typ, flags byte) uint64 { return uint64(typ) | uint64(flags)<<8 }

func flag(set bool, f byte) byte {
	if set {
		return f
	}
	return 0
}

// decodeHeader returns the type and flags from the first eight bytes of a message.
func decodeHeader(frame []byte) (typ, flags byte, err error) {
	if len(frame) < 8 {
		return 0, 0, errLength
	}
	w := get(frame, 0)
	if w>>16 != 0 && byte(w) != typeAppend && byte(w) != typeVoteReply {
		return 0, 0, errFields
	}
	return byte(w), byte(w >> 8), nil
}

func inRange(v ...uint64) bool {
	for _, x := range v {
		if x >= maxIndex {
			return false
		}
	}
	return true
}

func (m *appendEntries) encode(dst []byte) []byte {
	return put(dst, first(typeAppend, flag(m.again, flagAgain))|m.wanted<<16, m.term, m.seq, m.prevIndex, m.prevTerm, m.commit)
}

func (m *appendEntries) decode(flags byte, b []byte) error {
	if len(b) < appendSize {
		return errLength
	}
	// Assigning each field is faster than a struct literal, which is built on the stack and
	// then copied.
	m.term = get(b, 8)
	m.seq = get(b, 16)
	m.prevIndex = get(b, 24)
	m.prevTerm = get(b, 32)
	m.commit = get(b, 40)
	m.again = flags&flagAgain != 0
	m.wanted = get(b, 0) >> 16
	if flags&^flagAgain != 0 || m.term == 0 || !inRange(m.term, m.prevIndex, m.commit) {
		return errFields
	}
	validPrev := m.prevTerm <= m.term && (m.prevIndex == 0) == (m.prevTerm == 0)
	validWanted := m.wanted <= m.commit || m.wanted == allWanted
	if !validPrev || !validWanted {
		return errFields
	}
	return nil
}

func (m *appendReply) encode(dst []byte) []byte {
	dst = put(dst, first(typeAppendReply, flag(m.rejected, flagRejected)|flag(m.nonVoter, flagNonVoter)), m.term, m.seq, m.match, m.last, m.conflictTerm, m.conflictIndex)
	for _, g := range m.gaps {
		dst = put(dst, g.Lo, g.Hi)
	}
	return dst
}

// decode reuses the memory of m.gaps.
func (m *appendReply) decode(flags byte, b []byte) error {
	if n := len(b) - appendReplySize; n < 0 || n%gapSize != 0 || n > flow.MaxGaps*gapSize {
		return errLength
	}
	m.term = get(b, 8)
	m.seq = get(b, 16)
	m.match = get(b, 24)
	m.last = get(b, 32)
	m.conflictTerm = get(b, 40)
	m.conflictIndex = get(b, 48)
	m.rejected = flags&flagRejected != 0
	m.nonVoter = flags&flagNonVoter != 0
	unknownFlags := flags&^(flagRejected|flagNonVoter) != 0
	if unknownFlags || m.term == 0 || !inRange(m.term, m.match, m.last, m.conflictTerm, m.conflictIndex) {
		return errFields
	}
	hasHints := m.conflictTerm != 0 || m.conflictIndex != 0
	if hasHints && !m.rejected {
		return errFields
	}
	m.gaps = m.gaps[:0]
	after := m.last
	for at := appendReplySize; at < len(b); at += gapSize {
		g := flow.Range{Lo: get(b, at), Hi: get(b, at+8)}
		ascending := after < g.Lo && g.Lo <= g.Hi
		if m.rejected || !ascending || !inRange(g.Hi) {
			return errFields
		}
		m.gaps = append(m.gaps, g)
		after = g.Hi
	}
	return nil
}

func (m *requestVote) encode(dst []byte) []byte {
	return put(dst, first(typeVote, flag(m.pre, flagPre)|flag(m.transfer, flagTransfer)), m.term, m.round, m.lastIndex, m.lastTerm)
}

func (m *requestVote) decode(flags byte, b []byte) error {
	if len(b) != voteSize {
		return errLength
	}
	*m = requestVote{term: get(b, 8), round: get(b, 16), lastIndex: get(b, 24), lastTerm: get(b, 32),
		pre: flags&flagPre != 0, transfer: flags&flagTransfer != 0}
	validFlags := flags == 0 || flags == flagPre || flags == flagTransfer
	validTerm := m.term != 0 || m.pre
	if !validFlags || !validTerm || !inRange(m.term, m.lastIndex, m.lastTerm) {
		return errFields
	}
	return nil
}

func (m *voteReply) encode(dst []byte) []byte {
	flags := flag(m.pre, flagPre) | flag(m.granted, flagGranted)
	return put(dst, first(typeVoteReply, flags)|m.next<<16, m.term, m.round)
}

func (m *voteReply) decode(flags byte, b []byte) error {
	if len(b) != voteReplySize {
		return errLength
	}
	*m = voteReply{term: get(b, 8), round: get(b, 16), next: get(b, 0) >> 16,
		pre: flags&flagPre != 0, granted: flags&flagGranted != 0}
	validFlags := flags&^(flagPre|flagGranted) == 0
	validTerm := m.term != 0 || m.pre
	if !validFlags || !validTerm || !inRange(m.term) {
		return errFields
	}
	return nil
}

func (m *timeoutNow) encode(dst []byte) []byte { return put(dst, first(typeTimeoutNow, 0), m.term) }

func (m *timeoutNow) decode(flags byte, b []byte) error {
	if len(b) != timeoutNowSize {
		return errLength
	}
	m.term = get(b, 8)
	if flags != 0 || m.term == 0 || !inRange(m.term) {
		return errFields
	}
	return nil
}

// Log record format, little-endian. In a record with entries, commit is never greater than
// the index of the last entry, so that Replay can deliver entries up to commit immediately.
//
//	           0    1..3  4     8     16       24         32
//	update     1    0     vote  term  commit   entries...
//	baseline   2    0     vote  term  commit   snapIndex  snapTerm  entries...
//
// A baseline record starts a checkpoint. It states that the snapshot covers all entries up
// to snapIndex.
const (
	recordUpdate byte = 1 + iota
	recordBaseline
)

const (
	updateSize   = 24
	baselineSize = 40
)

type record struct {
	baseline  bool
	vote      smr.NodeID
	term      uint64
	commit    uint64
	snapIndex uint64 // only in a baseline record
	snapTerm  uint64
}

func (r *record) encode(dst []byte) []byte {
	if r.baseline {
		return put(dst, uint64(recordBaseline)|uint64(r.vote)<<32, r.term, r.commit, r.snapIndex, r.snapTerm)
	}
	return put(dst, uint64(recordUpdate)|uint64(r.vote)<<32, r.term, r.commit)
}

// decodeRecord splits a record into its head and the encoded entries.
func decodeRecord(b []byte) (r record, entries []byte, err error) {
	if len(b) < updateSize {
		return r, nil, errRecord
	}
	w := get(b, 0)
	r = record{vote: smr.NodeID(w >> 32), term: get(b, 8), commit: get(b, 16)}
	switch uint32(w) {
	case uint32(recordUpdate):
		entries = b[updateSize:]
	case uint32(recordBaseline):
		if len(b) < baselineSize {
			return r, nil, errRecord
		}
		r.baseline = true
		r.snapIndex = get(b, 24)
		r.snapTerm = get(b, 32)
		entries = b[baselineSize:]
	default:
		return r, nil, errRecord
	}
	snapshotAhead := r.snapTerm > r.term || (r.baseline && r.snapIndex > r.commit)
	if snapshotAhead || !inRange(r.term, r.commit, r.snapIndex, r.snapTerm) {
		return r, nil, errRecord
	}
	return r, entries, nil
}
