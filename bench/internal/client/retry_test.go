package client

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

// server plays three replicas with first-in, first-out queues.
type server struct {
	*bed
	leader   int // 0 if every replica accepts commands
	queues   [4][]command.Command
	accepted map[uint64]int // how often each command has entered a queue
}

// newServer starts a closed loop of 200 commands, of which the budget covers 7.
func newServer(t *testing.T, leader int, seed uint64) *server {
	s := &server{leader: leader, accepted: map[uint64]int{}}
	s.bed = newBed(t, Options{Sessions: 200, Size: 4 << 10, Leaderless: leader == 0, Seed: seed})
	if leader != 0 {
		s.serving(uint32(leader), 1)
	}
	s.Control.Start(0, 1<<40)
	s.turn(0)
	return s
}

// run advances the time by d. In each step of 20, each replica in up acknowledges at most rate
// commands. The other replicas are paused.
func (s *server) run(d smr.Time, rate int, up ...int) {
	for end := s.now + d; s.now < end; s.turn(s.now + 20) {
		for _, node := range up {
			got := s.received(node)
			if s.leader != 0 && node != s.leader {
				if len(got) > 0 {
					s.say(command.Answer{Status: command.NotLeader, From: uint32(node), Node: uint32(s.leader)})
				}
				continue
			}
			for _, c := range got {
				s.accepted[c.ID()]++
			}
			q := append(s.queues[node], got...)
			n := min(rate, len(q))
			for _, c := range q[:n] {
				s.say(command.Answer{Session: c.Session, Seq: c.Seq, From: uint32(node)})
			}
			s.queues[node] = q[n:]
		}
	}
}

func (s *server) duplicates() (n int) {
	for _, count := range s.accepted {
		n += count - 1
	}
	return n
}

func TestQueuedCommandsAreNotRetried(t *testing.T) {
	for leader := range 2 {
		s := newServer(t, leader, 1)
		s.run(10_000, 1, 1, 2, 3) // The last command waits for 10 times RetryAfter.
		if s.ledger.Retried != 0 || s.ledger.Acknowledged < 400 {
			t.Errorf("leader %d: %+v", leader, s.ledger.Counts)
		}
	}
}

func TestAPauseCausesFewDuplicates(t *testing.T) {
	for leader := range 2 {
		s := newServer(t, leader, 1)
		s.run(100, 200, 1, 2, 3)
		s.run(8000, 0)
		s.Control.Stop(s.now)
		s.run(8000, 1, 1, 2, 3)
		if d := s.duplicates(); d == 0 || d > 15 || s.Outstanding() != 0 {
			t.Errorf("leader %d: %d duplicates, %d commands outstanding", leader, d, s.Outstanding())
		}
	}
}

func TestLostCommandsAreRetriedBeyondTheBudget(t *testing.T) {
	for _, c := range []struct {
		name   string
		leader int
		up     []int
		stop   bool
		within smr.Time
	}{
		{"a connection breaks", 1, []int{1, 2, 3}, false, 700},
		{"a connection breaks at the end of the load", 1, []int{1, 2, 3}, true, 3000},
		{"a replica crashes", 0, []int{2, 3}, true, 600},
		{"two replicas crash", 0, []int{3}, true, 1400},
	} {
		s := newServer(t, c.leader, 1)
		lost := s.expect(1, 200)
		if c.stop {
			s.Control.Stop(0)
		}
		s.run(c.within, 1000, c.up...)
		if lost = slices.DeleteFunc(lost, func(c command.Command) bool { return s.accepted[c.ID()] == 1 }); len(lost) > 0 {
			t.Errorf("%s: %d commands did not arrive exactly once within %d", c.name, len(lost), c.within)
		}
	}
}

// TestReorderingAfterAStall checks that leaderless replicas may work off their queues in any order.
func TestReorderingAfterAStall(t *testing.T) {
	s := newServer(t, 0, 1)
	s.run(20, 0, 1)
	s.run(2000, 0)
	// From here on, only the last session gets responses, and its commands overtake all the others.
	s.say(command.Answer{From: 1, Session: 199})
	for range 100 {
		s.turn(s.now + 20)
		for node := 1; node <= 3; node++ {
			for _, c := range s.received(node) {
				if c.Seq > 0 {
					s.done(c)
				}
			}
		}
	}
	if s.ledger.Retried > 20 || s.ledger.Acknowledged < 90 {
		t.Errorf("%+v", s.ledger.Counts)
	}
}

// TestFailoverUnderOverload checks that long response times do not delay the retries when a
// leaderless replica crashes.
func TestFailoverUnderOverload(t *testing.T) {
	s := newServer(t, 0, 1)
	s.run(10_000, 1, 1, 2, 3)
	s.run(1200, 1000, 2, 3)
	for _, c := range s.queues[1] {
		if n := s.accepted[c.ID()]; n != 2 {
			t.Fatalf("%+v was accepted %d times, want once by the crashed replica and once by another", c, n)
		}
	}
}

func TestANewLeaderDoesNotGetItsQueueTwice(t *testing.T) {
	s := newServer(t, 1, 1)
	s.leader = 2
	s.run(60, 0, 1, 2, 3) // Replica 1 redirects the commands before replica 2 announces itself.
	s.serving(2, 2)
	s.run(6000, 1, 1, 2, 3)
	if d := s.duplicates(); d > 0 || s.ledger.Acknowledged < 200 {
		t.Errorf("%d duplicates, %+v", d, s.ledger.Counts)
	}
}

func TestProbesBackOffWithSeededJitter(t *testing.T) {
	probes := func(seed uint64) (at []smr.Time) {
		s := newServer(t, 0, seed)
		s.run(500, 0) // This empties the budget.
		for node := 1; node <= 3; node++ {
			s.received(node)
		}
		for want := 3; s.now < 30_000; s.run(20, 0) {
			if n := len(s.received(want)); n > 0 {
				at, want = append(at, s.now), want%3+1
			}
		}
		if int(s.ledger.Retried) != 7+len(at) || len(at) < 10 || len(at) > 20 {
			t.Errorf("seed %d: %d retries, with probes to each replica in turn at %v", seed, s.ledger.Retried, at)
		}
		return at
	}
	if a := probes(1); !slices.Equal(a, probes(1)) || slices.Equal(a, probes(2)) {
		t.Errorf("the probe times %v must depend on the seed and on nothing else", a)
	}
}
