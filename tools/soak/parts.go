package main

import "github.com/consbench/consbench/bench/builtin"

// A part is one test of the soak, with the number of seeds that completes it.
type part struct {
	name      string
	dir       string // the directory of the test's package
	test      string // a regular expression for the whole name of the test or subtest
	flags     string // the test's flags, in which {first} and {seeds} stand for the seeds of a shard
	seeds     int    // 1 if the test takes no seeds
	perMinute int    // the seeds that one CPU runs in about a minute
	long      bool   // it belongs to the long soak
}

// mostlyWaits reports whether the part's runs are in real time, so that it needs little of a CPU.
func (p part) mostlyWaits() bool { return p.dir == peersTests && p.name != "capabilities/sim" }

// A row defines a part of both the default and the long soak.
type row struct {
	name, dir, test, flags  string
	defaultSeeds, longSeeds int
	perMinute               int
}

const (
	systemTests = "bench/internal/test/systemtest"
	swarmTests  = "bench/experiment/swarm"
	peersTests  = "cmd/consbench-peers"

	sampleFlags  = "-sample.shard -sample.first {first} -sample.seeds {seeds}"
	smrtestFlags = "-smrtest.first {first} -smrtest.seeds {seeds}"
)

// allParts returns the parts of the default or the long soak, in the order of the summary.
func allParts(long bool) []part {
	var parts []part
	for _, r := range allRows() {
		seeds := r.defaultSeeds
		if long {
			seeds = r.longSeeds
		}
		parts = append(parts, part{r.name, r.dir, r.test, r.flags, seeds, r.perMinute, long})
	}
	return parts
}

func allRows() []row {
	var rows []row
	for _, p := range builtin.Protocols() {
		test := "TestLongSearch/" + p.Name
		rows = append(rows, row{"check/" + p.Name, swarmTests, test, sampleFlags, 7000, 100_000, 3000})
	}
	rows = append(rows, row{"check/rare-probes", swarmTests, "TestRareProbes", "", 1, 1, 1})
	for _, backend := range []string{"sim", "live", "library", "exec", "servers"} {
		test := "TestCapabilities/" + backend + "-.*"
		rows = append(rows, row{"capabilities/" + backend, peersTests, test, "-capabilities.all", 1, 1, 1})
	}
	return append(rows, []row{
		{"flow/overload", systemTests, "TestFlowOverload", sampleFlags, 150, 2000, 125},
		{"flow/crash", systemTests, "TestFlowOverloadWithACrash", sampleFlags, 200, 2000, 200},
		{"flow/proposers", systemTests, "TestFlowOverloadWithCompetingProposers", sampleFlags, 200, 2000, 400},
		{"flow/partial-order", systemTests, "TestFlowOverloadWithPartialOrder", sampleFlags, 200, 2000, 250},
		{"flow/groups", systemTests, "TestFlowOverloadWithGroups", sampleFlags, 200, 2000, 250},
		{"flow/group-faults", systemTests, "TestFlowOverloadWithGroupsAndFaults", sampleFlags, 100, 2000, 100},
		{"flow/disks", systemTests, "TestOverloadedDisksDrain", sampleFlags, 100, 2000, 150},
		{"flow/loss", systemTests, "TestFlowLoss", sampleFlags, 150, 2000, 125},
		{"flow/tcp", systemTests, "TestLongFaultsOverTCP", sampleFlags, 200, 2000, 250},
		{"flow/recovery", systemTests, "TestFlowRecovery", sampleFlags, 200, 2000, 250},

		{"relations/links", systemTests, "TestRelationFasterLink", sampleFlags, 200, 2000, 200},
		{"relations/groups", systemTests, "TestRelationGroupsLikeOne", sampleFlags, 200, 2000, 250},
		{"relations/healing", systemTests, "TestRelationAfterHealing", sampleFlags, 120, 2000, 100},
		{"relations/outages", systemTests, "TestRelationRecoveryAfterAnyOutage", sampleFlags, 50, 2000, 250},
		{"relations/elections", systemTests, "TestRelationRunAgreesWithElections", sampleFlags, 50, 2000, 1000},
		{"relations/gaps", systemTests, "TestRelationGapsFollowArrivals", sampleFlags, 200, 2000, 500},
		{"relations/burst", systemTests, "TestRelationBurstTakesItsBacklog", sampleFlags, 20, 200, 20},
		{"relations/handover", systemTests, "TestRelationHandoverBeatsCrash", sampleFlags, 200, 2000, 250},
		{"relations/catch-up", systemTests, "TestRelationSameCatchUp", sampleFlags, 200, 2000, 250},
		{"relations/protocols", systemTests, "TestRelationProtocolsAreLevel", sampleFlags, 150, 2000, 150},

		{"slowness/no-fault", systemTests, "TestLongSlownessNoFault", sampleFlags, 200, 2000, 400},
		{"slowness/replica", systemTests, "TestLongSlownessOneReplica", sampleFlags, 150, 2000, 200},
		{"slowness/clients", systemTests, "TestLongSlownessClients", sampleFlags, 200, 2000, 200},
		{"slowness/groups", systemTests, "TestLongSlownessWithGroups", sampleFlags, 200, 2000, 500},

		{"cores/raft", "raft", "TestConformance", smrtestFlags, 1400, 5000, 1000},
		{"cores/multipaxos", "paxos/internal/multi", "TestMultiConformance", smrtestFlags, 1400, 5000, 1000},
		{"cores/paxos", "paxos/internal/basic", "TestBasicConformance", smrtestFlags, 1400, 5000, 1000},
		{"cores/mencius", "paxos/mencius", "TestConformance", smrtestFlags, 1400, 5000, 1000},
		{"cores/epaxos", "paxos/epaxos", "TestConformance", smrtestFlags, 1400, 5000, 1000},

		{"operations", systemTests, "TestOperationsNeedEvidence", sampleFlags, 500, 2000, 1000},
		{"groups/faults", systemTests, "TestGroupsSurviveFaults", sampleFlags, 300, 1000, 250},
		{"groups/power-loss", swarmTests, "TestLongGroupsLosePower", sampleFlags, 30, 250, 25},

		{"storage/power-loss", "bench/cluster/local", "TestLongPowerLoss", sampleFlags, 40, 100, 50},
		{"storage/model", "bench/wal", "TestPacedDiskAgainstModel", sampleFlags, 30, 2000, 400},
		{"storage/values", systemTests, "TestValuesSurviveFaults", sampleFlags, 400, 1000, 1000},
		// These two tests share a shard, because each needs up to 6 GiB of memory.
		{"storage/gibibyte", systemTests, "TestGibibyte(Snapshot|CatchUp)", "-values.large -catchup.large", 1, 1, 1},

		{"measurements/random", "bench/internal/test/crosscheck", "TestMeasurements", sampleFlags, 1500, 20_000, 800},
		{"measurements/groups", "bench/internal/test/crosscheck", "TestGroupMeasurements", sampleFlags, 600, 5000, 1000},
		{"measurements/bottleneck", systemTests, "TestBottleneckByIntervention", sampleFlags, 100, 1000, 100},
		{"measurements/risk", systemTests, "TestRiskPredictsTheOutage", sampleFlags, 400, 2000, 1000},
		{"measurements/queue", systemTests, "TestQueue", "-cost.samples 4000000", 1, 1, 1},
		{"capacity", "bench/experiment/sweep", "TestLongCapacityOfDrawnSimulations", sampleFlags, 30, 200, 15},
		{"peaks", "bench/experiment/sweep", "TestLongPeaksHold", sampleFlags, 25, 200, 8},
		{"searches", "cmd/consbench", "TestLongSearchesHold", sampleFlags, 9, 100, 8},
		{"assessment", "cmd/consbench", "TestLongAssessmentsAreConsistent", sampleFlags, 200, 2000, 300},
		{"assessment/downtime", "cmd/consbench", "TestLongSlowClustersHaveNoDowntime", sampleFlags, 100, 2000, 600},
		{"assessment/limit", "cmd/consbench", "TestLongOutageLimitSeparatesStallsFromHealthyRuns", sampleFlags, 90, 2000, 240},
		{"false-passes", "bench/internal/test/falsepass", "TestLongFalsePasses", sampleFlags, 30, 400, 10},
		{"compare", "cmd/consbench", "TestLongComparisonProperties", sampleFlags, 30, 250, 10},
		{"reruns", "cmd", "TestLongRerun", sampleFlags, 5, 250, 40},
		{"placement", "bench/experiment/advise/internal/placement", "TestBestAgainstBruteForce", sampleFlags, 10, 500, 500},
	}...)
}
