package servers

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestTimeoutChangesTheLimitOfARequest(t *testing.T) {
	for _, tc := range []struct {
		usesSQL       bool
		timeout, want time.Duration
	}{
		{false, 500 * time.Millisecond, 500 * time.Millisecond},
		{false, time.Second, 2 * time.Second},
		{false, 5 * time.Second, 5 * time.Second},
		{true, 500 * time.Millisecond, 10 * time.Second},
	} {
		c := &Running{Cluster: &Cluster{Host: &host.Host{Gateway: new(gateway.Gateway)}}}
		c.description = &described.Description{UsesSQL: tc.usesSQL}
		c.Opts.Clients.Timeout = smr.Time(tc.timeout)
		if got := c.runningLimit(); got != tc.want {
			t.Errorf("%+v: the limit is %v", tc, got)
		}
	}
}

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
