package onerun

import (
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
)

func sidesWith(now config.Config, figures map[string][2]float64) Sides {
	return Sides{
		Configs: [2]*config.Config{{}, &now},
		Mean:    func(side int, metric string) float64 { return figures[metric][side] },
	}
}

func TestDecide(t *testing.T) {
	for name, test := range map[string]struct {
		config   config.Config
		commands [2]float64
		want     bool
	}{
		"steady":       {config.Config{}, [2]float64{5000, 5000}, true},
		"much slower":  {config.Config{}, [2]float64{5000, 500}, true},
		"few commands": {config.Config{}, [2]float64{1999, 1999}, false},
		"a fault":      {config.Config{Faults: []string{"crash leader at 1s"}}, [2]float64{5000, 5000}, false},
		"loss":         {config.Config{Loss: 0.01}, [2]float64{5000, 5000}, false},
		"a cold start": {config.Config{Cold: true}, [2]float64{5000, 5000}, false},
	} {
		if got := sidesWith(test.config, map[string][2]float64{"acknowledged": test.commands}).Decide(); got != test.want {
			t.Errorf("%s: got %v, want %v", name, got, test.want)
		}
	}
}

func TestDiffer(t *testing.T) {
	sides := sidesWith(config.Config{}, map[string][2]float64{
		"acknowledged": {5000, 5000}, "throughput": {1000, 960},
		"response.p50": {1, 2}, "response.mean": {1, 2}, "response.max": {1, 9},
		"commit.p50": {1, 2}, "commit.mean": {1.5, 1.51},
	})
	for metric, want := range map[string]bool{
		"response.p50": true,
		"throughput":   false, // Random arrivals vary as much.
		"response.max": false,
		"commit.p50":   false, // It has moved to another cluster of latencies.
	} {
		if got := sides.Differ(measure.Lookup(metric)); got != want {
			t.Errorf("%s: got %v, want %v", metric, got, want)
		}
	}
}
