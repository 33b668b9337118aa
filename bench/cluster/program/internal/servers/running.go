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
	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/cluster/internal/room"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Running is a cluster that consbench has not started. Its nodes are up for the whole run, whatever happens
// to their servers, so a fault of the schedule and one by hand look the same to the clients and to the polls.
type Running struct {
	*Cluster
	*described.Visit
	options *options.Running
	faults  *hooks.Ledger

	protection  protection
	disruptions disruptionLog
	identities  identities

	backlog backlog

	hangs         hangLog
	hadSilentHost atomic.Bool  // a poll has timed out
	unservedSince atomic.Int64 // see [Running.Unserved]; 0 if the latest request was served

	lostConnection atomic.Bool // a server has closed an idle connection of the clients

	strayPrimary atomic.Pointer[string] // an address that the Sentinels have named, and that is no endpoint

	connectTarget atomic.Pointer[connectTarget] // nil until the clients have a node
	connects      connectLog
	recovery      recovery

	reconnection sync.Once // before the first request after the load

	leave    sync.Once
	leftover string        // see [result.Running.Leftover]
	damage   result.Health // a cleanup that has failed, and the nodes that are full afterwards
}

// runningNode is a server without a process. It implements [nodeKind].
type runningNode struct {
	*node
	owner *Running
}

// Launch implements [gateway.Adapter].
func (n runningNode) Launch() error {
	n.openSession()
	if s := n.session; n.cluster.ObservedStale && cap(s.connections) > 1 { // Writes that wait must not hold up the reads.
		all := cap(s.connections)
		s.connections, s.staleReads = make(chan struct{}, all-all/2), make(chan struct{}, all/2)
	}
	return nil
}

// Halt implements [gateway.Adapter]. It is called only at the end of the run.
func (n runningNode) Halt() {
	n.session.cancel()
	n.session.workers.dismiss()
	n.session.running.Wait()
	n.server.Reconnect()
	n.incarnation = incarnation{}
}

// Send implements [gateway.Adapter].
func (n runningNode) Send(_ smr.Time, r gateway.Request, expectedSize int) {
	n.dispatch(&r, expectedSize, n.bars(&r))
}

// Terminating implements [gateway.Adapter].
func (n runningNode) Terminating() bool { return false }

// Impaired implements [gateway.Adapter].
func (n runningNode) Impaired() bool { return n.Struck() || n.Unreachable() }

// Explain implements [gateway.Adapter].
func (n runningNode) Explain(err error) error { return fmt.Errorf("%v %w", n.ID, err) }

// NewRunning gives each node of the gateway the requests to its endpoint, and tells the user what the run will write.
func NewRunning(h *host.Host) (*Running, error) {
	shared, err := newCluster(h)
	if err != nil {
		return nil, err
	}
	o := h.Opts.Running
	c := &Running{Cluster: shared, Visit: described.NewVisit(o.Endpoints, o.Pace), options: o}
	c.hangs.setNodes(len(c.nodes))
	c.AwaitsReplies = c.statedTimeout() > 0
	c.recovery.signal = make(chan struct{}, 1)
	c.protection.guards, c.CheckRoom = make([]atomic.Pointer[room.Guard], len(c.nodes)), c.prepareServer
	c.OnIdentity = c.noteIdentity
	c.faults = hooks.NewLedger(o.Commands(), c)
	c.usualPoll, c.urgentPoll = smr.Time(100*time.Millisecond), smr.Time(25*time.Millisecond) // The servers have other users.
	c.OnMove, c.MayMoveTo = c.clientsMoved, c.mayUse
	c.leavesClosedNodes = !o.AwaitsNodes
	c.claims.excused = true // A fault by hand can come at any time.
	for _, n := range c.nodes {
		n.setKind(runningNode{n, c})
		n.layout = c.Layout()
		if n.server, err = c.description.Server(&n.layout, n.ID); err != nil {
			return nil, err
		}
		if o.Sentinels != nil {
			n.server.LookUpBeforeConnecting(runningNode{n, c}.lookUp)
		}
	}
	if o.Announce != nil {
		o.Announce(fmt.Sprintf("run ID %s: %s.\nThe clients use at most %d connections to each address.\n"+
			"consbench removes the data at the end, also after Ctrl-C. If it is killed, send:\n%s",
			c.RunID, o.Plan(c.description), c.description.Connections, c.cleanupRequests()))
	}
	return c, nil
}

// StartNodes begins to try the requests in the background. MySQL blocks a host that often connects without a login, so
// nothing only knocks.
func (c *Running) StartNodes() {
	allowStart(c.nodes...)
	if c.options.ProbesConnections && c.nodes[0].server.HasConnections() {
		c.background.Go(c.probeConnections)
	}
	for _, n := range c.nodes {
		c.background.Go(func() { c.protect(n) })
	}
	c.beginForming(c.try, func(f *described.Failure) error { return fmt.Errorf("%w%s", f, c.exchange(f)) })
}

// Statuses is like [Cluster.Statuses], but shows the faults, during which the gateway takes a node to be up.
func (c *Running) Statuses() []cluster.ReplicaStatus {
	all := c.Cluster.Statuses()
	for i, n := range c.nodes {
		all[i].Up = n.Up() && !n.HasFault(cluster.ReplicaCrash)
		all[i].Live = n.Up() && !n.Struck()
	}
	return all
}

// clientsMoved is [gateway.Gateway.OnMove].
func (c *Running) clientsMoved(from, to *gateway.Node) {
	c.Cluster.clientsMoved(from, to)
	if from != nil {
		c.noteSuccession(from.ID)
		c.backlog.begin(time.Now()) // The commands that have waited for a leader are sent now.
		c.nodes[from.ID-1].session.freeConnections()
		c.nodes[to.ID-1].session.freeConnections()
	}
}

// notify tells the user of a problem at once, unless text is empty.
func (c *Cluster) notify(text string) {
	if text != "" && c.Opts.Notify != nil {
		c.Opts.Notify(text)
	}
}

func (c *Running) cleanupRequests() string {
	return "  " + strings.ReplaceAll(c.nodes[0].server.CleanupRequests(), "\n", "\n  ")
}

const (
	// failurePause is how long a connection stays unused after its request has failed. Each failure leads to a new
	// connection and login, with which the retries would otherwise flood a server that is recovering. It is
	// shorter than any outage.
	failurePause = 25 * time.Millisecond

	// slowRequest is the service time from which a request is taken to have met an outage.
	slowRequest = 500 * time.Millisecond
)

func (n runningNode) perform(s *session, w *worker, j *job) gateway.Answer {
	c := n.owner
	c.noteService(j, false)
	if j.isBarred {
		async.Sleep(j.ctx, failurePause)
		return notNamed
	}
	if j.isFinal { // The checks must see the server that a new client gets.
		c.reconnection.Do(c.reconnect)
	}
	if j.isFinal && !c.AwaitTurn(s.ctx) || !c.acquireGently(s, j) {
		return noConnection
	}
	if !n.awaitApplication(j) {
		releaseConnection(s, s.connectionsFor(j), nil)
		return noConnection
	}
	isGuarded := j.isClient && !j.isRead()
	if isGuarded && !c.protection.admitWrite() {
		<-s.connectionsFor(j)
		return withheld
	}
	began := time.Now()
	a := n.call(s, w, j)
	took := time.Since(began)
	hasFailed := a.HasFailed()
	if !hasFailed {
		c.noteService(j, true)
	}
	if isGuarded && a.Outcome == described.Refused {
		c.protection.refundWrite()
	}
	if hasFailed && n.server.IsLockedOut(&a) {
		c.stopWriting(fmt.Sprintf("%v keeps rejecting the credentials, and further attempts could lock the account (%s)", n.ID, c.quote(a.Text())))
	}
	if j.isClient && (hasFailed || took > slowRequest) { // The next user of the connection must know it.
		c.backlog.begin(time.Now())
		c.ending.Disturb()
	}
	if j.isClient && j.op != command.Get { // Other nodes may answer stale reads.
		c.recovery.note(hasFailed, took > slowRequest)
	}
	if connections := s.connectionsFor(j); hasFailed {
		n.server.RestoreTable(s.ctx, &a)
		releaseConnection(s, connections, a.SessionEnded)
	} else {
		<-connections
	}
	if j.isClient && a.FoundClosed {
		c.lostConnection.Store(true)
	}
	if j.isClient {
		c.noteRequest(j, took, hasFailed)
	}
	n.countConnection(j, &a)
	return answerOf(a)
}

func (c *Running) reconnect() {
	for _, n := range c.nodes {
		n.server.Reconnect()
	}
}

// acquireGently is [Started.acquire] for a running server.
func (c *Running) acquireGently(s *session, j *job) bool {
	isMeasured := j.isClient && c.Opts.Measured.Has(j.due)
	if isMeasured {
		c.Writing.Add(1, max(c.Now()-j.due, 0))
	}
	connections := s.connectionsFor(j)
	select {
	case connections <- struct{}{}:
		if j.isClient && connections == s.connections && len(connections) == 1 {
			c.backlog.noteIdleServer(time.Now())
		}
		return true
	default:
	}
	acquired := awaitConnection(j.ctx, connections, time.Now().Add(c.limitOf(j)))
	if isMeasured && acquired && !c.backlog.exists() {
		c.connections.queued.Add(1)
	}
	return acquired
}

// takePoll lets every poll count, because the user may have caused a fault.
func (n runningNode) takePoll(responded bool) bool {
	c := n.cluster
	if n.NoteContact(responded) {
		c.ending.Disturb()
		c.RequestMarker()
	}
	return true
}

// End ends the nodes and the faults that are still in force, and removes the data of the run.
func (c *Running) End() {
	c.Cluster.End()
	c.leave.Do(func() {
		if c.options.Sentinels != nil {
			c.options.Sentinels.Disconnect()
		}
		c.faults.HealAll()
		c.cleanUp()
	})
}

// Leave implements [cluster.Leaver].
func (c *Running) Leave() result.Health {
	c.End()
	return c.health()
}

// health returns the faults that could not be ended, a cleanup that has failed, and the nodes that are full.
func (c *Running) health() result.Health { return slices.Concat(c.faults.Unhealed, c.damage) }

func (c *Running) cleanUp() {
	servers := lists.Map(c.nodes, func(n *node) *described.Server { return n.server })
	c.IsOutOfService = c.Unserved() > hangTime
	endProgress := c.announceCleanup(servers)
	f := c.Visit.CleanUp(context.Background(), servers)
	endProgress()
	c.damage = c.fullNodes()
	c.notify(c.keptData())
	for _, s := range servers {
		s.Disconnect()
	}
	c.leftover = ""
	if f != nil {
		problem := c.noteLeftover(fmt.Sprintf("%v %s (%s)", f.Node, f.What, c.quote(f.Reply)))
		repair := lists.Map(strings.Split(servers[0].CleanupRequests(), "\n"), func(text string) string { return "send " + text })
		c.damage = append(c.damage, result.FailedCleanup(problem, repair...))
		c.notify(c.leftover)
	}
}

// keptData says which nodes the cleanup has not reached through replication, or returns "".
func (c *Running) keptData() string {
	if len(c.Keepers) == 0 {
		return ""
	}
	names := phrase.Nodes(c.Keepers)
	return fmt.Sprintf("the data of run ID %s is still on %s, because replication has not brought the cleanup there; "+
		"let each such node follow the leader, or send it:\n%s", c.RunID, names, c.cleanupRequests())
}

// announceCleanup tells the user every few seconds how far a slow cleanup has come, until end is called.
func (c *Running) announceCleanup(servers []*described.Server) (end func()) {
	const first, interval = 2 * time.Second, 5 * time.Second
	ctx, cancel := context.WithCancel(context.Background())
	var announcing sync.WaitGroup
	announcing.Go(func() {
		for pause := first; c.options.Announce != nil && async.Sleep(ctx, pause); pause = interval {
			done, all := described.CleanupProgress(servers)
			c.options.Announce(fmt.Sprintf("cleaning up: %s of %s requests have succeeded", workload.Count(done), workload.Count(all)))
		}
	})
	return func() {
		cancel()
		announcing.Wait()
	}
}

// noteLeftover records why the data of the run may be left, and returns that without the requests that remove it.
func (c *Running) noteLeftover(reason string) (problem string) {
	problem = fmt.Sprintf("data with the run ID %s may be left, because %s", c.RunID, reason)
	c.leftover = problem + "; to remove it, send:\n" + c.cleanupRequests()
	return problem
}

// ReportInterim implements [cluster.InterimReporter].
func (c *Running) ReportInterim(use func(*cluster.Outcome)) {
	c.Do(func() {
		o := &cluster.Outcome{LostWrites: c.LostWrites(), QuorumRule: c.quorumRule(), PresumedLeader: len(c.nodes) == 1}
		o.Disruptions = new(c.Disruptions())
		c.noteLeftover("the cleanup had not begun when this result was saved")
		o.Warn(result.WarnExternalCluster, strings.Join(strings.Fields(c.leftover), " "))
		c.reportLeaders(o)
		o.Hidden = append(o.Hidden, result.AspectTimers) // Running servers have their own timeouts.
		c.ReportTransport(o)
		o.AddFacts = func(run *result.Run) { c.AddFacts(o, run) }
		use(o)
	})
}

// Soundness returns the check of the start, because the processes of the servers are not visible.
func (c *Running) Soundness() result.Check {
	return result.Check{Name: "unused keys", OK: true, Detail: "the keys that were read before the first write had no value"}
}

// Report adds to o what is particular to running servers.
func (c *Running) Report(o *cluster.Outcome) { c.report(o, c.reportRunning) }

func (c *Running) reportRunning(o *cluster.Outcome) {
	d := c.description
	o.Files = map[string]string{cluster.DescriptionFile: d.Text()}
	o.Disruptions = new(c.Disruptions())
	c.reportFaults(o)
	c.reportSentinels(o)
	if len(c.nodes) == 1 {
		o.PresumedLeader = true
		o.Setup = append(o.Setup, "the nodes behind the address, their leader and their end state are unknown")
	}
	o.Setup = append(o.Setup, c.describeTimeouts(), "the servers' CPU time, memory and syncs are unknown")
	if text := d.Unverified(); text != "" {
		o.Warn(result.WarnExternalCluster, text)
	}
	o.Warn(result.WarnExternalCluster, strings.Join(strings.Fields(c.keptData()), " "))
	if c.leftover == "" && len(c.Keepers) == 0 {
		o.Setup = append(o.Setup, "the data of run ID "+c.RunID+" was removed")
	}
	if away := lists.Filter(c.nodes, func(n *node) bool { return n.Unreachable() }); len(away) > 0 && c.leftover == "" {
		o.Warn(result.WarnExternalCluster, "the cleanup did not reach "+phrase.Nodes(idsOf(away))+
			", which may keep the data of run ID "+c.RunID+" unless it rejoins as a follower")
	}
	c.warnOfFormerServer(o)
	o.Warn(result.WarnFirstHost, driverMissesPrimary(o.EndState, d.HostChoice()))
}

// warnOfFormerServer says what is known about a server to which the only address no longer leads.
func (c *Running) warnOfFormerServer(o *cluster.Outcome) {
	switch {
	case len(c.nodes) > 1 || c.leftover != "":
	case c.FoundFormer:
		o.Warn(result.WarnExternalCluster, "the address led to another server at the end, while open connections stayed with the "+
			"former one, which still served them; the final reads went to the new server, and the cleanup to both")
	case !c.wasUndisturbed() && !c.keptItsServer():
		o.Warn(result.WarnExternalCluster, "the cleanup reached only the server that is now behind the address; "+
			"any former one may keep the data of run ID "+c.RunID+" unless it rejoins as a follower")
	}
}

// wasUndisturbed returns [result.Running.Undisturbed].
func (c *Running) wasUndisturbed() bool {
	return !c.ClientsGotErrors() && !c.lostConnection.Load() && !c.FoundFormer
}

// AddFacts is like [Cluster.AddFacts], and adds the ID of the run, the changes of leader and the nodes that a fault has
// left out of service.
func (c *Running) AddFacts(o *cluster.Outcome, run *result.Run) {
	c.Cluster.AddFacts(o, run)
	facts := &result.Running{RunID: c.RunID, Leftover: c.leftover}
	facts.Undisturbed, facts.NoFailoverExpected = c.wasUndisturbed(), c.options.NoFailover
	c.reportHangs(o, facts)
	c.reportStaleConnections(o, facts)
	run.Running, run.Health = facts, c.health()
	c.reportFailovers(o, run)
	c.connects.report(o, run, c.Opts.Measured.From(), min(c.Now(), c.Opts.Measured.To()))
}
