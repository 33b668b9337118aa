package main

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

const overloadedRun = "--apply-latency 1ms --rate 1200/s -d 2s"

func TestInconclusiveLimitInEveryFormat(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_ACTIONS", "")
	const run = "run --quiet " + overloadedRun
	runLine(t, 99, run+" --threshold p99<=1s --threshold p50<=1ms")
	runLine(t, 4, run+" --threshold p99<=1s -o doubted.json")
	file, err := result.Load("doubted.json")
	if err != nil {
		t.Fatal(err)
	}
	if x := file.Expectations[0]; x.Met || !x.IsInconclusive() {
		t.Errorf("the stored expectation is %+v", x)
	}
	runLine(t, 0, "export --to junit doubted.json", `failures="1"`, `type="inconclusive"`)
}

func TestGateDoubtsLimitsAsRunDoes(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_ACTIONS", "")
	const run = "run --quiet " + overloadedRun
	runLine(t, 0, run+" -o plain.json")
	runLine(t, 4, run+" -o limited.json --threshold p99<=1s")
	for _, sides := range []string{"plain.json plain.json", "--baseline plain.json"} {
		runLine(t, 0, "gate --quiet "+sides+" --threshold p99<=+5%")
		runLine(t, 4, "gate --quiet "+sides+" --threshold p99<=1s --inconclusive warn")
	}
	runLine(t, 4, "gate --quiet plain.json limited.json")
	runLine(t, 4, "gate --quiet --baseline limited.json")
}

func TestScenarioNeedsAnExpectationThatApplies(t *testing.T) {
	t.Chdir(t.TempDir())
	writeScenario(t, "expect: [raft: p50<=1s]")
	const run = "run s.yaml --quiet --rate 100/s -d 1s -p "
	runLine(t, 2, run+"paxos")
	runLine(t, 0, run+"paxos --no-expect")
	runLine(t, 0, run+"paxos,raft")
}

func TestTrialsMeetALimitOnlyBeyondTheirSamplingError(t *testing.T) {
	const trials = "elections --quiet --seed 3 --threshold "
	runLine(t, 4, trials+"election.first_commit.p99<=300ms", "INCONCLUSIVE", "raise --trials") // Its true p99 is about 350ms.
	runLine(t, 0, trials+"election.first_commit.p99<=600ms")
}
