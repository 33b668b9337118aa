package main

import (
	"os"
	"regexp"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// describeCluster changes to a new directory that has the file cluster.yaml.
func describeCluster(t *testing.T) {
	t.Chdir(t.TempDir())
	const text = `cluster: {like: etcd}
network: {delay: 5ms}
storage: {sync-latency: 2ms}
workload: {rate: 100/s, duration: 1s}
expect: [p50<=50ms]
`
	if err := os.WriteFile("cluster.yaml", []byte(text), 0o666); err != nil {
		t.Fatal(err)
	}
}

// meanFailover returns the mean time from a crash to the first commit, in nanoseconds.
func meanFailover(t *testing.T, flags string) float64 {
	t.Helper()
	runLine(t, 0, "elections --trials 60 -o trials.json "+flags)
	file, err := result.LoadElections("trials.json")
	if err != nil {
		t.Fatal(err)
	}
	mean, _ := values.OfSetting(&file.Settings[0], "election.first_commit.mean")
	return mean.Value
}

func TestElectionsOfACluster(t *testing.T) {
	describeCluster(t)
	const trials = "elections cluster.yaml --trials 40 "
	runLine(t, 0, trials+"--threshold election.first_commit<=2s",
		"3 servers", "blocking syncs", "heartbeat 100ms, pre-vote, check-quorum", "raft 1s-2s",
		"elections does not use workload.duration, the threshold response.p50<=50ms and workload.rate", "consbench elections cluster.yaml")
	runLine(t, 99, trials+"--threshold election.first_commit<=500ms", "The trials missed 1 of 1 threshold: raft election.first_commit")
	if err := os.WriteFile("limit.yaml", []byte("expect: [election.first_commit<=500ms]"), 0o666); err != nil {
		t.Fatal(err)
	}
	runLine(t, 99, trials+"limit.yaml", "The trials missed")
	runLine(t, 99, trials+"--threshold election.first_commit.p99<=1m", "too few trials")
	runLine(t, 2, trials+"--threshold p99<=1s", "election trials do not measure response.p99")
	runLine(t, 2, trials+"-p multipaxos --q1 3 --q2 1", "a quorum of 3 is impossible")
	runLine(t, 2, trials+"--network tcp", "cluster.like: a live run")
	runLine(t, 2, trials+"--q1 2", "only majority quorums")

	const slowDisk = "cluster.yaml --sync-latency 10ms-50ms"
	if meanFailover(t, slowDisk) == meanFailover(t, slowDisk+" --blocking-sync=false") {
		t.Error("blocking syncs had no effect")
	}
	const regions = "-p multipaxos --topology wan5"
	if meanFailover(t, regions+" --q1 4 --q2 4") <= meanFailover(t, regions) {
		t.Error("larger quorums did not delay the first commit")
	}
}

func TestBaselinesOfScenarios(t *testing.T) {
	describeCluster(t)
	runLine(t, 0, "gate --save base --seeds 1 cluster.yaml cluster.yaml+leader-crash", "Saved 2 baselines")
	file, err := result.Load("base/cluster+leader-crash.json")
	if err != nil || len(file.Expectations) != 1 || len(file.Runs[0].Faults) != 1 || file.Runs[0].Nodes != 3 {
		t.Fatalf("the baseline lacks the expectation, the fault or the cluster: %v", err)
	}
	runLine(t, 0, "gate --baseline base")
	runLine(t, 0, "report base/cluster+leader-crash.json", "consbench run cluster.yaml+leader-crash")
	runLine(t, 2, "gate --save base cluster.yaml", "add --update")
	runLine(t, 2, "gate --save other cluster.yaml ./cluster.yaml", "would both be saved as cluster.json")
}

func TestAskedMetricComesFirst(t *testing.T) {
	describeCluster(t)
	for line, want := range map[string]string{
		"sweep cluster.yaml --over nodes=3,5 --metrics messages/commit":                                                          `messages/commit was \S+ for nodes=3 and \S+ for nodes=5 \(worse`,
		"compare cluster.yaml cluster.yaml:delay=20ms --pairs 6 --fault 'delay 1ms all at 100ms for 800ms' --metrics p50@during": `response.p50@during was .* for cluster.yaml:delay=20ms \(worse`,
	} {
		runLine(t, 0, line+" -o saved.json")
		if report := runLine(t, 0, "report saved.json"); !regexp.MustCompile("^" + want).MatchString(report) {
			t.Errorf("%s does not start with %s: %s", line, want, report)
		}
	}
}
