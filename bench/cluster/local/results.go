package local

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Totals sums the counters of all replicas over all incarnations. Commits, Entries and Duplicates
// come from the replica that got furthest, even if it is down now.
func (c *Cluster) Totals() (t cluster.Totals) {
	for loop := range slices.Chunk(c.nodes, c.opts.Nodes) {
		var furthest cluster.Totals
		for _, n := range loop {
			c.driver.Do(n.actor, func() {
				network, counters := n.network, n.past
				if furthest.Reach(n.furthest); n.current != nil {
					current := n.current.Counters()
					counters.Add(&current)
					network.Add(n.port.Stats())
					furthest.Reach(cluster.StateTotals(n.current.States()...))
				}
				t.AddReplica(&counters, n.log.Stats(), &network)
			})
		}
		t.Entries += furthest.Entries
		t.Commits += furthest.Commits
		t.Duplicates += furthest.Duplicates
	}
	return t
}

// Stats implements [cluster.System].
func (c *Cluster) Stats() cluster.Stats {
	return cluster.Stats{Totals: c.Totals(), Usage: measure.ReadUsage(), CrossRegion: c.CrossRegion.Read()}
}

// Replicas implements [cluster.System].
func (c *Cluster) Replicas() []cluster.ReplicaStatus {
	all := make([]cluster.ReplicaStatus, c.opts.Nodes)
	c.ReadProgress(all)
	for i := range all {
		all[i].Acks = c.nodes[i].board.Acks()
		if !all[i].Up {
			all[i].Failed = c.nodes[i].disk.failure
		}
	}
	return all
}

// ReadProgress implements [cluster.ProgressReader].
func (c *Cluster) ReadProgress(all []cluster.ReplicaStatus) {
	for i := range all {
		all[i] = c.nodes[i].status()
	}
	for _, n := range c.nodes[c.opts.Nodes:] {
		all[n.id-1].View.Add(n.board.View())
	}
}

// Settled implements [cluster.System].
func (c *Cluster) Settled() bool { return cluster.Settled(c.Replicas(), &c.opts.Replica) }

// Stop implements [cluster.System].
func (c *Cluster) Stop() *cluster.Outcome {
	c.end()
	o := &cluster.Outcome{Recorded: measure.NewSet(measure.NewPagedHistogram)}
	for _, n := range c.nodes {
		o.Recorded.Merge(n.recorded)
		o.Hosts = append(o.Hosts, cluster.Host{Node: n.id, Recorded: n.recorded, Snapshots: n.snapshots})
		if n.cpu != nil {
			o.ReplicaWork = append(o.ReplicaWork, workOf(n.cpu))
		}
		if n.current != nil {
			n.current.Reread()
		}
	}
	events := c.Simulated()
	o.AddFacts = func(run *result.Run) { run.Totals.Events = events }
	c.Report(o)
	if network, ok := c.networks[0].(ReportingNetwork); ok {
		network.Report(o)
	}
	if d, ok := c.driver.(*driver.Polling); ok {
		c.reportPolling(d, o)
	}
	if d, ok := c.driver.(liveDriver); ok {
		o.Loops = lists.Map(d.Busy(), c.loopOf)
	}
	names, groups := c.Groups()
	o.Names = names
	o.SetGroups(groups)
	for _, cpu := range c.clients {
		o.ClientWork = append(o.ClientWork, workOf(cpu))
	}
	return o
}

// ReportingNetwork is an optional interface of a network. That of the first worker loop reports for all.
type ReportingNetwork interface {
	// Report adds the network's own measurements and warnings to o.
	Report(o *cluster.Outcome)
}

// liveDriver is a scheduler whose event loops run in real time.
type liveDriver interface {
	Measure(*measure.Period)
	Busy() []driver.Busy
	Loops() int
	LoopOf(actor int) (index int, busy smr.Time)
}

// loopOf says how busy an event loop was, and who caused at least two thirds of its work.
func (c *Cluster) loopOf(busy driver.Busy) (l cluster.Loop) {
	if period := c.opts.Measured; period.To() > period.From() {
		l.Busy = float64(busy.Total) / float64(period.To()-period.From())
	}
	var all smr.Time
	byNode := map[smr.NodeID]smr.Time{} // None stands for the clients
	for actor, t := range busy.ByActor {
		all += t
		if actor < len(c.nodes) {
			byNode[c.nodes[actor].id] += t
		} else {
			byNode[smr.None] += t
		}
	}
	for id, t := range byNode {
		if 3*t > 2*all {
			l.Node, l.Clients = id, id == smr.None
		}
	}
	return l
}

// Groups returns the names of the members that are up, and the state of every group. It reads state that
// belongs to the actors, so they must not be running.
func (c *Cluster) Groups() (names []string, groups []cluster.Group) {
	members := cluster.Membership(c.Replicas())
	groups = make([]cluster.Group, max(c.opts.Replica.Groups.Count, 1))
	for _, n := range c.nodes {
		up := n.current != nil && members.Contains(n.id)
		if up && n.loop == 0 {
			names = append(names, n.id.String())
		}
		for i := range n.events {
			g := &groups[i*len(c.networks)+n.loop]
			if g.Elections = append(g.Elections, &n.events[i]); up {
				g.States = append(g.States, n.current.Groups[i].State())
			}
		}
	}
	return names, groups
}

// Simulated returns the number of simulator events so far, or 0 in a live cluster.
func (c *Cluster) Simulated() uint64 {
	if c.sim == nil {
		return 0
	}
	return c.sim.Fired()
}

// CommitLogBytes returns the memory of the single commit latencies that the replicas of a simulation have kept.
func (c *Cluster) CommitLogBytes() (bytes int64) {
	for _, n := range c.nodes {
		bytes += n.recorded.Commits.Bytes()
	}
	return bytes
}
