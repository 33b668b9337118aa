package remote

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/netsim"
)

// groupsPerReport limits the cost of reports. A process with k times as many groups visits them for
// only one in k+1 of its periodic reports.
const groupsPerReport = 256

// report sends a report. Unless full is set, it includes the expensive parts only when they are due.
func (n *remoteNode) report(full bool) error {
	n.out.Lock() // keeps reports in order
	defer n.out.Unlock()
	n.reports++
	return n.writeReport(full || n.reports%latencyEvery == 0, full || n.reports%(1+len(n.events)/groupsPerReport) == 0)
}

// visitGroups updates the totals in r, and adds the progress of the groups that have made any. A halted
// replica adds all of them, because the run checks every group after a recovery.
func (n *remoteNode) visitGroups(r *report) {
	counters, network := n.replica.Counters(), n.port.Stats()
	r.Totals = cluster.StateTotals(n.replica.States()...)
	r.Totals.AddReplica(&counters, n.log.Stats(), &network)
	r.Totals.Malformed += n.commands.malformed
	r.Totals.Overflowed += n.commands.port.Stats().Dropped[netsim.DropFull]
	for i := range n.reported {
		g := n.replica.Groups[i]
		if p := progressOf(i, g.Status(), g.State().Index); p != n.reported[i] || n.halted {
			n.reported[i], r.groups.progress = p, append(r.groups.progress, p)
		}
	}
}

// takeEvents moves the election events of all groups to r.
func (n *remoteNode) takeEvents(r *report) {
	r.events = r.events[:0]
	for i := range n.events {
		if log := &n.events[i]; len(log.Events) > 0 {
			if n.cfg.Replica.Groups.Many() {
				r.groups.ofEvent = append(r.groups.ofEvent, slices.Repeat([]uint16{uint16(i)}, len(log.Events))...)
			}
			r.events, log.Events = append(r.events, log.Events...), log.Events[:0]
		}
	}
}

// writeReport sends a report, which includes latencies if full is set. It repeats the previous totals
// unless visit is set. The caller holds n.out.
func (n *remoteNode) writeReport(full, visit bool) error {
	r := &n.outgoing
	n.driver.Do(0, func() {
		v := n.board.View()
		if !n.cfg.Replica.Groups.Many() {
			v.Status = n.replica.Groups[0].Status() // The board has only a part of it.
		}
		r.groups = groupsPart{leads: v.Leads, ofEvent: r.groups.ofEvent[:0], progress: r.groups.progress[:0]}
		if visit {
			n.visitGroups(r)
		}
		r.Status, r.Applied, r.Chose, r.Halted = v.Status, v.Applied, v.Chose, n.halted
		r.Executed = v.Executed
		r.acks = n.board.Acks()
		if n.cfg.Replica.Operations {
			r.admin = adminStatus{v.Serving, v.Received, v.Members, v.AppliedBy}
		}
		n.takeEvents(r)
		if full {
			busy := n.driver.Busy()[0].Total
			n.recorded.Counters[measure.LoopBusy] += uint64(busy - n.busy)
			n.busy = busy
			*n.recorded, *n.spare = *n.spare, *n.recorded
			if log := n.spare.Commits; log != nil { // The log stays with the replica, because it paces its sampling.
				n.recorded.Commits, n.spare.Commits = log, log.Take()
			}
		}
	})
	n.mu.Lock()
	r.marks, n.marks = n.marks, r.marks[:0]
	r.points, n.points = n.points, r.points[:0]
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
