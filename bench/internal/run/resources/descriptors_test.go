package resources

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/run/plan"
)

// A run that cannot open its connections says so before it begins, with what it needs.
func TestTooManyOpenFiles(t *testing.T) {
	c := config.Defaults()
	c.Network, c.Nodes = config.NetworkTCP, 21
	for limit, refused := range map[uint64]bool{0: false, 200: true, 450: true, 451: false} {
		err := CheckDescriptors(plan.Of(&c), limit)
		if (err != nil) != refused {
			t.Errorf("limit %d: %v", limit, err)
		}
		if refused && !strings.Contains(err.Error(), "21 nodes need 451") {
			t.Errorf("limit %d: %v", limit, err)
		}
	}
	c.Processes = true
	if err := CheckDescriptors(plan.Of(&c), 114); err == nil || !strings.Contains(err.Error(), "21 nodes need 115") {
		t.Errorf("processes: %v", err)
	}
	c.Processes = false
	if c.Network = config.NetworkSim; CheckDescriptors(plan.Of(&c), 20) != nil {
		t.Error("a run in virtual time has no connections")
	}
}
