package servers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// With Redis Sentinel, a driver asks the Sentinels where to go before each new connection. So do the clients. They use only
// their present node, and move only to one that both claims to lead and is named by the Sentinels.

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
	return len(r.Nodes), err
}

// The errors of a new connection that a driver would not have opened.
var (
	errNoPrimary    = errors.New("no Sentinel names a primary")
	errOtherPrimary = errors.New("the Sentinels name another primary")
)

// askSentinels returns the node that the Sentinels name as the primary.
func (c *Running) askSentinels(ctx context.Context) (*node, error) {
	named, address := c.options.Sentinels.Primary(ctx)
	switch {
	case address == "":
		return nil, errNoPrimary
	case named == smr.None:
		c.strayPrimary.Store(&address)
		return nil, errOtherPrimary
	}
	return c.nodes[named-1], nil
}

// lookUp asks the Sentinels before the clients connect to the node. Stale reads may connect to any node.
func (n runningNode) lookUp(ctx context.Context) error {
	named, err := n.owner.askSentinels(ctx)
	target := n.owner.connectTarget.Load()
	if takesWrites := target != nil && target.node == n.node; err == nil && takesWrites && named != n.node {
		return errOtherPrimary
	}
	return err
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
	hasChoice := c.options.Sentinels != nil && len(c.nodes) > 1
	return hasChoice && r.IsFromClient() && !isStaleRead && !(n.Node == c.CurrentLeader && n.isNamed)
}

// poller adds a question to the Sentinels to the poll of a node that claims to lead, unless the clients already use it.
// It also notices a silent host.
func (n runningNode) poller() func(context.Context) poll {
	c := n.owner
	needsNoName := c.options.Sentinels == nil || n.Node == c.CurrentLeader && n.isNamed
	return func(ctx context.Context) poll {
		began := time.Now()
		p := n.askStatus(ctx)
		if p.failed && time.Since(began) >= c.findings.PollLimit {
			c.hadSilentHost.Store(true)
		}
		if p.isNamed = p.Leads && !p.failed; p.isNamed && !needsNoName {
			named, _ := c.askSentinels(ctx) // It is nil after an error.
			p.isNamed = named == n.node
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
	o.Setup = append(o.Setup, fmt.Sprintf("before each new connection, the clients asked up to %d of the Sentinels for the primary %s",
		s.Count(), phrase.Excerpt([]byte(s.Name))))
	if len(s.Silent) > 0 {
		o.Warn(result.WarnRemark, "consbench took "+phrase.AndList(s.Silent)+" for a Sentinel that was down at the start, "+
			"because no answer came from there, and the other Sentinels name no such node")
	}
	if address := c.strayPrimary.Load(); address != nil {
		o.Warn(result.WarnExternalCluster, "the Sentinels named the primary "+*address+", which the clients could not follow, "+
			"because it is not among the addresses")
	}
}
