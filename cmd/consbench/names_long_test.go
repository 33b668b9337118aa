//go:build long

package main

import (
	"testing"
)

// The names of configurations reach the exports of every command's results.
func TestLongConfigurationNamesInExports(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	t.Chdir(t.TempDir())
	prints(t, 0, "run --quiet -d 1s --batch 8 -o r.json")
	prints(t, 0, "gate --baseline r.json -o g.json")
	prints(t, 0, "export --to junit r.json g.json", `classname="raft/3/sim batch=8/duration=1s seed 42 rep 1"`, `classname="r: raft/3/sim batch=8/duration=1s"`)

	const elections = "elections/protocol=raft/nodes=5/timeout=150ms-300ms"
	const trials = "elections --quiet --trials 30 -n 5 --delay 1ms --heartbeat 75ms --pre-vote=false --check-quorum=false"
	prints(t, 0, trials+" -o a.json")
	prints(t, 0, trials+" --down 1 -o b.json")
	prints(t, 0, "export --to gobench a.json b.json", elections+`(-\d+)?\t`, elections+`/down=1(-\d+)?\t`)
	prints(t, 0, "gate --baseline b.json -o ge.json")
	prints(t, 0, "export --to jsonl ge.json", `"name":"`+elections+`/down=1"`)
	prints(t, 0, "compare --quiet a.json b.json -o c.json")
	prints(t, 0, "export --to csv c.json", ","+elections+","+elections+`/down=1\r$`)

	prints(t, 0, "sweep --quiet -d 1s --over nodes=3,5 -o s.json")
	prints(t, 0, "export --to csv s.json", `,protocol=raft/network=sim/nodes=3/duration=1s,`, `,protocol=raft/network=sim/nodes=5/duration=1s,`)
}
