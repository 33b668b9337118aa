package remote

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/measure"
)

// report sends a report. It includes latencies if full is set, and in every latencyEvery-th report.
func (n *remoteNode) report(full bool) error {
	n.out.Lock() // keeps reports in order
	defer n.out.Unlock()
	n.reports++
	return n.writeReport(full || n.reports%latencyEvery == 0)
}

// writeReport sends a report, which includes latencies if full is set. The caller holds n.out.
func (n *remoteNode) writeReport(full bool) error {
	r := &n.outgoing
	r.nodeStatus = nodeStatus{}
	n.driver.Do(0, func() {
		counters, network := n.replica.Counters(), n.port.Stats()
		r.Totals.AddReplica(&counters, n.log.Stats(), &network)
		r.Totals.Malformed += n.commands.malformed
		r.Totals.Reach(cluster.StateTotals(n.replica.Groups[0].State()))
		v := n.board.View()
		r.Status, r.Applied, r.Chose, r.Halted = n.replica.Groups[0].Status(), v.Applied, v.Chose, n.halted
		r.extra.executed, r.extra.acks = v.Executed, n.board.Acks()
		if n.cfg.Operations {
			r.admin = adminStatus{v.Serving, v.Received, v.Members}
		}
		r.events = append(r.events[:0], n.events[0].Events...)
		n.events[0].Events = n.events[0].Events[:0]
		if full {
			*n.recorded, *n.spare = *n.spare, *n.recorded
		}
	})
	n.mu.Lock()
	r.marks, n.marks = n.marks, r.marks[:0]
	r.extra.marks, n.points = n.points, r.extra.marks[:0]
	r.problems, n.problems = n.problems, r.problems[:0]
	r.refusals, n.refusals = n.refusals, r.refusals[:0]
	n.mu.Unlock()
	r.take(n.spare)
	if full {
		n.usage = measure.ReadUsage() // stops the world
	}
	r.Usage, r.Still, r.Refused = n.usage, n.watch.Longest(), n.network.Refused()+n.clients.Refused()
	n.buf = control.Finish(r.append(control.Begin(n.buf[:0], 0, msgReported)))
	_, err := n.w.Write(n.buf)
	return err
}
