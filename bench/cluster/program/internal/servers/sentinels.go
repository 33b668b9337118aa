package servers

import (
	"context"
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// With Redis Sentinel, a driver that has lost its connection asks the Sentinels where to go. The clients therefore use
// only their present node, and move only to one that both claims to lead and is named by the Sentinels.

// FindSentinels takes the Sentinels out of the endpoints of a running cluster. It loads the description itself, because
// the options of a run follow from the number of nodes, which it returns.
func FindSentinels(r *options.Running, path string) (nodes int, err error) {
	o := options.Options{Running: r}
	if err := o.LoadDescriptions(path, nil, 0); err != nil {
		return 0, err
	}
	r.Nodes, r.Sentinels, err = o.Description.FindSentinels(r.Checks, r.Endpoints)
	if f, ok := errors.AsType[*described.Failure](err); ok {
		err = fmt.Errorf("%w%s", f, (&Cluster{description: o.Description}).exchange(f))
	}
	if len(r.Nodes) == 1 { // There is nowhere to go.
		r.Sentinels = nil
	}
	return len(r.Nodes), err
}

// notNamed is the answer to a command that a driver would not have sent to its node.
var notNamed = gateway.Answer{Code: gateway.CodeUnavailable, Text: []byte("not sent, because the Sentinels have not named this node")}

// mayUse reports whether the clients may go to a node.
func (c *Running) mayUse(n *gateway.Node) bool {
	return c.options.Sentinels == nil || c.nodes[n.ID-1].isNamed
}

// bars reports whether a request must not be sent to the node.
func (n runningNode) bars(r *gateway.Request) bool {
	c := n.owner
	isStaleRead := c.ObservedStale && r.Op == command.Read
	return c.options.Sentinels != nil && r.IsFromClient() && !isStaleRead && !(n.Node == c.CurrentLeader && n.isNamed)
}

// poller adds a question to the Sentinels to the poll of a node that claims to lead, unless the clients already use it.
func (n runningNode) poller() func(context.Context) poll {
	c := n.owner
	needsNoName := c.options.Sentinels == nil || n.Node == c.CurrentLeader && n.isNamed
	return func(ctx context.Context) poll {
		p := n.askStatus(ctx)
		if p.isNamed = p.Leads && !p.failed; p.isNamed && !needsNoName {
			named, address := c.options.Sentinels.Primary(ctx)
			p.isNamed = named == n.ID
			if named == smr.None && address != "" {
				c.strayPrimary.Store(&address)
			}
		}
		return p
	}
}

// reportSentinels adds to o how the clients have found the primary.
func (c *Running) reportSentinels(o *cluster.Outcome) {
	s := c.options.Sentinels
	if s == nil {
		return
	}
	o.Setup = append(o.Setup, fmt.Sprintf("before the clients moved, they asked up to %d of the Sentinels for the primary %s",
		s.Count(), phrase.Excerpt([]byte(s.Name))))
	if address := c.strayPrimary.Load(); address != nil {
		o.Warn(result.WarnExternalCluster, "the Sentinels named the primary "+*address+", which the clients could not follow, "+
			"because it is not among the addresses")
	}
}
