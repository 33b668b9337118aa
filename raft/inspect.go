package raft

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/readindex"
	"github.com/consbench/consbench/bench/smr/window"
)

// Vote implements smr.Voter. It returns the current term and this server's vote in it.
func (c *core) Vote() (term uint64, to smr.NodeID) { return c.term, c.vote }

// describe formats a message for a transcript.
func describe(frame []byte) string {
	if readindex.IsMessage(frame) {
		return readindex.Describe(frame, func(term uint64) string { return fmt.Sprint("term=", term) })
	}
	typ, flags, err := decodeHeader(frame)
	if err != nil {
		return err.Error()
	}
	switch typ {
	case typeAppend:
		var m appendEntries
		if err := m.decode(flags, frame); err != nil {
			return err.Error()
		}
		what := describeEntries(frame[appendSize:])
		if m.again {
			what += ", resent"
		}
		return fmt.Sprintf("append term=%d seq=%d after %d of term %d: %s; commit=%d", m.term, m.seq, m.prevIndex, m.prevTerm, what, m.commit)
	case typeAppendReply:
		var m appendReply
		if err := m.decode(flags, frame); err != nil {
			return err.Error()
		}
		if m.rejected {
			return fmt.Sprintf("append rejected term=%d seq=%d last=%d; its term %d starts at %d", m.term, m.seq, m.last, m.conflictTerm, m.conflictIndex)
		}
		return fmt.Sprintf("append accepted term=%d seq=%d durable=%d last=%d%s", m.term, m.seq, m.match, m.last, describeGaps(m.gaps))
	case typeVote:
		var m requestVote
		if err := m.decode(flags, frame); err != nil {
			return err.Error()
		}
		text := fmt.Sprintf("%s? term=%d round=%d, log ends at %d of term %d", votes(m.pre), m.term, m.round, m.lastIndex, m.lastTerm)
		if m.transfer {
			text += "; leadership transfer"
		}
		return text
	case typeTimeoutNow:
		var m timeoutNow
		if err := m.decode(flags, frame); err != nil {
			return err.Error()
		}
		return fmt.Sprintf("timeout now term=%d", m.term)
	case typeVoteReply:
		var m voteReply
		if err := m.decode(flags, frame); err != nil {
			return err.Error()
		}
		answer := "refused"
		if m.granted {
			answer = "GRANTED"
		}
		return fmt.Sprintf("%s %s term=%d round=%d", votes(m.pre), answer, m.term, m.round)
	}
	return errType.Error()
}

// describeGaps formats the gaps of a reply, or returns "" if there are none.
func describeGaps(gaps []flow.Range) string {
	text, separator := "", "; missing "
	for _, g := range gaps {
		text += fmt.Sprint(separator, g.Lo)
		if g.Hi > g.Lo {
			text += fmt.Sprint("..", g.Hi)
		}
		separator = ", "
	}
	return text
}

func votes(pre bool) string {
	if pre {
		return "pre-vote"
	}
	return "vote"
}

// describeEntries is [window.Describe] for entries with terms.
func describeEntries(body []byte) string {
	return window.Describe(body, func(term uint64) string { return fmt.Sprintf("term %d", term) })
}

// describeRecord formats a log record for a transcript.
func describeRecord(b []byte) string {
	r, entries, err := decodeRecord(b)
	if err != nil {
		return err.Error()
	}
	what := "update"
	if r.baseline {
		what = fmt.Sprintf("checkpoint at snapshot %d of term %d", r.snapIndex, r.snapTerm)
	}
	return fmt.Sprintf("%s: term=%d vote=%v commit=%d, %s", what, r.term, r.vote, r.commit, describeEntries(entries))
}
