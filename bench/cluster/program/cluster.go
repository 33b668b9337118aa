package program

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/internal/disks"
	"github.com/consbench/consbench/bench/cluster/internal/usage"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/inproc"
	"github.com/consbench/consbench/netsim/park"
)

// Options configure a cluster. Replica.Protocol.Command starts a node, unless there is a Description.
type Options struct {
	cluster.Options
	cluster.Hardware
	Links    func(from, to smr.NodeID) netsim.Link // the link of each pair of nodes; nil uses Link for all
	Distance cluster.Distance                      // nil means none

	Disks cluster.DiskControl // only in real time

	// Description is nil unless the nodes are described servers. They need real time and sized values.
	Description *described.Description

	// UpgradeTo is the command of a node after its first orderly shutdown. It is empty if the run has no new version.
	// For described servers, it is the path of NewDescription.
	UpgradeTo      string
	NewDescription *described.Description

	Simulated bool
	Maelstrom bool       // the names, the envelopes and init are exactly those of Maelstrom
	Dir       string     // the parent of the data directories; empty means the system's temporary directory
	Keep      bool       // the data directories remain after the run
	First     smr.NodeID // the node that gets to campaign before the others start; may be None

	// SmallestValue is the size of the smallest value in bytes, or 0 if the values are integers; see [SizedValues].
	SmallestValue int

	// Audit is the number of acknowledged writes after which the last one's key is read at another node.
	// Clients use only the leader, so they would not notice stale reads elsewhere. Each new leader is
	// asked for that key too, because the last write is the most likely one to be lost.
	Audit int

	// WantsProgress offers the nodes the extension [Progress]. Without it, their Applied stays 0.
	WantsProgress bool

	// The cluster fails if the run needs something that its nodes cannot provide.
	NeedsNetwork  bool   // it delays or impairs links
	NeedsCallers  bool   // its links differ, or each has its own bandwidth
	NeedsMessages string // the flag that loses, duplicates or reorders messages; empty if there is none
	NeedsRestarts bool
	NeedsLeader   bool // a fault chooses its target by the role
	NeedsStatus   bool
	NeedsTimers   bool

	// HasSchedule is set if described servers will get faults or operations.
	HasSchedule bool

	// LinkFlags are the settings that cause NeedsNetwork. A refusal names them.
	LinkFlags []string

	// Record receives the starts, the failures and the changes of status of the nodes. It may be nil.
	Record func(at smr.Time, format string, args ...any)

	// Notify is told what held up an interrupted start of described servers. It may be nil, and is called from any goroutine.
	Notify func(text string)
	// Waiting is told what a slow start of described servers waits for. It may be nil, and is called from any goroutine.
	Waiting func(text string)

	// The rest is optional, and applies only to simulations.
	Journal *Journal
	Pool    Pool
	Tell    func(*watch.Event) // receives the events of the nodes; an output is reported before it is sent

	// Written is called when a node acknowledges a write. inherited is set if it was sent to an earlier leader.
	Written func(by smr.NodeID, inherited bool)
}

// Cluster is a cluster of nodes that speak the node protocol. It implements [cluster.System]. Node i+1 is
// actor i of its scheduler. All actors share one event loop, which owns the state of the cluster.
type Cluster struct {
	cluster.Clients
	cluster.Links
	opts    Options
	driver  driver.Driver
	sim     *netsim.Sim // nil in real time
	network netsim.Network
	nodes   []*node
	disks   *disks.Set
	failure atomic.Pointer[error] // the first error of a node, which ends the run

	extensions []Extension // those that all nodes have declared so far
	partial    []Extension // those that only some have declared
	declaredBy smr.NodeID  // the first node that answered init, or None
	dir        string      // holds the data directories
	removeDirs func() error
	removeLink func() error // see [Cluster.usePlainDirs]
	servers    *servers     // nil unless there is a description
	ending     *endWatch    // likewise

	gateway
	leadership
	administration
	transport
	replication
	totals    cluster.Totals // without the counters of open ports
	crashed   usage.Meter    // the usage of the incarnations that have crashed
	envelopes uint64         // the number of messages that have been given an id
	finishing bool           // Freeze has been called
	impaired  int            // the number of active link faults

	hadFault atomic.Bool

	upgrading      bool     // some node has been upgraded
	unchanged      []string // the described servers whose upgrade has changed neither a command nor a file
	renumbered     bool     // see [cluster.ReplicaStatus.Renumbered]
	failedShutdown string   // describes the first one

	// The load of the router in the measured period.
	reading, writing, blocked waits
	busy                      smr.Time
}

// New starts the nodes and their clients. A node that fails, even at once, makes Await return an error.
func New(o Options) (*Cluster, error) {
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
		o.Audit = exploreAudit
	}
	c, err := NewManual(o, d, network)
	if err != nil {
		d.Stop()
		return nil, err
	}
	c.sim, c.probing = sim, true
	targets := make([]client.Target, len(c.dataNodes()))
	for i, n := range c.dataNodes() {
		targets[i] = client.Target{Box: n.commands, Wake: n.waker}
	}
	o.CheckAll, o.Histories = false, 0 // The gateway keeps the history.
	o.Client.WatchWrites = true
	workers, answers := c.Connect(&o.Options, targets, o.Distance)
	c.do(func() {
		for i, n := range c.dataNodes() {
			n.clients = answers[i]
		}
		c.startNodes()
		for i, w := range workers {
			d.Set(o.Nodes+i, w)
		}
	})
	return c, nil
}

// startNodes starts the first incarnations.
func (c *Cluster) startNodes() {
	if c.servers != nil {
		for i, n := range c.nodes {
			c.driver.Set(i, n)
		}
		c.servers.background.Go(c.formCluster)
		return
	}
	for _, n := range c.nodes {
		n.open()
	}
	for _, n := range c.nodes {
		n.held = c.opts.First != smr.None && n.id != c.opts.First
		if !n.held {
			n.start()
		}
	}
}

// NewManual returns a cluster without clients whose nodes are all down, for a caller that decides when
// each one starts ([Cluster.OpenReplica], [Cluster.StartReplica]) and gets requests ([Cluster.Probe]).
func NewManual(o Options, d driver.Driver, network netsim.Network) (_ *Cluster, err error) {
	if !child.HasJobControl {
		return nil, errors.New("--exec and --server need a Unix system; on Windows, use WSL")
	}
	c := &Cluster{
		Clients: cluster.NewClients(&o.Options, d, o.Nodes),
		opts:    o, driver: d, network: network, gateway: newGateway(&o), leadership: leadership{winners: map[uint64]winner{}},
	}
	observed := o.Clients
	observed.ReadMode = "" // Stale reads stay in the history, because the writes do not name the values that they replace.
	c.Supervise, c.Observed = c.Err, client.NewLazyHistory(&observed, o.Histories)
	c.ObservedStale = o.Clients.ReadMode == smr.ReadStale
	c.reading.cluster, c.writing.cluster, c.blocked.cluster = c, c, c
	parent, err := filepath.Abs(cmp.Or(o.Dir, os.TempDir())) // A node may change its directory.
	if err != nil {
		return nil, err
	}
	dir, remove, err := makeDir(parent, o.Keep)
	if err != nil {
		return nil, err
	}
	c.dir, c.removeDirs = dir, remove
	c.removeLink = func() error { return nil }
	dirs := lists.Map(o.Replica.Core.Peers, func(id smr.NodeID) string { return filepath.Join(dir, id.String()) })
	if c.disks, err = disks.New(o.Disks, dirs); err != nil {
		return nil, errors.Join(err, remove())
	}
	for i, id := range o.Replica.Core.Peers {
		c.nodes = append(c.nodes, &node{
			cluster: c, id: id, name: c.nodeName(id), dir: dirs[i], waker: d.Waker(i),
			commands: o.NewCommandBox(), clock: cluster.NewClock(), events: measure.EventLog{Node: id},
		})
		c.nodes[i].adapter = programAdapter{c.nodes[i]}
		c.nodes[i].stderr = nodelog.New(c.nodes[i].dir+".log", c.nodes[i].logTime)
	}
	c.members = replica.Members{Membership: o.Replica.Core.InitialMembership(), Stable: true}
	c.openTransport()
	c.Links = cluster.NewLinks(o.Nodes, o.Link, o.Links, c)
	c.shortestTrip = shortestTrip(&o)
	if o.Description == nil {
		return c, nil
	}
	if err = c.usePlainDirs(); err == nil {
		err = c.describeNodes()
	}
	if err != nil {
		c.closeTransport()
		return nil, errors.Join(err, c.removeLink(), remove())
	}
	return c, nil
}

// usePlainDirs gives the data directories short paths that need no quotes, because a description puts them into commands.
func (c *Cluster) usePlainDirs() error {
	plain, removeLink, err := described.PlainPath(c.dir)
	if err != nil {
		return err
	}
	c.removeLink = removeLink
	for _, n := range c.nodes {
		n.dir = filepath.Join(plain, filepath.Base(n.dir))
	}
	return nil
}

// makeDir creates the directory of a cluster. Unless that is to be kept, a later run removes it if this one is killed.
func makeDir(parent string, keep bool) (dir string, remove func() error, err error) {
	if !keep {
		return wal.MakeTemporary(parent, "exec-")
	}
	dir, err = os.MkdirTemp(parent, "consbench-exec-")
	return dir, func() error { return os.RemoveAll(dir) }, err
}

// KeptDir returns the directory with the data directories if it remains after the run, and otherwise "".
func (c *Cluster) KeptDir() string {
	if !c.opts.Keep {
		return ""
	}
	return c.dir
}

// do calls f in the event loop.
func (c *Cluster) do(f func()) { c.driver.Do(0, f) }

// record calls [Options.Record].
func (c *Cluster) record(format string, args ...any) {
	if c.opts.Record != nil {
		c.opts.Record(c.Now(), format, args...)
	}
}

// Err returns the error of the first node that failed, or nil.
func (c *Cluster) Err() error {
	if err := c.failure.Load(); err != nil {
		return *err
	}
	return c.disks.Err()
}

// NodeError reports a node that exited, hung or broke the node protocol.
type NodeError struct {
	Node       smr.NodeID
	Text       string // what it did, and on further lines the end of its stderr
	ExitStatus int    // of its process; -1 if a signal ended it
	Starved    bool   // it hung in real time or was killed, which a lack of CPU time or memory can explain
}

func (e *NodeError) Error() string { return e.Node.String() + " " + e.Text }

// refuse ends the run, unless it has already failed.
func (c *Cluster) refuse(format string, args ...any) {
	c.failure.CompareAndSwap(nil, new(fmt.Errorf(format, args...)))
}

// Uses reports whether the nodes have declared an extension.
func (c *Cluster) Uses(e Extension) bool { return slices.Contains(c.extensions, e) }

// declare takes the extensions from the body of an init_ok, and checks them against the other nodes and the run.
func (c *Cluster) declare(id smr.NodeID, body []byte) error {
	var answer struct{ Extensions []Extension }
	err := json.Unmarshal(body, &answer)
	if err != nil || slices.ContainsFunc(answer.Extensions, func(e Extension) bool { return !slices.Contains(allExtensions, e) }) {
		return fmt.Errorf("extensions that are not a list of some of %q", allExtensions)
	}
	if err := c.agree(c.nodes[id-1], answer.Extensions); err != nil {
		return err
	}
	const lacks = "a node does not declare the extension %q (see docs/your-system/node-protocol.md), so "
	switch o := &c.opts; {
	case o.Simulated && !c.Uses(Simulation):
		c.refuse(lacks+"it cannot be simulated; without it, use run, check, elections, compare or gate --against, with --network inproc", Simulation)
	case o.NeedsStatus && !c.Uses(Status):
		c.refuse(lacks+"its elections cannot be observed; use --network inproc to measure only the first commit", Status)
	case o.NeedsTimers && !c.Uses(Timers):
		c.refuse(lacks+"it would ignore the timeouts on which this command relies", Timers)
	case c.sized != nil && !c.Uses(SizedValues):
		c.refuse("%w", ErrNoSizedValues)
	case o.NeedsRestarts && !c.Uses(DataDir):
		c.refuse("--fault: "+lacks+"a restart would lose its log; use a pause, such as 'pause leader at 2s for 1s', or a lasting crash, such as 'crash leader at 2s'", DataDir)
	case c.Uses(Transport) || c.Uses(Proxy):
		c.checkTransport()
	case o.Packets != "" && !o.Simulated:
		c.refuse("--packets: a node declares neither %q nor %q (see docs/your-system/node-protocol.md), so it has no TCP connections "+
			"of its own; remove the flag%s", Transport, Proxy, c.orSimulate())
	}
	return nil
}

// orSimulate returns the alternative to a live run with --packets, or "" if the nodes cannot be simulated.
func (c *Cluster) orSimulate() string {
	if !c.Uses(Simulation) {
		return ""
	}
	return ", or use --network sim --packets cubic"
}

// OpenReplica starts the process of a node that is down. Messages to it wait until StartReplica.
func (c *Cluster) OpenReplica(id smr.NodeID) error {
	c.nodes[id-1].open()
	return c.Err()
}

// StartReplica sends init to a node that OpenReplica has started.
func (c *Cluster) StartReplica(id smr.NodeID) { c.nodes[id-1].start() }

// maxHeadStart is how long the other nodes wait for [Options.First] to send its first message, in addition
// to an election timeout. A node may have timeouts of its own.
const maxHeadStart = smr.Time(5 * time.Second)

// release starts the nodes that wait for [Options.First].
func (c *Cluster) release() {
	for _, n := range c.nodes {
		if n.held {
			n.held = false
			n.start()
		}
	}
}
