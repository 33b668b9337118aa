//go:build long

package main

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongScenariosOnACluster(t *testing.T) {
	nightly.Only(t)
	describeCluster(t)
	runLine(t, 0, "run cluster.yaml rolling-upgrade --threshold max<=200ms", "2 of 2 thresholds met")
	runLine(t, 2, "run cluster.yaml ring", "ring does not fit the cluster of cluster.yaml, because it needs --nodes 5")
	runLine(t, 0, "scenario explain cluster.yaml rolling-restarts -n 7", "crash node 7 at 13s")
	runLine(t, 0, "sweep cluster.yaml rolling-restarts --over nodes=3,7 --repeat 1", "9s to 17s per run")
	runLine(t, 0, "compare cluster.yaml cluster.yaml:nodes=5 --scenarios steady,ring --pairs 6", "NOT RUN", "needs --nodes 5")
	tail := runLine(t, 0, "compare cluster.yaml cluster.yaml:batch=1 --scenarios slow-follower --pairs 6", "the runs last 12s")
	lacks(t, tail, "few samples")
	lacks(t, runLine(t, 0, "compare cluster.yaml cluster.yaml+slow-leader-disk --pairs 6", "6s per run"), "different workloads")
	runLine(t, 2, "compare cluster.yaml epaxos --scenarios steady", "write cluster.yaml:epaxos")

	const changed = "run rolling-upgrade -p raft --rate 100/s --delay 5ms --threshold max<=200ms"
	runLine(t, 99, changed, "rolling-upgrade expects unavailable<=12ms with its own settings", "--no-expect")
	unfinished := runLine(t, 99, "run upgrade-in-turn --rate 50/s -d 5010ms", "operation.not_done")
	if strings.Contains(unfinished, "--no-expect") {
		t.Errorf("the report suggests ignoring an operation that did not finish:\n%s", unfinished)
	}
	runLine(t, 0, changed+" --no-expect", "1 of 1 threshold met")
}
