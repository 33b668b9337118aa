package invariant

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/smr/window"
)

// cluster plays the replicas of a protocol for a Judge. It does what a test says, whether or not
// that is correct. All writes are durable at once.
type cluster struct {
	judge  *Judge
	rule   smr.ChangeRule
	cfg    smr.Config
	nodes  map[smr.NodeID]*replica
	broken *Violation // the first one
	serial int
	core   smr.Core // shows the judge whether the cores are built in
}

type replica struct {
	life   int
	number uint64
	status smr.Status
	vote   smr.NodeID
	log    []watch.Slot
	claim  *watch.Members // if set, it is reported in place of the membership in the log

	ready   smr.Ready // the next output
	written []watch.Slot
}

// newCluster starts the given number of voters, and spares that make seven replicas in all.
func newCluster(rule smr.ChangeRule, voters int, cfg smr.Config, core smr.Core) *cluster {
	cfg.Peers, cfg.Reconfigures, cfg.Spares = []smr.NodeID{1, 2, 3, 4, 5, 6, 7}, rule != smr.NoChanges, 7-voters
	cfg.MaxFrame = 4 << 10
	if !cfg.Reconfigures {
		cfg.Peers, cfg.Spares = cfg.Peers[:voters], 0
	}
	p := smr.Protocol{Changes: rule, LogMatching: rule != smr.ChangeAfterAlpha, Flexible: true}
	c := &cluster{judge: New(p, cfg), rule: rule, cfg: cfg, core: core, nodes: map[smr.NodeID]*replica{}}
	for _, id := range cfg.Peers {
		c.nodes[id] = &replica{status: smr.Status{First: 1}}
		c.restart(id, 0)
	}
	return c
}

func (c *cluster) tell(id smr.NodeID, e watch.Event) {
	r := c.nodes[id]
	r.status.Last = uint64(len(r.log))
	e.Node, e.Life, e.Status, e.Members = id, r.life, r.status, r.claim
	e.Core = c.core
	if c.rule != smr.ChangeAfterAlpha {
		e.Vote = &watch.Vote{Term: r.status.Term, To: r.vote}
	}
	if e.Members == nil {
		e.Members = &watch.Members{Membership: c.cfg.InitialMembership()}
		for _, s := range r.log {
			if m, err := smr.ParseMembership(s.Data, 7); s.Membership && err == nil {
				e.Members.Membership = m
			}
		}
	}
	if c.broken == nil {
		c.broken = c.judge.Tell(&e)
	}
}

// restart starts a replica from its log and a snapshot at the given index.
func (c *cluster) restart(id smr.NodeID, snapshot uint64) {
	r := c.nodes[id]
	r.life++
	r.status.Role, r.status.Commit, r.status.First = smr.Follower, snapshot, snapshot+1
	c.tell(id, watch.Event{Kind: watch.Created})
	c.tell(id, watch.Event{Kind: watch.Restored, Index: snapshot})
	c.tell(id, watch.Event{Kind: watch.Started, Slots: append([]watch.Slot{}, r.log[snapshot:]...)})
}

// install gives a replica a snapshot of all that another one has committed.
func (c *cluster) install(from, to smr.NodeID) {
	r, index := c.nodes[to], c.nodes[from].status.Commit
	r.log, r.status.Commit, r.status.First = slices.Clone(c.nodes[from].log[:index]), index, index+1
	c.tell(to, watch.Event{Kind: watch.Installed, Index: index})
	c.flush(to)
}

// flush returns the pending output of a replica as one Ready.
func (c *cluster) flush(id smr.NodeID) {
	r := c.nodes[id]
	r.number++
	r.ready.Number, r.ready.Records = r.number, make([]smr.Record, 1)
	c.tell(id, watch.Event{Kind: watch.Output, Ready: &r.ready, Slots: r.written})
	c.tell(id, watch.Event{Kind: watch.Persisted, Number: r.number})
	r.ready, r.written = smr.Ready{}, nil
}

// elect makes a replica the leader of term, with the votes of itself and the others.
func (c *cluster) elect(id smr.NodeID, term uint64, others ...smr.NodeID) {
	r := c.nodes[id]
	r.ready.Events = []smr.Event{{Type: smr.Campaign, Term: term}}
	c.promise(id, term, id)
	c.promise(id, term, others...)
	r.status.Role, r.ready.Events = smr.Leader, []smr.Event{{Type: smr.Elected, Term: term}}
	c.flush(id)
}

// promise makes replicas vote for a candidate or promise its ballot.
func (c *cluster) promise(to smr.NodeID, term uint64, by ...smr.NodeID) {
	for _, id := range by {
		r := c.nodes[id]
		r.status.Role, r.status.Term, r.vote = smr.Follower, term, to
		c.flush(id)
		if id != to {
			r.ready.Frames = []smr.Frame{{To: to, Kind: smr.Election, Head: []byte("yes")}}
			c.flush(id)
		}
		c.tell(to, watch.Event{Kind: watch.Received, Peer: id})
	}
}

// stage adds an entry to the log and the next Ready of a leader.
func (c *cluster) stage(id smr.NodeID, data []byte, membership bool) {
	r := c.nodes[id]
	s := watch.Slot{Index: uint64(len(r.log)) + 1, Ballot: r.status.Term, Sum: window.Sum(data), Data: data, Membership: membership}
	r.log, r.written = append(r.log, s), append(r.written, s)
}

// propose appends a new command at a leader and replicates its log.
func (c *cluster) propose(id smr.NodeID, to ...smr.NodeID) {
	c.serial++
	data := fmt.Append(nil, "command ", c.serial)
	c.tell(id, watch.Event{Kind: watch.Proposed, Tag: smr.Tag(c.serial), Data: data})
	c.stage(id, data, false)
	c.replicate(id, to...)
}

// change appends a membership at a leader and replicates its log.
func (c *cluster) change(id smr.NodeID, m smr.Membership, to ...smr.NodeID) {
	c.stage(id, m.Append(nil), true)
	c.replicate(id, to...)
}

// replicate replaces the logs of followers with that of the leader.
func (c *cluster) replicate(id smr.NodeID, to ...smr.NodeID) {
	c.flush(id)
	leader := c.nodes[id]
	for _, follower := range to {
		r := c.nodes[follower]
		if r.status.Term < leader.status.Term {
			r.status.Role, r.status.Term, r.vote = smr.Follower, leader.status.Term, smr.None
		}
		r.log = slices.Clone(leader.log)
		r.written = r.log[r.status.Commit:]
		c.flush(follower)
	}
}

// stageCommit adds the entries up to index to the next Ready of a replica.
func (c *cluster) stageCommit(id smr.NodeID, index uint64) {
	r := c.nodes[id]
	for _, s := range r.log[r.status.Commit:index] {
		r.ready.Committed = append(r.ready.Committed, smr.Entry{Index: s.Index, Sum: s.Sum, Data: s.Data, Membership: s.Membership})
	}
	r.status.Commit = index
}

// commit makes replicas commit their whole logs.
func (c *cluster) commit(ids ...smr.NodeID) {
	for _, id := range ids {
		c.stageCommit(id, uint64(len(c.nodes[id].log)))
		c.flush(id)
	}
}

// report makes a replica report a membership from now on.
func (c *cluster) report(id smr.NodeID, m smr.Membership, stable bool) {
	c.nodes[id].claim = &watch.Members{Membership: m, Stable: stable}
}

// voters returns a membership with the given voters, such as "124". A second argument lists the
// outgoing voters.
func voters(sets ...string) (m smr.Membership) {
	for i, set := range []*smr.Set{&m.Voters, &m.Outgoing}[:len(sets)] {
		for _, digit := range sets[i] {
			set.Add(int(digit - '1'))
		}
	}
	return m
}

// history is a sequence of events that must violate an invariant, or none if that is empty.
type history struct {
	name string
	want Invariant
	text string // part of the message
	play func(c *cluster)
}

// judgeAll plays each history in a new cluster in which replica 1 leads and has committed an entry.
// It does so with built-in cores and with others, which may break conventions.
func judgeAll(t *testing.T, rule smr.ChangeRule, cfg smr.Config, histories []history) {
	t.Run("built-in", func(t *testing.T) { judgeCore(t, rule, cfg, builtInCore{}, histories) })
	t.Run("third-party", func(t *testing.T) { judgeCore(t, rule, cfg, nil, histories) })
}

type builtInCore struct{ PeerAuditor }

func judgeCore(t *testing.T, rule smr.ChangeRule, cfg smr.Config, core smr.Core, histories []history) {
	for _, h := range histories {
		if core == nil && h.want == Convention {
			h.want = ""
		}
		t.Run(h.name, func(t *testing.T) {
			c := newCluster(rule, 3, cfg, core)
			c.elect(1, 1, 2, 3)
			c.propose(1, 2, 3)
			c.commit(1, 2, 3)
			if c.broken != nil {
				t.Fatalf("during the set-up: %v", c.broken)
			}
			h.play(c)
			switch v := c.broken; {
			case v == nil && h.want != "":
				t.Errorf("got no violation, want one of %q", h.want)
			case v != nil && (v.Invariant != h.want || !strings.Contains(v.Text, h.text)):
				t.Errorf("got %v\nwant %q with %q", v, h.want, h.text)
			}
		})
	}
}
