package main

import (
	"testing"

	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result/values"
)

func TestWhyValueIsMissing(t *testing.T) {
	type reasons = map[string]finding.MissingValue // by metric
	for flags, want := range map[string]reasons{
		"-d 20ms --clients 1": {
			"availability":         {Cause: finding.NoOpenLoop},
			"read.p50":             {Cause: finding.NoReads},
			"staleness.max":        {Cause: finding.NoReads},
			"execution.p50":        {Cause: finding.NoExecution},
			"election.elected.p99": {Cause: finding.NoObservedFailover},
			"operation.pause":      {Cause: finding.NoOperation},
			"restart.catch_up":     {Cause: finding.NoRestart},
			"quorum.recovery":      {Cause: finding.NoQuorumLoss},
			"response.p50@during":  {Cause: finding.NoSuchPeriod},
			"lag.max@during":       {Cause: finding.NoSuchPeriod},
			"response.p50@paris":   {Cause: finding.NoSuchRegion},
			"sync.p50":             {Cause: finding.NotMeasured},
		},
		"-d 1s --rate 100/s --groups 4 --fault 'crash node 1 at 200ms'": {
			"election.elected": {Cause: finding.SeveralGroups},
			"leader_changes":   {Cause: finding.SeveralGroups},
		},
		"-d 20ms --rate 0.1/s": {
			"availability": {Cause: finding.NoCommands},
			"response.p50": {Cause: finding.NoCommands},
		},
		"-d 1s --rate 100/s --arrival constant --fault 'crash leader at 200ms'": {
			"response.p99":         {Cause: finding.TooFewSamples, Count: 100, Needed: 1000},
			"response.p99@before":  {Cause: finding.TooFewSamples, Count: 20, Needed: 1000},
			"election.elected.p90": {Cause: finding.TooFewFailovers, Count: 1, Needed: 100},
		},
	} {
		r, _ := runWithReport(t, flags)
		for metric, reason := range want {
			_, known := values.Of(r, metric)
			if got := finding.WhyMissing(r, metric); known || got != reason {
				t.Errorf("%s: %s: known is %v and the reason is %+v, want %+v", flags, metric, known, got, reason)
			}
		}
	}
}

// Every command that takes a limit on availability explains that a closed loop has none.
func TestAvailabilityInClosedLoopNamesRate(t *testing.T) {
	t.Chdir(t.TempDir())
	const reason = "closed loop send nothing during an outage; use --rate"
	runLine(t, 99, "run -d 20ms --threshold availability>=99% -o r.json", reason)
	runLine(t, 0, "export --to junit r.json", reason)
	runLine(t, 99, "gate --baseline r.json", reason)
	runLine(t, 2, "gate --baseline r.json --threshold availability>=99%", reason)
	runLine(t, 1, "sweep -d 20ms --over clients=1..2 --find-max availability>=99%", reason)
}
