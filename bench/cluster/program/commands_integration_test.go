//go:build long && linux

package program_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// The probes wait for an answer of the leader. An isolated node gets that only after the healing.
func TestIntegrationCommandHasTheLinksOfItsNode(t *testing.T) {
	t.Parallel()
	self, err := filepath.Abs(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	probe := config.Quote(self) + " probe "
	commands := "commands:\n  advertised: >\n    " + probe + "{leader.peer.advertised}\n  direct: >\n    " + probe + "{leader.peer}"
	r := runServers(t, describePrimary(t, "", "commands:", commands), "CORRECT", "nodes=2", "duration=3s", "read-ratio=0%",
		"fault=isolate node 2 at 0s for 1500ms; run advertised on node 2 at 200ms; run direct on node 2 at 200ms")
	for _, o := range r.Operations {
		if o.Status == result.OperationFailed || o.Command == "advertised" && *o.Until < *r.Faults[0].Until {
			t.Errorf("%s is %s at %d ns, and the isolation ended at %d ns: %s", o.Name(), o.Status, *o.Until, *r.Faults[0].Until, o.Reason)
		}
	}
	wantText(t, r.Warnings, "the command direct on n2 names the port peer of n1")
}

// The primary stays down in the measured period, and the command that should promote the standby only prints an error.
func TestIntegrationCommandWithoutEffect(t *testing.T) {
	t.Parallel()
	const commands = "quorum: none\ncommands:\n  typo: echo connected; echo ERR syntax >&2\n  follow: echo {leader.name}"
	// At its restart, the old primary lets the standby take over, so that the run need not wait for its final proof.
	const restart = "restart: rm {dir}/leads; touch {standby}/leads; SERVER"
	servers := describePrimary(t, "", "commands:", commands, "restart: SERVER", restart,
		"lists: {", `lists: {standby: {each: "{dir}", of: others}, `)
	r := runServers(t, servers, "CORRECT", "nodes=2", "duration=2s",
		"fault=crash leader at 0s for 1999ms; run follow on node 2 at 200ms; run typo on node 2 at 400ms")
	follow, typo := r.Operations[0], r.Operations[1]
	wantText(t, follow.Reason, "no node led")
	wantText(t, typo.Output, "connected", "ERR syntax")
	wantText(t, r.Warnings, "the last line of its output was: ERR syntax")
	if !opensWith(r, result.WarnCommandOutput) || r.QuorumRule != result.QuorumNone {
		t.Errorf("the quorum is %q, and the warnings are %q", r.QuorumRule, r.Warnings)
	}
}
