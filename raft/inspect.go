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
	text, _, err := format(frame)
	if err != nil {
		return err.Error()
	}
	return text
}

// label returns a short caption for a message in a diagram.
func label(frame []byte) string {
	_, caption, err := format(frame)
	if err != nil {
		return "malformed"
	}
	return caption
}

// format returns the description and the caption of a message. They are meaningless after an error.
func format(frame []byte) (text, caption string, err error) {
	if readindex.IsMessage(frame) {
		text, caption = readindex.Describe(frame, func(term uint64) string { return fmt.Sprint("term=", term) })
		return text, caption, nil
	}
	typ, flags, err := decodeHeader(frame)
	if err != nil {
		return "", "", err
	}
	switch typ {
	case typeAppend:
		var m appendEntries
		err = m.decode(flags, frame)
		if err != nil {
			break
		}
		what := describeEntries(frame[appendSize:])
		if m.again {
			what += ", resent"
		}
		text = fmt.Sprintf("append term=%d seq=%d after %d of term %d: %s; commit=%d", m.term, m.seq, m.prevIndex, m.prevTerm, what, m.commit)
		caption = "heartbeat"
		if values := window.Names(frame[appendSize:]); values != "" {
			caption = "append " + values
		}
	case typeAppendReply:
		var m appendReply
		err = m.decode(flags, frame)
		text = fmt.Sprintf("append accepted term=%d seq=%d durable=%d last=%d", m.term, m.seq, m.match, m.last)
		caption = fmt.Sprintf("has up to %d", m.match)
		if m.rejected {
			text = fmt.Sprintf("append rejected term=%d seq=%d last=%d; its term %d starts at %d", m.term, m.seq, m.last, m.conflictTerm, m.conflictIndex)
			caption = fmt.Sprintf("reject, last is %d", m.last)
		} else if len(m.gaps) > 0 {
			text += describeGaps(m.gaps)
			caption = fmt.Sprintf("missing %d", m.gaps[0].Lo)
		}
	case typeVote:
		var m requestVote
		err = m.decode(flags, frame)
		text = fmt.Sprintf("%s? term=%d round=%d, log ends at %d of term %d", votes(m.pre), m.term, m.round, m.lastIndex, m.lastTerm)
		if m.transfer {
			text += "; leadership transfer"
		}
		caption = fmt.Sprintf("%s? term %d", votes(m.pre), m.term)
	case typeTimeoutNow:
		var m timeoutNow
		err = m.decode(flags, frame)
		text = fmt.Sprintf("timeout now term=%d", m.term)
		caption = "timeout now"
	case typeVoteReply:
		var m voteReply
		err = m.decode(flags, frame)
		answer, short := "refused", "no"
		if m.granted {
			answer, short = "GRANTED", "yes"
		}
		text = fmt.Sprintf("%s %s term=%d round=%d", votes(m.pre), answer, m.term, m.round)
		caption = votes(m.pre) + ": " + short
	default:
		err = errType
	}
	return text, caption, err
}

// describeGaps formats the gaps of a reply, or returns "" if there are none.
func describeGaps(gaps []flow.Range) string {
	text := ""
	separator := "; missing "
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

// AuditPeer verifies what this server believes about another one. Only "consbench check" calls it.
func (c *core) AuditPeer(other smr.Core) error {
	p := other.(*core)
	match := c.peers[p.self].match
	a := &c.acks
	countsVote := c.role == smr.Candidate && c.votes.Has(p.self)
	gaveVote := p.term >= c.term && p.vote == c.cfg.ID && p.voteDurable()
	countsMatch := c.role == smr.Leader && match > 0
	reachesMatch := p.term >= c.term && match <= p.log.durable
	ledByPeer := c.leader == p.cfg.ID && p.role == smr.Leader
	switch {
	case p.term > c.term:
	case countsVote && !gaveVote:
		return fmt.Errorf("counts a vote in term %d that %v has not durably given", c.term, p.cfg.ID)
	case countsMatch && (!reachesMatch || !c.matches(p, match)):
		return fmt.Errorf("counts an acknowledgement of index %d in term %d that the durable log of %v does not support", match, c.term, p.cfg.ID)
	case c.role == smr.Follower && c.leader == p.cfg.ID && a.matched > max(a.sent, c.log.commit):
		return fmt.Errorf("assumes that its log matches that of %v up to index %d, which that leader has not shown in term %d", p.cfg.ID, a.matched, c.term)
	case ledByPeer && a.matched > c.log.commit && !c.matches(p, a.matched):
		return fmt.Errorf("assumes that its log matches that of %v up to index %d, but they differ", p.cfg.ID, a.matched)
	}
	return nil
}

// matches reports whether both logs reach index, and have the same term there unless one has released it.
func (c *core) matches(p *core, index uint64) bool {
	a, b := &c.log, &p.log
	if index > min(a.last(), b.last()) {
		return false
	}
	released := index < max(a.base(), b.base())
	return released || a.term(index) == b.term(index)
}

// WouldVote reports whether a follower would vote for an up-to-date rival at the given time. It passes
// the request to a copy of the server. Only "consbench check" calls it.
func (c *core) WouldVote(now smr.Time, rival smr.NodeID) bool {
	trial := *c
	from := c.cfg.Position(rival)
	trial.peers = make([]peer, len(c.peers))
	trial.early = reorderBuffer{}
	trial.cfg.Probes = nil
	trial.peers[from].id = rival
	trial.handleVote(now, from, &requestVote{term: c.term + 1, lastIndex: maxIndex, lastTerm: c.term})
	return trial.term > c.term && trial.vote == rival
}
