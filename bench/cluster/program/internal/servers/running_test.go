package servers

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
)

func TestADriverThatTakesTheFirstHost(t *testing.T) {
	libpq, connectorJ := described.HostChoice{TakesFirst: true}, described.HostChoice{TakesFirst: true, NeedsFirst: true}
	for _, tc := range []struct {
		first  result.Condition // the second node leads
		choice described.HostChoice
		warns  bool
	}{
		{result.NodeFollows, libpq, true},
		{result.NodeNotJoined, libpq, true},
		{result.NodeFollows, described.HostChoice{}, false},
		{result.NodeDown, connectorJ, true},
		{result.NodeFollows, connectorJ, true},
		{result.NodeLeads, connectorJ, false},
		{result.NodeSilent, libpq, false},
		{result.NodeLeads, libpq, false},
	} {
		end := &result.EndState{Nodes: []result.NodeState{{Node: 1, State: tc.first}, {Node: 2, State: result.NodeLeads}}}
		if text := driverMissesPrimary(end, tc.choice); (text != "") != tc.warns {
			t.Errorf("%+v: the warning is %q", tc, text)
		}
	}
}
