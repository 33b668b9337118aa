package main

import (
	"errors"
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/topology"
	"github.com/consbench/consbench/paxos/mencius"
)

// The core runs in this process, so that a change to it invalidates a cached result of the test.
func TestMenciusAgreesWithTheModel(t *testing.T) {
	known := []smr.Protocol{mencius.Protocol}
	for _, m := range modelCases() {
		in := config.NewInput(config.RunSettings)
		for name, value := range map[string]any{
			"protocol": "mencius", "topology": topology.WAN5, "conflicts": "0%", "out-of-order": m.outOfOrder,
			"rate": fmt.Sprint(m.rate, "/s"), "duration": m.duration, "warmup": modelWarmup,
		} {
			in.AssignFlag(name, fmt.Sprint(value))
		}
		cfg, err := in.Config(known)
		if err != nil {
			t.Fatal(err)
		}
		file, err := bench.Run(t.Context(), cfg, known, nil)
		if err != nil {
			t.Fatal(err)
		}
		l, run := newLab(nil), &file.Runs[0]
		core := l.latency("response.mean", sample{run}).Median
		if err := errors.Join(run.Err(), l.err, checkAgreement(core, float64(m.meanResponse(1)))); err != nil {
			t.Errorf("%s: %v\nreplay: %s", m.name(), err, commandLine(config.Arguments(cfg)))
		}
	}
}

func TestModelGivesKnownLatencies(t *testing.T) {
	const ms = time.Millisecond
	rare := modelOfMenciusSites(0.01, false)
	rare.duration = 10 * time.Hour
	for name, c := range map[string]struct {
		model menciusModel
		want  time.Duration
	}{
		"one round trip without concurrent requests": {rare, 100 * ms},
		"one round trip with out-of-order commit":    {modelOfMenciusSites(200, true), 100 * ms},
		"medium load in section 7.5 of the paper":    {modelOfMenciusSites(200, false), 155 * ms},
	} {
		if got := c.model.meanResponse(1); (got - c.want).Abs() > c.want/40 {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestAgreementIsWithinFivePercent(t *testing.T) {
	for core, agrees := range map[float64]bool{94: false, 96: true, 104: true, 106: false, math.NaN(): false} {
		if err := checkAgreement(core, 100); (err == nil) != agrees {
			t.Errorf("%v against 100: got error %v", core, err)
		}
	}
}
