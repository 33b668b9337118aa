package main

import (
	"cmp"
	"context"
	"math"
	"math/rand/v2"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// resample runs comparisons on pairs drawn from pool in blocks of blockSize consecutive pairs. looks
// is the maximum number of looks per batch, and 0 means three.
func (e *experiment) resample(ctx context.Context, pool []Pair, blockSize, looks int, stream uint64) Counts {
	var c Counts
	rng := rand.New(rand.NewPCG(e.Settings.Seed, stream))
	for range e.Settings.Resamples {
		d := &sampler{pool: pool, rng: rng, blockSize: blockSize, metrics: e.Metrics}
		rows, err := gate.Measured(ctx, gate.Trial{
			Source: "itself", Config: e.Config, Old: d.program(0), New: d.program(1),
			Thresholds: gate.Defaults(), Pairs: e.Settings.Pairs, Looks: cmp.Or(looks, 3), Deadline: time.Now().Add(24 * time.Hour),
		})
		one := conclude(rows)
		if err != nil {
			one.Verdict = stat.Fail.String()
		}
		c.add(one)
	}
	return c
}

// sampler replays randomly drawn pairs to gate.Measured.
type sampler struct {
	pool      []Pair
	rng       *rand.Rand
	blockSize int
	metrics   []string
	calls     int
	at        int
}

func (d *sampler) program(side int) gate.Program {
	return func(_ context.Context, c bench.Config) (*result.File, error) {
		switch {
		case d.calls%(2*d.blockSize) == 0: // a block begins
			d.at = d.rng.IntN(len(d.pool))
		case d.calls%2 == 0: // a pair begins
			d.at = (d.at + 1) % len(d.pool)
		}
		d.calls++
		return played(c, d.metrics, *d.pool[d.at].side(side)), nil
	}
}

// played returns the result of a run that measured values.
func played(c bench.Config, metrics []string, values []float64) *result.File {
	r := result.Run{Protocol: c.Protocols[0], Network: c.Network, Nodes: c.Nodes, Seed: c.Seed, Verdict: result.Verdict{Correct: true}}
	for i, name := range metrics {
		ns := int64(math.Round(values[i]))
		switch name {
		case "throughput":
			r.Throughput = values[i]
		case "response.p50":
			r.Latency.Response.P50 = &ns
		case "response.p99":
			r.Latency.Response.P99 = &ns
		default:
			panic("trial: cannot replay " + name + ", which the gate checks by default")
		}
	}
	return &result.File{Runs: []result.Run{r}}
}
