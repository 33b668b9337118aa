package multi

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// An acceptor with a slow disk replies once per heartbeat interval, but acknowledges only what is
// durable.
func TestAcceptorWithASlowDiskAnswers(t *testing.T) {
	s := newSingle(t, nil)
	b := roles.NewBallot(1, 2)
	s.accept(b, 0, 0, 1, "a") // drain makes the promise durable
	s.drain()
	s.accept(b, 0, 0, 2, "b")
	s.wantMessage("not durable", s.ready(), "accepted", false)
	for range 5 {
		if want := s.now + s.cfg.Heartbeat; s.rd.Deadline != want {
			t.Fatalf("wakes at %v, want %v", s.rd.Deadline, want)
		}
		s.now = s.rd.Deadline - 1
		s.Tick(s.now)
		s.wantMessage("too early", s.ready(), "accepted", false)
		s.now++
		s.Tick(s.now)
		s.wantMessage("a heartbeat interval later", s.ready(), "accepted", true)
		if s.kind != smr.Heartbeat || s.following.frontier != 1 {
			t.Errorf("answers by a %v that all up to %d is accepted", s.kind, s.following.frontier)
		}
	}
	s.syncDisk()
	s.wantMessage("durable", s.ready(), "accepted", true)
	if s.kind != smr.Replication || s.following.frontier != 2 || s.rd.Deadline == s.now+s.cfg.Heartbeat {
		t.Errorf("%v, frontier %d, wakes %v later", s.kind, s.following.frontier, s.rd.Deadline-s.now)
	}
}

// An acceptor with a hung disk does not reply to its leader, because it cannot contribute to a
// quorum.
func TestAcceptorWithAHungDiskIsSilent(t *testing.T) {
	s := newSingle(t, nil)
	b := roles.NewBallot(1, 2)
	s.accept(b, 0, 0, 1, "a")
	s.drain()
	s.accept(b, 0, 0, 2, "b")
	s.wantMessage("not durable", s.ready(), "accepted", false)
	s.now += timer.Hung(&s.cfg)
	s.accept(b, 0, 0, 3, "c")
	s.wantMessage("with a disk that hangs", s.ready(), "accepted", false)
	s.syncDisk()
	s.wantMessage("durable", s.ready(), "accepted", true)
}

// A leader steps down only if its disk keeps the other replicas waiting. If no other disk is ahead,
// another leader would do no better.
func TestLeaderWithAHungDisk(t *testing.T) {
	for _, test := range []struct {
		name    string
		ahead   bool // the other replicas' disks keep working
		check   bool // CheckQuorum is set
		deposed bool
	}{
		{"alone", true, true, true},
		{"alone, without CheckQuorum", true, false, false},
		{"like everybody's", false, true, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := newSingle(t, func(c *smr.Config) { c.CheckQuorum = test.check })
			s.elect()
			value, chosen := make([]byte, 1<<10), uint64(0)
			answer := func() {
				if test.ahead {
					chosen = s.win.Last()
				}
				for id := smr.NodeID(2); id <= 3 && s.role == smr.Leader; id++ {
					s.acked(id, message{slot: chosen})
				}
				s.ready()
				s.Applied(s.commit)
			}
			for s.Propose(s.now, 1, value) == nil {
				s.ready()
				answer()
			}
			full := s.now
			for s.now < full+3*s.cfg.ElectionMax && s.role == smr.Leader {
				s.now += s.cfg.Heartbeat
				if s.Propose(s.now, 1, value) != smr.ErrFull {
					t.Fatal("has room for a proposal")
				}
				s.Tick(s.now)
				s.ready()
				answer()
			}
			if deposed := s.role != smr.Leader; deposed != test.deposed {
				t.Fatalf("%v after %v without room", s.role, s.now-full)
			}
			if !test.deposed {
				return
			}
			if s.now-full > s.cfg.ElectionMax+s.cfg.Heartbeat {
				t.Errorf("led for %v without room", s.now-full)
			}
			for range 5 { // it cannot make its own promise durable, so it must not campaign
				if s.expireTimer(); s.role != smr.Follower {
					t.Fatalf("is a %v while its disk hangs", s.role)
				}
				s.ready()
			}
			s.syncDisk()
			if s.expireTimer(); s.role == smr.Follower {
				t.Error("does not campaign although its disk is back")
			}
		})
	}
}

// After a very slow write, the next ballot may take as long to log the same slots. The usual limit applies again once
// they are chosen.
func TestAcceptorAllowsForASlowRewrite(t *testing.T) {
	for _, test := range []struct {
		name    string
		chosen  uint64
		stall   smr.Time // in units of timer.Hung; the slow write took 2
		replies bool
	}{
		{"as slow as before", 0, 2, true},
		{"far slower than before", 0, 5, false},
		{"after the slots were chosen", 1, 1, false},
	} {
		s := newSingle(t, nil)
		first, second := roles.NewBallot(1, 2), roles.NewBallot(2, 3)
		s.accept(first, 0, 0, 1, "a")
		s.ready()
		s.now += 2 * timer.Hung(&s.cfg)
		s.accept(second, 0, 0, 0, "")
		s.drain()
		s.accept(second, 0, test.chosen, 1, "a")
		s.ready()
		s.now += test.stall * timer.Hung(&s.cfg)
		s.accept(second, 0, test.chosen, 2, "b")
		s.wantMessage(test.name, s.ready(), "accepted", test.replies)
	}
}

// A new leader that hears nobody waits longer only if it needs more acceptors than have elected it, and never forever.
func TestLeaderAllowsForSlowRewrites(t *testing.T) {
	cfg := smallConfig(3)
	slow := 2 * cfg.ElectionMax
	for _, test := range []struct {
		name          string
		q2            int
		rewrite, want smr.Time
	}{
		{"majorities", 2, slow, cfg.ElectionMin},
		{"a fast disk", 3, 0, cfg.ElectionMin},
		{"a slow disk", 3, slow, 3 * slow},
		{"a hung disk", 3, smr.Never, timer.Hung(&cfg)},
	} {
		s := newSingle(t, func(c *smr.Config) { c.CheckQuorum, c.Q1, c.Q2 = true, 2, test.q2 })
		s.accept(roles.NewBallot(1, 3), 0, 0, 1, "a")
		s.drain()
		s.expireTimer()
		s.drain()
		s.step(2, message{typ: msgPromise, flags: flagFinal, ballot: s.proposer.Ballot, slot: 1})
		elected := s.now
		for s.role == smr.Leader && s.now-elected < 2*test.want {
			s.ready()
			if s.now-elected == test.rewrite {
				s.syncDisk()
			}
			s.now += cfg.Heartbeat / 10
			s.Tick(s.now)
		}
		if got := s.now - elected; got != test.want {
			t.Errorf("with %s, it led for %v, want %v", test.name, got, test.want)
		}
	}
}
