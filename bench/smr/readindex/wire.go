package readindex

import (
	"encoding/binary"
	"fmt"

	"github.com/consbench/consbench/bench/smr"
)

// Message format, little-endian. Fields that a type does not use are 0.
//
//	           0    1     2..7  8     16     24           32
//	confirm    'R'  1     0     term  round
//	confirmed  'R'  2     0     term  round
//	request    'R'  3     0           tag    incarnation
//	grant      'R'  4     0     term  tag    incarnation  index
//	refusal    'R'  5     0           tag    incarnation
const (
	marker      = 'R'
	messageSize = 40
)

type messageType uint8

const (
	msgConfirm   messageType = iota + 1 // leader to peer: are you still in my term, or an earlier one?
	msgConfirmed                        // voter to leader: yes
	msgRequest                          // follower to leader: asks for a read index
	msgGrant                            // leader to follower: the read index
	msgRefusal                          // to a follower: the sender cannot provide a read index
)

type message struct {
	typ         messageType
	term        uint64 // the leader's term
	number      uint64 // a round, or the follower's tag
	incarnation uint64 // of the follower
	index       uint64
}

var errMalformed = fmt.Errorf("%w: invalid read message", smr.ErrMalformed)

// IsMessage reports whether a frame belongs to this package. Such frames start with the byte 'R',
// so a core's own messages must not.
func IsMessage(frame []byte) bool { return len(frame) > 0 && frame[0] == marker }

func (m *message) encode(dst []byte) []byte {
	for _, v := range [...]uint64{marker | uint64(m.typ)<<8, m.term, m.number, m.incarnation, m.index} {
		dst = binary.LittleEndian.AppendUint64(dst, v)
	}
	return dst
}

func decode(frame []byte) (message, error) {
	if len(frame) != messageSize {
		return message{}, errMalformed
	}
	field := func(i int) uint64 { return binary.LittleEndian.Uint64(frame[8*i:]) }
	m := message{typ: messageType(frame[1]), term: field(1), number: field(2), incarnation: field(3), index: field(4)}
	ofRound := m.typ == msgConfirm || m.typ == msgConfirmed
	validHeader := field(0) == marker|uint64(m.typ)<<8 && msgConfirm <= m.typ && m.typ <= msgRefusal
	if !validHeader || m.number == 0 {
		return message{}, errMalformed
	}
	needsTerm := ofRound || m.typ == msgGrant
	validTerm := (m.term != 0) == needsTerm
	validIncarnation := !ofRound || m.incarnation == 0
	validIndex := m.typ == msgGrant || m.index == 0
	if !validTerm || !validIncarnation || !validIndex {
		return message{}, errMalformed
	}
	return m, nil
}

// Describe formats a message for a transcript, and in at most three words for a diagram. The function
// term formats a term or ballot.
func Describe(frame []byte, term func(uint64) string) (text, label string) {
	m, err := decode(frame)
	if err != nil {
		return err.Error(), "malformed"
	}
	switch m.typ {
	case msgConfirm:
		return fmt.Sprintf("still leader? %s round=%d", term(m.term), m.number), "still leader?"
	case msgConfirmed:
		return fmt.Sprintf("still leader: yes, %s round=%d", term(m.term), m.number), "still leader: yes"
	case msgRequest:
		return fmt.Sprintf("read index? request=%d", m.number), "read index?"
	case msgGrant:
		return fmt.Sprintf("read index is %d, %s request=%d", m.index, term(m.term), m.number), fmt.Sprintf("read index %d", m.index)
	default:
		return fmt.Sprintf("read index refused, request=%d", m.number), "read refused"
	}
}
