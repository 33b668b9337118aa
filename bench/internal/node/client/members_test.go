package client

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

func voters(ids ...smr.NodeID) (m smr.Membership) {
	for _, id := range ids {
		m = m.WithVoter(id)
	}
	return m
}

func (b *bed) tell(from uint32, index uint64, m smr.Membership) {
	b.Answers.Append(command.AppendMembers(nil, from, index, m), nil)
}

func TestRetriesGoOnlyToVoters(t *testing.T) {
	b := newBedOf(t, smr.MaxNodes, Options{Sessions: 1})
	b.tell(1, 0, voters(1, 70, 128).WithLearner(2))
	b.serving(1, 1)
	b.Control.Start(0, 1<<40)
	for at := smr.Time(0); at < 50_000; at += 50 {
		b.turn(at)
	}
	for node := 1; node <= smr.MaxNodes; node++ {
		if got := len(b.received(node)); (got > 0) != (node == 1 || node == 70 || node == 128) {
			t.Errorf("replica %d received %d commands", node, got)
		}
	}
}

func TestClientsFindALeaderThatTheyHaveNeverHeardOf(t *testing.T) {
	b := newBed(t, Options{Sessions: 2})
	b.tell(1, 5, voters(1))
	b.serving(1, 1)
	b.Control.Start(0, 10_000)
	b.turn(0)
	b.expect(1, 2)

	b.tell(3, 90, voters(3)) // Replica 1 is dead, and everything that replica 3 sent before was lost.
	b.tell(1, 40, voters(1, 2))
	b.turn(10)
	b.expect(3, 2)

	b.say(command.Answer{Status: command.NotLeader, From: 3, Node: 1})
	b.turn(20)
	b.expect(1, 0)
	b.expect(2, 0)
	b.tell(3, 90, voters(3))
	b.turn(30)
	b.expect(3, 2)
}

func TestReadsFollowTheMembership(t *testing.T) {
	b := newReader(t, Options{Sessions: 6, Mix: onlyReads, ReadMode: smr.ReadStale})
	withLearner := voters(1).WithLearner(2)
	for _, step := range []struct {
		name  string
		from  uint32
		index uint64
		m     smr.Membership
		want  [3]int
	}{
		{"the initial membership", 1, 0, voters(1), [3]int{6, 0, 0}},
		{"a learner is added", 1, 10, withLearner, [3]int{6, 0, 0}},
		{"it lags behind its own addition", 2, 9, withLearner, [3]int{6, 0, 0}},
		{"the leader commits more", 1, 20, withLearner, [3]int{6, 0, 0}},
		{"and more", 1, 30, withLearner, [3]int{6, 0, 0}},
		{"the learner lags by more than one notice", 2, 19, withLearner, [3]int{6, 0, 0}},
		{"it has caught up", 2, 20, withLearner, [3]int{3, 3, 0}},
		{"a voter is added", 1, 40, withLearner.WithVoter(3), [3]int{2, 2, 2}},
		{"the others are removed", 3, 50, voters(3), [3]int{0, 0, 6}},
		{"the learner has missed its removal", 2, 50, withLearner, [3]int{0, 0, 6}},
		{"it is added again", 3, 60, voters(3).WithLearner(2), [3]int{0, 0, 6}},
	} {
		b.tell(step.from, step.index, step.m)
		if got := b.serveUntil(b.now+10, 1, 2, 3); got != step.want {
			t.Fatalf("%s: the replicas received %v Gets, want %v", step.name, got, step.want)
		}
	}
}

func TestGetsLeaveARemovedReplicaWithoutATimeout(t *testing.T) {
	b := newReader(t, Options{Sessions: 4, Mix: onlyReads, ReadMode: smr.ReadFollower}, 30, 10, 20)
	b.tell(1, 0, voters(1, 2, 3))
	b.turn(0)
	b.expect(2, 4)
	b.tell(1, 7, voters(1, 3))
	if got := b.serveUntil(10, 3); got != [3]int{0, 0, 4} {
		t.Fatalf("the replicas received %v Gets", got)
	}
	if got := b.serveUntil(5000, 3); got[0]+got[1] != 0 {
		t.Fatalf("later, the replicas received %v Gets", got)
	}
	if got := b.serveUntil(9000, 1); got[0] == 0 || got[1] != 0 {
		t.Fatalf("after replica 3 has failed, the replicas received %v Gets", got)
	}
}
