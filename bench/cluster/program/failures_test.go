//go:build unix

package program_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func wantText(t *testing.T, got any, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(fmt.Sprint(got), part) {
			t.Errorf("%q is missing from: %v", part, got)
		}
	}
}

func TestCheckFindsThatEveryWriteFails(t *testing.T) {
	p := smr.Exec(node("+simulation +timers +status '13@[1-9]'"))
	c := swarm.Draw(p, 3)
	c.Nodes, c.Rate = 3, 5
	c.Faults, c.Lasting = nil, nil
	out, err := swarm.Run(t.Context(), p, c)
	if err != nil || out.Violation == nil {
		t.Fatalf("got no violation, and the error %v", err)
	}
	wantText(t, out.Violation.Text, "no write had succeeded", "with code 13")
}

func TestMaelstromFormat(t *testing.T) {
	// Without the node whose node_id is n1, every answer depends on messages to and from n0.
	r, err := run(node("strict +status"), "maelstrom=true", "rate=100/s", "fault=crash node 2 at 0s")
	if err != nil {
		t.Fatal(err)
	}
	if !r.Verdict.Correct || r.Commands.Acknowledged != r.Commands.Offered || r.Series[0].Leader != 3 {
		t.Errorf("verdict %+v, commands %+v, leader %d", r.Verdict, r.Commands, r.Series[0].Leader)
	}
}

func TestOnlyCommonExtensionsAreUsed(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	for _, traits := range []string{"n1+status n2+status", "n2+status n3+status", "n3+timers"} {
		r := simulate(t, traits, "CORRECT", "fault=pause leader at 250ms for 10ms")
		wantText(t, r.Warnings, "only some nodes declare")
		wantText(t, r.Setup, "the leader was inferred", "their own timeouts")
		if !slices.Equal(r.Faults[0].Nodes, []uint32{2}) || r.Covers(result.AspectElections) {
			t.Errorf("%s: the fault hit %v, want n2 and no report of elections", traits, r.Faults[0].Nodes)
		}
	}
}

func TestShellCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	for name, mode := range map[string]os.FileMode{"my-node": 0o700, "plain": 0o600, "cached": 0o444} {
		if err := os.WriteFile(name, []byte("#!/bin/sh\nexit $STATUS\n"), mode); err != nil {
			t.Fatal(err)
		}
	}
	for command, want := range map[string]string{
		"STATUS=5 ./my-node":         "exit status 5",
		"cd . && STATUS=6 ./my-node": "exit status 6",
		"export STATUS=7; ./my-node": "exit status 7",
		"my-node -v":                 "write ./my-node",
		"./plain":                    "chmod +x ./plain",
		"./cached":                   "--exec '/bin/sh ./cached'",
		"./absent":                   "that it has been built",
	} {
		_, err := run(command)
		wantText(t, err, want)
	}
}
