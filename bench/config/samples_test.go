package config

import (
	"math"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
)

func TestCommandsForAPercentile(t *testing.T) {
	const open, forP999 = "rate=5/s ", 10_400
	const regions = open + "topology=wan5 client-regions=us-east-1=3,eu-west-1=1"
	for _, c := range []struct {
		settings, metric string
		want             float64
	}{
		{open, "p99.9", forP999},
		{open + "arrival=constant", "p99.9", 10_000},
		{open + "mix=ycsb-b", "write.p99.9", 20 * forP999},
		{open + "mix=ycsb-a arrival=constant", "read.p99.9", 2 * forP999},
		{open + "topology=wan5", "p99.9@eu-west-1", 5 * forP999},
		{regions, "p99.9@eu-west-1", 4 * forP999},
		{open, "read.p99.9", 0},
		{open, "max", 0},
		{crash, "p99.9@after", 0},
		{"", "p99.9", 0},
	} {
		cfg, _ := inputOf(c.settings).Resolve()
		m, err := measure.Find(c.metric)
		if got := cfg.CommandsFor(m); err != nil || math.Abs(got-c.want) > 0.001*c.want {
			t.Errorf("%s: %s needs %g commands, want %g (%v)", c.settings, c.metric, got, c.want, err)
		}
	}
}

func TestTheDefaultRateMustNotDecideALimit(t *testing.T) {
	for _, c := range []struct {
		settings, limit string
		isRefused       bool
	}{
		{crash, "throughput>=900/s", false},
		{crash, "throughput>=1k/s", true},
		{crash, "throughput@after>=5k/s", true},
		{crash, "throughput>=-3%", true},
		{crash, "throughput<=5k/s", false},
		{crash + "mix=ycsb-b", "write.goodput>=100/s", true},
		{"topology=wan5", "goodput>=600/s", true},
		{crash + "clients=64", "throughput>=5k/s", false},
		{crash + "rate=1k/s", "throughput>=5k/s", false},
		{"", "throughput>=5k/s", false},
	} {
		limit, err := stat.ParseThreshold(c.limit)
		if err != nil {
			t.Fatal(err)
		}
		if err := inputOf(c.settings).CheckThroughputLimit(limit); (err != nil) != c.isRefused {
			t.Errorf("%s with %s: got %v, want a refusal: %v", c.settings, c.limit, err, c.isRefused)
		}
	}
}
