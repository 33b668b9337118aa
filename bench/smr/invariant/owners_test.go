package invariant

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/smr/window"
)

// group plays the replicas of a leaderless protocol for a Judge. Unlike in a cluster, writes are
// durable only after a call of sync.
type group struct {
	judge   *Judge
	members []member // by ID; the first is unused
	broken  *Violation
}

type member struct {
	life            int
	number, applied uint64
	tag             smr.Tag
	tags            map[string]smr.Tag // of the pending proposals
	records         [][]byte
	synced          int
	promiser
}

// promiser is a core that has made the same promise for all slots.
type promiser struct {
	smr.Core
	promise uint64
}

func (p *promiser) Promised(uint64) uint64 { return p.promise }

var (
	ownedProtocol   = smr.Protocol{Leaderless: true, OwnedSlots: true}
	partialProtocol = smr.Protocol{Leaderless: true, PartialOrder: &smr.PartialOrder{
		FastQuorum: func(n int) int { return n - (n/2+1)/2 },
		NewReader: func() smr.RecordReader {
			return func(head, _ []byte, visit func(*smr.InstanceState)) error {
				var s smr.InstanceState
				err := json.Unmarshal(head, &s)
				if err == nil {
					visit(&s)
				}
				return err
			}
		},
	}}
)

// letters reads the key of each lower-case letter in data, and writes that of each upper-case one.
func letters(dst []smr.Access, data []byte) []smr.Access {
	for _, c := range data {
		if c >= 'A' {
			dst = append(dst, smr.Access{Key: uint32(c & 31), Write: c < 'a'})
		}
	}
	return dst
}

func newGroup(p smr.Protocol, n int, accesses func([]smr.Access, []byte) []smr.Access) *group {
	cfg := smr.Config{Peers: []smr.NodeID{1, 2, 3, 4, 5, 6, 7}[:n], Accesses: accesses}
	g := &group{judge: New(p, cfg), members: make([]member, n+1)}
	for _, id := range cfg.Peers {
		g.restart(id, 0, 0, "")
	}
	return g
}

func (g *group) tell(id smr.NodeID, e watch.Event) {
	m := &g.members[id]
	e.Node, e.Life, e.Status = id, m.life, smr.Status{First: 1, Commit: m.applied, Last: m.applied}
	e.Core = &m.promiser
	if g.broken == nil {
		g.broken = g.judge.Tell(&e)
	}
}

// restart starts a replica from a snapshot, its durable records and keep more.
func (g *group) restart(id smr.NodeID, keep int, snapshot uint64, meta string) {
	m := &g.members[id]
	m.life, m.applied, m.tags = m.life+1, snapshot, map[string]smr.Tag{}
	m.synced += keep
	m.records = m.records[:m.synced]
	g.tell(id, watch.Event{Kind: watch.Created})
	g.tell(id, watch.Event{Kind: watch.Restored, Index: snapshot, Data: []byte(meta)})
	for _, record := range m.records {
		g.tell(id, watch.Event{Kind: watch.Replayed, Data: record})
	}
	g.tell(id, watch.Event{Kind: watch.Started})
}

func (g *group) wipe(id smr.NodeID) {
	g.members[id].synced = 0
	g.tell(id, watch.Event{Kind: watch.Wiped})
	g.restart(id, 0, 0, "")
}

func (g *group) sync(ids ...smr.NodeID) {
	for _, id := range ids {
		m := &g.members[id]
		m.synced = len(m.records)
		g.tell(id, watch.Event{Kind: watch.Persisted, Number: m.number})
	}
}

func (g *group) output(id smr.NodeID, rd smr.Ready, slots ...watch.Slot) {
	if m := &g.members[id]; len(rd.Records) > 0 {
		m.number++
		rd.Number = m.number
		for _, r := range rd.Records {
			m.records = append(m.records, r.Head)
		}
	}
	g.tell(id, watch.Event{Kind: watch.Output, Ready: &rd, Slots: slots})
}

func (g *group) propose(id smr.NodeID, data string) {
	m := &g.members[id]
	m.tag++
	m.tags[data] = m.tag
	g.tell(id, watch.Event{Kind: watch.Proposed, Tag: m.tag, Data: []byte(data)})
}

func (g *group) decide(id smr.NodeID, data string, path smr.Path) {
	g.output(id, smr.Ready{Decided: []smr.Decision{{Tag: g.members[id].tags[data], Path: path}}})
}

// apply returns the next committed entry of a replica. It has a tag if the replica proposed data.
func (g *group) apply(id smr.NodeID, instance smr.Instance, data string) {
	m := &g.members[id]
	m.applied++
	e := smr.Entry{Index: m.applied, Instance: instance, Tag: m.tags[data], Sum: window.Sum([]byte(data)), Data: []byte(data)}
	delete(m.tags, data)
	g.output(id, smr.Ready{Committed: []smr.Entry{e}})
}

// write makes replicas write a slot, without a sync.
func (g *group) write(index, ballot uint64, data string, ids ...smr.NodeID) {
	for _, id := range ids {
		g.output(id, smr.Ready{Records: make([]smr.Record, 1)}, watch.Slot{Index: index, Ballot: ballot, Sum: window.Sum([]byte(data)), Data: []byte(data)})
	}
}

// store makes replicas write a slot durably.
func (g *group) store(index, ballot uint64, data string, ids ...smr.NodeID) {
	g.write(index, ballot, data, ids...)
	g.sync(ids...)
}

// story is a sequence of events that must violate an invariant, or none if that is empty.
type story struct {
	name string
	want Invariant
	text string // part of the message
	play func(g *group)
}

func judgeStories(t *testing.T, start func() *group, stories []story) {
	for _, s := range stories {
		t.Run(s.name, func(t *testing.T) {
			g := start()
			if g.broken != nil {
				t.Fatalf("during the set-up: %v", g.broken)
			}
			s.play(g)
			switch v := g.broken; {
			case v == nil && s.want != "":
				t.Errorf("got no violation, want one of %q", s.want)
			case v != nil && (v.Invariant != s.want || !strings.Contains(v.Text, s.text)):
				t.Errorf("got %v\nwant %q with %q", v, s.want, s.text)
			}
		})
	}
}

// proposing returns three replicas of p, of which the first has accepted the proposal "a".
func proposing(p smr.Protocol) func() *group {
	return func() *group {
		g := newGroup(p, 3, nil)
		g.propose(1, "a")
		return g
	}
}

func TestOwnedSlots(t *testing.T) {
	judgeStories(t, proposing(ownedProtocol), []story{
		{"a value with a quorum, and skips without one", "", "", func(g *group) {
			g.store(4, 1, "a", 1, 2)
			for _, data := range []string{"", "", "", "a"} {
				g.apply(1, 0, data)
			}
		}},
		{"a value without a quorum", Durability, "durably accepted by only [n1] (the quorum is 2", func(g *group) {
			g.store(1, 1, "a", 1)
			g.write(1, 1, "a", 2)
			g.apply(1, 0, "a")
		}},
		{"a quorum across ballots", Durability, "durably accepted by only [n2] (the quorum is 2", func(g *group) {
			g.store(1, 1, "a", 1)
			g.store(1, 2, "a", 2)
			g.apply(1, 0, "a")
		}},
		{"a revocation of a value without a quorum", "", "", func(g *group) {
			g.store(1, 1, "a", 1)
			g.members[2].promise, g.members[3].promise = 2, 2
			for _, id := range []smr.NodeID{2, 1, 3} {
				g.apply(id, 0, "")
			}
		}},
		{"a no-op over a value without a revocation", Durability, "[n1 n3] have promised no higher ballot", func(g *group) {
			g.store(1, 1, "a", 1)
			g.members[2].promise = 2
			for _, id := range []smr.NodeID{2, 1, 3} {
				g.apply(id, 0, "")
			}
		}},
		{"a value in a slot that an earlier incarnation has skipped", Durability, "without a revocation", func(g *group) {
			g.apply(2, 0, "")
			g.restart(1, 0, 0, "")
			g.propose(1, "b")
			g.write(1, 1, "b", 1)
			g.output(3, smr.Ready{})
		}},
		{"a skip of a slot whose value was never sent", "", "", func(g *group) {
			g.write(1, 1, "a", 1)
			g.restart(1, 0, 0, "")
			g.apply(1, 0, "")
			g.apply(2, 0, "")
		}},
		{"a no-op after a quorum", OneValue, "a quorum has durably accepted another value", func(g *group) {
			g.store(1, 1, "a", 1, 3)
			g.apply(2, 0, "")
		}},
		{"a quorum after a no-op", OneValue, "completed a quorum", func(g *group) {
			g.members[3].promise = 2
			g.apply(2, 0, "")
			g.store(1, 1, "a", 1, 3)
		}},
		{"a lost log completes no quorum", "", "", func(g *group) {
			g.wipe(3)
			g.apply(2, 0, "")
			g.store(1, 1, "a", 1, 3)
		}},
		{"a higher ballot ignores a quorum", ChosenStays, "accepted a no-op", func(g *group) {
			g.store(1, 1, "a", 1, 3)
			g.write(1, 2, "", 2)
		}},
		{"a quorum below a higher ballot", ChosenStays, "under the higher ballot 2", func(g *group) {
			g.write(1, 2, "", 2)
			g.store(1, 1, "a", 1, 3)
		}},
		{"a value in the slot of another replica", Ownership, "its owner n2 has written no value", func(g *group) { g.write(2, 1, "a", 1) }},
		{"a value that another replica proposed", Ownership, "never accepted a proposal", func(g *group) { g.write(2, 1, "a", 2) }},
		{"a second value in a higher ballot", Ownership, "its owner n1 proposed", func(g *group) {
			g.propose(2, "b")
			g.store(1, 1, "a", 1)
			g.write(1, 2, "b", 2)
		}},
		{"a value in a slot that the owner has skipped", Ownership, "after committing that slot", func(g *group) {
			g.apply(1, 0, "")
			g.write(1, 1, "a", 1)
		}},
		{"the owner reuses a slot whose value was never sent", "", "", func(g *group) {
			g.write(1, 1, "a", 1)
			g.restart(1, 0, 0, "")
			g.propose(1, "b")
			g.store(1, 1, "b", 1, 2)
			g.apply(1, 0, "b")
		}},
		{"the owner reuses a slot whose value has arrived", Ownership, "its owner n1 proposed", func(g *group) {
			g.write(1, 1, "a", 1, 2)
			g.restart(1, 0, 0, "")
			g.propose(1, "b")
			g.write(1, 1, "b", 1)
		}},
		{"the owner reuses a slot whose value is in flight", Ownership, "its owner n1 proposed", func(g *group) {
			g.write(1, 1, "a", 1)
			g.restart(1, 0, 0, "")
			g.propose(1, "b")
			g.write(1, 1, "b", 1)
			g.write(1, 1, "a", 2)
		}},
	})
}

func TestDecided(t *testing.T) {
	stories := []story{
		{"with a quorum", "", "", func(g *group) {
			g.store(1, 1, "a", 1, 2)
			g.decide(1, "a", smr.OnlyPath)
			g.apply(1, 0, "a")
		}},
		{"before the quorum is durable", Durability, "only [n1] durably accepted it at index 1", func(g *group) {
			g.store(1, 1, "a", 1)
			g.write(1, 1, "a", 2)
			g.decide(1, "a", smr.OnlyPath)
		}},
		{"an earlier proposal of the same data does not count", Durability, "no replica has logged it", func(g *group) {
			g.store(1, 1, "a", 1, 2)
			g.propose(1, "a")
			g.decide(1, "a", smr.OnlyPath)
		}},
		{"twice", Contract, "twice", func(g *group) {
			g.store(1, 1, "a", 1, 2)
			g.decide(1, "a", smr.OnlyPath)
			g.decide(1, "a", smr.OnlyPath)
		}},
		{"after the commit", Contract, "not pending", func(g *group) {
			g.store(1, 1, "a", 1, 2)
			g.apply(1, 0, "a")
			g.output(1, smr.Ready{Decided: []smr.Decision{{Tag: 1}}})
		}},
		{"on an unknown path", Contract, "unknown path", func(g *group) { g.decide(1, "a", 3) }},
		{"only some proposals", Contract, "without listing it", func(g *group) {
			g.propose(2, "b")
			g.store(1, 1, "a", 1, 2)
			g.store(2, 1, "b", 2, 1)
			g.decide(2, "b", smr.OnlyPath)
			g.apply(1, 0, "a")
		}},
	}
	t.Run("owned slots", func(t *testing.T) { judgeStories(t, proposing(ownedProtocol), stories) })
	t.Run("shared slots", func(t *testing.T) { judgeStories(t, proposing(smr.Protocol{Leaderless: true}), stories) })
}
