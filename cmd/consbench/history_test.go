package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/consbench/consbench/cmd"
)

// TestDiffElections checks that history diff compares the settings that two election results share.
func TestDiffElections(t *testing.T) {
	t.Chdir(t.TempDir())
	call := func(status int, args ...string) (string, string) {
		t.Helper()
		var out, errs bytes.Buffer
		if got := cmd.Main(protocols(), args, &out, &errs); got != status {
			t.Fatalf("consbench %q: status %d, want %d\n%s", args, got, status, &errs)
		}
		return out.String(), errs.String()
	}
	trials := func(name string, more ...string) {
		t.Helper()
		call(0, append([]string{"elections", "--trials", "60", "--quiet", "-o", name + ".json"}, more...)...)
	}
	trials("a", "-p", "raft,multipaxos")
	trials("b", "-p", "raft", "--heartbeat", "20ms")
	trials("c", "-p", "multipaxos")
	out, _ := call(0, "history", "diff", "--store", ".", "a", "b")
	for _, want := range []string{"elections raft multipaxos, settings: 2", "DIFFERENT   --heartbeat 50ms vs 20ms", "election.detected"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
	if want := "multipaxos was not compared, because B has no such runs."; !strings.HasPrefix(out, want) {
		t.Errorf("the report does not start with %q:\n%s", want, out)
	}
	if strings.Contains(out, "LOAD") {
		t.Errorf("election trials have no load:\n%s", out)
	}
	if _, text := call(1, "history", "diff", "--store", ".", "b", "c"); !strings.Contains(text, "have no setting in common") {
		t.Errorf("other protocols: %s", text)
	}
}

func TestDiffNamesWhatItLeavesOut(t *testing.T) {
	t.Chdir(t.TempDir())
	prints(t, 0, "run -p raft,multipaxos -o both.json"+briefLoad)
	prints(t, 0, "run -p multipaxos -o one.json"+briefLoad)
	prints(t, 0, "history diff both.json one.json", `\Araft was not compared, because B has no such runs\.`)
	prints(t, 0, "history diff one.json both.json --format json", `"raft was not compared, because A has no such runs\."`)

	const sweep = "sweep --repeat 1" + briefLoad
	prints(t, 0, sweep+" --over nodes=1,3 -p raft,multipaxos -o wide.json")
	prints(t, 0, sweep+" --over nodes=1,2 -p multipaxos -o narrow.json")
	runLine(t, 0, "history diff wide.json narrow.json", "raft, multipaxos at nodes 3 and multipaxos at nodes 2 were not compared")
}
