package main

import (
	"context"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/sample"
)

// leader returns the index of the node that leads, according to the observer.
func (t *trial) leader() (leader int) {
	t.Helper()
	must(t.TB, eventually(t.Context(), func(ctx context.Context) error {
		for i, client := range t.observer.(etcdObserver) {
			s, err := client.Status(ctx, client.Endpoints()[0])
			if leader = i; err != nil || s.Leader == s.Header.MemberId {
				return err
			}
		}
		return fmt.Errorf("none of the %d nodes leads", len(t.nodes))
	}))
	return leader
}

// transfer hands the leadership of etcd to a follower. The only endpoint is the third server, so the
// driver must find both the leader and the target itself.
func transfer(t *trial) {
	// On a busy machine, etcd can give up a transfer or hold an election of its own.
	sample.Majority(t.TB, func() error {
		old := t.leader()
		target, third := (old+1)%3, (old+2)%3
		t.at = t.endpoints()[third : third+1]
		// The member with an endpoint is n1, and the others follow in the order of their names.
		number := 2 + slices.Index(slices.Sorted(slices.Values([]int{old, target})), target)
		r := t.benchmark("--rate", "100/s", "-d", "1s", "--fault", fmt.Sprintf("transfer to node %d at 200ms", number))
		t.wantCorrect(r)
		if len(r.Operations) != 1 {
			t.Fatalf("want one operation, got %+v", r.Operations)
		}
		op, now := r.Operations[0], t.leader()
		if op.Status == result.OperationDone && op.Reason == "" && now == target {
			return nil
		}
		return fmt.Errorf("the transfer to %s is %s (%s), and %s leads", t.nodes[target].name, op.Status, op.Reason, t.nodes[now].name)
	})
}
