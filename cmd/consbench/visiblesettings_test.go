package main

import (
	"testing"
)

func TestExperimentsOnLiveOnlySettingsNeedANetwork(t *testing.T) {
	for _, experiment := range []string{"compare raft raft:gogc=100 --pairs 1", "sweep --over gogc=100,400 --repeat 1"} {
		runLine(t, 2, experiment+briefLoad, "add --network tcp")
		runLine(t, 0, experiment+briefLoad+" --network sim --format json", `"--network sim"`)
	}
}
