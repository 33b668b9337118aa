package raft

import (
	"errors"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
)

// These tests cover how a membership is stored and recovered.

func reconfigurable(voters, spares int) smr.Config {
	cfg := tinyConfig(voters + spares)
	cfg.Reconfigures, cfg.Spares = true, spares
	return cfg
}

// changeFrame returns an append of term 1 whose only entry is a membership at index 1.
func changeFrame(data []byte, commit uint64) []byte {
	w := window.New[mark](4<<10, 0)
	w.Keep(0, &window.Encoded{Ballot: 1, Index: 1, Membership: true, Data: data})
	run, _ := w.Run(1, 1, 1<<20)
	return append((&appendEntries{term: 1, seq: 1, commit: commit}).encode(nil), run...)
}

func TestSnapshotDuringUncommittedChange(t *testing.T) {
	s := newStage(t, 3, 1)
	s.isolate(1)
	s.is(s.reconfigure(1, votersOf(1, 4)), nil)
	s.w.Snapshot(position(1))
	s.deliver(everything)
	s.restart(1)
	s.expectMembers(jointOf(votersOf(1, 2, 3), votersOf(1, 4)), 1)

	s.elect(2)
	s.w.Heal()
	s.run(100 * ms)
	s.expectMembers(votersOf(1, 2, 3), 1)
	s.restart(1)
	s.expectMembers(votersOf(1, 2, 3), 1)
}

func TestInstalledSnapshotReplacesConflictingChange(t *testing.T) {
	s := newStage(t, 3, 2)
	s.isolate(1)
	s.is(s.reconfigure(1, votersOf(1, 4)), nil)
	s.elect(2)
	want := votersOf(1, 2, 3).WithLearner(5)
	s.change(2, want)
	s.overflow(2)
	s.w.Heal()
	s.run(200 * ms)
	s.check(s.installed[1] > 0, "n1 got no snapshot")
	s.expectMembers(want, 1)
	s.restart(1)
	s.expectMembers(want, 1)
}

func TestJointMembershipSurvivesRestartAndSnapshot(t *testing.T) {
	cfg, joint := reconfigurable(3, 2), jointOf(votersOf(1, 2, 3), votersOf(1, 4, 5))
	source := newLone(t, cfg)
	source.step(2, changeFrame(joint.Append(nil), 1))
	source.drain()
	meta := source.core.Meta(1, nil)
	for name, load := range map[string]func(*core) error{
		"replay":  func(c *core) error { return c.Replay(source.records[0]) },
		"restore": func(c *core) error { return c.Restore(1, meta) },
		"install": func(c *core) error { c.Installed(0, 1, meta); return nil },
	} {
		for _, order := range [][]smr.NodeID{{4, 5, 2}, {2, 3, 4}} {
			l := newLone(t, cfg)
			if err := load(l.core); err != nil || l.core.members != joint {
				t.Fatalf("%s: %v, %v", name, l.core.members, err)
			}
			l.campaign()
			for i, id := range order {
				if l.grant(id); (l.core.role == smr.Leader) != (i == 2) {
					t.Errorf("%s: it is a %v with the votes of %v", name, l.core.role, order[:i+1])
				}
			}
		}
	}
}

func TestRestartKeepsLoggedMembership(t *testing.T) {
	for _, snapshot := range []bool{false, true} {
		s := newStage(t, 3, 2)
		want := votersOf(1, 4).WithLearner(5)
		s.change(1, want)
		s.overflow(1)
		s.run(100 * ms)
		for _, id := range []smr.NodeID{1, 4, 5} {
			if snapshot {
				s.w.Snapshot(position(id))
				s.deliver(everything)
			}
			s.restart(id)
		}
		s.expectMembers(want, 1, 4, 5)
		s.isolate(2, 3)
		s.elect(4)
		s.expectLeader(4, 2)
	}
}

func TestVoterThatMissedRemovalAndReturnTakesSnapshot(t *testing.T) {
	s := newStage(t, 3, 0)
	s.isolate(3)
	s.change(1, votersOf(1, 2))
	s.run(500 * ms)
	want := votersOf(1, 2).WithLearner(3)
	s.change(1, want)
	s.overflow(1)
	s.w.Heal()
	s.run(200 * ms)
	s.check(s.installed[3] > 0 && s.w.Applied(position(3)) == s.w.Chosen(), "n3 has not caught up through a snapshot")
	s.expectMembers(want, 3)
	s.expectLeader(1, 1)
}

func TestCandidateStepsDownIfSnapshotChangesMembership(t *testing.T) {
	l := newLone(t, reconfigurable(3, 2))
	l.campaign()
	l.core.Installed(l.now, 5, votersOf(2, 4, 5).Append([]byte{1, 0, 0, 0, 0, 0, 0, 0}))
	if l.core.role != smr.Follower {
		t.Errorf("it is a %v", l.core.role)
	}
}

func TestSnapshotWithoutMembershipStillOpens(t *testing.T) {
	fixed := newLone(t, tinyConfig(3))
	fixed.append(2, 0, 0, 1, 7)
	meta := fixed.core.Meta(1, nil)
	if want := []byte{7, 0, 0, 0, 0, 0, 0, 0}; !slices.Equal(meta, want) {
		t.Fatalf("metadata %v, want %v", meta, want)
	}
	c := newLone(t, reconfigurable(3, 2)).core
	if err := c.Restore(1, meta); err != nil || c.members != votersOf(1, 2, 3) {
		t.Errorf("%v, %v", c.members, err)
	}
}

func TestInvalidMembershipIsMalformed(t *testing.T) {
	for name, test := range map[string]struct {
		cfg  smr.Config
		data []byte
	}{
		"fixed cluster":  {tinyConfig(3), votersOf(1, 2).Append(nil)},
		"no voters":      {reconfigurable(3, 0), votersOf().Append(nil)},
		"unknown server": {reconfigurable(3, 0), votersOf(1, 4).Append(nil)},
		"truncated":      {reconfigurable(3, 0), votersOf(1).Append(nil)[:40]},
	} {
		c, frame := newLone(t, test.cfg).core, changeFrame(test.data, 0)
		for _, err := range []error{
			c.Step(0, 2, frame),
			c.Replay(append((&record{term: 1}).encode(nil), frame[appendSize:]...)),
			c.Restore(1, append([]byte{1, 0, 0, 0, 0, 0, 0, 0}, test.data...)),
		} {
			if !errors.Is(err, smr.ErrMalformed) || c.term != 0 || c.log.last() != 0 {
				t.Errorf("%s: error %v, term %d, last index %d", name, err, c.term, c.log.last())
			}
		}
	}
}

func TestDescribeChangesAndTransfers(t *testing.T) {
	change := changeFrame(jointOf(votersOf(1), votersOf(1, 2)).WithLearner(3).Append(nil), 0)
	for _, test := range []struct {
		frame       []byte
		text, label string
	}{
		{change, "append term=1 seq=1 after 0 of term 0: entries 1 of term 1 = membership (voters {n1 n2} and {n1}, learners {n3}); commit=0", "append membership"},
		{(&timeoutNow{term: 4}).encode(nil), "timeout now term=4", "timeout now"},
		{(&requestVote{term: 5, round: 1, transfer: true}).encode(nil), "vote? term=5 round=1, log ends at 0 of term 0; leadership transfer", "vote? term 5"},
	} {
		if text, label := describe(test.frame), label(test.frame); text != test.text || label != test.label {
			t.Errorf("got %q and %q, want %q and %q", text, label, test.text, test.label)
		}
	}
}
