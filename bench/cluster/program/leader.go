package program

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// leadership is what the cluster knows about its leaders.
type leadership struct {
	leader      *node      // the last one that was announced to the clients; nil if there is none
	term        uint64     // of that announcement
	ledSince    uint64     // the first term of that leader; a described server keeps it if it is announced again
	announcedAt smr.Time   // or when it last served a probe
	servedIn    uint64     // the last term whose leader has served a client
	first       smr.NodeID // the leader when the measured period began

	winners map[uint64]winner // by term, from status messages
	rivalry string            // describes the first term with two leaders
	rivalAt [2]smr.Time       // when each of them was elected

	termless bool // a status had no term, so the cluster numbers the leaders itself
	guessed  bool // a fault has chosen its target while nothing showed who led

	// Without status messages: the node that made the last rounds, and how many it made in a row.
	talker   *node
	rounds   int
	inferred bool // those rounds have shown a leader
}

// setStatus processes a status message, and derives the events of elections from it.
func (n *node) setStatus(now smr.Time, m *message) error {
	c, was := n.cluster, n.status
	term, ok := m.integer("term")
	hasTerm := m.field("term") != nil
	leader := c.nodeNumber(m.field("leader"))
	is := smr.Status{Role: named(m.field("role"), smr.Leader+1), Term: term, Leader: smr.NodeID(leader)}
	switch {
	case hasTerm && !ok || is.Role > smr.Leader || leader > int64(len(c.nodes)):
		return errors.New("a status without a valid role, term and leader")
	case n.initialized && !n.reportsStatus:
		return fmt.Errorf("a status, but its init_ok did not list the extension %q", Status)
	case slices.Contains(c.partial, Status):
		return nil
	case !hasTerm && c.opts.NeedsStatus:
		return errors.New("a status without a term, which simulated elections need; use --network inproc")
	case !hasTerm || c.termless:
		c.termless = true
		n.setRole(is.Role, is.Leader)
		return nil
	}
	n.checkTerm(now, term)
	if is != was && is.Leader != smr.None && is.Leader != n.id {
		c.record("%v is a %v of %v in term %d", n.id, is.Role, is.Leader, term)
	} else if is != was {
		c.record("%v is a %v in term %d", n.id, is.Role, term)
	}
	n.status = is
	event := func(happened bool, t smr.EventType, term uint64) {
		if happened {
			n.ready.Events = append(n.ready.Events, smr.Event{Type: t, Time: now, Term: term, Node: is.Leader})
		}
	}
	became := func(r smr.Role) bool { return is.Role == r && (was.Role != r || was.Term != is.Term) }
	campaigns := became(smr.Candidate) || became(smr.Leader) && (was.Role != smr.Candidate || was.Term != term)
	event(was.Role == smr.Leader && is.Role != smr.Leader || was.Role == smr.Candidate && is.Role == smr.Follower, smr.SteppedDown, was.Term)
	event(became(smr.PreCandidate) || campaigns && was.Role != smr.PreCandidate, smr.TimedOut, was.Term)
	event(campaigns, smr.Campaign, term)
	event(became(smr.Leader), smr.Elected, term)
	event(is.Role == smr.Follower && is.Leader != smr.None && is != was, smr.Following, term)
	if became(smr.Leader) {
		c.elected(now, n)
	}
	return nil
}

// setRole processes a status that has no term. The latest claim to lead counts, because a deposed leader may not know
// about its successor. If that claim ends, an earlier one that still stands counts again.
func (n *node) setRole(role smr.Role, leader smr.NodeID) {
	c := n.cluster
	changed := role != n.status.Role
	if changed {
		c.record("%v is a %v", n.id, role)
	}
	n.status.Role, n.status.Leader = role, leader
	leads := func(other *node) bool { return other != nil && other.status.Role == smr.Leader }
	successor := n
	if isNewClaim := changed && leads(n); !isNewClaim {
		i := slices.IndexFunc(c.nodes, leads)
		if leads(c.leader) || i < 0 {
			return
		}
		successor = c.nodes[i]
	}
	successor.status.Term = c.term + 1
	c.announce(successor, c.term+1)
}

// winner is the leader of a term, and when it last reported its election.
type winner struct {
	id smr.NodeID
	at smr.Time
}

// elected checks that a term has only one leader, and announces it.
func (c *Cluster) elected(now smr.Time, n *node) {
	term := n.status.Term
	if other := c.winners[term]; other.id != smr.None && other.id != n.id && c.rivalry == "" {
		c.rivalry = fmt.Sprintf("%v became the leader of term %d, but %v had already won that term", n.id, term, other.id)
		c.rivalAt = [2]smr.Time{other.at, now}
	}
	c.winners[term] = winner{n.id, now}
	if c.leader == nil || term >= c.term {
		c.announce(n, max(term, 1))
	}
}

// GuessesLeader implements [cluster.Guesser].
func (c *Cluster) GuessesLeader() (guesses bool) {
	c.do(func() {
		if c.ending != nil {
			guesses = !c.ending.knowsLeader()
		} else {
			guesses = !c.Uses(Status) && !c.inferred
		}
	})
	return guesses
}

// Rivalry describes the first term that had two leaders, or returns "".
func (c *Cluster) Rivalry() string { return c.rivalry }

// announce sends the clients to a node.
func (c *Cluster) announce(n *node, term uint64) {
	if c.leader != nil && c.leader != n {
		c.leader.suspect()
	}
	if c.leader != n || n.server == nil {
		c.ledSince = term
	}
	c.leader, c.term, c.announcedAt = n, term, c.Now()
	n.servesSince = c.announcedAt
	if c.announcedAt < c.opts.Measured.From() {
		c.first = n.id
	}
	n.audit = c.written
	c.announceMembers()
	n.notify(command.Answer{Status: command.Serving, Term: term})
}

// traffic is what the messages of a node say about its role.
type traffic struct {
	lastPeer smr.NodeID // the recipient of its last message
	heard    bool       // it has received a message since its last round
}

// leaderRounds is how many rounds in a row make a node the leader.
const leaderRounds = 3

// sentTo infers the leader from a message. A round is a change of recipient by a node that also receives
// messages. A follower talks only to the leader, and an isolated node receives nothing.
func (n *node) sentTo(peer smr.NodeID) {
	c, round := n.cluster, n.heard && peer != n.lastPeer
	n.lastPeer = peer
	if !round {
		return
	}
	n.heard = false
	if c.talker != n {
		c.talker, c.rounds = n, 0
	}
	c.rounds++
	if c.rounds >= leaderRounds {
		c.inferred = true
		c.presume(n)
	}
}

// presume takes a node for the leader, unless the nodes report their status.
func (c *Cluster) presume(n *node) {
	if !c.Uses(Status) && (c.leader != n || n.status.Role != smr.Leader) {
		c.appoint(n)
	}
}

// replaceCrashed moves the clients from a described server that has crashed, if no status will. A real client would
// find its port closed, and would not wait for a timeout.
func (c *Cluster) replaceCrashed(n *node) {
	i := slices.IndexFunc(c.nodes, func(other *node) bool { return other.initialized && !other.paused })
	if n.server != nil && n == c.leader && i >= 0 {
		c.presume(c.nodes[i])
	}
}

// appoint takes a node without status messages for the leader of a new term.
func (c *Cluster) appoint(n *node) {
	if c.leader != nil {
		c.leader.status.Role = smr.Follower
	}
	n.status = smr.Status{Role: smr.Leader, Term: c.term + 1}
	c.announce(n, c.term+1)
}
