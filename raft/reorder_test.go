package raft

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr/flow"
)

func TestEarlyEntriesWaitForTheGap(t *testing.T) {
	l := newLone(t, plain(3))
	l.append(2, 0, 0, 0, 5)
	l.sent()
	l.append(2, 2, 5, 3, 5)
	l.append(2, 5, 5, 3, 5, 5)
	l.appendIn(5, 2, 8, 5, 3)
	l.expect("n2 catch-up ack term=5 match=1 last=1; missing 2",
		"n2 catch-up ack term=5 match=1 last=1; missing 2, 4..5",
		"n2 catch-up ack term=5 match=1 last=1; missing 2, 4..5, 8")
	if s := l.status(); s.Last != 1 || s.Commit != 0 {
		t.Fatalf("buffered entries count as part of the log: %+v", s)
	}
	l.append(2, 1, 5, 3, 5)
	l.append(2, 3, 5, 3, 5, 5)
	l.expect("n2 replication ack term=5 match=3 last=3; missing 4..5, 8", "n2 replication ack term=5 match=7 last=7; missing 8")
	if b := &l.core.early; len(b.entries) != 0 || b.bytes != 0 {
		t.Errorf("the buffer still has %d entries of %d bytes", len(b.entries), b.bytes)
	}
}

func TestEarlyEntriesDoNotOutliveTheirLeader(t *testing.T) {
	l := newLone(t, plain(3))
	l.append(2, 0, 0, 0, 5)
	l.append(2, 2, 5, 0, 5)
	l.appendIn(6, 3, 1, 5, 0, 5) // the new leader has entry 2 of term 5, but need not have entry 3
	if got := l.terms(); !slices.Equal(got, []uint64{5, 5}) {
		t.Errorf("the log has the terms %v", got)
	}
}

func TestReorderBufferIsBounded(t *testing.T) {
	l := newLone(t, plain(3))
	l.append(2, 0, 0, 0, 5)
	limit := flow.LargestWindow(&l.cfg)
	for prev := uint64(2); prev < uint64(limit)/8; prev += 2 {
		l.append(2, prev, 5, 0, 5)
	}
	if got := l.core.early.bytes; got > limit || got < limit/2 {
		t.Errorf("the buffer has %d bytes; the limit is %d", got, limit)
	}
	if got := len(l.frames[len(l.frames)-1].Head); got != appendReplySize+flow.MaxGaps*gapSize {
		t.Errorf("the reply has %d bytes", got)
	}
}

func TestLeaderResendsOnlyGaps(t *testing.T) {
	l := newLone(t, plain(2))
	l.campaign()
	l.win()
	l.ack(2, 1)
	for range 6 {
		l.propose(1, "x")
		l.drain()
	}
	l.sent()
	link := &l.core.peers[1].link
	report := func(seq uint64, gaps ...flow.Range) {
		l.step(2, (&appendReply{term: 1, seq: seq, match: 1, last: 1, gaps: gaps}).encode(nil))
	}
	last := link.Seq()
	report(last-1, flow.Range{Lo: 2, Hi: 2}, flow.Range{Lo: 4, Hi: 5})
	l.expect("n2 catch-up append term=1 prev=1/1 n=1 commit=1", "n2 catch-up append term=1 prev=3/1 n=2 commit=1")
	report(last, flow.Range{Lo: 2, Hi: 2}, flow.Range{Lo: 4, Hi: 5})
	l.expect() // both retransmissions are still in flight
	report(link.Seq(), flow.Range{Lo: 2, Hi: 2})
	l.expect("n2 catch-up append term=1 prev=1/1 n=1 commit=1")
}
