package servers

import (
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/room"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/workload"
)

// This file keeps a run from taking the storage and the connections that the other users of a running cluster need.

const (
	// recordOverhead is an upper estimate of the bytes that a key and its metadata take.
	recordOverhead = 256

	// otherConnections is the most connections to a server apart from those of the clients. They are for the status, for
	// the setup and the end state, for the probe of new connections, and for the requests of this file.
	otherConnections = 4

	// preflightInterval is the time between two repetitions of a precondition.
	preflightInterval = time.Second
)

// protection is the state of that protection. It is safe for concurrent use.
type protection struct {
	guards    []atomic.Pointer[room.Guard] // of each node, since any of them may store every write; nil before the start
	isStopped atomic.Bool                  // the clients may write no more
}

// withheld is the answer to a write that would harm the cluster. Unlike a refusal, it is not sent again.
var withheld = gateway.Answer{Code: gateway.CodeIndefinite, Text: []byte("not sent, to protect the cluster")}

// recordSize estimates the room for one value. Pages and allocations may be half empty.
func (c *Running) recordSize() uint64 { return 2 * uint64(c.Opts.Clients.Size+recordOverhead) }

// newGuard returns the guard for what a node has said about its room.
func (c *Running) newGuard(id smr.NodeID, r described.Room) *room.Guard {
	g := &room.Guard{Abort: func(reason error) { c.options.Abort(fmt.Errorf("%v: %w", id, reason)) }}
	if r.HasSizes {
		g.Space = smr.Space{Used: r.Used, Quota: r.Limit, Setting: r.Setting}
	}
	g.Space.InPlace = r.IsInPlace && !c.Opts.AllowLostWrites // That flag gives each write a new key.
	if !g.Space.InPlace {
		g.Space.PerWrite = c.recordSize()
	}
	return g
}

// checkRoom is [described.Visit.CheckRoom].
func (c *Running) checkRoom(ctx context.Context, s *described.Server) error {
	r, unanswered, err := s.FirstRoom(ctx)
	if err != nil {
		return err
	}
	if r.IsFull {
		return fmt.Errorf("%w: %v: %s; to repair it:\n  %s", cluster.ErrUnhealthy, s.ID, fullProblem, strings.Join(r.Repair, "\n  "))
	}
	plan := c.options.Writes
	g := c.newGuard(s.ID, r)
	records, what := plan.Writes, " writes"
	if g.Space.InPlace {
		records, what = plan.Keys, " keys"
	}
	buffered := uint64(c.description.Connections)
	need := float64(records+buffered) * float64(c.recordSize())
	if unanswered != nil && !c.options.HasStorageLimit {
		return fmt.Errorf("%v does not tell how much room it has, so nothing was written; allow this request, or add "+
			"--storage-limit %s if every node can take %s more%s", s.ID, plan.Size(), room.Bytes(need), c.exchange(unanswered))
	}
	if err := g.CheckPlan(need, workload.Count(records)+what, "lower --rate, --size or --duration"); err != nil {
		return fmt.Errorf("%v has too little room, so nothing was written: %w", s.ID, err)
	}
	c.protection.guards[s.ID-1].Store(g)
	return c.checkSessions(ctx, s)
}

// checkSessions returns an error if the connections of the run would leave none for the other users of a server. Each
// pair of sessions and max-sessions in the section room must leave enough connections for the run.
func (c *Running) checkSessions(ctx context.Context, s *described.Server) error {
	need := uint64(c.description.Connections + otherConnections)
	if free, limit := s.FreeSessions(ctx); limit > 0 && free < need {
		return fmt.Errorf("%v has only %d of its %d connections left while consbench is connected, and the run needs %d free ones, "+
			"so nothing was written; raise the limit of the server, the database or the user by %d, or lower connections "+
			"by as much in the server config, which consbench scenario server saves", s.ID, free, limit, need, need-free)
	}
	return nil
}

// stopWriting ends the load, and withholds the writes that are already due.
func (c *Running) stopWriting(cause string) {
	if !c.protection.isStopped.Swap(true) {
		c.options.Abort(fmt.Errorf("the load was stopped to protect the cluster, because %s", cause))
	}
}

// admitWrite counts a write of a client that is about to be sent, and reports whether it may be.
func (p *protection) admitWrite() bool {
	isAdmitted := !p.isStopped.Load()
	for i := range p.guards {
		g := p.guards[i].Load()
		isAdmitted = g.Admit(g.Space.PerWrite) && isAdmitted
	}
	return isAdmitted
}

// refundWrite takes back [protection.admitWrite] for a write that has had no effect.
func (p *protection) refundWrite() {
	for i := range p.guards {
		g := p.guards[i].Load()
		g.Refund(g.Space.PerWrite)
	}
}

// protect watches a node from the end of the start until the cluster ends.
func (c *Running) protect(n *node) {
	if <-c.formed; !c.tried.Load() {
		return
	}
	c.background.Go(func() {
		if err := n.server.WatchSessions(c.lifetime, c.leastConnections()); err != nil {
			c.stopWriting(err.Error())
		}
	})
	const pollsPerPreflight = int(preflightInterval / room.PollInterval)
	for polls := range async.Ticks(c.lifetime.Done(), room.PollInterval) {
		c.pollRoom(n)
		if polls%pollsPerPreflight > 0 {
			continue
		}
		if message := n.server.RecheckPreconditions(c.lifetime); message != "" {
			c.stopWriting(fmt.Sprintf("%v now %s", n.ID, message))
		}
	}
}

// leastConnections returns how many abandoned sessions take up the connections of the writes, or those of the stale reads
// if they have their own. Patient requests keep the others.
func (c *Running) leastConnections() int {
	count := c.description.Connections
	if c.ObservedStale {
		count = max(count/2, 1)
	}
	if c.statedTimeout() == 0 && count > patientPerNode {
		count -= patientPerNode
	}
	return count
}

// pollRoom asks a node for its room, and stops the load if too little is left.
func (c *Running) pollRoom(n *node) {
	guard := &c.protection.guards[n.ID-1]
	g := guard.Load()
	g.Poll(func() (used uint64, isKnown bool) {
		r, isKnown := n.server.Room(c.lifetime)
		switch {
		case r.IsFull:
			c.stopWriting(fmt.Sprintf("%v is full", n.ID))
		case r.HasEvicted:
			c.stopWriting(fmt.Sprintf("%v began to evict keys, which may be those of other users; give it more memory", n.ID))
		case r.HasSizes && r.Limit != g.Space.Quota: // It has been reconfigured or replaced.
			guard.Store(c.newGuard(n.ID, r))
			return 0, false
		}
		return r.Used, isKnown && r.HasSizes
	})
}

// fullProblem describes a node for which [described.Room.IsFull] is set.
const fullProblem = "it has reached its storage limit, and refuses all writes"

// fullNodes asks the nodes for their room after the cleanup, and returns those that need a repair.
func (c *Running) fullNodes() (health result.Health) {
	rooms := make([]described.Room, len(c.nodes))
	async.Each(c.nodes, func(i int, n *node) {
		if c.protection.guards[i].Load() != nil && n.server.CanBeFull() {
			rooms[i], _ = n.server.Room(context.Background())
		}
	})
	for i, r := range rooms {
		if r.IsFull {
			health = append(health, result.MemberHealth{Name: c.nodes[i].ID.String(), Problem: fullProblem, Repair: r.Repair})
		}
	}
	return health
}

// releaseConnection lets another request use a connection after a failure. The session of a database counts until it has ended.
func releaseConnection(s *session, connections chan struct{}, sessionEnded <-chan struct{}) {
	if sessionEnded == nil {
		time.AfterFunc(failurePause, func() { <-connections })
		return
	}
	s.running.Go(func() {
		select {
		case <-sessionEnded:
			<-connections
		case <-s.ctx.Done():
		}
	})
}
