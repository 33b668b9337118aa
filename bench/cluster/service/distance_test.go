package service

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

func TestPreferredEndpoint(t *testing.T) {
	addresses := []string{"far leader", "near", "middle"}
	for _, test := range []struct {
		op           command.Op
		nearestReads bool
		failing      int // the number of endpoints, from the first
		want         string
	}{
		{command.Read, false, 0, "far leader"},
		{command.Read, true, 0, "near"},
		{command.CompareAndSwap, true, 0, "far leader"},
		{command.CompareAndSwap, false, 1, "near"},
		{command.Read, true, 2, "middle"},
	} {
		c := &Cluster{shared: true, members: newMembership(OnePerEndpoint(addresses))}
		c.members.all[0].Leader = true
		c.opts.Clients.Workers, c.opts.NearestReads = 1, test.nearestReads
		c.opts.Connect = func(string) (smr.Service, error) { return nil, nil }
		c.opts.Distance = func(_ int, id smr.NodeID) netsim.Dist { return netsim.Constant([]smr.Time{30, 10, 20}[id-1]) }
		for i, address := range addresses {
			c.addEndpoint(address).failing.Store(i < test.failing)
		}
		if got := c.preferred(&call{Command: command.Command{Op: test.op}}); got.address != test.want {
			t.Errorf("%+v: the client uses %q", test, got.address)
		}
	}
}
