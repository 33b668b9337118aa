package finding

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/config"
)

func TestConnectedClients(t *testing.T) {
	for _, c := range []struct {
		topology, fault string
		want            bool
	}{
		{"wan5", "isolate region us-east-1 at 1s", false},
		{"wan5", "partition region us-east-1 at 1s", false},
		{"wan5", "partition {1,2} | {3,4,5} at 1s", true},
		{"wan5", "cut node 1 -> region eu-west-1 at 1s", false},
		{"wan5", "delay 1s region us-east-1 at 1s", false},
		{"wan5", "isolate leader at 1s", false},
		{"wan5", "crash region us-east-1 at 1s", false},
		{"", "partition {1} | {2,3} at 1s", false},
	} {
		caveats := LinkCaveats(config.Config{Topology: c.topology, Faults: []string{c.fault}})
		got := slices.ContainsFunc(caveats, func(c Caveat) bool { return c.Kind == ConnectedClients })
		if got != c.want {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}
