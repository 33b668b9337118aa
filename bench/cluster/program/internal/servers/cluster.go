package servers

import (
	"context"
	"fmt"
	"os"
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
)

// Cluster is the state of a cluster of described servers.
type Cluster struct {
	*host.Host
	description *described.Description // the one that the cluster starts with
	nodes       []*node
	ending      *endstate.Watch
	running     *running // nil if consbench starts the servers

	background sync.WaitGroup  // for the start, and the checks of faults
	lifetime   context.Context // ends with the cluster
	stop       context.CancelFunc
	tried      atomic.Bool   // they have formed a cluster, and each request has worked
	formed     chan struct{} // is closed when the start has succeeded or failed

	founders atomic.Pointer[[]*described.Server] // the nodes with data that the cluster starts with
	holdUp   atomic.Pointer[described.Failure]   // what has held up the current step of the start for long, or nil

	findings described.Findings // valid once tried is set

	order      *order // nil if there is none
	objections cluster.Objections

	claims      rivalClaims
	successions []succession
	connections connectionCounts
	commands    commandLog
}

// New gives each node of the gateway the adapter of a server, by the description in the options.
func New(h *host.Host) (*Cluster, error) {
	if err := h.UsePlainDirs(); err != nil {
		return nil, err
	}
	if h.NoPorts != nil {
		return nil, fmt.Errorf("cannot open loopback ports for the servers: %w", h.NoPorts)
	}
	c := &Cluster{Host: h, description: h.Opts.Description, formed: make(chan struct{})}
	c.lifetime, c.stop = context.WithCancel(context.Background())
	c.DialAdvice = c.dialAdvertised()
	for i, shared := range h.Nodes {
		n := &node{Node: shared, Runner: h.Runners[i], cluster: c}
		shared.Adapter, n.Signals = n, n
		c.nodes = append(c.nodes, n)
	}
	c.OnMove = c.clientsMoved
	c.watchEnding()
	c.declareDescribed()
	if err := c.Err(); err != nil {
		return nil, err
	}
	describe := c.describeNodes
	if c.description.Running {
		describe = c.describeRunning
	}
	if err := describe(); err != nil {
		return nil, err
	}
	return c, nil
}

// StartNodes begins to form the cluster in the background.
func (c *Cluster) StartNodes() {
	for _, n := range c.nodes {
		n.Schedule()
	}
	c.background.Go(c.formCluster)
}

// StopBackground ends the start, the commands and the checks of faults, and waits for them.
func (c *Cluster) StopBackground() {
	c.stop()
	c.background.Wait()
}

// dialAdvertised returns the advice for servers that bypass the proxy.
func (c *Cluster) dialAdvertised() string {
	const others = "close any connection to another node's client port, such as one for joining, before the load"
	if !c.description.Advertises {
		return "a server must reach the others at their peer ports, and " + others + " (see docs/your-system/server-description.md)"
	}
	return "a server must dial and announce only advertised addresses, such as {peer.advertised}, and " + others +
		" (see docs/your-system/server-description.md)"
}

// defaultElectionMin is the lower end of the default --election-timeout of described servers.
const defaultElectionMin = smr.Time(time.Second)

// describeNodes gives each node its commands, its requests and its files.
func (c *Cluster) describeNodes() error {
	d, core := c.Opts.Description, &c.Opts.Replica.Core
	ports := slices.Concat(d.PeerPorts, d.Ports)
	index := func(id smr.NodeID, port string) int { return slices.Index(ports, port)*len(c.nodes) + int(id-1) }
	layout := described.Layout{
		Members: c.Members.Voters.IDs(), First: 1,
		ElectionMin: time.Duration(core.ElectionMin), ElectionMax: time.Duration(core.ElectionMax),
		Heartbeat: time.Duration(core.Heartbeat),
	}
	layout.Listen = func(id smr.NodeID, port string) string { return c.Ports.Addresses[index(id, port)] }
	layout.Advertised = layout.Listen
	if c.UsesCarrier() {
		layout.Advertised = func(id smr.NodeID, port string) string { return c.Carrier.AdvertisedFor(index(id, port)) }
		c.Callers.AdmitOwn()
	}
	for _, n := range c.nodes {
		layout.Dirs = append(layout.Dirs, n.Dir)
	}
	for _, n := range c.nodes {
		if !n.Votes() && !n.IsWitness() {
			n.Leave()
		}
		n.layout = layout
		n.layout.Adds = n.Absent()
		if err := os.Mkdir(n.Dir, 0o700); err != nil {
			return err
		}
		if err := n.describe(d); err != nil {
			return err
		}
	}
	return nil
}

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
		traits.WhyNoSwaps = "the description has no cas"
	}
	c.SetTraits(traits)
	switch {
	case o.NeedsLeader && !d.FindsLeader && len(c.DataNodes()) > 1:
		c.Refuse("%s does not say how to find the leader, so no fault can choose a leader or a follower; "+
			"%s (see docs/your-system/server-description.md); otherwise use run with a fault such as 'crash node 1 at 2s'", d.Path, c.LeaderAdvice())
	case o.NeedsNetwork && !c.UsesCarrier():
		c.RefuseLinks(d.Path+" does not use {peer.advertised}, so the proxy cannot delay or cut the connections of the servers",
			"add --packets cubic, or use that placeholder (see docs/your-system/server-description.md)")
	default:
		c.CheckTransport()
	}
}

// dirAdvice names a likely reason why servers whose description lacks {dir} do not start.
func (c *Cluster) dirAdvice() string {
	return c.description.Path + " does not use {dir}, so the nodes may share their files with each other and with earlier runs."
}

// LeaderAdvice says how a description can name the leader.
func (c *Cluster) LeaderAdvice() string {
	if c.description.HasStatus {
		return "if the servers have a leader, add the key leads to the status"
	}
	return "if the servers have a leader, add status with the key leads"
}

// Rejoining reports whether a described server has restarted and not yet joined the cluster again.
func (c *Cluster) Rejoining() (rejoining bool) {
	c.Do(func() {
		rejoining = slices.ContainsFunc(c.nodes, func(n *node) bool { return n.session != nil && !n.session.joined.Load() })
	})
	return rejoining
}

// quorumRule returns what the description says about the quorum.
func (c *Cluster) quorumRule() result.QuorumRule {
	if c.description.Quorum == described.QuorumUnstated {
		return result.QuorumUnstated
	}
	return result.QuorumRule(c.description.Quorum)
}

// Report adds to o what is particular to described servers.
func (c *Cluster) Report(o *cluster.Outcome) {
	s := c.description
	c.reportWitnesses(o)
	o.QuorumRule = c.quorumRule()
	c.ending.Report(o)
	if c.running != nil {
		c.reportRunning(o)
	} else {
		c.reportSetup(o)
	}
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
}
