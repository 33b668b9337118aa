package raft

import (
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/window"
)

// appendEntries asks a follower to append entries after the one at prevIndex. Without
// entries it is a heartbeat (Figure 2). The entries are the body of the message, which
// refers directly to the leader's in-memory log.
type appendEntries struct {
	term      uint64 // the leader's term
	seq       uint64 // numbers the appends to this peer; echoed in the reply
	prevIndex uint64
	prevTerm  uint64
	commit    uint64 // the leader's commit index
	again     bool   // the entries are retransmitted or sent to a lagging peer (smr.CatchUp)
	wanted    uint64 // number of committed entries that some server may still need, or allWanted
}

// appendReply answers one or more appends.
type appendReply struct {
	term  uint64 // the follower's term
	seq   uint64 // sequence number of the rejected append, or else the highest one received
	match uint64 // the follower's log matches the leader's and is durable up to this index
	last  uint64 // accepted: last matching index, durable or not; rejected: min(prevIndex, the follower's last index)

	nonVoter      bool // the follower counts towards no quorum (smr.Config.NonVoter); match is for flow control only
	rejected      bool
	conflictTerm  uint64 // rejected: the term of the follower's entry at last
	conflictIndex uint64 // rejected: the follower's first known index with that term

	gaps []flow.Range // accepted: entries after last that were sent but have not arrived, in ascending order
}

// requestVote asks for a vote in term. As a pre-vote (dissertation, 9.6) it asks whether
// the receiver would vote for the sender in term+1, so that no message carries a term that
// no server has entered.
type requestVote struct {
	term      uint64 // the candidate's current term
	round     uint64 // numbers the sender's elections and pre-vote rounds; echoed in the reply
	lastIndex uint64
	lastTerm  uint64
	pre       bool
	transfer  bool // the leader of the previous term has asked for this election; never set with pre
}

// voteReply answers a requestVote.
type voteReply struct {
	term    uint64 // the voter's current term
	round   uint64
	next    uint64 // the voter holds the candidate's log before this index; 0 if that is unknown, and in a pre-vote
	granted bool
	pre     bool
}

// timeoutNow asks a voter to start an election at once (dissertation, 3.10).
type timeoutNow struct {
	term uint64 // the term that the sender hands over
}

// allWanted is the largest value that the encoding of appendEntries.wanted can hold. It
// means that any entry may still be needed.
const allWanted = 1<<48 - 1

// maxNext is the largest value that the encoding of voteReply.next can hold.
const maxNext = 1<<48 - 1

// maxIndex bounds indexes and terms on the wire, so that sums cannot overflow.
const maxIndex = 1 << 62

// entriesOf decodes the body of an append, copies the entries into memory and returns them
// in buffer. It verifies that the checksums match, that the indexes follow prevIndex without
// gaps, and that the terms never decrease and lie between prevTerm and the leader's term.
func (m *appendEntries) entriesOf(body []byte, memory *arena.Arena, buffer []window.Encoded) ([]window.Encoded, error) {
	entries, err := window.DecodeAll(buffer[:0], memory, body)
	if err != nil {
		return entries, errEntry
	}
	index := m.prevIndex
	term := max(m.prevTerm, 1)
	for i := range entries {
		e := &entries[i]
		index++
		if e.Index != index || e.Ballot < term || e.Ballot > m.term {
			return entries, errSequence
		}
		term = e.Ballot
	}
	return entries, nil
}
