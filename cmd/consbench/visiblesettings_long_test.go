//go:build long

package main

import (
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongExperimentsOnElectionTimeoutsHaveAFailover(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	for _, experiment := range []string{
		"compare raft raft:election-timeout=1s-2s --pairs 1",
		"sweep --over election-timeout=150ms-300ms,1s-2s --repeat 1",
	} {
		for flags, crashes := range map[string]bool{
			"": true, "--fault none": false, "--metrics p50": false, "-d 1s": false, "--nodes 1": false,
		} {
			runLine(t, 0, experiment+" --rate 20/s --quiet -o saved.json "+flags)
			var saved struct{ Rerun []string }
			data, err := os.ReadFile("saved.json")
			if err != nil || json.Unmarshal(data, &saved) != nil {
				t.Fatalf("%s %s: cannot read the result: %v", experiment, flags, err)
			}
			if slices.Contains(saved.Rerun, "--fault 'crash leader at 1s'") != crashes {
				t.Errorf("%s %s: the command that repeats it is %q", experiment, flags, saved.Rerun)
			}
		}
	}
}
