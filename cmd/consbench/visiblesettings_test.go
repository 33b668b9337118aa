package main

import (
	"encoding/json"
	"os"
	"slices"
	"testing"
)

func TestExperimentsOnElectionTimeoutsHaveAFailover(t *testing.T) {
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

func TestExperimentsOnLiveOnlySettingsNeedANetwork(t *testing.T) {
	for _, experiment := range []string{"compare raft raft:gogc=100 --pairs 1", "sweep --over gogc=100,400 --repeat 1"} {
		runLine(t, 2, experiment+briefLoad, "add --network tcp")
		runLine(t, 0, experiment+briefLoad+" --network sim --format json", `"--network sim"`)
	}
}
