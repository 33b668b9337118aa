package resources

import (
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/plan"
	"github.com/consbench/consbench/bench/machine"
)

// planOf returns the plan of a run. flags holds names and values in turn.
func planOf(t *testing.T, flags ...string) plan.Plan {
	t.Helper()
	cfg, err := config.NewInput(config.RunSettings).With(flags...).Config(builtin.Protocols())
	if err != nil {
		t.Fatal(err)
	}
	return plan.Of(&cfg)
}

func TestGroupResourceLimits(t *testing.T) {
	for groups, fits := range map[string]bool{"4000": true, "65536": false} {
		c := planOf(t, "groups", groups, "rate", "1k/s")
		if err := CheckMemory(c, builtin.Protocols(), machine.Memory{AddressSpace: 2 << 30}); (err == nil) != fits {
			t.Errorf("%s groups in 2 GiB: %v", groups, err)
		}
	}
	for log, fits := range map[string]bool{"shared": true, "separate": false} {
		c := planOf(t, "groups", "500", "network", "tcp", "loops", "2", "storage", "disk", "group-log", log)
		if err := CheckDescriptors(c, 1024); (err == nil) != fits {
			t.Errorf("%s logs with 1024 descriptors: %v", log, err)
		}
	}
}
