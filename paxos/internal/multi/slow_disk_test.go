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
