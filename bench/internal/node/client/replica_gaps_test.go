package client

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

func TestEachReplicaHasItsOwnGaps(t *testing.T) {
	b := newBed(t, Options{Sessions: 3, Size: 8, Routing: smr.ToNearest, RetryAfter: 5000, OutageLimit: 50})
	b.Control.Start(0, 9_000)
	for at := smr.Time(0); at <= 300; at += 10 {
		b.turn(at)
		for _, node := range []int{1, 3} { // Replica 2 never answers.
			for _, c := range b.received(node) {
				b.done(c)
			}
		}
	}
	record, err := ReadRecord(b.Record().Append(nil), &b.Options)
	if err != nil || len(record.ReplicaGaps) != 3 {
		t.Fatalf("the record is %+v, with the error %v", record, err)
	}
	want := map[smr.NodeID]smr.Time{1: 10, 2: 300, 3: 10}
	for _, r := range record.ReplicaGaps {
		if got := measure.NewOutages(measure.Gap{To: 300}, r.Gaps).Longest(); got != want[r.Replica] {
			t.Errorf("the longest gap of %v is %d, want %d", r.Replica, got, want[r.Replica])
		}
	}
}
