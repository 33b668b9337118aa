package resources

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/smr"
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

func TestDiskSpaceCountsEveryLog(t *testing.T) {
	for flags, want := range map[string]int64{ // MiB
		"groups 1":                               48,
		"groups 1000 loops 2":                    96,
		"groups 1000 loops 32":                   1536,
		"groups 32 loops 32 group-log separate":  1536,
		"groups 1000 loops 2 group-log separate": 375,
		"groups 1000 loops 32 storage memory":    0,
	} {
		c := planOf(t, strings.Fields("network tcp storage disk "+flags)...)
		if got, _ := diskSpace(c, new(smr.Protocol)); got != want<<20 {
			t.Errorf("%s: the logs take %d MiB, want %d MiB", flags, got>>20, want)
		}
	}
}

func TestAdviceNamesOnlySettingsThatHelp(t *testing.T) {
	for flags, want := range map[string]string{
		"loops 64":                   "use fewer --loops than 64 or fewer nodes",
		"loops 1":                    "use fewer nodes",
		"loops 1 group-log separate": "use --group-log shared, fewer --groups or fewer nodes",
	} {
		c := planOf(t, strings.Fields("network tcp storage disk groups 1000 "+flags)...)
		if err := CheckDescriptors(c, 20); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", flags, err, want)
		}
	}
}
