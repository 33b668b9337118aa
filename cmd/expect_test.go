//go:build !js

package cmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

func TestTwoLeadersAtTheEndMissALimitUnlessTheUserAllowsThem(t *testing.T) {
	leader := result.NodeState{State: result.NodeLeads}
	run := result.Run{Protocol: "redis", EndState: &result.EndState{Nodes: []result.NodeState{leader, leader}}}
	run.Verdict.Correct = true
	run.Warn(result.WarnTwoLeaders, "n1 and n2 lead")
	file := &result.File{Runs: []result.Run{run}}

	if all := evaluate(nil, file); len(all) != 1 || !all[0].IsMissed() {
		t.Errorf("got %+v, want one missed limit", all)
	}
	twoLeaders := stat.Threshold{Metric: oneLeader.Metric, Limit: 2}
	if all := evaluate([]scenario.Expected{{Threshold: twoLeaders}}, file); len(all) != 1 || !all[0].Met {
		t.Errorf("got %+v, want only the user's limit, which is met", all)
	}
}

func TestACommandThatWouldCheckNoExpectationIsRefused(t *testing.T) {
	path := filepath.Join(t.TempDir(), "mine.yaml")
	const text = "expect:\n  - multipaxos: election.first_commit.max<=5s\n"
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, command := range []string{"run", "elections"} {
		var out strings.Builder
		status := Main(builtin.Protocols(), []string{command, path, "--protocol", "raft"}, &out, &out)
		if status != exitUsage || !strings.Contains(out.String(), "none applies to raft") {
			t.Errorf("%s: status %d\n%s", command, status, &out)
		}
	}
}
