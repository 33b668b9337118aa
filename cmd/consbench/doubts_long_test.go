//go:build long

package main

import (
	"testing"
)

func TestLongDoubtedLimitsAreInconclusive(t *testing.T) {
	const (
		skippedCrash = "--rate 200/s -d 2s --fault 'crash leader at 1s for 500ms; crash leader at 1050ms for 500ms'"
		luckyCrash   = "--fault 'crash leader at 2s for 1s'"
		luckyLosses  = "--delay 20ms --loss 1% --fault 'delay 400ms all at 2s for 2s' --seed 656"
		rareStalls   = "--rate 50/s -d 1s --sync-latency 'p0=1ms p99=2ms p100=40ms'"
	)
	for name, test := range map[string]struct{ flags, doubted, holds string }{
		"overload":        {overloadedRun, "p99<=1s", "p99>=100ms"},
		"late answers":    {flags: overloadedRun, doubted: "goodput>=900/s"},
		"backlog":         {overloadedRun, "availability>=99%", "throughput>=500/s"},
		"over capacity":   {"--rate 1000/s --apply-latency 1.03ms", "p99<=200ms", "throughput>=500/s"},
		"near capacity":   {"--rate 190/s --storage disk --sync-latency 5ms --fsync always --batch 1 -d 7s", "p99<=150ms", "throughput>=100/s"},
		"skipped fault":   {skippedCrash, "p90<=1s", "p50@before<=1s"},
		"untested fault":  {untestedCrash, "unavailable<=50ms", "messages/commit<=100"},
		"no commands":     {flags: "--rate 0.1/s", doubted: "refused<=0"},
		"rare stalls":     {rareStalls, "p50<=50ms", "p50<=1s"},
		"unreliable disk": {"--rate 50/s -d 1s --sync-latency '" + writeFewSyncs(t) + "'", "p50<=1s", "messages/commit<=100"},
		"empty queues":    {"--clients 150 --apply-latency 10ms -d 5s", "response.mean<=1.4s", "response.mean<=1.6s"},
		"closed loop":     {"--clients 2 -d 2s --fault 'crash leader at 1s for 500ms'", "p99<=10ms", "p99@before<=10ms"},
		"slow start":      {"--clients 2 -d 1s --fault 'delay 10ms all at 0s for 500ms'", "p50<=10ms", "p50<=100ms"},
		"socket buffer":   {"--delay 50ms --size 64KiB --rate 1k/s -d 1s", "p50<=1s", "messages/commit<=100"},
		"instant restart": {"--rate 100/s -d 2s --fault 'restart follower at 1s'", "at_risk<=1s", "p50<=1s"},
		"random loss":     {"--rate 100/s -d 2s --loss 1%", "leader_changes<=0", "leader_changes<=5"},
		"lucky tail":      {luckyCrash, "p99<=150ms", "p90<=100ms"},
		"lucky answers":   {luckyCrash + " --timeout 200ms", "availability>=99.9%", "availability>=90%"},
		"lucky losses":    {flags: luckyLosses, doubted: "p50<=423ms"},
		"loss in a loop":  {flags: "--loss 1% -d 1s --seed 399", doubted: "p50<=8ms"},
		"half are slow":   {"--rate 1k/s --read-ratio 50% --read-mode lease --election-timeout 1s-2s --seed 435", "p50<=0s", "p50<=5ms"},
		"delay over TCP":  {flags: "--topology wan5 --fault 'delay 2s all at 2s for 1s' --seed 657", doubted: "max<=2.5s"},
		"few rounds":      {"--clients 8 --client-delay 150ms -d 1s", "throughput>=30/s", "throughput>=10/s"},
	} {
		t.Run(name, func(t *testing.T) {
			runLine(t, 4, "run --quiet "+test.flags+" --threshold "+test.doubted)
			if test.holds != "" {
				runLine(t, 0, "run --quiet "+test.flags+" --threshold "+test.holds)
			}
		})
	}
}

func TestLongSearchDoubtsItsObjectiveAsRunDoes(t *testing.T) {
	const search = "sweep --quiet --over clients=1..2 --repeat 1 -d 1s --fault 'crash leader at 300ms for 300ms' --find-max "
	runLine(t, 4, search+"p50<=10ms", "INCONCLUSIVE")
	runLine(t, 0, search+"max<=2s")
}

func TestLongOnlyAStallThatDelaysAHeartbeatTooLongMayHideAnElection(t *testing.T) {
	const run = "run --quiet --threshold leader_changes<=0 --sync-latency "
	runLine(t, 0, run+"'p0=1ms p99=4ms p100=80ms'")
	runLine(t, 4, run+"'p0=1ms p99=4ms p100=140ms'", "rare elections")
}
