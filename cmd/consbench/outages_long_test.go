//go:build long

package main

import (
	"strings"
	"testing"
)

func TestLongOneLoadHasOneFinding(t *testing.T) {
	for _, test := range []struct {
		loads                []string
		inRun, inExperiments string // in the JSON result
	}{
		{
			[]string{"--rate 2k/s -d 2s", "--phase 'steady 2k/s for 2s'", "--rate-file 'every 1s: 2000 2000'"},
			`"code": "overloaded"`, `"overload":`,
		},
		{
			[]string{"--phase 'steady 2k/s for 1s; steady 100/s for 2s'", "--rate-file 'every 1s: 2000 100 100'"},
			`"fell_behind"`, `"fell_behind"`,
		},
	} {
		for _, load := range test.loads {
			flags := " --apply-latency 1ms --warmup 0s --format json " + load
			runLine(t, 0, "run"+flags, test.inRun)
			if both := runLine(t, 0, "run -p raft,multipaxos"+flags); strings.Count(both, test.inRun) != 2 {
				t.Errorf("%s: not both protocols have the finding %s", load, test.inRun)
			}
			runLine(t, 0, "compare raft multipaxos --pairs 1"+flags, test.inExperiments)
			runLine(t, 0, "sweep --over size=64B,256B --repeat 1"+flags, test.inExperiments)
		}
	}
}
