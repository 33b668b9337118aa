package remote

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/observe/activity"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// handleReport records a report from m.
func (r *Cluster) handleReport(m *member, rep *report) {
	m.mu.Lock()
	m.view, m.now, m.spent = rep.view(), rep.Totals, rep.Usage
	m.view.Received += m.received
	m.acks = rep.acks
	if rep.Still.For > m.still.For {
		m.still = rep.Still
	}
	err := errors.Join(m.recordGroups(rep), rep.merge(m.recorded))
	m.mu.Unlock()
	if err != nil {
		r.Failed(m.id, err)
	}
	for _, mark := range rep.marks {
		r.mark(m.id, consistency.Point{Index: mark.Index}, mark.Digest)
	}
	for _, mark := range rep.points {
		r.mark(m.id, mark.Point, mark.Digest)
	}
	for _, p := range rep.problems {
		r.Failed(m.id, errors.New(p))
	}
	for _, why := range rep.refusals {
		if r.opts.Report != nil {
			r.opts.Report(errors.New(why))
		}
	}
}

// mark compares a replica's digest with those of the others, if its point is among the sampled ones.
func (r *Cluster) mark(id smr.NodeID, at consistency.Point, digest uint64) {
	if r.Digests().WantsAt(&at) {
		r.Digests().MarkAt(id, at, digest)
	}
}

// Totals sums the counters of all replicas over all incarnations. Commits, Entries and Duplicates
// come from the replica that got furthest.
func (r *Cluster) Totals() cluster.Totals {
	r.refresh()
	r.generators.send(msgSendStatus, nil)
	t := r.furthest
	for i, s := range r.workers {
		r.driver.Do(i, func() { t.Malformed += s.malformed })
	}
	for _, g := range r.generators {
		t.Malformed += g.latest().Malformed
	}
	for _, m := range r.members {
		m.mu.Lock()
		t.Counters.Add(&m.past.Counters)
		t.Counters.Add(&m.now.Counters)
		t.Reach(m.now)
		m.mu.Unlock()
	}
	return t
}

// Stats implements [cluster.System].
func (r *Cluster) Stats() cluster.Stats { return cluster.Stats{Totals: r.Totals(), Usage: r.usage()} }

// ReadActivity implements [activity.Source]. The counts are those of the replicas' last reports.
func (r *Cluster) ReadActivity(reading *activity.Reading) {
	if reading.Hosts == nil {
		reading.Hosts = make([]activity.Counts, len(r.members))
	}
	for i, m := range r.members {
		m.mu.Lock()
		reading.Hosts[i].SetRecorded(m.recorded)
		reading.Hosts[i][activity.ProcessTime] = float64(m.before.CPU + m.spent.CPU)
		m.mu.Unlock()
	}
}

// usage returns the resources used by this process, the load generators and the replicas, as of
// their last reports.
func (r *Cluster) usage() measure.Usage {
	u := measure.ReadUsage()
	for _, g := range r.generators {
		spent := g.latest().Usage
		u.Allocs += spent.Allocs
		u.CPU += spent.CPU
	}
	for _, m := range r.members {
		m.mu.Lock()
		u.Allocs += m.before.Allocs + m.spent.Allocs
		u.CPU += m.before.CPU + m.spent.CPU
		m.mu.Unlock()
	}
	return u
}

const (
	minSamples = 50   // the number of samples needed to estimate how busy the clients were
	tooBusy    = 0.95 // the fraction of the time above which the clients may limit throughput
)

// Stop implements [cluster.System].
func (r *Cluster) Stop() *cluster.Outcome {
	r.end()
	o := &cluster.Outcome{Recorded: measure.NewSet(measure.NewPagedHistogram)}
	r.Report(o)
	if r.work.Samples >= minSamples && r.work.Share() > tooBusy {
		o.Warn(result.WarnLoadGenerator, fmt.Sprintf(
			"the clients were busy %.0f%% of the time: load generators on other machines (--load) may increase throughput", 100*r.work.Share()))
	}
	if r.work.Samples >= minSamples {
		o.Loops = append(o.Loops, cluster.Loop{Busy: r.work.Share(), Clients: true})
	}
	o.Warn(result.WarnSuspended, r.silences.list()...)
	var machines []result.Machine
	groups := make([]cluster.Group, len(r.members[0].groups))
	for _, m := range r.members {
		if m.states != nil {
			o.Names = append(o.Names, m.id.String())
		}
		for i, s := range m.states {
			groups[i].States = append(groups[i].States, s)
		}
		for i := range groups {
			groups[i].Elections = append(groups[i].Elections, &m.groups[i].events)
		}
		if m.host.addr != "" {
			machines = append(machines, m.host.machine(m.id))
		}
		o.Recorded.Merge(m.recorded)
		o.Hosts = append(o.Hosts, cluster.Host{Node: m.id, Recorded: m.recorded})
	}
	o.SetGroups(groups)
	o.AddFacts = func(run *result.Run) { run.Machines = machines }
	return o
}
