package servers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/endstate"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Cluster is the state that [Started] and [Running] share.
type Cluster struct {
	*host.Host
	description *described.Description // the one that the cluster starts with
	nodes       []*node
	ending      *endstate.Watch

	usualPoll, urgentPoll smr.Time // see [Cluster.pollIntervals]
	leavesClosedNodes     bool     // the user may have ended a node for good, and does not ask whether it returns

	background sync.WaitGroup  // for the start, and the checks of faults
	lifetime   context.Context // ends with the cluster
	stop       context.CancelFunc
	tried      atomic.Bool   // they have formed a cluster, and each request has worked
	formed     chan struct{} // is closed when the start has succeeded or failed

	founders atomic.Pointer[[]*described.Server] // the nodes with data that the cluster starts with
	holdUp   atomic.Pointer[described.Failure]   // what has held up the current step of the start for long, or nil

	findings described.Findings // valid once tried is set

	order *order // the step of an operation that is in progress, or nil

	claims      rivalClaims
	successions []succession
	connections connectionCounts
	commands    commandLog
}

// newCluster returns a cluster whose nodes still need their kind, by the description in the options.
func newCluster(h *host.Host) (*Cluster, error) {
	c := &Cluster{Host: h, description: h.Opts.Description, formed: make(chan struct{})}
	c.lifetime, c.stop = context.WithCancel(context.Background())
	c.nodes = lists.Map(h.Nodes, func(shared *gateway.Node) *node { return &node{Node: shared, cluster: c} })
	c.OnMove = c.clientsMoved
	c.watchEnding()
	c.declareDescribed()
	return c, c.Err()
}

// End ends the start, the commands, the checks of faults and then the nodes.
func (c *Cluster) End() {
	c.stop()
	c.background.Wait()
	c.Host.End()
}

// defaultElectionMin is the lower end of the default --election-timeout of described servers.
const defaultElectionMin = smr.Time(time.Second)

// declareDescribed takes the extensions from the description, and checks them against the run.
func (c *Cluster) declareDescribed() {
	d, o := c.description, &c.Opts
	proxied := d.Advertises && o.NeedsNetwork // Otherwise the proxy would only add to the latency.
	c.Extensions = []extension.Extension{extension.DataDir, extension.SizedValues}
	for e, has := range map[extension.Extension]bool{
		extension.Status: d.FindsLeader, extension.Progress: d.FindsApplied, extension.Timers: d.UsesTimers,
		extension.Proxy: proxied, extension.Transport: !proxied,
	} {
		if has {
			c.Extensions = append(c.Extensions, e)
		}
	}
	slices.Sort(c.Extensions)
	traits := gateway.Traits{Polled: true, ClientsStay: d.FindsLeader && !o.FollowsClaims, NoErrorCodes: true, NoMajorityNeeded: true}
	if !d.HasCAS {
		traits.WhyNoSwaps = "the server config has no cas"
	}
	c.SetTraits(traits)
	switch {
	case o.NeedsLeader && !d.FindsLeader && len(c.DataNodes()) > 1:
		c.Refuse("%s does not say how to find the leader, so no fault can choose a leader or a follower; "+
			"%s (see docs/your-system/server-config.md); otherwise use run with a fault such as 'crash node 1 at 2s'", d.Path, c.leaderAdvice())
	case o.NeedsNetwork && !c.UsesCarrier():
		c.RefuseLinks(d.Path+" does not use {peer.advertised}, so the proxy cannot delay or cut the connections of the servers",
			"add --packets cubic, or use that placeholder (see docs/your-system/server-config.md)")
	default:
		c.CheckTransport()
	}
}

// leaderAdvice says how a description can name the leader.
func (c *Cluster) leaderAdvice() string {
	if c.description.HasStatus {
		return "if the servers have a leader, add the key leads to the status"
	}
	return "if the servers have a leader, add status with the key leads"
}

// quorumRule returns what the description says about the quorum.
func (c *Cluster) quorumRule() result.QuorumRule {
	if c.description.Quorum == described.QuorumUnstated {
		return result.QuorumUnstated
	}
	return result.QuorumRule(c.description.Quorum)
}

// reportLeaders adds to o what is known about the leaders.
func (c *Cluster) reportLeaders(o *cluster.Outcome) {
	c.ReportLeaders(o)
	o.SecondLeader = c.claims.secondLeader()
	if !c.description.FindsLeader && len(c.DataNodes()) > 1 {
		o.PresumedLeader = true
		o.Warn(result.WarnRemark, "the clients used the first server that answered, which may forward their requests; "+
			c.leaderAdvice()+" in "+c.description.Path)
	}
}

// report adds to o what is particular to described servers. It calls own when o has the end state, and own must set o.Files.
func (c *Cluster) report(o *cluster.Outcome, own func(*cluster.Outcome)) {
	s := c.description
	c.reportWitnesses(o)
	o.QuorumRule = c.quorumRule()
	c.ending.Report(o)
	own(o)
	c.commands.report(o)
	setup := []string{"the servers of " + s.Path + ", which decide themselves when they sync"}
	if s.FindsLeader || s.FindsApplied {
		usual, urgent := c.pollIntervals()
		setup = append(setup, fmt.Sprintf("their status was polled every %v, and every %v while clients waited for a leader",
			time.Duration(usual), time.Duration(urgent)))
	}
	o.Setup = append(o.Setup, strings.Join(setup, "; "))
	if choseTimers := c.Opts.Replica.Core.ElectionMin != defaultElectionMin; choseTimers && !s.UsesTimers && !c.Opts.Explore && !s.Running {
		o.Warn(result.WarnTimers, "--election-timeout did not reach the servers, because "+s.Path+" does not use {election_ms}")
	}
	for _, d := range []*described.Description{s, c.Opts.NewDescription} {
		if d == nil {
			continue
		}
		if _, removed := d.Environment(); len(removed) > 0 {
			o.Warn(result.WarnEnvironment, "the servers did not get "+strings.Join(removed, ", ")+
				" from the environment, because of the key unset in "+d.Path)
		}
	}
	c.ReportLateWrites(o)
	o.Warn(result.WarnOther, c.claims.warning(s.Path))
	c.ReportEmptyReads(o)
	c.connections.report(o, s, uint64(c.Writing.Count()))
	c.reportLeaders(o)
}
