//go:build long

package main

import (
	"testing"
)

func TestLongFailOnError(t *testing.T) {
	t.Chdir(t.TempDir())
	const flag, named = " --fail-on-error", `raft\b.*100ms.*: 1 of 1 runs`
	for _, command := range []string{
		"sweep --over delay=1ms,100ms --repeat 1 -o a.json" + briefLoad,
		"sweep --over delay=50ms..100ms --find-max max<=1s --precision 50% --repeat 1" + briefLoad,
	} {
		prints(t, 0, command)
		prints(t, 1, command+flag, named)
	}
	prints(t, 1, "compare a.json a.json", named)
	prints(t, 0, "compare a.json a.json"+flag+"=false")
	prints(t, 0, "sweep --over delay=1ms,2ms --repeat 1"+briefLoad+flag)
	prints(t, 0, "compare raft multipaxos --pairs 1"+briefLoad+flag)
}
