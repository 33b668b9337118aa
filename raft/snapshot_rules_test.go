package raft

import (
	"errors"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// committing returns the leader of a three-server cluster that has committed and applied n
// entries after its no-op. Its disk has no latency.
func committing(t *testing.T, cfg smr.Config, n, size int) *lone {
	l := newLone(t, cfg)
	l.campaign()
	l.win()
	for i := range n {
		l.propose(smr.Tag(i+1), string(make([]byte, size)))
		l.drain()
		l.ack(2, l.core.log.last())
	}
	return l
}

// 7: a checkpoint is written in one Ready, however many entries follow the snapshot. A
// repeated snapshot causes no checkpoint, nor does one whose following entries were
// released.
func TestBaselineOfASnapshot_7(t *testing.T) {
	cfg := plain(3)
	cfg.Retain, cfg.Inflight, cfg.MaxFrame = 4<<20, 256<<10, 64<<10
	l := committing(t, cfg, 36, 40_000)
	l.core.Snapshotted(2)
	l.core.Ready(l.now, &l.rd)
	total := 0
	for _, r := range l.rd.Records {
		total += len(r.Body)
	}
	if want := l.core.log.bytes(2, l.core.log.last()); !l.rd.Baseline || total != want {
		t.Fatalf("baseline %v with %d bytes of %d", l.rd.Baseline, total, want)
	}
	l.core.Persisted(l.now, l.rd.Number)
	l.core.Snapshotted(2)
	if l.core.Ready(l.now, &l.rd); l.rd.Baseline {
		t.Error("another Baseline on the same snapshot")
	}
	l.core.Snapshotted(5)
	l.core.log.release(6)
	if l.core.Ready(l.now, &l.rd); l.rd.Baseline {
		t.Error("a Baseline on a snapshot that the window has gone past")
	}
	l.core.log.release(8)
	l.core.Snapshotted(7)
	if l.core.Ready(l.now, &l.rd); l.rd.Baseline || l.core.snapIndex != 5 {
		t.Error("a Baseline on a snapshot before the window")
	}
}

// 7: entries that a durable snapshot covers count as durable, even if the log on disk lacks
// them.
func TestSnapshotIsDurable_7(t *testing.T) {
	l := newLone(t, plain(3))
	l.campaign()
	l.win()
	l.ack(2, 1)
	l.slow = true
	l.propose(1, "x")
	l.drain()
	l.ack(2, 2)
	l.ack(3, 2)
	if s := l.status(); s.Commit != 2 || s.Durable != 1 {
		t.Fatalf("%+v", s)
	}
	if l.core.Snapshotted(2); l.status().Durable != 2 {
		t.Errorf("%+v", l.status())
	}
}

// 7: proposals that a peer's snapshot covers took effect, but their results are unknown, so
// they are reported as lost.
func TestInstalledOverOwnProposals_7(t *testing.T) {
	l := newLone(t, plain(3))
	l.campaign()
	l.win()
	l.propose(7, "x")
	l.propose(8, "y")
	l.drain()
	p := &l.core.peers[1]
	l.step(2, (&appendReply{term: l.core.term, seq: p.link.Seq(), match: 3, last: 3}).encode(nil))
	l.core.Installed(l.now, 3, []byte{byte(l.core.term), 0, 0, 0, 0, 0, 0, 0})
	if l.drain(); !slices.Equal(l.lost, []smr.Tag{7, 8}) || len(l.commits) != 0 {
		t.Errorf("lost %v, handed out %d", l.lost, len(l.commits))
	}
}

// A peer that needs released entries when its connection comes back gets a snapshot.
func TestLinkIsBackTooLate(t *testing.T) {
	cfg := plain(3)
	l := committing(t, cfg, 5, 10)
	l.core.log.release(4)
	p := &l.core.peers[2]
	p.become(replicate, l.core.log.last()+1)
	l.core.Peer(l.now, 3, true)
	l.core.Ready(l.now, &l.rd)
	if p.state != snapshot || !slices.Equal(l.rd.SnapshotTo, []smr.NodeID{3}) {
		t.Errorf("%v, snapshots to %v", p.state, l.rd.SnapshotTo)
	}
}

// Dissertation 4.2.3, 6.2: a leader holds its lease as long as it has a quorum, and checks
// the quorum at the earliest time it could be lost.
func TestLeaderIsInItsLease_4_2_3(t *testing.T) {
	cfg := testConfig(3)
	l := committing(t, cfg, 1, 10)
	l.now += cfg.ElectionMin - 1
	l.ack(2, 2)
	heard := l.now
	l.requestVote(3, 9, 9, 9, false)
	if l.sent(); l.core.role != smr.Leader {
		t.Fatal("deposed by a request within its lease")
	}
	l.now = heard + cfg.ElectionMin - 1
	l.core.Tick(l.now)
	l.drain()
	if lost := heard + cfg.ElectionMin; l.rd.Deadline > lost {
		t.Errorf("the deadline is %v, the quorum is lost at %v", l.rd.Deadline, lost)
	}
}

// 5.1: a candidate retries its requests, and sets a deadline for doing so.
func TestCandidateHasADeadline_5_1(t *testing.T) {
	l := newLone(t, plain(3))
	l.campaign()
	if again := l.now + l.cfg.Heartbeat; l.rd.Deadline > again {
		t.Errorf("the deadline is %v, the requests are to be repeated at %v", l.rd.Deadline, again)
	}
}

// Replay caps the commit index at the end of the log, and never replaces delivered entries.
func TestReplayOfMarks(t *testing.T) {
	update := func(term, commit, prev uint64, terms ...uint64) []byte {
		r := record{term: term, commit: commit}
		return append(r.encode(nil), encodeEntries(prev, terms...)...)
	}
	replay := func(c smr.Core, records ...[]byte) (err error) {
		for _, r := range records {
			err = errors.Join(err, c.Replay(r))
		}
		return err
	}
	for _, handedOut := range []bool{false, true} {
		c, _ := New(plain(3))
		if err := replay(c, update(1, 3, 0, 1, 1, 1)); err != nil {
			t.Fatal(err)
		}
		if handedOut {
			var rd smr.Ready
			c.Ready(0, &rd)
		}
		if err := replay(c, update(2, 1, 1, 2)); (err != nil) != handedOut {
			t.Errorf("slot 2 is overwritten, handed out %v: %v", handedOut, err)
		}
	}
	c, _ := New(plain(3))
	if err := replay(c, update(1, 1, 0, 1), update(1, 5, 0)); err != nil {
		t.Fatal(err)
	}
	c.Start(0)
	var s smr.Status
	if c.Status(&s); s.Commit != 1 {
		t.Errorf("%+v", s)
	}
}

// A record's commit index takes effect after its entries. During replay, more entries can
// therefore be uncommitted than when the record was written, and more than the log has
// slots.
func TestReplayOfMoreThanTheWindowHolds(t *testing.T) {
	fresh, err := New(tinyConfig(3))
	if err != nil {
		t.Fatal(err)
	}
	c := fresh.(*core)
	half := slices.Repeat([]uint64{1}, int(c.log.w.Limit()-c.log.base()-1))
	for _, r := range []record{{term: 1}, {term: 1, commit: uint64(len(half))}} {
		if err := c.Replay(append(r.encode(nil), encodeEntries(c.log.last(), half...)...)); err != nil {
			t.Fatalf("behind %d: %v", c.log.last(), err)
		}
	}
	var s smr.Status
	if c.Status(&s); s.Last != uint64(2*len(half)) || s.Commit != uint64(len(half)) {
		t.Errorf("%+v, two records of %d entries", s, len(half))
	}
}
