package raft

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr/readindex"
	"github.com/consbench/consbench/bench/smr/window"
)

// label returns a short caption for a message in a diagram.
func label(frame []byte) string {
	if readindex.IsMessage(frame) {
		return readindex.Label(frame)
	}
	typ, flags, err := decodeHeader(frame)
	switch {
	case err != nil:
	case typ == typeAppend:
		var m appendEntries
		if err = m.decode(flags, frame); err != nil {
			break
		}
		if values := window.Names(frame[appendSize:]); values != "" {
			return "append " + values
		}
		return "heartbeat"
	case typ == typeAppendReply:
		var m appendReply
		if err = m.decode(flags, frame); err != nil {
			break
		}
		if m.rejected {
			return fmt.Sprintf("reject, last is %d", m.last)
		}
		if len(m.gaps) > 0 {
			return fmt.Sprintf("missing %d", m.gaps[0].Lo)
		}
		return fmt.Sprintf("has up to %d", m.match)
	case typ == typeVote:
		var m requestVote
		if err = m.decode(flags, frame); err == nil {
			return fmt.Sprintf("%s? term %d", votes(m.pre), m.term)
		}
	case typ == typeTimeoutNow:
		var m timeoutNow
		if m.decode(flags, frame) == nil {
			return "timeout now"
		}
	case typ == typeVoteReply:
		var m voteReply
		if err = m.decode(flags, frame); err != nil {
			break
		}
		if m.granted {
			return votes(m.pre) + ": yes"
		}
		return votes(m.pre) + ": no"
	}
	return "malformed"
}
