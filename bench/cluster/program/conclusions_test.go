//go:build unix

package program_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// wantOpening requires that a report of r begins with a text. settings are those that decide its findings.
func wantOpening(t *testing.T, r *result.Run, want string, settings ...string) {
	t.Helper()
	c, _ := config.NewInput(config.RunSettings).With("rate", "100/s", "duration", "1s").With(settings...).Resolve()
	findings := finding.Assess(&c, r)
	if len(findings) == 0 || findings[0].Stored || !findings[0].Serious() || !strings.Contains(findings[0].Text(), want) {
		t.Errorf("the findings are %+v, want %q first", findings, want)
	}
	if slices.ContainsFunc(findings, func(f finding.Finding) bool { return f.Code == result.FindingOverloaded }) {
		t.Error("the run is called overloaded")
	}
}

func TestErrorsAreNotOverload(t *testing.T) {
	r := simulateStore(t, "+status fails", "CORRECT", "nodes=1", "arrival=constant", "read-ratio=0%")
	wantOpening(t, r, "50 of 100 commands failed with errors")
	if c := simulateStore(t, "+status refuses-write", "CORRECT", "nodes=1").Commands; c.Errors != 0 || c.Retried == 0 {
		t.Errorf("%+v, want no error for a command that succeeds later", c)
	}
}

func TestStatusWithoutTerm(t *testing.T) {
	r := simulateStore(t, "+status termless hands-over", "CORRECT", "read-ratio=0%", "fault=pause leader at 800ms for 1ms")
	if got := r.Faults[0].Nodes; !slices.Equal(got, []uint32{3}) || r.Commands.Acknowledged != r.Commands.Offered {
		t.Errorf("the fault hit %v, want the later leader n3; commands: %+v", got, r.Commands)
	}
	wantText(t, r.Verdict.Omissions, "do not report each of their terms")
}

func TestUnreplicatedWrites(t *testing.T) {
	wantOpening(t, simulateStore(t, "+status", "CORRECT"), "in less than the shortest round trip between two nodes (2ms)")
	wantOpening(t, simulateStore(t, "+status forsaken", "CORRECT"), "no bytes passed between the 3 nodes")
	if r := simulateStore(t, "+status", "CORRECT", "nodes=1"); r.Warned(result.WarnUnreplicated) {
		t.Error("a single node got the warning")
	}
	for _, links := range []string{"jitter=0s", "jitter=900us", "topology=a b 2ms; a c 40ms; b c 40ms"} {
		r, err := run(node("+simulation +status"), "network=sim", "rate=500/s", links)
		if err != nil || r.Warned(result.WarnUnreplicated) {
			t.Errorf("%s: a cluster that waits for a follower gave the error %v or the warning", links, err)
		}
	}
}

func TestGuessedLeader(t *testing.T) {
	const pause = " at 500ms for 1ms"
	for _, fault := range []string{"pause leader", "pause follower"} {
		r := simulateStore(t, "", "CORRECT", "delay=0s", "fault="+fault+pause)
		wantOpening(t, r, "the leader was only a guess", "fault", fault+pause)
	}
	if r := simulateStore(t, "", "CORRECT", "fault=pause node 2"+pause); r.Warned(result.WarnGuessedLeader) {
		t.Error("a fault that names its node counts as a guess")
	}
	if r := simulate(t, "", "CORRECT", "fault=pause leader at 250ms for 1ms"); r.Warned(result.WarnGuessedLeader) {
		t.Error("a leader that the traffic shows counts as a guess")
	}
}
