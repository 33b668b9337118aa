package gateway

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Clients use only the leader, so the gateway reads at the other nodes itself. Periodic audits go to each node in
// turn. Aimed reads go to the nodes that may have old data. Only live runs have aimed reads and markers, because
// they would change the figures of stored simulations. With stale reads, simulations have markers too.

// markers are the keys after those of the clients. Each is written once: just after a fault has begun, or at the
// start of a run with restarts. A node that loses or misses this write cannot hide that behind later ones, as it
// can with a key that the clients overwrite. Upgrades and shutdowns get more of them.
type markers struct {
	count  int      // the number of those that have been sent
	latest uint32   // the last one that was acknowledged; 0 if none was
	due    int      // the number of those that are to be sent
	nextAt smr.Time // when a node that shuts down gets its next one
	readIn uint64   // the last term whose leader [Gateway.explore] has asked for them
}

const (
	maxMarkers = 1000 // in a run

	// upgradeMarkers are written at the start of a run with an upgrade, because a new version may drop only a part of
	// the old data. The chance that they all miss a loss of one key in twenty is below 1%.
	upgradeMarkers  = 100
	markersPerWrite = 10

	// shutdownMarkerInterval applies while a node that shuts down still acknowledges writes.
	shutdownMarkerInterval = smr.Time(20 * time.Millisecond)
)

func newMarkers(o *options.Options) (m markers) {
	if o.UpgradeTo != "" {
		m.due = upgradeMarkers
	} else if o.NeedsRestarts {
		m.request()
	}
	return m
}

// request makes a marker due, unless one already is.
func (m *markers) request() { m.due = max(m.due, 1) }

// sendMarkers sends the markers that are due to a node that has just acknowledged a write.
func (n *Node) sendMarkers(now smr.Time) {
	c, m := n.cluster, &n.cluster.markers
	if n.Adapter.Terminating() && now >= m.nextAt {
		m.nextAt = now + shutdownMarkerInterval
		m.request()
	}
	for range min(m.due, markersPerWrite, maxMarkers-m.count) {
		m.due--
		m.count++
		n.ask(now, command.Write, uint32(c.Opts.Clients.Keys+m.count))
	}
}

func (c *Gateway) isClientKey(key uint32) bool { return int(key) <= c.Opts.Clients.Keys }

func (c *Gateway) isMarker(key uint32) bool { return !c.isClientKey(key) && key <= c.contestKey() }

// aim is the schedule of the aimed reads of one node.
type aim struct {
	left  int
	next  smr.Time // the earliest time of the next one
	pause smr.Time // after the next one
}

// Suspect starts a series of aimed reads at the node.
func (n *Node) Suspect() {
	n.aim = aim{left: cluster.AimedReads, pause: n.cluster.Opts.Replica.Core.Heartbeat / 2}
}

// Returned starts the aimed reads of a node that has restarted or is about to resume. The first one is sent at
// once, before the node can catch up.
func (n *Node) Returned(now smr.Time) {
	n.Suspect()
	n.sendAimedRead(now)
}

// sendAimedRead sends the node its next aimed read if that is due. The reads alternate between the key of the last
// write and the last marker. A paused node finds them in its input before any newer message of its peers.
func (n *Node) sendAimedRead(now smr.Time) {
	c := n.cluster
	due := n.aim.left > 0 && now >= n.aim.next
	if !due || c.Opts.Simulated || c.written == 0 || !n.takesRequests() {
		return
	}
	key := c.written
	if n.aim.left%2 == 1 && c.markers.latest != 0 {
		key = c.markers.latest
	}
	n.aim = aim{left: n.aim.left - 1, next: now + n.aim.pause, pause: 2 * n.aim.pause}
	n.ask(now, command.Read, key)
	if c.Opts.Explore && c.proof == nil {
		n.sendAimedUpdate(now)
	}
}

// takesRequests reports whether the node is a voter that has started, and has room for more input.
func (n *Node) takesRequests() bool {
	return n.Serving() && n.Votes() && n.Adapter.HasRoom()
}

// ask sends one of the gateway's own requests from outside the node's iteration. The watchdog does not wait for
// the answer, because a correct node may drop a request during a fault and then have nothing to print.
func (n *Node) ask(now smr.Time, op command.Op, key uint32) { n.askFor(now, ticket{}, op, key) }

// askFor is like ask, for a request whose answer goes to a client.
func (n *Node) askFor(now smr.Time, t ticket, op command.Op, key uint32) {
	n.send(now, t, op, key)
	n.Waker.Wake()
}

// audit counts a client's write that n has acknowledged, and sends the audits and the marker that are due.
func (c *Gateway) audit(now smr.Time, n *Node, key uint32) {
	c.written = key
	c.writes++
	if c.proof != nil {
		return
	}
	if c.Opts.Explore {
		c.explore(now, n, key)
	}
	c.checker.wrote(now, n)
	for _, other := range c.Nodes {
		if other != n {
			other.sendAimedRead(now)
		}
	}
	nodes := c.DataNodes()
	if c.writes%c.Opts.Audit != 0 || len(nodes) == 1 {
		return
	}
	other := nodes[(int(n.ID)+c.writes/c.Opts.Audit%(len(nodes)-1))%len(nodes)]
	if other.Votes() {
		other.audit = key
		other.Waker.Wake()
	}
}

// followerReads is what the audits have shown about a node while it was a follower.
type followerReads struct {
	answered bool   // it has served or refused a read
	servedIn int    // the first incarnation that served one; 0 if none did
	served   uint64 // the number of those that it served before the final proof
}

// follows reports whether another node is known to be the leader.
func (n *Node) follows() bool {
	return n.Status.Role == smr.Follower && n.cluster.CurrentLeader != nil && n.cluster.CurrentLeader != n
}

// audited records the answer to an audit, if the node was a follower from the request until now.
func (n *Node) audited(r *Request, served bool) {
	if !r.atFollower || !n.follows() || r.term != n.cluster.Term {
		return
	}
	n.reads.answered = true
	// A poll can be late, so a server that served a read may have been the leader.
	mustHaveLed := n.cluster.OnlyLeaderReads
	if served && !mustHaveLed && n.reads.servedIn == 0 {
		n.reads.servedIn = r.life
	}
	if served && !mustHaveLed && !n.cluster.isFinal(r) {
		n.reads.served++
	}
}

// reportFollowerReads says how few reads can have shown that followers return old values.
func (c *Gateway) reportFollowerReads(o *cluster.Outcome) {
	var served uint64
	for _, n := range c.Nodes {
		served += n.reads.served
	}
	if served == 0 || c.ObservedStale || c.Opts.Explore { // A search reports many runs at once.
		return
	}
	o.Omissions = append(o.Omissions, result.Omission{
		Check: fmt.Sprintf("reads at followers (they served %s)", workload.Count(served)), Extent: result.OmissionSampled,
		Reason: "a stale read is found only if one of these meets a follower that lags; isolate a follower to provoke that",
	})
}

// RequestMarker makes a marker due, unless one already is.
func (c *Gateway) RequestMarker() { c.markers.request() }

// AskOnceMore makes the node read one key, and lets the watchdog wait for the answer.
func (n *Node) AskOnceMore() {
	n.audit = 1
	n.ExpectAnswer()
	n.Waker.Wake()
}
