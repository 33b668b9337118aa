//go:build long

package play_test

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
)

// TestLongSameAsRun holds what is played to what consbench run --transcript writes.
func TestLongSameAsRun(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	_, played := run(t, faulty...)
	in := config.NewInput(config.RunSettings)
	for _, s := range [][2]string{
		{"protocol", "raft,multipaxos,paxos,mencius,epaxos"}, {"clients", "2"}, {"size", "0B"}, {"delay", "5ms"}, {"jitter", "2ms"}, {"warmup", "0s"}, {"duration", "1s"}, {"fault", faulty[len(faulty)-1]},
	} {
		in.AssignFlag(s[0], s[1])
	}
	cfg, err := in.Config(protocols)
	if err != nil {
		t.Fatal(err)
	}
	var written strings.Builder
	cfg.Transcript = &written
	if _, err := bench.Run(t.Context(), cfg, protocols, nil); err != nil {
		t.Fatal(err)
	}
	if written.String() != played {
		t.Error("a run that is played has another transcript than consbench run")
	}
}

// TestLongPartOfALongRun shows a leader's crash in a run too long to be shown as a whole.
func TestLongPartOfALongRun(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	traces, _ := run(t, "--fault", "crash leader at 2s for 1s", "--duration=5s", "--around=2s")
	trace := traces[0]
	crash := trace.Faults[0].From
	first, last := trace.Steps[0], trace.Steps[len(trace.Steps)-1]
	if !trace.Cut || first.At < crash-51e6 || first.At > crash-40e6 || last.At < crash+300e6 {
		t.Errorf("cut %v, from %v to %v, and the crash is at %v", trace.Cut, first.At, last.At, crash)
	}
	if first.After == nil || len(first.After.Log) == 0 || first.Node != 1 {
		t.Errorf("it does not begin with how the replicas stand: %+v", first)
	}
}
