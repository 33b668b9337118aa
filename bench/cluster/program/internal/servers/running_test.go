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
	for _, tc := range []struct {
		first  result.Condition // the second node leads
		option string
		warns  bool
	}{
		{result.NodeFollows, "missing", true},
		{result.NodeNotJoined, "missing", true},
		{result.NodeFollows, "", false},
		{result.NodeSilent, "missing", false},
		{result.NodeLeads, "missing", false},
	} {
		end := &result.EndState{Nodes: []result.NodeState{{Node: 1, State: tc.first}, {Node: 2, State: result.NodeLeads}}}
		if text := standbyComesFirst(end, tc.option); (text != "") != tc.warns {
			t.Errorf("%+v: the warning is %q", tc, text)
		}
	}
}
