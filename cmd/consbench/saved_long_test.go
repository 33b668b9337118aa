//go:build long

package main

import (
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongResultIsReproduced checks that a result gives the same figures again, without the files that its run read.
func TestLongResultIsReproduced(t *testing.T) {
	nightly.Only(t)
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	cost, err := os.ReadFile(stored + "cost.json")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	for _, c := range []struct{ flags, input string }{
		{"--rate 200/s -d 1s -p all -n 5 --q1 4 --q2 2 --seed 7 --repeat 2", ""},
		{"--rate 200/s -d 1s --topology input --mix workloadb", "a b 60ms\na c 20ms\nb c 70ms\n"},
		{"--rate 200/s -d 1s --size 200B=95%,50KiB=5% --bandwidth 100Mbit/s", ""},
		{"--rate-file input --size 100B-4KiB", "time,rate\n0,100\n1,333.3\n2,50\n"},
		{"--rate-file input --rate-column sum --rate-from peak -d 1.5s --rate-scale 2/3", "t,a,b\n0,9,1\n1,70,5\n2,90,4\n"},
		{"--clients 2 -d 1s --cost input --storage disk --fsync always --sync-latency 1ms-3ms", string(cost)},
	} {
		if err := os.WriteFile("input", []byte(c.input), 0o600); err != nil {
			t.Fatal(err)
		}
		succeeds(t, append(strings.Fields("run -o first.json "+c.flags), "--fault", "crash leader at 300ms for 100ms")...)
		if err := os.Remove("input"); err != nil {
			t.Fatal(err)
		}
		if text := answers(t, 0, "run first.json -o second.json"); strings.Contains(text, "another build") {
			t.Errorf("%s: %s", c.flags, text)
		}
		figures := func(path string) (all []any) {
			file, err := result.Load(path)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range file.Runs {
				all = append(all, r.Fingerprint, r.Latency, r.Commands, r.Unavailable, r.PerCommit.WireBytes)
			}
			return append(all, file.Config)
		}
		if !reflect.DeepEqual(figures("first.json"), figures("second.json")) {
			t.Errorf("%s: the second run has other figures", c.flags)
		}
		answers(t, 0, "scenario explain first.json -p raft", "first.json (--seed)")
	}
}

func TestLongCompareChangedResult(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	t.Chdir(t.TempDir())
	succeeds(t, "run", "--rate", "100/s", "-d", "1s", "--fault", "crash leader at 200ms", "-o", "theirs.json")
	const again = "The settings of theirs.json were run again"

	text := answers(t, 0, "compare theirs.json raft:nodes=5 --quiet -o dropped.json",
		"They are not ranked.", "consbench compare theirs.json theirs.json:nodes=5")
	if !strings.HasPrefix(text, "theirs.json ran with --fault 'crash leader at 200ms', but raft:nodes=5 did not.") {
		t.Errorf("the report does not start with the fault:\n%s", text)
	}
	answers(t, 0, "report dropped.json", text)
	answers(t, 0, "compare multipaxos theirs.json", "consbench compare theirs.json:protocol=multipaxos theirs.json")

	answers(t, 0, "compare theirs.json theirs.json:nodes=5 --pairs 6", again, "30 seeds", "election.unavailable")
	answers(t, 0, "compare theirs.json theirs.json:protocol=multipaxos --fault none --pairs 1", again, "--fault none")
	answers(t, 0, "compare raft epaxos --scenarios theirs.json --pairs 1", "theirs.json downtime")
	if text := answers(t, 0, "compare theirs.json theirs.json:raft"); strings.Contains(text, again) {
		t.Errorf("plain files must be compared as saved:\n%s", text)
	}
	answers(t, 2, "compare theirs.json theirs.json:paxos", "write theirs.json:protocol=paxos")
}
