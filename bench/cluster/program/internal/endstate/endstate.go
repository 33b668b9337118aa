package endstate

import (
	"cmp"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Watch finds the state in which the faults leave described servers. During the run, it looks at a node from the end
// of a fault until the node is back. After the run, it looks at all nodes until none is missing and exactly one leads,
// or until the cluster has had as long as for its start. If several still lead, a [Contest] follows.
type Watch struct {
	cluster Cluster
	opts    Options
	stage   stage
	nodes   []presence         // by ID, from 1
	cuts    map[fault.Link]int // the number of active faults that let nothing pass

	disturbedAt atomic.Int64 // when a fault or an operation last began or ended
	newClaimAt  smr.Time     // when a node last began to claim to lead
	beganAt     smr.Time     // of the stage settling
	rivalsSince smr.Time     // since when several nodes have claimed to lead in that stage; 0 if they do not

	state   *result.EndState // nil until that stage is over
	contest Contest
}

type stage uint8

const (
	underLoad stage = iota
	settling
	contesting
	concluded
)

// presence is what a [Watch] knows about one node.
type presence struct {
	isOut      bool     // it is down, paused, or cut off from a majority
	releasedAt smr.Time // when that last ended; 0 if it has not
	backAt     smr.Time // when it was seen in the cluster after that; 0 if it was not

	last      Sighting
	claimedAt smr.Time // when it was last asked for a status in which it led; 0 if a later one denied that
	nextLook  smr.Time
}

// Sighting is the result of one look at a server.
type Sighting struct {
	described.Sighting
	AskedAt smr.Time // 0 if there has been none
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

// New returns the watch of a cluster that is about to start.
func New(c Cluster, o Options) *Watch {
	return &Watch{
		cluster: c, opts: o, nodes: make([]presence, o.Nodes), cuts: map[fault.Link]int{}, contest: Contest{cluster: c},
	}
}

// Contest returns the contest, which must be told of the writes of its key from the start.
func (w *Watch) Contest() *Contest { return &w.contest }

func (w *Watch) ids() []smr.NodeID { return cluster.Members(len(w.nodes)) }

// Disturb gives the cluster its whole time to settle from now. It is safe for concurrent use.
func (w *Watch) Disturb() { w.disturbedAt.Store(int64(w.cluster.Now())) }

// NoteClaim is called when a node has begun to claim to lead. The cluster then has its whole time to settle, because it may
// have yet to demote another leader.
func (w *Watch) NoteClaim() { w.newClaimAt = w.cluster.Now() }

// FaultChanged is called when a fault has begun (change is 1) or ended (-1).
func (w *Watch) FaultChanged(f cluster.Fault, change int) {
	w.Disturb()
	if f.Kind == cluster.LinkFailure && (f.Link.Cut || f.Link.Loss >= 1) {
		w.cuts[fault.Link{From: f.Node, To: f.To}] += change
	}
	voters := w.cluster.Voters()
	for i, id := range w.ids() {
		n := w.cluster.Node(id)
		reaches := func(other smr.NodeID) bool {
			return w.cuts[fault.Link{From: id, To: other}]+w.cuts[fault.Link{From: other, To: id}] == 0
		}
		isCutOff := lists.Count(voters, reaches) <= len(voters)/2
		switch p := &w.nodes[i]; {
		case !n.Absent && (n.Crashed || n.Paused || isCutOff):
			*p = presence{isOut: true}
		case p.isOut:
			*p = presence{releasedAt: w.cluster.Now()}
			w.cluster.Wake(id)
		}
	}
}

// NextLook returns when the cluster should look at a running node again, or [smr.Never].
func (w *Watch) NextLook(id smr.NodeID) smr.Time {
	p := &w.nodes[id-1]
	isReturning := p.releasedAt != 0 && p.backAt == 0 && w.cluster.Node(id).ChecksJoining
	if w.stage == settling || w.stage == underLoad && isReturning {
		return p.nextLook
	}
	return smr.Never
}

// Record takes note of a sighting. A former leader is not back while it competes with another one.
func (w *Watch) Record(id smr.NodeID, seen Sighting) {
	p, now := &w.nodes[id-1], w.cluster.Now()
	if seen.AskedAt < p.releasedAt {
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
		p.claimedAt = seen.AskedAt
	}
	otherLeads := func(other smr.NodeID) bool { return other != id && w.cluster.Node(other).Leads }
	competes := seen.Leads && slices.ContainsFunc(w.ids(), otherLeads)
	hasJoined := w.cluster.Node(id).ChecksJoining && seen.Outside == ""
	if p.releasedAt != 0 && p.backAt == 0 && hasJoined && !competes {
		p.backAt = now
	}
}

// Advance moves on to the next stage if the present one is over. It returns how long that stage may still take,
// and whether the last one is over.
func (w *Watch) Advance() (left smr.Time, done bool) {
	now := w.cluster.Now()
	switch w.stage {
	case underLoad:
		w.stage, w.beganAt = settling, now
		for i, id := range w.ids() {
			p := &w.nodes[i]
			p.last, p.claimedAt, p.nextLook = Sighting{}, 0, 0
			w.cluster.Wake(id)
		}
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
			w.opts.Record("%s still claim to lead", phrase.Nodes(rivals))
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
func (w *Watch) deadline() smr.Time {
	limit := w.opts.StartLimit
	claimedAt := min(w.newClaimAt, w.beganAt+limit) // A leader that keeps changing must not prevent the end.
	return max(smr.Time(w.disturbedAt.Load())+limit, claimedAt+limit, w.beganAt+min(limit, leastSettling))
}

// keepsWaiting reports whether the stage settling goes on. rivals is nil unless several nodes claim to lead.
func (w *Watch) keepsWaiting(now smr.Time, rivals []smr.NodeID) bool {
	var someRuns, unseen, missing bool
	for i, id := range w.ids() {
		n := w.cluster.Node(id)
		if n.Absent || n.Crashed || w.hasGivenUpOn(id, now) {
			continue
		}
		condition, _ := w.conditionOf(id, now)
		someRuns = someRuns || n.Witness == ""
		unseen = unseen || w.nodes[i].last.AskedAt == 0
		missing = missing || condition.Missing() || condition == result.NodeDown
	}
	// The time may run out during an election, in which two nodes can claim to lead for a moment.
	isUnconfirmed := func(id smr.NodeID) bool { return w.nodes[id-1].claimedAt < w.rivalsSince+RivalLimit }
	switch {
	case unseen && now < w.beganAt+2*w.cluster.LookLimit(): // The first look may have had to wait for an earlier one.
		return true
	case now < w.deadline():
		lacksLeader := w.cluster.KnowsLeader() && len(w.claimants(now)) == 0
		return missing || rivals != nil || someRuns && lacksLeader
	}
	return slices.ContainsFunc(rivals, isUnconfirmed)
}

// hasGivenUpOn reports whether a node has not answered for so long that somebody must have ended it for good. Silence
// may be brief, so unlike a closed port it counts only from the end of the load.
func (w *Watch) hasGivenUpOn(id smr.NodeID, now smr.Time) bool {
	seen, since := w.nodes[id-1].last, w.beganAt
	if seen.IsClosed {
		since = min(smr.Time(w.disturbedAt.Load()), w.beganAt)
	}
	return seen.Silence != "" && now >= since+leastSettling && !w.cluster.AwaitsClosedNodes()
}

// claims reports whether a node claims to lead. Its claim outlasts a look that got no answer.
func (w *Watch) claims(id smr.NodeID, now smr.Time) bool {
	claimedAt := w.nodes[id-1].claimedAt
	isRecent := claimedAt != 0 && now-claimedAt < 2*(w.cluster.LookLimit()+longestLookPause)
	return isRecent && w.cluster.Node(id).Up && w.cluster.KnowsLeader()
}

func (w *Watch) claimants(now smr.Time) []smr.NodeID {
	return lists.Filter(w.ids(), func(id smr.NodeID) bool { return w.claims(id, now) })
}

// conditionOf returns the condition of a node, and the reason for it if the node is down or missing. A leader need not
// pass the requests under joined, which may ask for nodes that are down.
func (w *Watch) conditionOf(id smr.NodeID, now smr.Time) (_ result.Condition, detail string) {
	seen := w.nodes[id-1].last
	n := w.cluster.Node(id)
	hasRole := w.cluster.KnowsLeader() && n.Witness == ""
	switch {
	case n.Failed:
		return result.NodeDown, "it ended by itself"
	case n.Crashed:
		return result.NodeDown, "it was not started again after its crash"
	case !n.Up:
		return result.NodeDown, ""
	case seen.AskedAt == 0:
		return result.NodeUnknown, ""
	case w.claims(id, now):
		return result.NodeLeads, ""
	case seen.Silence != "":
		return result.NodeSilent, seen.Silence
	case seen.Outside != "":
		return result.NodeNotJoined, seen.Outside
	case n.ChecksJoining && hasRole:
		return result.NodeFollows, ""
	case n.ChecksJoining:
		return result.NodeJoined, ""
	case hasRole:
		return result.NodeNotLeading, ""
	}
	return result.NodeUnknown, ""
}

// describe returns the present state.
func (w *Watch) describe(now smr.Time) *result.EndState {
	state := &result.EndState{LeaderUnknown: !w.cluster.KnowsLeader()}
	if since := w.disturbedAt.Load(); since != 0 {
		state.SinceFaults = int64(now) - since
	}
	hasRivals := len(w.claimants(now)) > 1
	for i, id := range w.ids() {
		n := w.cluster.Node(id)
		if n.Absent {
			continue
		}
		p := &w.nodes[i]
		condition, detail := w.conditionOf(id, now)
		s := result.NodeState{
			Node: uint32(id), Witness: n.Witness, State: condition, Detail: w.opts.Quote(detail), WasOut: p.releasedAt != 0,
		}
		isSoleLeader := condition == result.NodeLeads && !hasRivals
		if p.backAt != 0 && (isSoleLeader || condition == result.NodeFollows || condition == result.NodeJoined) {
			s.Return = new(int64(p.backAt - p.releasedAt))
		}
		state.Nodes = append(state.Nodes, s)
	}
	return state
}

// Interrupt takes the state as it is, if the wait for the cluster to settle has begun and is not over.
func (w *Watch) Interrupt() {
	if w.stage == settling {
		w.concludeEarly()
	}
}

// Abort takes the state after a node has ended the run. last has a new sighting for each node, which is zero if the
// node could not be asked.
func (w *Watch) Abort(last []Sighting) {
	for i, id := range w.ids() {
		w.nodes[i].last = Sighting{}
		w.Record(id, last[i])
	}
	w.concludeEarly()
}

func (w *Watch) concludeEarly() {
	w.stage, w.state = concluded, w.describe(w.cluster.Now())
	w.state.Early = true
}

// Report adds the state and its warnings to o. The cluster must have stopped.
func (w *Watch) Report(o *cluster.Outcome) {
	o.EndState = w.state
	if w.state == nil || w.state.Early {
		return
	}
	since := phrase.InSeconds(time.Duration(w.state.SinceFaults)) + " after the last fault or operation"
	if w.disturbedAt.Load() == 0 { // A failover by hand may leave no trace.
		since = "at the end of the run"
	}
	if leaders := w.state.Leaders(); len(leaders) > 1 {
		contest := "the run was interrupted before they had been tested"
		if w.stage != contesting {
			contest = w.contest.summary()
		}
		o.Warn(result.WarnTwoLeaders, fmt.Sprintf("the cluster was left with %d leaders: %s still claimed to lead %s; %s",
			len(leaders), phrase.AndList(lists.Map(leaders, result.NodeState.Name)), since, contest))
	}
	if candidates := w.state.WithoutLeader(); len(candidates) > 0 { // No node can join a leader that does not exist.
		o.Warn(result.WarnNoLeader, fmt.Sprintf("the cluster was left without a leader: %s still ran, but no node claimed to lead %s",
			phrase.AndList(lists.Map(candidates, result.NodeState.Name)), since))
		return
	}
	if missing := w.state.Missing(); len(missing) > 0 {
		text := fmt.Sprintf("the cluster was still without %s %s", phrase.AndList(lists.Map(missing, result.NodeState.Name)), since)
		if answering := w.state.Names(result.NodeNotJoined); answering != nil && w.state.LacksClaimant() {
			text += "; " + phrase.AndList(answering) + " answered, but no node claimed to lead"
		} else if w.state.Has(result.NodeDown) && w.state.Has(result.NodeNotJoined) {
			text += "; a node stayed down, which also explains this if the requests under joined ask for all nodes"
		}
		o.Warn(result.WarnNotRejoined, text)
	}
}
