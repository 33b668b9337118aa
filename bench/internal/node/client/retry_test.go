package client

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// server plays three replicas with first-in, first-out queues.
type server struct {
	*bed
	leader   int // 0 if every replica accepts commands
	queues   [4][]command.Command
	accepted map[uint64]int // how often each command has entered a queue
}

// newServer starts a closed loop of 200 commands.
func newServer(t *testing.T, leader int) *server {
	s := &server{leader: leader, accepted: map[uint64]int{}}
	s.bed = newBed(t, Options{Sessions: 200, Size: 4 << 10, Routing: smr.RoutingOf(leader == 0, false)})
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
		s := newServer(t, leader)
		s.run(10_000, 1, 1, 2, 3) // The last command waits for 10 times RetryAfter.
		if s.ledger.Retried != 0 || s.ledger.Acknowledged < 400 {
			t.Errorf("leader %d: %+v", leader, s.ledger.Counts)
		}
	}
}

func TestAPauseCausesFewDuplicates(t *testing.T) {
	for leader := range 2 {
		s := newServer(t, leader)
		s.run(100, 200, 1, 2, 3)
		s.run(8000, 0)
		s.Control.Stop(s.now)
		s.run(8000, 1, 1, 2, 3)
		if d := s.duplicates(); d == 0 || d > 15 || s.Outstanding() != 0 {
			t.Errorf("leader %d: %d duplicates, %d commands outstanding", leader, d, s.Outstanding())
		}
	}
}

func TestCommandsThatAreLostWithoutNoticeAreRetried(t *testing.T) {
	for _, c := range []struct {
		name   string
		leader int
		up     []int
		stop   bool
		within smr.Time
	}{
		{"a connection breaks", 1, []int{1, 2, 3}, false, 1000},
		{"a connection breaks at the end of the load", 1, []int{1, 2, 3}, true, 3000},
		{"a replica crashes", 0, []int{2, 3}, true, 600},
		{"two replicas crash", 0, []int{3}, true, 1400},
	} {
		s := newServer(t, c.leader)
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

// TestOvertakenCommandsBackOff checks that the timeout of a command doubles with each retry.
func TestOvertakenCommandsBackOff(t *testing.T) {
	s := newServer(t, 0)
	var at []smr.Time
	for ; s.now < 20*s.RetryAfter; s.turn(s.now + 20) {
		for _, c := range s.received(1) {
			if c.Session > 0 {
				s.done(c)
			} else {
				at = append(at, s.now)
			}
		}
	}
	if want := []smr.Time{0, 800, 2400, 5600}; !slices.Equal(at, want) {
		t.Errorf("the command was sent at %v, want %v", at, want)
	}
}

// TestFailoverUnderOverload checks that long response times delay the failover from a crashed
// replica by at most 8 times RetryAfter.
func TestFailoverUnderOverload(t *testing.T) {
	s := newServer(t, 0)
	s.run(10_000, 1, 1, 2, 3)
	s.run(10*s.RetryAfter, 1000, 2, 3)
	for _, c := range s.queues[1] {
		if n := s.accepted[c.ID()]; n != 2 {
			t.Fatalf("%+v was accepted %d times, want once by the crashed replica and once by another", c, n)
		}
	}
}

func TestANewLeaderDoesNotGetItsQueueTwice(t *testing.T) {
	s := newServer(t, 1)
	s.leader = 2
	s.run(60, 0, 1, 2, 3) // Replica 1 redirects the commands before replica 2 announces itself.
	s.serving(2, 2)
	s.run(6000, 1, 1, 2, 3)
	if d := s.duplicates(); d > 0 || s.ledger.Acknowledged < 200 {
		t.Errorf("%d duplicates, %+v", d, s.ledger.Counts)
	}
}

// TestProbesBackOffWithoutLimit checks that the probes go to each replica in turn, and that their
// number grows only with the logarithm of the silence.
func TestProbesBackOffWithoutLimit(t *testing.T) {
	for leader := range 2 {
		s := newServer(t, leader)
		s.expect(1, 200)
		var at []smr.Time
		for want := 2; s.now < 1000*s.RetryAfter; s.turn(s.now + 100) {
			if len(s.received(want)) > 0 {
				at, want = append(at, s.now), want%3+1
			}
		}
		if n := len(at); int(s.ledger.Retried) != n || n < 10 || n > 16 || at[n-1]-at[n-2] < 200*s.RetryAfter {
			t.Errorf("leader %d: %d retries, with probes to each replica in turn at %v", leader, s.ledger.Retried, at)
		}
	}
}
