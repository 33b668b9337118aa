package local

import (
	"github.com/consbench/consbench/bench/internal/observe/activity"
	"github.com/consbench/consbench/bench/measure"
)

// ReadActivity implements [activity.Source]. It does not allocate in a simulation, whose allocations are compared exactly.
func (c *Cluster) ReadActivity(r *activity.Reading) {
	if r.Hosts == nil {
		r.Hosts = make([]activity.Counts, len(c.nodes))
		r.Clients = make([]activity.Counts, len(c.clients))
	}
	if live, isLive := c.driver.(liveDriver); isLive {
		c.readLiveActivity(live, r)
		return
	}
	now, end := c.driver.Now(), c.opts.Measured.To()
	for i, n := range c.nodes {
		r.Hosts[i].SetRecorded(n.recorded)
		if n.cpu != nil {
			r.Hosts[i].SetCPU(n.cpu, now, end)
		}
	}
	for i, cpu := range c.clients {
		r.Clients[i].SetCPU(cpu, now, end)
	}
}

// readLiveActivity reads each count within the event loop that owns it.
func (c *Cluster) readLiveActivity(d liveDriver, r *activity.Reading) {
	if r.Loops == nil {
		r.Loops = make([]activity.Counts, d.Loops())
	}
	for actor := range c.opts.actors() {
		c.driver.Do(actor, func() {
			loop, busy := d.LoopOf(actor)
			r.Loops[loop][measure.LoopBusy] = float64(busy)
			if actor < len(c.nodes) {
				r.Hosts[actor].SetRecorded(c.nodes[actor].recorded)
			}
		})
	}
}
