package calibrate

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/result"
)

var protocols = builtin.Protocols()

// truth is what work costs in the runs that are to be calibrated by.
var truth = cost.Model{
	Turn: 1500, Receive: 2100, ReceiveByte: .5, Send: 3300, SendByte: .3, Propose: 140, ProposeByte: .2,
	Entry: 650, Apply: 90, ApplyByte: .1, Client: 270,
}

// runs are the runs of a calibration, of a machine on which work costs what truth says:
// virtual ones, whose replicas do what a protocol's replicas do.
func runs(t *testing.T, settings []setting, protocol string) (all []measured) {
	t.Helper()
	for _, s := range settings {
		c := s.config(&Options{Network: bench.NetworkSim, Protocol: protocol, Duration: 40 * time.Millisecond, Seed: 42})
		c.Meter, c.Warmup, c.Window, c.Retain = false, 10*time.Millisecond, 1<<20, 1<<20
		c.Cost, c.CostModel, c.Cores, c.Delay, c.Jitter = "truth", &truth, 2, 20*time.Microsecond, 0
		file, err := bench.Run(context.Background(), c, protocols, nil)
		if err != nil {
			t.Fatalf("%s: %v", s, err)
		}
		r := file.Runs[0]
		all = append(all, measured{setting: s, run: r})
	}
	return changed(all, func(*result.Cost) {})
}

// changed is a copy of runs with something changed in each; their processor time is the
// sum of the turns before that.
func changed(runs []measured, change func(*result.Cost)) (all []measured) {
	for _, m := range runs {
		c := *m.run.Cost
		c.Replicas, c.Clients, c.CPU = slices.Clone(c.Replicas), slices.Clone(c.Clients), 0
		for _, w := range slices.Concat(c.Replicas, c.Clients) {
			c.CPU += w.Busy
		}
		change(&c)
		m.run.Cost = &c
		all = append(all, m)
	}
	return all
}

// noisy makes turns longer or shorter, by a share with the standard deviation noise.
func noisy(runs []measured, noise float64, seed uint64) []measured {
	rng := rand.New(rand.NewPCG(seed, 0))
	return changed(runs, func(c *result.Cost) {
		c.CPU = 0
		for _, list := range [][]result.Work{c.Replicas, c.Clients} {
			for i := range list {
				list[i].Busy = int64(float64(list[i].Busy) * (1 + noise*rng.NormFloat64()))
				c.CPU += list[i].Busy
			}
		}
	})
}

// costs compares what a model charges for the work of runs with what truth does, and
// returns the largest error, as a share.
func costs(all []measured, m *cost.Model) (worst float64) {
	for _, one := range all {
		for _, w := range one.run.Cost.Replicas {
			worst = max(worst, math.Abs(m.Cost(&w.Done)/truth.Cost(&w.Done)-1))
		}
	}
	return worst
}

// TestNoModel: what makes no model is an error that says why, not a model.
func TestNoModel(t *testing.T) {
	if testing.Short() {
		t.Skip("carries out four runs")
	}
	good := runs(t, fitted[:4], "raft")
	change := func(f func(*result.Cost)) []measured { return changed(good, f) }
	bare := good[0]
	bare.run.Cost = nil
	alike := change(func(c *result.Cost) { c.Replicas, c.Clients = []result.Work{good[0].run.Cost.Replicas[0]}, nil })
	for len(alike) < 40 {
		alike = append(alike, alike...)
	}
	for _, c := range []struct {
		says string
		is   error
		runs []measured
	}{
		{"cannot fit a model to 0 runs: cost: 0 rows for 0 terms are too few", cost.ErrTooFew, nil},
		{"cannot fit a model to 2 runs: cost: ", cost.ErrTooFew, good[:2]},
		{"are all proportional to each other", cost.ErrAlike, alike},
		{"-n 1 --size 16 --batch 1 --clients 256: cannot calibrate, because this system does not report the CPU time", nil, []measured{bare}},
		{"cannot calibrate, because this system does not report the CPU time", nil, change(func(c *result.Cost) { c.CPU = 0 })},
		{"cost: 0 rows", cost.ErrTooFew, change(func(c *result.Cost) { clear(c.Replicas); clear(c.Clients) })},
		{"which is not a valid time", nil, change(func(c *result.Cost) { c.Replicas[0].Busy = -1 })},
	} {
		model, _, err := fit(c.runs)
		if err == nil || !strings.Contains(err.Error(), c.says) || c.is != nil && !errors.Is(err, c.is) {
			t.Errorf("%d runs: %v, model %+v; want %q", len(c.runs), err, model, c.says)
		}
	}
}

// TestCheck: what cannot be calibrated is told by the name of its flag.
func TestCheck(t *testing.T) {
	for want, o := range map[string]Options{
		"":            {Network: bench.NetworkTCP, Protocol: "raft", Duration: time.Second},
		"--network: ": {Network: bench.NetworkSim, Protocol: "raft", Duration: time.Second},
		"--protocol":  {Network: bench.NetworkTCP, Protocol: "rafft", Duration: time.Second},
		"--duration":  {Network: bench.NetworkTCP, Protocol: "raft", Duration: -time.Second},
	} {
		if err := Check(o, protocols); want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%+v: %v, want %q", o, err, want)
		}
	}
}

// TestInterrupted: a calibration that is ended early makes no model.
func TestInterrupted(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the CPU time of Windows is too coarse for a calibration")
	}
	ctx, cancel := context.WithCancel(context.Background())
	done := 0
	f, err := Run(ctx, Options{Network: bench.NetworkInproc, Protocol: "raft", Duration: time.Hour, Seed: 1, Progress: func(n, of int, run string) {
		if done++; n != 0 || of != Runs() || !strings.HasPrefix(run, "inproc -n 1 ") {
			t.Errorf("run %d of %d: %s", n, of, run)
		}
		cancel()
	}}, protocols)
	if f != nil || !errors.Is(err, bench.ErrInterrupted) && !errors.Is(err, context.Canceled) || done != 1 {
		t.Errorf("%+v, %v, after %d runs", f, err, done)
	}
}
