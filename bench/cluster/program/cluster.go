package program

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/cluster/program/internal/servers"
	"github.com/consbench/consbench/bench/cluster/program/internal/stdio"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/inproc"
	"github.com/consbench/consbench/netsim/park"
)

// kind is what differs between programs, started servers and running servers for the cluster as a whole.
// [gateway.Adapter] is what differs for one node.
type kind interface {
	// Only the event loop calls these methods.

	// StartNodes starts the first incarnations.
	StartNodes()
	// KnowsLeader reports whether the leader is more than a guess.
	KnowsLeader() bool
	// Statuses returns the status of each node.
	Statuses() []cluster.ReplicaStatus
	// Quiet reports whether no node may be hanging.
	Quiet() bool

	// The end of a run calls these in turn, outside the event loop.

	// LookLast takes what can be seen only while the nodes run.
	LookLast()
	// End ends the nodes and all that works with them. It may be called again.
	End()
	// Soundness returns the check that the nodes have passed unless one of them has ended the run.
	Soundness() result.Check
	// Report adds to o what only this kind knows.
	Report(o *cluster.Outcome)
	// AddFacts completes the result, and may add warnings to o.
	AddFacts(o *cluster.Outcome, run *result.Run)
}

// common is the part of a [cluster.System] that all kinds share. Each of the three types below adds the optional
// interfaces that its kind has.
type common struct {
	*host.Host
	kind kind
}

// Cluster is a cluster of programs.
type Cluster struct {
	*started
	programAbilities
}

type programAbilities interface {
	// Rivalry describes the first term that had two leaders, or returns "".
	Rivalry() string
	// PartialExtensions describes the extensions that only some nodes have declared, or returns "".
	PartialExtensions() string
	// MaelstromAdvice suggests --maelstrom if the nodes may have been written for Maelstrom, or returns "".
	MaelstromAdvice() string

	AskOnceMore()
	AddStats(*cluster.Totals)
}

// startedServers is a cluster of described servers that consbench starts.
type startedServers struct {
	*started
	startedAbilities
}

// runningServers is a cluster of described servers that are already running.
type runningServers struct {
	*common
	runningAbilities
}

type serverAbilities interface {
	cluster.Limiter
	cluster.Commander
	cluster.EndWatcher
}

type startedAbilities interface {
	serverAbilities
	cluster.Starter
	cluster.Witnessed
	cluster.Dispatcher
	Rejoining() bool
}

type runningAbilities interface {
	serverAbilities
	cluster.Disconnector
	cluster.DisruptionWatcher
	cluster.InterimReporter
	cluster.Leaver
	cluster.OutageWatcher
	Supports(cluster.FaultKind) bool
	Inject(cluster.Fault) error
	Heal(cluster.Fault) error
}

// New starts programs and their clients. A node that fails, even at once, makes Await return an error.
func New(o options.Options) (*Cluster, error) { return start(o, newPrograms) }

// NewServers is like [New] for the servers of o.Description.
func NewServers(o options.Options) (cluster.System, error) {
	if o.Running != nil {
		return start(o, newRunningServers)
	}
	return start(o, newStartedServers)
}

// NewManual returns a cluster without clients whose nodes are all down, for a caller that decides when
// each one starts ([Cluster.OpenReplica], [Cluster.StartReplica]) and gets requests ([Cluster.Probe]).
func NewManual(o options.Options, d driver.Driver, network netsim.Network) (*Cluster, error) {
	c, err := newCommon(o, d, network)
	if err != nil {
		return nil, err
	}
	return newPrograms(c)
}

func newCommon(o options.Options, d driver.Driver, network netsim.Network) (*common, error) {
	if !child.HasJobControl {
		return nil, errors.New("--exec and --server need a Unix system; on Windows, use WSL")
	}
	h, err := host.New(gateway.New(&o, d), network)
	return &common{Host: h}, err
}

func newPrograms(c *common) (*Cluster, error) {
	programs := stdio.New(c.Host)
	c.kind = programs
	return &Cluster{newStarted(c, programs), programs}, nil
}

func newStartedServers(c *common) (cluster.System, error) {
	s, err := servers.NewStarted(c.Host)
	c.kind = s
	return startedServers{newStarted(c, s), s}, err
}

func newRunningServers(c *common) (cluster.System, error) {
	s, err := servers.NewRunning(c.Host)
	c.kind = s
	return runningServers{c, s}, err
}

// start creates the event loop and the network, lets complete choose the kind, and starts the nodes and their clients.
func start[S cluster.System](o options.Options, complete func(*common) (S, error)) (none S, _ error) {
	var d driver.Driver
	var network netsim.Network
	var sim *netsim.Sim
	actors, seed := o.Nodes+o.Clients.Workers+1, o.Replica.Core.Seed
	if o.Simulated {
		sim = netsim.NewSim()
		virtual := netsim.NewVirtual(sim, seed, o.Link)
		if o.Packets != "" {
			virtual.UseTCP()
		}
		d, network = driver.NewSimulated(sim, actors), virtual
	} else {
		hasDeadlines := o.OpenLoop() || o.NeedsNetwork || o.TakesTime()
		d = driver.NewShared(park.NewClock(), actors, hasDeadlines && !o.Explore)
		network = inproc.New(inproc.Options{Seed: seed, Link: o.Link})
	}
	if o.Explore {
		o.Audit = gateway.ExploreAudit
	}
	c, err := newCommon(o, d, network)
	if err != nil {
		d.Stop()
		return none, err
	}
	system, err := complete(c)
	if err != nil {
		d.Stop()
		return none, errors.Join(err, c.Discard())
	}
	c.StartClients(sim, c.kind.StartNodes)
	return system, nil
}
