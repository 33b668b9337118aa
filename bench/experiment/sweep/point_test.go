package sweep

import (
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// An outage that a minority of the seeds have must show in the figure of a point.
func TestAverageIncludesRareOutages(t *testing.T) {
	p := &result.SweepPoint{Values: map[string]result.Middle{}}
	for _, outage := range []float64{2, 2, 200, 2, 294} {
		sample := result.Sample{Status: result.Good, Values: map[string]float64{"unavailable": outage}}
		p.Samples = append(p.Samples, result.SweepSample{Sample: sample})
	}
	check := func(cfg bench.Config, want result.Average) {
		t.Helper()
		summarize(p, &cfg)
		if got, _ := p.Average("unavailable"); got != want {
			t.Errorf("network %s: the average is %+v, want %+v", cfg.Network, got, want)
		}
	}
	check(bench.Config{Network: bench.NetworkSim}, result.Average{Value: 100})
	p.Samples[4].AtLeast = []string{"unavailable"}
	check(bench.Config{Network: bench.NetworkSim}, result.Average{Value: 100, AtLeast: true})
	check(bench.Config{Network: bench.NetworkTCP}, result.Average{Value: 2}) // without faults, these are noise
}
