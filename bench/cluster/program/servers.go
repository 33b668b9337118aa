package program

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// servers is the state of a cluster of described servers (--server). They do not speak the node protocol, so the
// description takes the place of init, and a [session] that of the pipes.
type servers struct {
	*described.Description

	background sync.WaitGroup  // for the start, and the checks of faults
	lifetime   context.Context // ends with the cluster
	stop       context.CancelFunc
	tried      atomic.Bool   // they have formed a cluster, and each request has worked
	formed     chan struct{} // is closed when the start has succeeded or failed

	founders atomic.Pointer[[]*described.Server] // the nodes with data that the cluster starts with
	holdUp   atomic.Pointer[described.Failure]   // what has held up the current step of the start for long, or nil

	described.Findings // valid once tried is set

	claims      rivalClaims
	successions []succession
	reads       clientReads

	queued         atomic.Uint64 // the requests of the measured period that had to wait for a connection
	openings       openings
	rejectedLogins rejectedLogins
	tooLate        uint64 // see [Cluster.countIfTooLate]
}

// defaultElectionMin is the lower end of the default --election-timeout of described servers.
const defaultElectionMin = smr.Time(time.Second)

// LoadDescriptions reads the files of --server and of o.UpgradeTo into o, and checks them against a schedule for the
// given number of initial nodes.
func (o *Options) LoadDescriptions(path string, schedule []fault.Fault, nodes int) (err error) {
	load := func(path string) (*described.Description, error) {
		d, err := described.Load(path)
		if err != nil {
			return nil, err
		}
		if err := d.CheckSchedule(schedule, nodes); err != nil {
			return nil, &config.FieldError{Flag: "fault", Msg: err.Error()}
		}
		return d, nil
	}
	o.Description, err = load(path)
	if err != nil || o.UpgradeTo == "" {
		return err
	}
	o.NewDescription, err = load(o.UpgradeTo)
	if err != nil {
		return err
	}
	if err := o.Description.CheckUpgrade(o.NewDescription); err != nil {
		return &config.FieldError{Flag: "upgrade-to", Msg: err.Error()}
	}
	return nil
}

// peerPorts returns the number of addresses per node that the other nodes dial.
func (o *Options) peerPorts() int {
	if o.Description == nil {
		return 1
	}
	return len(o.Description.PeerPorts)
}

// ownPorts returns the number of addresses per node in addition to [Options.peerPorts].
func (o *Options) ownPorts() int {
	if o.Description == nil {
		return 0
	}
	return len(o.Description.Ports)
}

// describeNodes gives each node its commands, its requests and its files.
func (c *Cluster) describeNodes() error {
	d, core := c.opts.Description, &c.opts.Replica.Core
	if c.noPorts != nil {
		return fmt.Errorf("cannot open loopback ports for the servers: %w", c.noPorts)
	}
	c.servers = &servers{Description: d, formed: make(chan struct{})}
	c.servers.lifetime, c.servers.stop = context.WithCancel(context.Background())
	c.ending = newEndWatch(c)
	c.declareDescribed()
	if err := c.Err(); err != nil {
		return err
	}
	ports := slices.Concat(d.PeerPorts, d.Ports)
	index := func(id smr.NodeID, port string) int { return slices.Index(ports, port)*len(c.nodes) + int(id-1) }
	layout := described.Layout{
		Members: c.members.Voters.IDs(), First: 1,
		ElectionMin: time.Duration(core.ElectionMin), ElectionMax: time.Duration(core.ElectionMax),
		Heartbeat: time.Duration(core.Heartbeat),
	}
	layout.Listen = func(id smr.NodeID, port string) string { return c.ports.Addresses[index(id, port)] }
	layout.Advertised = layout.Listen
	if c.usesCarrier() {
		layout.Advertised = func(id smr.NodeID, port string) string { return c.proxy.AdvertisedFor(index(id, port)) }
		c.callers.AdmitOwn()
	}
	for _, n := range c.nodes {
		layout.Dirs = append(layout.Dirs, n.dir)
	}
	for _, n := range c.nodes {
		n.adapter = serverAdapter{n}
		n.absent = !n.votes() && !n.isWitness()
		n.layout = layout
		n.layout.Adds = n.absent
		if err := os.Mkdir(n.dir, 0o700); err != nil {
			return err
		}
		if err := n.describe(d); err != nil {
			return err
		}
	}
	return nil
}

// describe gives a node that is down the commands and the requests of a description. It writes only the files that
// differ from those of the previous one, because the server may have changed the others.
func (n *node) describe(d *described.Description) error {
	server, err := d.Server(&n.layout, n.id)
	if err != nil {
		return err
	}
	for name, text := range server.Files {
		if n.server != nil && n.server.Files[name] == text {
			continue
		}
		if err := os.WriteFile(filepath.Join(n.dir, name), []byte(text), 0o600); err != nil {
			return err
		}
	}
	n.server = server
	return nil
}

// describeAgain is called before each start. A node that is being added needs the current members, and an upgraded one
// the new description.
func (n *node) describeAgain() error {
	c := n.cluster
	d := c.opts.Description
	if n.upgraded {
		d = c.opts.NewDescription
	}
	if n.entering {
		members := c.members.Voters.Union(c.members.Learners)
		members.Add(int(n.id) - 1)
		n.layout.Members, n.layout.First = members.IDs(), c.leader.id
	}
	if n.server.Description == d && !n.entering {
		return nil
	}
	old := n.server
	if err := n.describe(d); err != nil {
		return err
	}
	if !n.entering && n.server.Repeats(old) {
		c.unchanged = append(c.unchanged, n.id.String())
	}
	return nil
}

// declareDescribed takes the extensions from the description, and checks them against the run.
func (c *Cluster) declareDescribed() {
	d, o := c.servers, &c.opts
	proxied := d.Advertises && o.NeedsNetwork // Otherwise the proxy would only add to the latency.
	c.extensions = []Extension{DataDir, SizedValues}
	for e, has := range map[Extension]bool{
		Status: d.FindsLeader, Progress: d.FindsApplied, Timers: d.UsesTimers, Proxy: proxied, Transport: !proxied,
	} {
		if has {
			c.extensions = append(c.extensions, e)
		}
	}
	slices.Sort(c.extensions)
	c.swaps.unsupported, c.termless = !d.HasCAS, true
	switch {
	case o.NeedsLeader && !d.FindsLeader && len(c.dataNodes()) > 1:
		c.refuse("%s does not say how to find the leader, so no fault can choose a leader or a follower; "+
			"%s (see docs/your-system/server-description.md); otherwise use run with a fault such as 'crash node 1 at 2s'", d.Path, d.leaderAdvice())
	case o.NeedsNetwork && !c.usesCarrier():
		c.refuseLinks(d.Path+" does not use {peer.advertised}, so the proxy cannot delay or cut the connections of the servers",
			"add --packets cubic, or use that placeholder (see docs/your-system/server-description.md)")
	default:
		c.checkTransport()
	}
}

// command returns the shell command of a program.
func (n *node) command() string {
	if n.upgraded {
		return n.cluster.opts.UpgradeTo
	}
	return n.cluster.opts.Replica.Protocol.Command
}

// serverCommands returns the shell commands of the latest incarnation of a described server.
func (n *node) serverCommands() []string {
	if n.life > 1 && !n.entering {
		return n.server.Restart
	}
	return n.server.Start
}

// serverSpec says how to start the latest incarnation of a described server.
func (n *node) serverSpec() processes.Spec {
	d := n.server.Description
	prelude := "exec >&2; cd " + child.Quote(d.Dir()) + " || exit\n"
	spec := processes.Spec{Commands: lists.Map(n.serverCommands(), func(c string) []string { return inShell(prelude, c) })}
	spec.Env, _ = d.Environment()
	return spec
}

// logExit adds to the output of a node that has ended which of its commands did so first, if it has several.
func (n *node) logExit() {
	if len(n.adapter.spec().Commands) == 1 {
		return
	}
	exit := n.process.Exit()
	how := fmt.Sprint("exited with status ", exit.ExitStatus())
	if exit.Signaled() {
		how = fmt.Sprintf("ended (%v)", exit)
	}
	fmt.Fprintf(io.MultiWriter(&n.process.stderr, n.stderr), "[consbench: process %d %s]\n", exit.Command+1, how)
}

// serverAdvice returns the likely fix for a server that has exited, or "".
func (n *node) serverAdvice() string {
	d := n.server.Description
	switch n.process.Exit().ExitStatus() {
	case 0:
		return "A server must stay in the foreground."
	case statusNotFound, statusNotExecutable:
		return "Install the program, or give its path relative to " + d.Path + "."
	}
	if !d.UsesDir {
		return n.cluster.servers.dirAdvice()
	}
	return ""
}

// dirAdvice names a likely reason why servers whose description lacks {dir} do not start.
func (s *servers) dirAdvice() string {
	return s.Path + " does not use {dir}, so the nodes may share their files with each other and with earlier runs."
}

// leaderAdvice says how a description can name the leader.
func (s *servers) leaderAdvice() string {
	if s.HasStatus {
		return "if the servers have a leader, add the key leads to the status"
	}
	return "if the servers have a leader, add status with the key leads"
}

// Rejoining reports whether a described server has restarted and not yet joined the cluster again.
func (c *Cluster) Rejoining() (rejoining bool) {
	c.do(func() {
		rejoining = slices.ContainsFunc(c.nodes, func(n *node) bool { return n.session != nil && !n.session.joined.Load() })
	})
	return rejoining
}

// reportServers adds to o what is particular to described servers.
func (c *Cluster) reportServers(o *cluster.Outcome) {
	s := c.servers
	if s == nil {
		return
	}
	c.reportSetup(o)
	c.reportWitnesses(o)
	c.ending.report(o)
	c.reportFollowerReads(o)
	setup := []string{"the servers of " + s.Path + ", which decide themselves when they sync"}
	if s.FindsLeader || s.FindsApplied {
		usual, urgent := c.pollIntervals()
		setup = append(setup, fmt.Sprintf("their status was polled every %v, and every %v while clients waited for a leader",
			time.Duration(usual), time.Duration(urgent)))
	}
	o.Setup = append(o.Setup, strings.Join(setup, "; "))
	if choseTimers := c.opts.Replica.Core.ElectionMin != defaultElectionMin; choseTimers && !s.UsesTimers && !c.opts.Explore {
		o.Warn(result.WarnTimers, "--election-timeout did not reach the servers, because "+s.Path+" does not use {election_ms}")
	}
	for _, d := range []*described.Description{s.Description, c.opts.NewDescription} {
		if d == nil {
			continue
		}
		if _, removed := d.Environment(); len(removed) > 0 {
			o.Warn(result.WarnEnvironment, "the servers did not get "+strings.Join(removed, ", ")+
				" from the environment, because of the key unset in "+d.Path)
		}
	}
	if s.tooLate > 0 {
		o.Warn(result.WarnOther, fmt.Sprintf("the servers answered %s of the writes only after the clients had given up on them, "+
			"because the leader had changed or --timeout had passed: those writes count as never acknowledged",
			workload.Count(s.tooLate)))
	}
	o.Warn(result.WarnOther, s.claims.warning(s.Path))
	o.Warn(result.WarnOther, s.reads.warning())
	s.reportConnections(o, uint64(c.writing.lines.Load()))
}
