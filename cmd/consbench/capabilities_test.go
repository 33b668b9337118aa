package main

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/cmd"
)

const lightRun = " --rate 200/s --warmup 0s -d 200ms"

// quietOutput runs a command that must end with a status. It returns all output with single spaces between the words.
func quietOutput(t *testing.T, status int, command string) string {
	t.Helper()
	var out bytes.Buffer
	if got := cmd.Main(builtin.Protocols(), strings.Fields(command+" --quiet"), &out, &out); got != status {
		t.Fatalf("%s: status %d, want %d\n%s", command, got, status, &out)
	}
	return strings.Join(strings.Fields(out.String()), " ")
}

func wantInOutput(t *testing.T, status int, command string, texts ...string) {
	t.Helper()
	out := quietOutput(t, status, command)
	for _, text := range texts {
		if !strings.Contains(out, text) {
			t.Errorf("%s: the output lacks %q:\n%s", command, text, out)
		}
	}
}

func TestSettingsWithoutEffectWarn(t *testing.T) {
	t.Chdir(t.TempDir())
	wantInOutput(t, 0, "run -p epaxos --pre-vote --sleep --loops 2 --group-log separate -o a.json"+lightRun,
		"--pre-vote has no effect on epaxos", "--sleep has no effect", "--loops has no effect", "--group-log has no effect")
	wantInOutput(t, 0, "compare a.json a.json --pairs 50 --batch 1", "--pairs has no effect", "--batch has no effect")
	for _, command := range []string{"run -p epaxos", "sweep --over groups=1,2 --sleep --repeat 1"} {
		if out := quietOutput(t, 0, command+lightRun); strings.Contains(out, "has no effect") {
			t.Errorf("%s warns:\n%s", command, out)
		}
	}
}

func TestOptionsApplyToTheProtocolsThatHaveThem(t *testing.T) {
	t.Chdir(t.TempDir())
	const options = " --out-of-order --q1 3 --q2 1"
	wantInOutput(t, 0, "run -p raft,multipaxos,mencius -o all.json"+options+lightRun,
		"--out-of-order in mencius", "--q1 3 in multipaxos", "--q1 has no effect on raft")
	latencies := func(path string) (histograms []string) {
		file, err := result.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range file.Runs {
			histograms = append(histograms, r.Latency.Response.HDR)
		}
		return histograms
	}
	var alone []string
	for _, own := range []string{"raft", "multipaxos --q1 3 --q2 1", "mencius --out-of-order"} {
		path := strings.Fields(own)[0] + ".json"
		quietOutput(t, 0, "run -o "+path+" -p "+own+lightRun)
		alone = append(alone, latencies(path)...)
	}
	if !slices.Equal(latencies("all.json"), alone) {
		t.Error("the protocols have other latencies together than each has alone with its own options")
	}
	quietOutput(t, 0, "gate --baseline all.json")
	if out := quietOutput(t, 0, "compare all.json:raft raft.json -v"); strings.Contains(out, "out-of-order") {
		t.Errorf("the saved run of raft is shown with an option of mencius:\n%s", out)
	}
}

func TestExperimentsApplyOptionsPerProtocol(t *testing.T) {
	const warning = "--out-of-order has no effect on raft"
	wantInOutput(t, 0, "compare raft mencius --pairs 1 --out-of-order"+lightRun, warning)
	wantInOutput(t, 0, "sweep -p raft,mencius --over batch=1,2 --repeat 1 --out-of-order"+lightRun, warning)
	for _, command := range []string{"compare raft:out-of-order mencius", "compare raft paxos --out-of-order"} {
		wantInOutput(t, 2, command, "raft has no out-of-order commit")
	}
	wantInOutput(t, 2, "advise -p raft,multipaxos --q1 3", "raft supports only majority quorums")
}

func TestNoLimitPassesOnAMetricThatIsNotModelled(t *testing.T) {
	t.Chdir(t.TempDir())
	const scenario = "storage: {kind: disk}\nfaults: [crash follower at 50ms for 50ms]\nexpect: [recovery<=1ns]\n"
	if err := os.WriteFile("restart.yaml", []byte(scenario), 0o600); err != nil {
		t.Fatal(err)
	}
	wantInOutput(t, 99, "run restart.yaml -o a.json"+lightRun, "not measured")
	for _, command := range []string{"run --threshold", "gate --baseline a.json --threshold", "sweep --find-max", "sweep --over delay=1ms..2ms --find-min"} {
		wantInOutput(t, 2, command+" recovery<=1ns", "a simulation does not model")
	}
}
