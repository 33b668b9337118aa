//go:build !js

package cmd

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// TestEveryProtocolByDefault checks that check and gate --against leave out no protocol of a program.
func TestEveryProtocolByDefault(t *testing.T) {
	mine := protocols[0]
	mine.Name = "mine"
	p := program{protocols: append(slices.Clone(protocols), mine)}
	isNamed := func(p smr.Protocol, name string) bool { return p.Name == name }

	check := checking{invocation: &invocation{program: p}}
	check.Input = config.NewInput(check.settings())
	if chosen, err := check.chosen(); err != nil || len(chosen) != len(p.protocols) {
		t.Errorf("check runs %d of %d protocols: %v", len(chosen), len(p.protocols), err)
	}

	k := &gating{invocation: &invocation{program: p}}
	k.Input, k.options.Against = config.NewInput(k.runSettings()), "main"
	k.nameSettings()
	if cfg, err := k.Config(p.protocols); err != nil || !slices.EqualFunc(p.protocols, cfg.Protocols, isNamed) {
		t.Errorf("the gate runs %v: %v", cfg.Protocols, err)
	}
}

// TestCheckOmitsNothingSilently checks that check names a protocol that it cannot simulate, and runs a
// seed of the others however short the time is.
func TestCheckOmitsNothingSilently(t *testing.T) {
	known := []smr.Protocol{{Name: "library", Library: func(smr.LibraryConfig) (smr.StartReplica, error) { return nil, errors.ErrUnsupported }}, raft.Protocol}
	for flags, want := range map[string]string{
		"":                          "raft: no violation in 1 seed\n",
		"--seeds 5 --first 1000001": "raft: no violation in 1 seed of 5 starting at 1,000,001 (time limit reached)\n",
	} {
		var out, errs strings.Builder
		status := Main(known, strings.Fields("check --quiet --time 1ns "+flags), &out, &errs)
		if status != exitGood || !strings.HasPrefix(out.String(), want) || !strings.HasSuffix(errs.String(), "cannot be simulated: library\n") {
			t.Errorf("%q: status %d\n%s%s", flags, status, &out, &errs)
		}
	}
}

func TestWarnExcusesOnlyNoise(t *testing.T) {
	for _, c := range []struct {
		inconclusive string
		gate         result.Gate
		want         int
	}{
		{"warn", result.Gate{Verdict: result.GateInconclusive}, exitGood},
		{"fail", result.Gate{Verdict: result.GateInconclusive}, exitInconclusive},
		{"warn", result.Gate{Verdict: result.GateInconclusive, Unmeasured: []string{"epaxos"}}, exitInconclusive},
		{"warn", result.Gate{Verdict: result.GateFail, Unmeasured: []string{"epaxos"}}, exitGate},
		{"warn", result.Gate{Verdict: result.GateBroken}, exitFailed},
	} {
		if got := (&gating{inconclusive: c.inconclusive}).status(&c.gate, 0); got != c.want {
			t.Errorf("--inconclusive %s, %s, unmeasured %v: exit %d, want %d", c.inconclusive, c.gate.Verdict, c.gate.Unmeasured, got, c.want)
		}
	}
}
