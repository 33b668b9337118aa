package main

import (
	"fmt"
	"math"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/topology"
)

const (
	modelTolerance = 0.05 // the largest relative difference between the core and the model
	modelSeeds     = 5
)

// modelCases returns the cases in which the core must agree with the model.
func modelCases() (cases []menciusModel) {
	wan5 := topology.Builtin(topology.WAN5).RTT
	for _, outOfOrder := range []bool{false, true} {
		cases = append(cases,
			menciusModel{roundTrips: wan5, rate: 100, duration: 60 * time.Second, outOfOrder: outOfOrder},
			menciusModel{roundTrips: wan5, rate: 1000, duration: 10 * time.Second, outOfOrder: outOfOrder})
	}
	return cases
}

func (m menciusModel) name() string {
	if m.outOfOrder {
		return fmt.Sprintf("out of order, %g/s", m.rate)
	}
	return fmt.Sprintf("in order, %g/s", m.rate)
}

// cell summarizes the mean response time of the model over the seeds.
func (m menciusModel) cell() cell {
	var means []float64
	for seed := range uint64(modelSeeds) {
		means = append(means, float64(m.meanResponse(seed+1)))
	}
	return cell{Summary: stat.Summarize(means)}
}

// checkAgreement compares two mean response times in nanoseconds.
func checkAgreement(core, model float64) error {
	if math.Abs(core/model-1) <= modelTolerance {
		return nil
	}
	return fmt.Errorf("the mean of Mencius is %v, which is not within %g%% of the model's %v", time.Duration(core), 100*modelTolerance, time.Duration(model))
}

// againstModel compares the core of Mencius with the model of its paper.
func againstModel(l *lab) *study {
	s := &study{
		title: "Mencius against a model of its paper",
		method: "[The model](../tools/protocols/model.go) follows Rules 1 and 2, Optimizations 1 and 2, Accelerator 1 and section 5 of the paper, with its α = 20 and τ = 50 ms. " +
			"It shares no code with the core or the simulator. The runs use wan5 without conflicts or faults, and a test requires the means to agree within 5%.\n\n" +
			"Where the paper leaves a choice, the model assumes the following:\n\n" +
			"- Arrivals are a Poisson process with equal shares in all regions, and each command has its own slot.\n" +
			"- Servers take turns in the order of the topology's regions, and accept their own suggestions at once.\n" +
			"- A message takes half of the round trip, also between a client and its local server. Processing takes no time.\n" +
			"- A LEARN carries no skips, and an ACCEPT carries only those below the accepted slot.\n" +
			"- α and τ apply to each peer separately, and τ starts at the oldest deferred skip.\n" +
			"- With out-of-order commit, an earlier slot still blocks until its suggestion or skip arrives.",
		notes: "Mean response time, as the median and range of five seeds:\n\n| commit and load | model | consbench | difference |\n|---|---:|---:|---:|\n",
	}
	for _, m := range modelCases() {
		flags := fmt.Sprintf("--rate %g/s -d %v --warmup %v --conflicts 0%% --out-of-order=%t --repeat %d", m.rate, m.duration, modelWarmup, m.outOfOrder, modelSeeds)
		core := l.latency("response.mean", l.inTopology("mencius", topology.WAN5, flags))
		if l.err != nil {
			break
		}
		model := m.cell()
		l.fail(m.name(), checkAgreement(core.Median, model.Median))
		s.notes += fmt.Sprintf("| %s | %s | %s | %+.1f%% |\n", m.name(), model.text(doc.Nanoseconds), core.text(doc.Nanoseconds), 100*(core.Median/model.Median-1))
	}
	return s
}
