package cmd

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/measure/stat"
)

func TestAPercentileGetsItsSamplesBeforeTheRun(t *testing.T) {
	limit, err := stat.ParseLimit("p99.9<=10ms")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		flags    []string
		duration time.Duration
		advice   string // how the refusal ends, or "" if there is none
	}{
		{flags: nil, duration: 5 * time.Second},
		{flags: []string{"rate", "5k/s"}, duration: 5 * time.Second},
		{flags: []string{"rate", "5/s"}, duration: 2080 * time.Second},
		{flags: []string{"rate", "5/s", "groups", "1000"}, advice: "add --duration 2080s"},
		{flags: []string{"rate", "5/s", "network", "tcp"}, advice: "add --duration 2080s"},
		{flags: []string{"rate", "5/s", "duration", "10s"}, advice: "use --rate 1100/s or --duration 2080s"},
		{flags: []string{"rate", "0.1/s"}, advice: "use --rate 2100/s"},
		{flags: []string{"fault", "transfer to follower at 1s"}, advice: "use --rate 2100/s"},
		{flags: []string{"phase", "steady 1k/s for 2s"}, advice: "5.2 times as high"},
	} {
		in := &invocation{Input: config.NewInput(config.RunSettings).With(c.flags...)}
		cfg, _ := in.Resolve()
		err := in.fitPercentiles(&cfg, in.expected([]stat.Threshold{limit}))
		switch {
		case c.advice == "" && (err != nil || cfg.Duration != c.duration):
			t.Errorf("%v: got %v and %v, want %v", c.flags, cfg.Duration, err, c.duration)
		case c.advice != "" && (err == nil || !strings.HasSuffix(err.Error(), c.advice)):
			t.Errorf("%v: got %v, want the advice %q", c.flags, err, c.advice)
		}
	}
}

func TestBuiltinScenariosHaveEnoughSamples(t *testing.T) {
	for _, name := range scenario.Names() {
		in := &invocation{Input: config.NewInput(config.RunSettings), scenario: scenario.Builtin(name)}
		in.scenario.Assign(in.Input)
		cfg, _ := in.Resolve()
		if err := in.fitPercentiles(&cfg, in.scenario.Expect); err != nil {
			t.Error(err)
		}
	}
}
