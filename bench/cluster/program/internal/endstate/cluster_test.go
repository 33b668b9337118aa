package endstate

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	tick       = smr.Time(10 * time.Millisecond)
	second     = smr.Time(time.Second)
	startLimit = 30 * second
)

// fakeCluster is a [Cluster] in simulated time. Its nodes answer each look at once, and n1 leads at first.
type fakeCluster struct {
	watch       *Watch
	now         smr.Time
	nodes       []fakeNode
	hidesLeader bool
	isHasty     bool          // it does not await closed nodes
	requests    []fakeRequest // by ID, from 1
}

type fakeNode struct {
	Node
	outside, silence string // see [described.Sighting]
	isClosed         bool
	blocks           bool // it answers no request of the contest
}

type fakeRequest struct {
	to       smr.NodeID
	op       command.Op
	answered bool
}

func newFakeCluster() *fakeCluster {
	running := fakeNode{Node: Node{Up: true, ChecksJoining: true}}
	c := &fakeCluster{now: second, nodes: []fakeNode{running, running, running}}
	c.node(1).Leads = true
	c.watch = New(c, Options{
		Nodes: len(c.nodes), StartLimit: startLimit,
		Quote: func(reply string) string { return reply }, Record: func(string, ...any) {},
	})
	return c
}

func (c *fakeCluster) node(id smr.NodeID) *fakeNode { return &c.nodes[id-1] }

func (c *fakeCluster) Now() smr.Time                 { return c.now }
func (c *fakeCluster) Node(id smr.NodeID) Node       { return c.node(id).Node }
func (c *fakeCluster) Voters() []smr.NodeID          { return cluster.Members(len(c.nodes)) }
func (c *fakeCluster) KnowsLeader() bool             { return !c.hidesLeader }
func (c *fakeCluster) AwaitsClosedNodes() bool       { return !c.isHasty }
func (c *fakeCluster) LookLimit() smr.Time           { return second }
func (c *fakeCluster) Wake(smr.NodeID)               {} // Each step looks at all nodes.
func (c *fakeCluster) IsPending(request uint64) bool { return !c.requests[request-1].answered }

func (c *fakeCluster) Send(to smr.NodeID, op command.Op) uint64 {
	c.requests = append(c.requests, fakeRequest{to: to, op: op})
	return uint64(len(c.requests))
}

func (c *fakeCluster) look(id smr.NodeID) Sighting {
	n := c.node(id)
	seen := described.Sighting{Leads: n.Leads, Outside: n.outside, Silence: n.silence, IsClosed: n.isClosed}
	return Sighting{Sighting: seen, AskedAt: c.now}
}

// step lets one tick pass, in which the nodes answer the looks that are due and the requests.
func (c *fakeCluster) step() {
	c.now += tick
	for _, id := range c.Voters() {
		if c.node(id).Up && c.now >= c.watch.NextLook(id) {
			c.watch.Record(id, c.look(id))
		}
	}
	for i := range c.requests {
		r := &c.requests[i]
		if r.answered || c.node(r.to).blocks {
			continue
		}
		r.answered = true
		if r.op != command.Read {
			c.watch.Contest().Written(r.to, uint64(i+1))
		}
	}
}

// load lets some time pass before the end of the run.
func (c *fakeCluster) load(duration smr.Time) {
	for end := c.now + duration; c.now < end; {
		c.step()
	}
}

// wait lets some time pass after the end of the run, and reports whether the watch has concluded before that.
func (c *fakeCluster) wait(duration smr.Time) (done bool) {
	for end := c.now + duration; c.now < end; c.step() {
		if _, done := c.watch.Advance(); done {
			return true
		}
	}
	return false
}

// finish waits until the watch has concluded, and returns its report.
func (c *fakeCluster) finish(t *testing.T) *cluster.Outcome {
	t.Helper()
	if !c.wait(2 * startLimit) {
		t.Fatal("the watch does not conclude")
	}
	return c.report()
}

func (c *fakeCluster) report() *cluster.Outcome {
	var o cluster.Outcome
	c.watch.Report(&o)
	return &o
}

// setCrashed begins or ends a crash.
func (c *fakeCluster) setCrashed(id smr.NodeID, crashed bool) {
	c.node(id).Crashed, c.node(id).Up = crashed, !crashed
	change := -1
	if crashed {
		change = 1
	}
	c.watch.FaultChanged(cluster.Fault{Kind: cluster.ReplicaCrash, Node: id}, change)
}

// promote makes a node claim to lead, as an operator's command would.
func (c *fakeCluster) promote(id smr.NodeID) {
	c.node(id).Leads = true
	c.watch.Disturb()
}

func wantConditions(t *testing.T, o *cluster.Outcome, want ...result.Condition) {
	t.Helper()
	got := lists.Map(o.EndState.Nodes, func(n result.NodeState) result.Condition { return n.State })
	if !slices.Equal(got, want) {
		t.Fatalf("the nodes are %q, want %q", got, want)
	}
}

func wantWarnings(t *testing.T, o *cluster.Outcome, want ...result.WarningCode) {
	t.Helper()
	var got []result.WarningCode
	for _, w := range o.Warnings {
		got = append(got, w.Code)
	}
	if !slices.Equal(got, want) {
		t.Fatalf("got the warnings %v, want the codes %q", o.Warnings, want)
	}
}
