package gateway

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim"
)

// replication is the evidence that the nodes do not replicate a write before they acknowledge it. Their figures are
// then those of a single node, however many have been started.
type replication struct {
	shortestTrip smr.Time // between any two nodes
	timed, early uint64   // the acknowledged writes of the measured period, and those that took less than that trip
}

// shortestTrip returns the least time that a round trip between two nodes can take. Faults only add to it.
func shortestTrip(o *options.Options) smr.Time {
	shortest := func(from, to smr.NodeID) smr.Time {
		delay := o.Link.Delay
		if o.Links != nil {
			delay = o.Links(from, to).Delay
		}
		if delay.Shape == netsim.ShapeNormal { // It has no lower bound.
			return 0
		}
		return max(delay.Base-delay.Spread, 0)
	}
	trip := smr.Never
	for _, a := range cluster.Members(o.Nodes) {
		for _, b := range cluster.Members(int(a) - 1) {
			trip = min(trip, shortest(a, b)+shortest(b, a))
		}
	}
	return trip
}

// timeWrite is called for each write that took effect.
func (c *Gateway) timeWrite(r *Request) {
	if n := r.to; n.ledWriteAt == 0 && n.ClaimsToLead() {
		n.ledWriteAt = r.Return
	}
	if !c.Opts.Measured.Has(r.Call) {
		return
	}
	c.timed++
	// In a simulation, the times of the history can be a few nanoseconds late; see [requests.tick].
	if took := r.Return - r.Call + smr.Time(time.Microsecond); took < c.shortestTrip {
		c.early++
	}
}

// ReportReplication warns if consbench has carried the traffic of the nodes, and the writes have not waited for it.
func (c *Gateway) ReportReplication(o *cluster.Outcome, run *result.Run, carried bool) {
	if len(c.DataNodes()) == 1 || !carried || c.timed == 0 {
		return
	}
	var bytes uint64
	for _, ofKind := range run.Totals.FrameBytes {
		bytes += ofKind
	}
	switch {
	case bytes == 0:
		o.Warn(result.WarnUnreplicated, fmt.Sprintf("no bytes passed between the %d nodes while they acknowledged %s writes, "+
			"so the results may be those of a single node", len(c.Nodes), workload.Count(c.timed)))
	case c.early > 0:
		o.Warn(result.WarnUnreplicated, fmt.Sprintf("%s of %s writes were acknowledged in less than the shortest round trip "+
			"between two nodes (%s), and so before they were replicated",
			workload.Count(c.early), workload.Count(c.timed), workload.FormatDuration(time.Duration(c.shortestTrip))))
	}
}
