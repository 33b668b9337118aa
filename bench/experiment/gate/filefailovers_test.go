package gate_test

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

func TestFilesOfFailoverTestsWithDifferentLengths(t *testing.T) {
	simulated := simulatedFile(t)
	failover := func(name string, maximum, outage time.Duration, slowdown float64) *gate.Source {
		s := liveFile(simulated, name, slowdown)
		s.Config.Repeat, s.File.Runs = 1, s.File.Runs[:1]
		s.Config.UntilRecovered, s.Config.Duration = true, maximum
		r := &s.File.Runs[0]
		r.Running, r.Gaps = &result.Running{}, []result.Gap{{From: 1, Until: int64(outage), Kind: result.GapUnscheduled}}
		r.Unavailable, r.Measured = int64(outage), int64(outage+11*time.Second)
		return s
	}
	warned := func(code result.WarningCode) *gate.Source {
		s := failover("new.json", time.Hour, time.Second, 1)
		s.File.Runs[0].Warnings, s.File.Runs[0].WarningCodes = []string{"a text"}, []result.WarningCode{code}
		return s
	}
	const onOutage = "unavailable<=+50%"
	for name, tc := range map[string]struct {
		now                *gate.Source
		threshold, verdict string
	}{
		"slower responses":              {failover("new.json", time.Hour, 5*time.Second, 100), onOutage, result.GatePass},
		"a longer outage":               {failover("new.json", time.Hour, 7*time.Second, 1), onOutage, result.GateFail},
		"a threshold on response times": {failover("new.json", time.Hour, 4*time.Second, 1), "response.p99<=+50%", result.GateMisused},
		"requests that hung":            {warned(result.WarnHungRequests), onOutage, result.GateInconclusive},
		"stale connections":             {warned(result.WarnStaleConnections), onOutage, result.GateInconclusive},
		"no recovery":                   {warned(result.WarnNoRecovery), onOutage, result.GateInconclusive},
		"a failover in the warm-up":     {warned(result.WarnWarmupOutage), onOutage, result.GateInconclusive},
	} {
		threshold, err := stat.ParseThreshold(tc.threshold)
		if err != nil {
			t.Fatal(err)
		}
		old := failover("old.json", time.Minute, 4*time.Second, 1)
		expectVerdict(t, name, gate.FileOptions{Old: old, New: tc.now, Thresholds: []stat.Threshold{threshold}}, tc.verdict)
	}
}
