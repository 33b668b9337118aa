package collect

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// generator is what the load generator of a worker has seen; the ledger is its own.
func (r *Run) generator(worker int, record *client.Record, l *client.Ledger) result.Generator {
	g := r.generators[worker]
	r.late = append(r.late, r.lateness("load generator "+g.Address, l.Lateness, l.Response.Answered))
	return result.Generator{
		Address: g.Address, Machine: g.Machine, Clients: record.Clients, Offered: l.Issued, Acknowledged: l.Acknowledged,
		Response: ranked(l.Response, r.unfinished.any()), Clock: int64(record.Unsure), Busy: g.Busy,
	}
}

// pauseTolerance is the share by which late timers may lengthen the mean pause of --think-time without a warning.
const pauseTolerance = 0.1

// lateness returns a warning if the named load generator did not keep its schedule, and otherwise "".
func (r *Run) lateness(who string, late, response *measure.Histogram) string {
	if pause := smr.Time(r.Config.MeanPause()); pause > 0 {
		tolerated := float64(pauseTolerance * float64(pause))
		if r.Config.OnlySeparatesClients() { // No timer is that precise, and the length of such a pause is not the point.
			tolerated += float64(pauseTolerance * response.Mean())
		}
		if late.Mean() <= tolerated {
			return ""
		}
		return fmt.Sprintf("%s could not keep --think-time: its pauses took %v on average instead of %v, "+
			"so the clients sent less often", who, rounded(pause+smr.Time(late.Mean())), rounded(pause))
	}
	p99, _ := late.Quantile(.99)
	if time.Duration(p99) <= lateAfter {
		return ""
	}
	return fmt.Sprintf("%s sent commands late by %v at p99 (%v at most): response times include this delay",
		who, rounded(p99), rounded(late.Max()))
}

// largestError is by how much a clock may be off before that is worth a warning.
const largestError = smr.Time(10 * time.Millisecond)

// limits warns of load generators elsewhere that were the limit themselves, and of clocks.
func (r *Run) limits(run *result.Run) {
	run.Warn(result.WarnLoadGenerator, r.late...)
	for _, g := range r.load {
		if g.Busy > saturated {
			run.Warn(result.WarnLoadGenerator, fmt.Sprintf("load generator %s was busy %.0f%% of the time: adding a load generator may increase throughput", g.Address, 100*g.Busy))
		}
		if e := smr.Time(g.Clock); e > largestError {
			run.Warn(result.WarnClock, fmt.Sprintf("the clock of load generator %s may be off by %v: this limits the precision of outage times and of the linearizability check; response times are not affected", g.Address, rounded(e)))
		}
	}
}

// onlySendsLoad reports whether this process is nothing but the load generator of the run.
func onlySendsLoad(run *result.Run) bool {
	return !run.Covers(result.AspectProcesses) && !run.Covers(result.AspectCommits)
}

// clientCPU returns the CPU use of the load generator of an external cluster, or nil if it is unknown.
func (r *Run) clientCPU(operations uint64) *result.ClientCPU {
	if r.Wall <= 0 || r.CPU <= 0 || !measure.Resolves(measure.ProcessorTimeStep, r.CPU) {
		return nil
	}
	share, processors := r.utilization()
	c := &result.ClientCPU{Used: min(share, 1) * processors, Available: processors}
	if operations > 0 {
		c.PerOperation = float64(r.CPU) / float64(operations)
	}
	return c
}

// clientLimit returns a warning if the load generator of an external cluster was short of CPU time,
// and "" otherwise. own and others are the shares of the processors that it and other programs used.
func clientLimit(own, others, processors float64) string {
	// A client library passes each request through several goroutines, so requests already wait for
	// a processor well before all processors are busy.
	const busy, significant = 0.8, 0.1
	switch {
	case own > busy:
		return fmt.Sprintf("the load generator used %.0f%% of its %.3g processors, so it may be the limit instead of the cluster: run it on more processors", 100*min(own, 1), processors)
	case own > significant && own+others > busy:
		return fmt.Sprintf("the load generator used %.0f%% of its %.3g processors and other programs, such as local servers, used %.0f%%, so this machine may be the limit: run the load generator on a machine of its own",
			100*own, processors, 100*min(others, 1-own))
	}
	return ""
}
