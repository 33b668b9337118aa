package service

import (
	"context"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// shortestSilence is the least time without a response from which a member counts as silent.
const shortestSilence = smr.Time(2 * memberEvery)

// WatchFault implements [hooks.Cluster]. The polls of the members run in any case.
func (c *Cluster) WatchFault(f hooks.Fault) func(hooks.Span) hooks.Effect {
	return func(s hooks.Span) hooks.Effect {
		if c.started != nil {
			c.verifySignal(f)
			return hooks.Verified
		}
		m := c.members.list()[f.Node-1]
		seen := hooks.Evidence{Worked: m.answered, Stopped: m.stopped, Silence: shortestSilence}
		if f.Kind == cluster.LinkFailure { // An isolated server may respond, but it cannot reach a quorum.
			seen.Worked = c.lastQuorum(f.Node)
		}
		return seen.Judge(f.Kind, s, c.Now())
	}
}

// verifySignal ends the run if a server that was started for it has survived a fault that is about to end.
func (c *Cluster) verifySignal(f hooks.Fault) {
	if f.Kind == cluster.ReplicaCrash && c.started.Listens(f.Node) { // An orderly restart leaves no time for a poll.
		ctx, cancel := context.WithTimeout(c.ctx, memberLimit)
		defer cancel()
		if c.opts.Service.Members(ctx)[f.Node-1].Err == nil {
			c.fail(processes.Survived(f.Node, "restart"))
		}
	}
	c.findSurvivor()
}

// findSurvivor ends the run if a server that was started for it has told its status during a crash or a pause.
func (c *Cluster) findSurvivor() {
	for f, began := range c.faults.Active {
		if c.members.list()[f.Node-1].answered > began+smr.Time(processes.SignalDelay) {
			c.fail(processes.Survived(f.Node, f.Noun()))
		}
	}
}

// lastQuorum returns when the latest request began that a member could answer only with the help of a quorum, or 0.
func (c *Cluster) lastQuorum(id smr.NodeID) (at smr.Time) {
	if !c.perEndpoint() || c.opts.Read != nil && !c.opts.Read.Linearizable {
		return 0
	}
	for i, e := range c.endpoints {
		if c.members.behind(i) == id {
			at = max(at, e.evidence().worked)
		}
	}
	return at
}

// findSilent records the members that have not responded since their faults ended.
func (c *Cluster) findSilent() {
	for i, m := range c.members.list() {
		id := smr.NodeID(i + 1)
		if at := c.faults.EndedAt(id); at != 0 && m.answered != 0 && m.answered < at && m.silent > at {
			waited := time.Duration(c.Now() - at).Round(100 * time.Millisecond)
			c.faults.NoteUnhealed(id, fmt.Sprintf("it has not responded in the %v since its fault ended: %v", waited, m.Err))
		}
	}
}

// reportFaults adds to o what is known about the effect and the end of the faults. An isolated server still responds to
// status requests, so only its health at the end can tell that it has not returned.
func (c *Cluster) reportFaults(o *cluster.Outcome) {
	for _, id := range c.reconnected {
		m := c.members.list()[id-1]
		for _, h := range c.health {
			if h.Name == m.Name && h.Worse() && m.Err == nil {
				c.faults.NoteUnhealed(id, "it has not recovered since the command of --reconnect: "+h.Problem)
			}
		}
	}
	c.faults.Report(o)
	o.Warn(result.WarnExternalCluster, o.Faults.Unhealed...)
}
