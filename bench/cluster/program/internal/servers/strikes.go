package servers

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

// The user's commands inject and undo the faults of a running cluster. Only the goroutine of the run calls these methods.

// Supports implements [cluster.System].
func (c *Running) Supports(kind cluster.FaultKind) bool { return c.options.Commands().Supports(kind) }

// DisconnectsNodes implements [cluster.Disconnector].
func (c *Running) DisconnectsNodes() bool { return true }

// Inject implements [cluster.System].
func (c *Running) Inject(f cluster.Fault) error { return c.faults.Inject(f) }

// Heal implements [cluster.System]. It tells the user at once if a fault cannot be ended.
func (c *Running) Heal(f cluster.Fault) error {
	err := c.faults.Heal(f)
	if _, server := c.NamesOf(f.Node); err != nil {
		c.notify(fmt.Sprintf("%s: its fault could not be ended: %v", server, err))
	}
	return err
}

// NamesOf implements [hooks.Cluster].
func (c *Running) NamesOf(id smr.NodeID) (name, description string) {
	name = c.Endpoints[id-1].Name
	return name, fmt.Sprintf("%v (%s)", id, name)
}

// FaultChanged implements [hooks.Cluster]. It tells the gateway and the watch of the end state.
func (c *Running) FaultChanged(f hooks.Fault, isActive bool) {
	if c.lifetime.Err() != nil { // The event loop has ended.
		return
	}
	c.Do(func() {
		n, change := c.nodes[f.Node-1], 1
		c.RequestMarker()
		n.Suspect()
		if !isActive {
			change = -1
			n.ExpectReturn()
		}
		if f.Kind != cluster.LinkFailure {
			n.SetFault(f.Kind, isActive)
			c.ending.FaultChanged(cluster.Fault{Kind: f.Kind, Node: n.ID}, change)
			return
		}
		for _, other := range lists.Filter(c.nodes, func(other *node) bool { return other != n }) {
			cut := cluster.Fault{Kind: f.Kind, Node: n.ID, To: other.ID, Link: cluster.LinkFault{Cut: true}}
			c.LinkFaultChanged(cut, change)
			c.ending.FaultChanged(cut, change)
		}
	})
}

const (
	// effectLimit is how long a server may take to answer a look for the effect of a fault.
	effectLimit = time.Second
	effectPause = 50 * time.Millisecond
)

// WatchFault implements [hooks.Cluster]. It asks the server once before the command, and then until it stops working.
func (c *Running) WatchFault(f hooks.Fault) func(hooks.Span) hooks.Effect {
	c.HadFault.Store(true)
	server, seen := c.nodes[f.Node-1].server, hooks.Evidence{Silence: smr.Time(effectLimit / 2)}
	ctx, stop := context.WithCancel(c.lifetime)
	look := func() {
		askedAt := c.Now()
		limited, cancel := context.WithTimeout(ctx, effectLimit)
		defer cancel()
		isAffected := !server.Responds(limited) || f.Kind == cluster.LinkFailure && c.seemsIsolated(limited, server)
		switch {
		case ctx.Err() != nil:
		case !isAffected:
			seen.Worked = askedAt
		case seen.Worked != 0:
			seen.Stopped = c.Now()
		}
	}
	look()
	var watching sync.WaitGroup
	watching.Go(func() {
		for seen.Stopped == 0 && async.Sleep(ctx, effectPause) {
			look()
		}
	})
	return func(s hooks.Span) hooks.Effect {
		stop()
		watching.Wait()
		if f.Kind == cluster.LinkFailure { // An isolated server may answer in any case.
			seen.Worked = 0
		}
		return seen.Judge(f.Kind, s, c.Now())
	}
}

// seemsIsolated reports whether a server that still responds has left the cluster, or competes with another leader.
func (c *Running) seemsIsolated(ctx context.Context, server *described.Server) bool {
	seen := server.Look(ctx, c.expectedVoters())
	otherLeads := func(other *node) bool {
		status, _ := other.server.Status(ctx)
		return status.Leads && other.server != server
	}
	return seen.Outside != "" || seen.Leads && slices.ContainsFunc(c.nodes, otherLeads)
}

// reportFaults adds to o what is known about the effect and the end of the faults. o must have its end state.
func (c *Running) reportFaults(o *cluster.Outcome) {
	if o.EndState != nil && !o.EndState.Early {
		for _, n := range o.EndState.Nodes {
			if id := smr.NodeID(n.Node); n.State == result.NodeSilent && c.faults.EndedAt(id) != 0 {
				c.faults.NoteUnhealed(id, "it has not responded since its fault ended")
			}
		}
	}
	c.faults.Report(o)
}
