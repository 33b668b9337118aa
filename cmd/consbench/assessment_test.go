package main

import (
	"testing"
)

func TestFewArrivalsAreNoOverload(t *testing.T) {
	runLine(t, 0, "run --rate 200/s --delay 3ms -d 2s --seed 46 --format json", `"state": "steady"`)
}

func TestShortOutageIsOneOutage(t *testing.T) {
	const run = "run -v -d 2s --rate 1k/s --fault 'pause leader at 1s for 70ms'"
	runLine(t, 0, run, "clients waited for 70.0ms", "BOTTLENECK none apart from the outage")
	runLine(t, 0, run+" --format json", `"state": "outage"`, `"kind": "outage"`, `"outages": 1`)
}

func TestSlowRegionHasOnlyItsFirstStall(t *testing.T) {
	const run = "run -v --like etcd --leader 1 --sync-latency 2ms --rate 200/s -d 10s --topology 'a b 1ms; a c 1ms; b c 1ms' " +
		"--read-ratio 50% --read-mode follower --fault 'disk slow 200ms node 3 at 2s' " +
		"--threshold 'read.unavailable<=1s' --threshold 'downtime<=410ms' --threshold 'downtime@a<=0s'"
	lacks(t, runLine(t, 0, run, "in 1 outage of the readers in c"), "had not ended")
}

func TestSimultaneousFaultsShareTheBlame(t *testing.T) {
	const run = "run --rate 200/s -d 20s --like etcd --threshold 'election.unavailable>=18s' --fault "
	for _, faults := range []string{
		"'disk slow 1200ms all at 1s; slow 100kB/s all at 1s'", "'slow 100kB/s all at 1s; disk slow 1200ms all at 1s'",
	} {
		runLine(t, 0, run+faults, "After the worst of 2 faults (disk slow {n1 n2 n3} and slow {n1 n2 n3} at 1.00s)")
	}
}

func TestBottleneckCoversEveryOutage(t *testing.T) {
	const faults = "--fault 'crash node 1 at 1s for 1s; crash node 2 at 4s for 1s'"
	runLine(t, 0, "run -v --rate 1k/s -d 6s --groups 10 --seed 1 "+faults, "BOTTLENECK none apart from outages")
}

func TestLaterOutageDoesNotLengthenAnOverload(t *testing.T) {
	const phases = "--phase 'steady 200/s for 2s; steady 2k/s for 2s; steady 200/s for 6s'"
	report := runLine(t, 0, "run --apply-latency 1ms --fault 'crash leader at 9s' "+phases)
	mustMatch(t, report, `BOTTLENECK the state machine \(100% busy\) from 2.04s to 6.\d+s; also an outage from 9.00s`)
}

func TestSlowDiskNeedsLongerTimersOnlyInTheQuorum(t *testing.T) {
	const run = "run --leader 1 --rate 1k/s --fault 'disk slow 4s node 3 at 1s; crash leader at 2s' -n "
	lacks(t, runLine(t, 0, run+"5"), "raise --election-timeout")
	runLine(t, 0, run+"3", "raise --election-timeout from 150ms-300ms to 16s-32s")
}

func TestHotGroupIsTheBottleneck(t *testing.T) {
	const run = "run --groups 50 --key-distribution zipfian --read-ratio 0% --size 100B --apply-latency 10ms --rate 2k/s"
	runLine(t, 0, run, "BOTTLENECK the busiest group's state machine (100% busy)")
}

// Each pause of all replicas lasts one second, and delays the commands of its first half by more than the timeout.
func TestDowntimeAndAvailability(t *testing.T) {
	const pauses = "run -d 10s --timeout 500ms --election-timeout 2s-4s --fault 'pause all every 2s for 1s' "
	const open = pauses + "--rate 100/s --arrival constant "
	runLine(t, 99, open+"--threshold 'unavailable<=1.1s' --threshold 'downtime<=2s' --threshold 'availability>=99.9%'",
		"MISSED 2 of 3 thresholds", "DOWNTIME 4.00s in 4 outages of all clients, counting gaps above 50.0ms; 79.6% of all commands")
	runLine(t, 0, open+"--threshold 'downtime<=4.1s' --threshold 'availability>=79%' --threshold 'availability<=0.81'")
	runLine(t, 99, pauses+"--clients 1 --threshold 'availability>=50%'", "closed loop send nothing during an outage; use --rate")
}

// The round trip of the quorum is 2 ms while a leads, and 140 ms once b has crashed.
func TestDowntimeFollowsTheDelaysInForce(t *testing.T) {
	const run = "run --topology 'a b 2ms; a far 140ms; b far 140ms' --client-regions a --leader a --rate 20/s --arrival constant " +
		"--election-timeout 2s-4s --fault 'pause all at 1s for 100ms' --threshold 'downtime>=100ms' "
	runLine(t, 0, run+"--threshold 'downtime<=105ms'", "the downtime counts gaps above 50.0ms")
	// Each fault that slows the responses adds only the stall at its start.
	runLine(t, 0, run+"--fault 'crash node 2 at 2s'", "in 2 outages", "a limit of 50.0ms to 700ms")
	runLine(t, 0, run+"--fault 'delay 80ms all at 2s for 600ms; disk slow 90ms all at 3s for 1s'", "in 3 outages")
}

// Each fault raises the limit of an outage above the length of the failover.
func TestFailoverOfASlowClusterIsDowntime(t *testing.T) {
	const run = "run -v -d 3s --leader 1 --delay 3ms --rate 200/s --fault 'crash node 1 at 1s' --threshold 'downtime>=100ms' "
	for slow, status := range map[string]int{
		"delay 90ms node 1 at 1s":           4, // The crash makes the run skip it, so the limit is met but inconclusive.
		"delay 90ms node 1 at 500ms":        0,
		"disk slow 2s all at 900ms for 1us": 0,
	} {
		runLine(t, status, run+"--fault '"+slow+"'", "the longest wait for any acknowledgement")
	}
}

// The slow syncs end by themselves just after the run. Their gap is a stall only if it is an outage.
func TestSlowCommitAtTheEndIsAStallOnlyAboveTheLimit(t *testing.T) {
	const run = "run -v -d 3s --rate 1k/s --sync-latency 2ms --fault 'disk slow 2s all at 1s for 400ms'"
	runLine(t, 0, run, "an outage had not ended", "DOWNTIME 2.00s in 1 outage")
	runLine(t, 0, run+" --outage-limit 3s", "BOTTLENECK the run kept up with the offered rate", "UNAVAILABLE 2.00s (no outage; the limit is 3.00s)")
}

func TestBatchesOfAClosedLoopAreNoDowntime(t *testing.T) {
	const run = "run -d 3s --size 1KiB --clients 256 "
	for _, limit := range []string{"--bandwidth 10Mbit/s", "--disk-bandwidth 2MB/s", "--apply-latency 200us"} {
		runLine(t, 0, run+limit+" --threshold 'downtime<=0s'")
		runLine(t, 0, run+limit+" --threshold 'downtime>=150ms' --fault 'crash leader at 1s'")
	}
}

// A run keeps only some thousand of its shorter gaps.
func TestShortOutagesOfALongRunCount(t *testing.T) {
	const run = "run --rate 50/s --arrival constant -d 4m --fault 'pause all every 10s for 15ms' "
	runLine(t, 0, run+"--threshold 'downtime>=345ms' --threshold 'downtime<=400ms'", "in 23 outages")
}

// The commands after the crash are answered only because the cluster is healed at the end of the run.
func TestUnfinishedOutageRanksLast(t *testing.T) {
	const run = "run --rate 200/s --fault 'crash majority at 4s' --threshold "
	for _, missed := range []string{"max<=4s", "mean<=4s", "p90<=4s", "service.max<=4s", "max@after<=4s"} {
		runLine(t, 99, run+missed, "found >")
	}
	runLine(t, 0, run+"p50<=3ms", "of the commands were unanswered when the run ended", "use availability")
	runLine(t, 4, "run --clients 4 -d 1s --fault 'crash majority at 900ms' --threshold p50<=3ms", "the clients of a closed loop sent fewer commands")

	const stale = "--read-mode stale --read-ratio 50% --leader 1 --fault 'crash node 3 at 3s' --fault 'isolate node 1 at 4s'"
	runLine(t, 0, "run --rate 200/s --threshold 'read.max<=1s' "+stale)
	runLine(t, 99, "run --rate 200/s --threshold 'write.max<=4s' "+stale)
}

func TestFewSamplesMatterOnlyIfAskedFor(t *testing.T) {
	const run = "run --clients 1 -d 1s"
	lacks(t, runLine(t, 0, run), "WARNING")
	runLine(t, 0, run+" --format json", `"few_samples"`)
	runLine(t, 99, run+" --threshold 'p99<=1s'", "there were too few samples")
}
