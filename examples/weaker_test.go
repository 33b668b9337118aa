//go:build long && linux

package examples

import (
	"path/filepath"
	"testing"
)

// weakerStore makes every node of the Python example answer reads from its own state, and removes compare-and-set.
var weakerStore = bug{
	line: `if request["type"] not in ("read", "write", "cas"):`,
	replacement: `if request["type"] == "read":
            self.reply(client, request, self.execute(request))
        elif request["type"] != "write":`,
}

func TestIntegrationWeakerStore(t *testing.T) {
	const stale = "--read-mode=stale"
	node := weakerStore.plant(t)
	r := run(t, 0, node, stale, "--network=sim", "--rate=100/s", "--duration=2s", "--fault=crash leader at 500ms for 500ms")
	if r.Reads.Acknowledged == 0 || r.Writes.Acknowledged == 0 {
		t.Errorf("got the reads %+v and the writes %+v, want some of each", r.Reads, r.Writes)
	}
	out := consbench(t, 0, "compare", "raft", "exec="+node, stale, "--network=sim", "--rate=50/s", "--duration=200ms", "--pairs=1")
	wantMatches(t, out, `reads\s+of\s+(raft\s+and\s+exec|(all|both)\s)`, `50%\s+reads`)
	check := []string{"check", "--exec", node, "--seeds=2", "--shrink=false", "--save", filepath.Join(t.TempDir(), "case.json")}
	wantMatches(t, consbench(t, exitIncorrect, check...), `add\s+--read-mode\s+stale`)
	wantMatches(t, consbench(t, 0, append(check, stale)...), "compare-and-set", `linearizable\s+reads`)
	consbench(t, 0, "elections", "--exec", node, stale, "--network=inproc", "--nodes=3", "--trials=1", "--election-timeout=400ms-800ms")
}
