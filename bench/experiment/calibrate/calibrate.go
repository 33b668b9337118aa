package calibrate

import (
	"context"
	"fmt"
	"math"
	"runtime"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Options configure a calibration.
type Options struct {
	Network  string        // inproc or tcp
	Protocol string        // the protocol to measure
	Duration time.Duration // measured period of each run
	Seed     uint64
	Progress func(done, of int, run string) // may be nil
}

// setting is what distinguishes one run from another.
type setting struct{ nodes, size, batch, clients int }

func (s setting) String() string {
	return fmt.Sprintf("-n %d --size %d --batch %d --clients %d", s.nodes, s.size, s.batch, s.clients)
}

// The settings that the model is fitted to, and different ones that validate it.
var (
	fitted = []setting{
		{1, 16, 1, 256}, {1, 16, 1024, 256}, {1, 2048, 1, 256}, {1, 2048, 1024, 256},
		{3, 16, 1, 256}, {3, 16, 1024, 256}, {3, 2048, 1, 256}, {3, 2048, 1024, 256},
		{5, 16, 1, 256}, {5, 16, 1024, 256}, {5, 2048, 1, 256}, {5, 2048, 1024, 256},
		{3, 16, 1024, 2048}, {3, 256, 16, 32}, {5, 256, 16, 1024},
	}
	heldOut = []setting{{3, 256, 1024, 256}, {3, 512, 1, 512}, {5, 1024, 64, 512}, {7, 128, 1024, 256}}
)

// rounds is the number of runs per setting. Each round visits all settings, so that a temporary
// disturbance affects all of them.
const rounds = 3

// Runs returns the number of live and simulated runs in a calibration.
func Runs() int { return (rounds + 1) * (len(fitted) + len(heldOut)) }

// predicted is the measured period of a simulated run. It can be short, because simulation has no
// noise.
const predicted = 200 * time.Millisecond

// config returns the live configuration of a setting. Logs are kept short so that all memory has
// been touched before the measured period, because a page fault costs as much as the work done in
// the page.
func (s setting) config(o *Options) bench.Config {
	c := config.Defaults()
	c.Network = o.Network
	c.Protocols, c.Seed = []string{o.Protocol}, o.Seed
	c.Nodes, c.Size, c.Batch, c.Clients = s.nodes, s.size, s.batch, s.clients
	c.Duration, c.Warmup, c.Retain, c.Meter = o.Duration, 300*time.Millisecond, 2<<20, true
	return c
}

// Check validates o.
func Check(o Options, known []smr.Protocol) error {
	c := fitted[0].config(&o)
	if o.Network == bench.NetworkSim {
		return &bench.FieldError{Flag: "network", Msg: "calibration needs live runs: use tcp or inproc"}
	}
	return c.Validate(known)
}

// measured is a live run and its setting.
type measured struct {
	setting
	run result.Run
}

// throughput returns commands per second of CPU time, which other busy programs barely affect.
func (m *measured) throughput() float64 {
	return m.run.Throughput * float64(m.run.Measured) / float64(m.run.Cost.CPU)
}

// Run calibrates a model on one CPU. If ctx is canceled, it returns an error and no model.
func Run(ctx context.Context, o Options, known []smr.Protocol) (*cost.File, error) {
	if err := Check(o, known); err != nil {
		return nil, err
	}
	if step := time.Duration(measure.ProcessorTimeStep); step > time.Microsecond {
		return nil, fmt.Errorf("cannot calibrate, because this system counts CPU time in steps of %v; "+
			"calibrate on Linux or macOS", step)
	}
	about := fmt.Sprintf("%s/%s, using 1 of %d CPUs, %s", runtime.GOOS, runtime.GOARCH, runtime.GOMAXPROCS(0), runtime.Version())
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	done, disturbed := 0, 0
	runOne := func(s setting, c bench.Config) (result.Run, error) {
		if o.Progress != nil {
			o.Progress(done, Runs(), c.Network+" "+s.String())
		}
		done++
		return execute(ctx, s, c, known)
	}
	var basis, others []measured
	for range rounds {
		for i, s := range slices.Concat(fitted, heldOut) {
			r, err := runOne(s, s.config(&o))
			if err != nil {
				return nil, err
			}
			if bench.Disturbed(&r) {
				disturbed++
			}
			if i < len(fitted) {
				basis = append(basis, measured{s, r})
			} else {
				others = append(others, measured{s, r})
			}
		}
	}
	if disturbed > 0 {
		about += fmt.Sprintf("; other programs were busy during %d of %d runs", disturbed, len(basis)+len(others))
	}
	file := &cost.File{Schema: cost.Schema, About: about, Network: o.Network, Protocol: o.Protocol}
	model, stderr, err := fit(basis)
	if err != nil {
		return nil, err
	}
	file.Model, file.Errors = model, &stderr
	predict := func(settings []setting, live []measured) (out []cost.Comparison, err error) {
		for i, s := range settings {
			r, err := runOne(s, simulated(s.config(&o), &model))
			if err != nil {
				return nil, err
			}
			var have []float64
			for ; i < len(live); i += len(settings) {
				have = append(have, live[i].throughput())
			}
			out = append(out, cost.Comparison{Run: s.String(), Throughput: [2]float64{stat.Summarize(have).Median, r.Throughput}})
		}
		return out, nil
	}
	if file.Fitted, err = predict(fitted, basis); err != nil {
		return nil, err
	}
	file.Held, err = predict(heldOut, others)
	return file, err
}

// simulated returns the configuration that predicts the live run c with a model.
func simulated(c bench.Config, model *cost.Model) bench.Config {
	c.Network, c.Meter, c.Duration, c.Delay, c.Jitter = bench.NetworkSim, false, predicted, 0, 0
	c.Cost, c.CostModel, c.Cores = "calibrated", model, 1
	return c
}

// execute performs one run. A run that is not valid or has no throughput is an error.
func execute(ctx context.Context, s setting, c bench.Config, known []smr.Protocol) (result.Run, error) {
	file, err := bench.Run(ctx, c, known, nil)
	if err != nil {
		return result.Run{}, fmt.Errorf("%s: %w", s, err)
	}
	r := file.Runs[0]
	if err := r.Err(); err != nil {
		return r, fmt.Errorf("%s: cannot calibrate: %w", s, err)
	}
	if r.Commands.Acknowledged == 0 {
		return r, fmt.Errorf("%s: cannot calibrate from a run that acknowledged no commands", s)
	}
	return r, nil
}

// fit fits a model to live runs.
func fit(runs []measured) (model, stderr cost.Model, err error) {
	var rows []cost.Row
	for _, m := range runs {
		c := m.run.Cost
		if c == nil || c.CPU <= 0 {
			return model, stderr, fmt.Errorf("%s: cannot calibrate, because this system does not report the CPU time of a process", m)
		}
		for _, w := range c.Replicas {
			rows = append(rows, cost.Row{Work: w.Done, Time: float64(w.Busy)})
		}
		for _, w := range c.Clients { // a client's iterations are charged to its commands
			rows = append(rows, cost.Row{Work: cost.Work{Answered: w.Done.Answered}, Time: float64(w.Busy)})
		}
	}
	if model, stderr, err = cost.Fit(rows); err != nil {
		return model, stderr, fmt.Errorf("cannot fit a model to %d runs: %w", len(runs), err)
	}
	for _, m := range []*cost.Model{&model, &stderr} {
		times := m.Times()
		for i := range times {
			times[i] = rounded(times[i])
		}
		m.SetTimes(times)
	}
	return model, stderr, model.Validate()
}

// rounded rounds to whole picoseconds, the model's resolution.
func rounded(ns float64) float64 { return math.Round(ns*1000) / 1000 }
