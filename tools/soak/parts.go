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
}

const (
	systemTests = "bench/internal/systemtest"
	swarmTests  = "bench/experiment/swarm"

	sampleFlags     = "-sample.shard -sample.first {first} -sample.seeds {seeds}"
	smrtestFlags    = "-smrtest.first {first} -smrtest.seeds {seeds}"
	crosscheckFlags = "-crosscheck.seed {first} -crosscheck.configs {seeds}"
)

// allParts returns the parts in the order of the summary.
func allParts() []part {
	var parts []part
	for _, p := range builtin.Protocols() {
		parts = append(parts, part{"check/" + p.Name, swarmTests, "TestLongSearch/" + p.Name, sampleFlags, 100_000, 2000})
	}
	for _, backend := range []string{"sim", "live", "library", "exec", "servers"} {
		test := "TestCapabilities/" + backend + "-.*"
		parts = append(parts, part{"capabilities/" + backend, "cmd/consbench-peers", test, "-capabilities.all", 1, 1})
	}
	return append(parts, []part{
		{"flow/overload", systemTests, "TestFlowOverload", sampleFlags, 2000, 125},
		{"flow/crash", systemTests, "TestFlowOverloadWithACrash", sampleFlags, 2000, 200},
		{"flow/proposers", systemTests, "TestFlowOverloadWithCompetingProposers", sampleFlags, 2000, 400},
		{"flow/partial-order", systemTests, "TestFlowOverloadWithPartialOrder", sampleFlags, 2000, 250},
		{"flow/groups", systemTests, "TestFlowOverloadWithGroups", sampleFlags, 2000, 250},
		{"flow/group-faults", systemTests, "TestFlowOverloadWithGroupsAndFaults", sampleFlags, 2000, 100},
		{"flow/loss", systemTests, "TestFlowLoss", sampleFlags, 2000, 125},
		{"flow/tcp", systemTests, "TestLongFaultsOverTCP", sampleFlags, 2000, 250},
		{"flow/recovery", systemTests, "TestFlowRecovery", sampleFlags, 2000, 250},

		{"relations/links", systemTests, "TestRelationFasterLink", sampleFlags, 2000, 200},
		{"relations/groups", systemTests, "TestRelationGroupsLikeOne", sampleFlags, 2000, 250},
		{"relations/healing", systemTests, "TestRelationAfterHealing", sampleFlags, 2000, 100},
		{"relations/gaps", systemTests, "TestRelationGapsFollowArrivals", sampleFlags, 2000, 500},
		{"relations/burst", systemTests, "TestRelationBurstTakesItsBacklog", sampleFlags, 200, 10},
		{"relations/handover", systemTests, "TestRelationHandoverBeatsCrash", sampleFlags, 2000, 250},
		{"relations/catch-up", systemTests, "TestRelationSameCatchUp", sampleFlags, 2000, 250},

		{"slowness/no-fault", systemTests, "TestLongSlownessNoFault", sampleFlags, 2000, 400},
		{"slowness/replica", systemTests, "TestLongSlownessOneReplica", sampleFlags, 2000, 200},
		{"slowness/clients", systemTests, "TestLongSlownessClients", sampleFlags, 2000, 200},
		{"slowness/groups", systemTests, "TestLongSlownessWithGroups", sampleFlags, 2000, 500},

		{"cores/raft", "raft", "TestConformance", smrtestFlags, 5000, 625},
		{"cores/multipaxos", "paxos/internal/multi", "TestMultiConformance", smrtestFlags, 5000, 625},
		{"cores/paxos", "paxos/internal/basic", "TestBasicConformance", smrtestFlags, 5000, 625},
		{"cores/mencius", "paxos/mencius", "TestConformance", smrtestFlags, 5000, 625},
		{"cores/epaxos", "paxos/epaxos", "TestConformance", smrtestFlags, 5000, 625},

		{"operations", systemTests, "TestOperationsNeedEvidence", sampleFlags, 2000, 1000},
		{"groups/faults", systemTests, "TestGroupsSurviveFaults", sampleFlags, 1000, 250},
		{"groups/power-loss", swarmTests, "TestLongGroupsLosePower", sampleFlags, 250, 25},

		{"storage/power-loss", "bench/cluster/local", "TestLongPowerLoss", sampleFlags, 100, 50},
		{"storage/values", systemTests, "TestValuesSurviveFaults", sampleFlags, 1000, 1000},
		// These two tests share a shard, because each needs up to 6 GiB of memory.
		{"storage/gibibyte", systemTests, "TestGibibyte(Snapshot|CatchUp)", "-values.large -catchup.large", 1, 1},

		{"measurements/random", "bench/internal/crosscheck", "TestMeasurements", crosscheckFlags, 20_000, 800},
		{"measurements/groups", "bench/internal/crosscheck", "TestGroupMeasurements", sampleFlags, 5000, 1000},
		{"measurements/bottleneck", systemTests, "TestBottleneckByIntervention", sampleFlags, 1000, 100},
		{"measurements/queue", systemTests, "TestQueue", "-cost.samples 4000000", 1, 1},
		{"capacity", "bench/experiment/sweep", "TestCapacityOfDrawnSimulations", sampleFlags, 200, 15},
		{"peaks", "bench/experiment/sweep", "TestLongPeaksHold", sampleFlags, 200, 8},
		{"compare", "cmd/consbench", "TestLongComparisonProperties", sampleFlags, 250, 10},
	}...)
}
