package gateway

import (
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

func TestWriteIsKeptWhileItsServerRemainsTheLeader(t *testing.T) {
	for name, tc := range map[string]struct {
		isServer bool
		leaders  []smr.NodeID // that are announced after the write was sent to the leader n1
		givenUp  bool
	}{
		"server announced again":    {isServer: true, leaders: []smr.NodeID{1}},
		"another leader":            {isServer: true, leaders: []smr.NodeID{2}, givenUp: true},
		"another leader in between": {isServer: true, leaders: []smr.NodeID{2, 1}, givenUp: true},
		"program elected again":     {leaders: []smr.NodeID{1}, givenUp: true},
	} {
		var o options.Options
		o.Nodes, o.Measured = 2, measure.NewPeriod()
		o.Replica.Core.Peers = cluster.Members(o.Nodes)
		c := New(&o, driver.NewSimulated(netsim.NewSim(), o.Nodes+1))
		c.Extensions = []extension.Extension{extension.Status}
		c.SetTraits(Traits{Polled: tc.isServer})
		n1 := c.Nodes[0]
		n1.stage = serving
		c.Announce(n1, 1)
		write := Request{to: n1, life: n1.Life, term: c.Term}
		for _, id := range tc.leaders {
			c.Announce(c.Nodes[id-1], c.Term+1)
		}
		if got := c.hopeless(write.Call, &write); got != tc.givenUp {
			t.Errorf("%s: the write is given up: %v, want %v", name, got, tc.givenUp)
		}
	}
}

func TestWriteDoesNotAllocate(t *testing.T) {
	p := newPair(t)
	p.checker = linearizability{p.Gateway}
	leader, done := p.Nodes[0], &Answer{Succeeded: true}
	allocations := testing.AllocsPerRun(1000, func() { // The average is rounded down, so the history may grow.
		p.seq++
		p.n1.queue = p.n1.queue[:0]
		leader.submit(p.Now(), &command.Command{Op: command.Write, Key: 1, Seq: p.seq})
		r, _ := p.TakePending(p.LastRequest())
		if err := leader.Settle(p.Now(), r, done); err != nil {
			t.Fatal(err)
		}
	})
	if allocations > 0 || p.Totals.Commits < p.seq {
		t.Errorf("%d of %d writes were acknowledged, with %v allocations each", p.Totals.Commits, p.seq, allocations)
	}
}
