package stdio

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// setStatus processes a status message, and derives the events of elections from it.
func (n *node) setStatus(now smr.Time, m *message) error {
	c, was := n.cluster, n.Status
	term, ok := m.integer("term")
	hasTerm := m.field("term") != nil
	leader := c.nodeNumber(m.field("leader"))
	is := smr.Status{Role: named(m.field("role"), smr.Leader+1), Term: term, Leader: smr.NodeID(leader)}
	switch {
	case hasTerm && !ok || is.Role > smr.Leader || leader > int64(len(c.nodes)):
		return errors.New("a status without a valid role, term and leader")
	case n.Serving() && !n.reportsStatus:
		return fmt.Errorf("a status, but its init_ok did not list the extension %q", extension.Status)
	case slices.Contains(c.partial, extension.Status):
		return nil
	case !hasTerm && c.Opts.NeedsStatus:
		return errors.New("a status without a term, which simulated elections need; use --network inproc")
	case !hasTerm || c.Termless:
		c.Termless = true
		n.SetRole(is.Role, is.Leader)
		return nil
	}
	n.checkTerm(now, term)
	if is != was && is.Leader != smr.None && is.Leader != n.ID {
		c.Record("%v is a %v of %v in term %d", n.ID, is.Role, is.Leader, term)
	} else if is != was {
		c.Record("%v is a %v in term %d", n.ID, is.Role, term)
	}
	n.Status = is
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

// winner is the leader of a term, and when it last reported its election.
type winner struct {
	id smr.NodeID
	at smr.Time
}

// elected checks that a term has only one leader, and announces it.
func (c *Cluster) elected(now smr.Time, n *node) {
	term := n.Status.Term
	if other := c.winners[term]; other.id != smr.None && other.id != n.ID && c.rivalry == "" {
		c.rivalry = fmt.Sprintf("%v became the leader of term %d, but %v had already won that term", n.ID, term, other.id)
		c.rivalAt = [2]smr.Time{other.at, now}
	}
	c.winners[term] = winner{n.ID, now}
	if c.CurrentLeader == nil || term >= c.Term {
		c.Announce(n.Node, max(term, 1))
	}
}

// Rivalry describes the first term that had two leaders, or returns "".
func (c *Cluster) Rivalry() string { return c.rivalry }

// reportTerms adds the check that each term had one leader, and the elections, to o. The nodes must report their terms.
func (c *Cluster) reportTerms(o *cluster.Outcome) {
	const name = gateway.CheckTerms
	detail := cmp.Or(c.rivalry, "terms with a leader in the status messages: "+workload.Count(uint64(len(c.winners))))
	o.Checks = append(o.Checks, result.Check{Name: name, OK: c.rivalry == "", Detail: detail})
	if c.rivalry != "" {
		o.ContradictedAt = map[string]smr.Time{name: c.rivalAt[0]}
		o.ViolatedAt[name] = c.rivalAt[1]
	}
	for _, n := range c.nodes {
		o.Elections = append(o.Elections, &n.events)
		if n.terms.fell != "" {
			o.Warn(result.WarnTermFell, n.terms.fell)
		}
	}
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
		c.Inferred = true
		c.Presume(n.Node)
	}
}
