package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

// endWatch finds the state in which the faults leave described servers. During the run, it looks at a node from the end
// of a fault until the node is back. After the run, it looks at all nodes until none is missing and at most one leads,
// or until the cluster has had as long as for its start. If several still lead, a [contest] follows.
type endWatch struct {
	cluster *Cluster
	stage   endStage
	nodes   []presence         // in the order of Cluster.nodes
	cuts    map[fault.Link]int // the number of active faults that let nothing pass

	disturbedAt atomic.Int64 // when a fault or an operation last began or ended
	beganAt     smr.Time     // of the stage settling
	rivalsSince smr.Time     // since when several nodes have claimed to lead in that stage; 0 if they do not

	state   *result.EndState // nil until that stage is over
	contest contest
}

type endStage uint8

const (
	underLoad endStage = iota
	settling
	contesting
	concluded
)

// presence is what an [endWatch] knows about one node.
type presence struct {
	isOut      bool     // it is down, paused, or cut off from a majority
	releasedAt smr.Time // when that last ended; 0 if it has not
	backAt     smr.Time // when it was seen in the cluster after that; 0 if it was not

	last      sighting
	claimedAt smr.Time // when it was last asked for a status in which it led; 0 if a later one denied that
	nextLook  smr.Time
}

// sighting is the result of one look at a server.
type sighting struct {
	described.Sighting
	askedAt smr.Time // 0 if there has been none
}

const (
	// The pause between two looks is a share of the time waited so far, within these limits. It bounds the error of the
	// time of a return.
	shortestLookPause, longestLookPause = smr.Time(50 * time.Millisecond), smr.Time(time.Second)
	looksPerWait                        = 20

	// leastSettling is how long a missing node is still asked if the faults ended long ago. One failed request may only
	// show that the machine is busy.
	leastSettling = smr.Time(5 * time.Second)
)

func newEndWatch(c *Cluster) *endWatch {
	return &endWatch{cluster: c, nodes: make([]presence, len(c.nodes)), cuts: map[fault.Link]int{}, contest: contest{cluster: c}}
}

// disturb gives the cluster its whole time to settle from now. It is safe for concurrent use.
func (w *endWatch) disturb() { w.disturbedAt.Store(int64(w.cluster.Now())) }

// faultChanged is called when a fault has begun (change is 1) or ended (-1). w is nil unless there is a description.
func (w *endWatch) faultChanged(f cluster.Fault, change int) {
	if w == nil {
		return
	}
	w.disturb()
	if f.Kind == cluster.LinkFailure && (f.Link.Cut || f.Link.Loss >= 1) {
		w.cuts[fault.Link{From: f.Node, To: f.To}] += change
	}
	members := w.cluster.membersWithWitnesses()
	voters := members.Voters.IDs()
	for i, n := range w.cluster.nodes {
		reaches := func(id smr.NodeID) bool {
			return w.cuts[fault.Link{From: n.id, To: id}]+w.cuts[fault.Link{From: id, To: n.id}] == 0
		}
		isCutOff := lists.Count(voters, reaches) <= len(voters)/2
		switch p := &w.nodes[i]; {
		case !n.absent && (n.hasCrashFault || n.hasPauseFault || isCutOff):
			*p = presence{isOut: true}
		case p.isOut:
			*p = presence{releasedAt: w.cluster.Now()}
			n.waker.Wake()
		}
	}
}

// lookLimit returns how long one look may take. It consists of the status and of the requests under joined.
func (w *endWatch) lookLimit() smr.Time { return 2 * smr.Time(w.cluster.servers.PollLimit) }

// look asks a server outside the event loop.
func (w *endWatch) look(ctx context.Context, server *described.Server) sighting {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(w.lookLimit()))
	defer cancel()
	askedAt := w.cluster.Now()
	return sighting{server.Look(ctx, w.cluster.expectedVoters()), askedAt}
}

// follow takes the result of the last look at a running node, and starts the next one if it is due. It returns when to
// call it again.
func (w *endWatch) follow(n *node, now smr.Time) (wake smr.Time) {
	p, s, server := &w.nodes[n.id-1], n.session, n.server
	select {
	case seen := <-s.looked:
		s.looking = false
		w.record(n, seen)
	default:
	}
	isReturning := p.releasedAt != 0 && p.backAt == 0 && server.ChecksJoining()
	wanted := w.stage == settling || w.stage == underLoad && isReturning
	if !wanted || s.looking {
		return smr.Never
	}
	if now < p.nextLook {
		return p.nextLook
	}
	s.looking = true
	s.running.Go(func() {
		s.looked <- w.look(s.ctx, server)
		n.waker.Wake()
	})
	return smr.Never
}

// record takes note of a sighting. A former leader is not back while it competes with another one.
func (w *endWatch) record(n *node, seen sighting) {
	p, now := &w.nodes[n.id-1], w.cluster.Now()
	if seen.askedAt < p.releasedAt {
		return
	}
	p.last = seen
	waited := now - max(p.releasedAt, w.beganAt)
	p.nextLook = now + min(max(waited/looksPerWait, shortestLookPause), longestLookPause)
	if seen.Silence != "" {
		return
	}
	p.claimedAt = 0
	if seen.Leads {
		p.claimedAt = seen.askedAt
	}
	otherLeads := func(other *node) bool { return other != n && other.status.Role == smr.Leader }
	competes := seen.Leads && slices.ContainsFunc(w.cluster.nodes, otherLeads)
	hasJoined := n.server.ChecksJoining() && seen.Outside == ""
	if p.releasedAt != 0 && p.backAt == 0 && hasJoined && !competes {
		p.backAt = now
	}
}

// WatchEnd implements [cluster.EndWatcher].
func (c *Cluster) WatchEnd() (left smr.Time, done bool) {
	if c.ending == nil {
		return 0, true
	}
	c.do(func() { left, done = c.ending.advance(c.Now()) })
	return left, done
}

// advance moves on to the next stage if the present one is over.
func (w *endWatch) advance(now smr.Time) (left smr.Time, done bool) {
	switch w.stage {
	case underLoad:
		w.stage, w.beganAt = settling, now
		for i := range w.nodes {
			p := &w.nodes[i]
			p.last, p.claimedAt, p.nextLook = sighting{}, 0, 0
		}
		w.cluster.wakeNodes()
	case settling:
		rivals := w.claimants(now)
		if len(rivals) < 2 {
			rivals, w.rivalsSince = nil, 0
		} else {
			w.rivalsSince = cmp.Or(w.rivalsSince, now)
		}
		if w.keepsWaiting(now, rivals) {
			break
		}
		w.stage, w.state = concluded, w.describe(now)
		if rivals != nil {
			w.stage = contesting
			w.contest.begin(now, rivals)
		}
	case contesting:
		if w.contest.advance(now) {
			w.stage = concluded
		}
	}
	return max(w.deadline(), w.contest.roundEnd) - now, w.stage == concluded
}

// deadline returns when the cluster has had its time to settle.
func (w *endWatch) deadline() smr.Time {
	limit := w.cluster.Limits().Start
	return max(smr.Time(w.disturbedAt.Load())+limit, w.beganAt+min(limit, leastSettling))
}

// keepsWaiting reports whether the stage settling goes on. rivals is nil unless several nodes claim to lead.
func (w *endWatch) keepsWaiting(now smr.Time, rivals []*node) bool {
	var unseen, missing bool
	for i, n := range w.cluster.nodes {
		if n.absent || n.hasCrashFault {
			continue
		}
		condition, _ := w.conditionOf(n, now)
		unseen = unseen || w.nodes[i].last.askedAt == 0
		missing = missing || condition.Missing() || condition == result.NodeDown
	}
	// The time may run out during an election, in which two nodes can claim to lead for a moment.
	isUnconfirmed := func(n *node) bool { return w.nodes[n.id-1].claimedAt < w.rivalsSince+rivalLimit }
	switch {
	case unseen && now < w.beganAt+2*w.lookLimit(): // The first look may have had to wait for an earlier one.
		return true
	case now < w.deadline():
		return missing || rivals != nil
	}
	return slices.ContainsFunc(rivals, isUnconfirmed)
}

// knowsLeader reports whether the status tells the leader from the followers.
func (w *endWatch) knowsLeader() bool {
	return w.cluster.servers.FindsLeader && w.cluster.servers.claims.rivalled == ""
}

// claims reports whether a node claims to lead. Its claim outlasts a look that got no answer.
func (w *endWatch) claims(n *node, now smr.Time) bool {
	claimedAt := w.nodes[n.id-1].claimedAt
	isRecent := claimedAt != 0 && now-claimedAt < 2*(w.lookLimit()+longestLookPause)
	return isRecent && n.process != nil && w.knowsLeader()
}

func (w *endWatch) claimants(now smr.Time) []*node {
	return lists.Filter(w.cluster.nodes, func(n *node) bool { return w.claims(n, now) })
}

// conditionOf returns the condition of a node, and the reason for it if the node is down or missing. A leader need not
// pass the requests under joined, which may ask for nodes that are down.
func (w *endWatch) conditionOf(n *node, now smr.Time) (_ result.Condition, detail string) {
	seen := w.nodes[n.id-1].last
	failure, hasFailed := errors.AsType[*NodeError](w.cluster.Err())
	hasRole := w.knowsLeader() && !n.isWitness()
	switch {
	case hasFailed && failure.Node == n.id:
		return result.NodeDown, "it ended by itself"
	case n.hasCrashFault:
		return result.NodeDown, "it was not started again after its crash"
	case n.process == nil:
		return result.NodeDown, ""
	case seen.askedAt == 0:
		return result.NodeUnknown, ""
	case w.claims(n, now):
		return result.NodeLeads, ""
	case seen.Silence != "":
		return result.NodeSilent, seen.Silence
	case seen.Outside != "":
		return result.NodeNotJoined, seen.Outside
	case n.server.ChecksJoining() && hasRole:
		return result.NodeFollows, ""
	case n.server.ChecksJoining():
		return result.NodeJoined, ""
	case hasRole:
		return result.NodeNotLeading, ""
	}
	return result.NodeUnknown, ""
}

// describe returns the present state.
func (w *endWatch) describe(now smr.Time) *result.EndState {
	state := &result.EndState{LeaderUnknown: !w.knowsLeader()}
	if since := w.disturbedAt.Load(); since != 0 {
		state.SinceFaults = int64(now) - since
	}
	hasRivals := len(w.claimants(now)) > 1
	for i, n := range w.cluster.nodes {
		if n.absent {
			continue
		}
		p := &w.nodes[i]
		condition, detail := w.conditionOf(n, now)
		s := result.NodeState{Node: uint32(n.id), State: condition, Detail: w.cluster.quote(detail), WasOut: p.releasedAt != 0}
		if n.isWitness() {
			s.Witness = n.server.Witness.Name
		}
		isSoleLeader := condition == result.NodeLeads && !hasRivals
		if p.backAt != 0 && (isSoleLeader || condition == result.NodeFollows || condition == result.NodeJoined) {
			s.Return = new(int64(p.backAt - p.releasedAt))
		}
		state.Nodes = append(state.Nodes, s)
	}
	return state
}

// cutShort takes the state as it is, if a node has ended the run or the wait was interrupted. It runs outside the event
// loop, while the other nodes still run. w is nil unless there is a description.
func (w *endWatch) cutShort() {
	if w == nil || !w.cluster.servers.tried.Load() {
		return
	}
	c := w.cluster
	_, hasLostNode := errors.AsType[*NodeError](c.Err())
	sightings := make([]sighting, len(c.nodes))
	if hasLostNode { // The event loop no longer looks at any node.
		servers := make([]*described.Server, len(c.nodes))
		c.do(func() {
			for i, n := range c.nodes {
				if n.process != nil && !n.paused {
					servers[i] = n.server
				}
			}
		})
		async.Each(servers, func(i int, s *described.Server) {
			if s != nil {
				sightings[i] = w.look(c.servers.lifetime, s)
			}
		})
	}
	c.do(func() {
		if hasLostNode {
			for i, n := range c.nodes {
				w.nodes[i].last = sighting{}
				w.record(n, sightings[i])
			}
		}
		if hasLostNode || w.stage == settling {
			w.stage, w.state = concluded, w.describe(c.Now())
			w.state.Early = true
		}
	})
}

// report adds the state and its warnings to o. The cluster must have stopped.
func (w *endWatch) report(o *cluster.Outcome) {
	o.EndState = w.state
	if w.state == nil || w.state.Early {
		return
	}
	since := inSeconds(time.Duration(w.state.SinceFaults)) + " after the last fault or operation"
	if leaders := w.state.Leaders(); len(leaders) > 1 {
		o.Warn(result.WarnTwoLeaders, fmt.Sprintf("the cluster was left with %d leaders: %s still claimed to lead %s; %s",
			len(leaders), andList(lists.Map(leaders, result.NodeState.Name)), since, w.contest.summary()))
	}
	if missing := w.state.Missing(); len(missing) > 0 {
		text := fmt.Sprintf("the cluster was still without %s %s", andList(lists.Map(missing, result.NodeState.Name)), since)
		if w.state.Has(result.NodeDown) && w.state.Has(result.NodeNotJoined) {
			text += "; a node stayed down, which also explains this if the requests under joined ask for all nodes"
		}
		o.Warn(result.WarnNotRejoined, text)
	}
}
