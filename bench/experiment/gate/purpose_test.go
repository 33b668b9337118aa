package gate

import (
	"path/filepath"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

type purpose = func(*bench.Config, *result.Run) bool

// has returns the purpose that a run meets a threshold.
func has(threshold string) purpose {
	limit := mustParse(threshold)[0]
	return func(_ *bench.Config, r *result.Run) bool {
		f, known := values.Of(r, limit.Metric.Name)
		return known && f.Meets(limit)
	}
}

func dropsMessages(_ *bench.Config, r *result.Run) bool { return r.Totals.Dropped > 0 }

func losesLog(_ *bench.Config, r *result.Run) bool { return len(r.Totals.NonVoters) > 0 }

func hasFault(_ *bench.Config, r *result.Run) bool { return len(r.Faults) > 0 }

func restarts(least int) purpose {
	return func(_ *bench.Config, r *result.Run) bool { return len(r.Totals.Recoveries) >= least }
}

// purposes says what each run of a workload must show, in addition to the features that name that workload.
var purposes = map[string][]purpose{
	steady:            {has("acknowledged>=50000"), has("retried<=0")},
	steadyOnDisk:      {usesDisk},
	"loss":            {dropsMessages},
	"no-batching":     {has("throughput<=5050/s")},
	"uneven-syncs":    {has("response.p99>=5ms")},
	"slow-apply":      {has("response.p90>=3ms")},
	"proposers":       {dropsMessages, has("commands/entry<=8")},
	"read-failover":   {reads(smr.ReadLease), has("election.first_commit<=1s")},
	"group-overload":  {has("groups.slowest>=100ms")},
	"group-slow-link": {hasFault, has("groups.frames>=1/s")},
	"group-regions":   {has("groups.slowest>=100ms"), has("unavailable<=100ms")},
	"sleeping-groups": {has("groups.idle_messages<=20/s"), has("groups.recovery.last<=1s")},
	"group-recovery":  {installsSnapshot, has("groups.recovery.last<=1s"), has("restart.catch_up<=1s")},
	"separate-logs":   {has("recovery.bytes>=1B"), has("groups.recovery.last<=1s")},
	"transfer":        {has("operation.not_done<=0")},
	"drain-set":       {has("operation.not_done<=0")},
	"drain":           {has("operation.not_done<=0")},
	"membership":      {has("operation.not_done<=0")},
	"absent-member":   {dropsMessages, has("operation.not_done<=0")},
	"crash":           {restarts(4), has("restart.catch_up>=1ms")},
	"two-crashes":     {failsOver, restarts(6)},
	"partition":       {failsOver, dropsMessages},
	"full-window":     {failsOver, has("response.p99>=200ms")},
	"slow-replica":    {hasFault},
	"snapshot":        {has("restart.catch_up>=10ms")},
	"lost-log":        {losesLog},
	"restart":         {restarts(3), has("recovery.bytes>=1B")},
}

// TestWorkloadsDoWhatTheirNamesSay reads the saved suite, which the gate in CI keeps equal to the code.
func TestWorkloadsDoWhatTheirNamesSay(t *testing.T) {
	o := suiteOptions(builtin.Protocols()...)
	for _, w := range Suite {
		wanted := slices.Clone(purposes[w.Name])
		for _, f := range features {
			if f.workload == w.Name {
				wanted = append(wanted, f.usedBy)
			}
		}
		s, err := readRuns(o, filepath.Join(savedSuite, w.Name+".json"))
		if err != nil || wanted == nil {
			t.Fatalf("%s has %d purposes: %v", w.Name, len(wanted), err)
		}
		for _, r := range s.simulated() {
			if f := lists.Find(r.Faults, func(f result.Fault) bool { return f.Skipped != "" }); f != nil {
				t.Errorf("%s of %s skipped a fault: %s", w.Name, r.Protocol, f.Skipped)
			}
			for i, shows := range wanted {
				if !shows(&s.Config, r) {
					t.Errorf("%s of %s misses purpose %d", w.Name, r.Protocol, i+1)
				}
			}
		}
	}
}
