package raft

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/smrtest"
	"github.com/consbench/consbench/bench/smr/watch"
)

// stage is a cluster in which the test decides which messages arrive and when time passes. The
// invariant checker watches every step. Server n1 is the first leader.
type stage struct {
	t *testing.T
	w *smrtest.World

	granted   map[smr.NodeID][]uint64 // read indexes
	installed map[smr.NodeID]int      // snapshots from peers
	timeouts  map[smr.NodeID]int
	sentTo    map[smr.NodeID]int // messages and requests for snapshots
}

// setting changes the configuration of a stage.
type setting func(*smr.Config)

func reading(mode smr.ReadMode) setting { return func(c *smr.Config) { c.ReadMode = mode } }

// unguarded turns off both optional defenses against disruptive servers.
func unguarded(c *smr.Config) { c.PreVote, c.CheckQuorum = false, false }

func newStage(t *testing.T, voters, spares int, settings ...setting) *stage {
	t.Helper()
	cfg := smrtest.DefaultConfig()
	cfg.Reconfigures, cfg.Spares = true, spares
	for _, set := range settings {
		set(&cfg)
	}
	s := &stage{t: t, granted: map[smr.NodeID][]uint64{}, installed: map[smr.NodeID]int{},
		timeouts: map[smr.NodeID]int{}, sentTo: map[smr.NodeID]int{}}
	var err error
	s.w, err = smrtest.NewWorld(Protocol, smrtest.Options{Seed: 1, Nodes: voters + spares, Config: cfg, Manual: true, Compact: 1 << 30, Watch: s.watch})
	s.is(err, nil)
	t.Cleanup(func() {
		if err := s.w.Err(); err != nil {
			t.Error(err)
		}
	})
	s.elect(1)
	s.run(100 * ms)
	clear(s.timeouts)
	return s
}

func (s *stage) watch(e *watch.Event) {
	switch e.Kind {
	case watch.Installed:
		s.installed[e.Node]++
	case watch.Output:
		for _, r := range e.Ready.Reads {
			if !r.Refused {
				s.granted[e.Node] = append(s.granted[e.Node], r.Index)
			}
		}
		for _, v := range e.Ready.Events {
			if v.Type == smr.TimedOut {
				s.timeouts[e.Node]++
			}
		}
		for _, f := range e.Ready.Frames {
			s.sentTo[f.To]++
		}
		for _, id := range e.Ready.SnapshotTo {
			s.sentTo[id]++
		}
	}
}

func position(id smr.NodeID) int { return int(id) - 1 }

func votersOf(ids ...smr.NodeID) (m smr.Membership) {
	for _, id := range ids {
		m = m.WithVoter(id)
	}
	return m
}

func jointOf(from, to smr.Membership) smr.Membership {
	to.Outgoing = from.Voters
	return to
}

func (s *stage) core(id smr.NodeID) *core { return s.w.Core(position(id)).(*core) }

func (s *stage) check(ok bool, format string, args ...any) {
	s.t.Helper()
	if !ok {
		s.t.Fatalf(format+"%v", append(args, s.w)...)
	}
}

func (s *stage) is(err, want error) {
	s.t.Helper()
	s.check(errors.Is(err, want), "got the error %v, want %v", err, want)
}

type held = smrtest.Held

// selector chooses among the messages in flight.
type selector func(*held) bool

func everything(*held) bool { return true }

// saying selects the messages whose description contains text.
func saying(text string) selector {
	return func(h *held) bool { return strings.Contains(describe(h.Frame), text) }
}

func addressedTo(id smr.NodeID) selector { return func(h *held) bool { return h.To == id } }

func except(f selector) selector { return func(h *held) bool { return !f(h) } }

// deliver completes all writes and delivers the selected messages, until no more are selected.
func (s *stage) deliver(f selector) {
	s.t.Helper()
	for busy := true; busy; {
		busy = false
		for i := range s.w.Nodes() {
			busy = s.w.Persist(i) || busy
		}
		if k := slices.IndexFunc(s.w.Held(), f); k >= 0 {
			s.w.Deliver(k, false)
			busy = true
		}
		s.is(s.w.Err(), nil)
	}
}

func (s *stage) drop(f selector) {
	for k := len(s.w.Held()) - 1; k >= 0; k-- {
		if f(s.w.Held()[k]) {
			s.w.Drop(k)
		}
	}
}

// run lets time pass. Messages and writes take no time.
func (s *stage) run(d smr.Time) { s.t.Helper(); s.runDelivering(d, everything) }

// runDelivering is like run, but the messages that are not selected stay in flight.
func (s *stage) runDelivering(d smr.Time, f selector) {
	s.t.Helper()
	s.deliver(f)
	for end := s.w.Now() + d; s.w.Now() < end; {
		s.w.Advance(5*ms, false)
		s.deliver(f)
	}
}

// campaign ticks only one server until it has won an election. It delivers only the messages of
// the election, so the leader's no-op is still in flight.
func (s *stage) campaign(id smr.NodeID) {
	s.t.Helper()
	for tries := 0; s.core(id).role != smr.Leader; tries++ {
		s.check(tries < 50, "%v does not win an election", id)
		s.w.Tick(position(id))
		s.deliver(saying("vote"))
	}
}

func (s *stage) elect(id smr.NodeID) { s.t.Helper(); s.campaign(id); s.deliver(everything) }

// isolate cuts the links between the given servers and all others.
func (s *stage) isolate(ids ...smr.NodeID) {
	for _, id := range ids {
		for i := range s.w.Nodes() {
			if !slices.Contains(ids, smr.NodeID(i+1)) {
				s.w.Cut(position(id), i, true)
				s.w.Cut(i, position(id), true)
			}
		}
	}
}

func (s *stage) restart(id smr.NodeID) { s.w.Crash(position(id), 0); s.w.Restart(position(id)) }

func (s *stage) propose(id smr.NodeID) error {
	_, err := s.w.Propose(position(id), 8)
	return err
}

// overflow commits more entries than fit in memory, so that a lagging member needs a snapshot.
func (s *stage) overflow(leader smr.NodeID) {
	s.t.Helper()
	for range 40 {
		_, err := s.w.Propose(position(leader), 3000)
		s.is(err, nil)
		s.deliver(everything)
	}
}

func (s *stage) reconfigure(id smr.NodeID, m smr.Membership) error {
	return s.w.Reconfigure(position(id), m)
}

// change carries out a membership change, without letting time pass.
func (s *stage) change(leader smr.NodeID, m smr.Membership) {
	s.t.Helper()
	s.is(s.reconfigure(leader, m), nil)
	s.deliver(everything)
	s.check(s.w.Members() == m, "committed %v, want %v", s.w.Members(), m)
}

func (s *stage) transfer(from, to smr.NodeID) error {
	return s.w.TransferLeadership(position(from), position(to))
}

func (s *stage) expectMembers(want smr.Membership, ids ...smr.NodeID) {
	s.t.Helper()
	for _, id := range ids {
		got, _ := s.core(id).Membership()
		s.check(got == want, "%v has %v, want %v", id, got, want)
	}
}

func (s *stage) expectLeader(id smr.NodeID, term uint64) {
	s.t.Helper()
	c := s.core(id)
	s.check(c.role == smr.Leader && c.serving && c.term == term, "%v does not serve as the leader of term %d", id, term)
}

// readsAtOnce reports whether a server grants a read without any message.
func (s *stage) readsAtOnce(id smr.NodeID) bool {
	before := len(s.granted[id])
	s.w.RequestRead(position(id))
	return len(s.granted[id]) > before
}
