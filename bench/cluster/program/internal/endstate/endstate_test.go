package endstate

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestReturnIsTimedFromTheEndOfTheFault(t *testing.T) {
	c := newFakeCluster()
	c.setCrashed(2, true)
	c.load(second)
	c.setCrashed(2, false)
	c.node(2).outside = "catching up"
	c.load(second / 2)
	c.node(2).outside = ""
	c.load(10 * second)
	o := c.finish(t)
	wantConditions(t, o, result.NodeLeads, result.NodeFollows, result.NodeFollows)
	wantWarnings(t, o)
	back := o.EndState.Nodes[1].Return
	if back == nil || smr.Time(*back) < second/2 || smr.Time(*back) > second/2+shortestLookPause {
		t.Errorf("got %+v, want that n2 returns one look after half a second", o.EndState)
	}
}

func TestMissingNodeGetsItsTime(t *testing.T) {
	for name, tc := range map[string]struct{ load, wantsSince smr.Time }{
		"a recent fault":   {0, startLimit},
		"a fault long ago": {2 * startLimit, 2*startLimit + leastSettling},
	} {
		t.Run(name, func(t *testing.T) {
			c := newFakeCluster()
			c.setCrashed(3, true)
			c.setCrashed(3, false)
			c.node(2).silence, c.node(3).outside = "no reply", "no upstream"
			c.load(tc.load)
			o := c.finish(t)
			wantConditions(t, o, result.NodeLeads, result.NodeSilent, result.NodeNotJoined)
			wantWarnings(t, o, result.WarnNotRejoined)
			if lost := o.EndState.Nodes[2]; !lost.WasOut || lost.Return != nil || lost.Detail != "no upstream" {
				t.Errorf("n3 is %+v", lost)
			}
			if got := smr.Time(o.EndState.SinceFaults); got != tc.wantsSince {
				t.Errorf("the state is from %v after the fault, want %v", got, tc.wantsSince)
			}
		})
	}
}

func TestStateClaimsOnlyWhatWasSeen(t *testing.T) {
	for name, tc := range map[string]struct {
		checksJoining, hidesLeader bool
		first, others              result.Condition
	}{
		"whole":          {true, false, result.NodeLeads, result.NodeFollows},
		"without joined": {false, false, result.NodeLeads, result.NodeNotLeading},
		"without leads":  {true, true, result.NodeJoined, result.NodeJoined},
		"without both":   {false, true, result.NodeUnknown, result.NodeUnknown},
	} {
		t.Run(name, func(t *testing.T) {
			c := newFakeCluster()
			c.hidesLeader = tc.hidesLeader
			for i := range c.nodes {
				c.nodes[i].ChecksJoining = tc.checksJoining
			}
			for _, change := range []int{1, -1} { // n2 is isolated for a moment.
				for _, to := range []smr.NodeID{1, 3} {
					cut := cluster.Fault{Kind: cluster.LinkFailure, Node: 2, To: to, Link: cluster.LinkFault{Cut: true}}
					c.watch.FaultChanged(cut, change)
				}
			}
			if !c.wait(3 * tick) {
				t.Fatal("the watch waits, although no node is missing")
			}
			o := c.report()
			wantConditions(t, o, tc.first, tc.others, tc.others)
			isolated, other := o.EndState.Nodes[1], o.EndState.Nodes[2]
			if !isolated.WasOut || other.WasOut || (isolated.Return != nil) != tc.checksJoining {
				t.Errorf("got %+v", o.EndState)
			}
		})
	}
}

func TestDeposedLeaderGetsTime(t *testing.T) {
	c := newFakeCluster()
	c.promote(2)
	c.wait(startLimit / 2)
	c.node(1).Leads = false
	o := c.finish(t)
	wantConditions(t, o, result.NodeFollows, result.NodeLeads, result.NodeFollows)
	wantWarnings(t, o)
	if len(c.requests) > 0 {
		t.Errorf("there was a contest: %+v", c.requests)
	}
}

func TestInterruptedWaitBlamesNoNode(t *testing.T) {
	c := newFakeCluster()
	c.promote(2)
	c.node(3).outside = "catching up"
	c.wait(second)
	c.watch.Interrupt()
	o := c.report()
	wantConditions(t, o, result.NodeLeads, result.NodeLeads, result.NodeNotJoined)
	wantWarnings(t, o)
	if !o.EndState.Early {
		t.Error("the state is not marked as early")
	}
}

// The primary restarts read-only, and nobody promotes a standby.
func TestClusterWithoutLeader(t *testing.T) {
	c := newFakeCluster()
	c.setCrashed(1, true)
	c.setCrashed(1, false)
	c.node(1).Leads, c.node(1).outside = false, "no upstream"
	o := c.finish(t)
	wantConditions(t, o, result.NodeNotJoined, result.NodeFollows, result.NodeFollows)
	wantWarnings(t, o, result.WarnNoLeader)
	for _, n := range o.EndState.Nodes {
		if words := o.EndState.Words(n); words != "runs, does not lead" {
			t.Errorf("%s %s", n.Name(), words)
		}
	}
}

func TestMissingLeaderNeedsEvidence(t *testing.T) {
	t.Run("an election ends in time", func(t *testing.T) {
		c := newFakeCluster()
		c.promote(1)
		c.node(1).Leads = false
		c.wait(startLimit / 2)
		c.node(2).Leads = true
		o := c.finish(t)
		wantConditions(t, o, result.NodeFollows, result.NodeLeads, result.NodeFollows)
		wantWarnings(t, o)
	})
	t.Run("a silent node may lead", func(t *testing.T) {
		c := newFakeCluster()
		c.node(1).silence = "no reply"
		wantWarnings(t, c.finish(t), result.WarnNotRejoined)
	})
}

func TestInterruptedContestBlamesNoNode(t *testing.T) {
	c := newFakeCluster()
	c.node(1).blocks = true
	c.promote(2)
	c.wait(startLimit + second)
	c.watch.Interrupt()
	o := c.report()
	wantWarnings(t, o, result.WarnTwoLeaders)
	if text := o.Warnings[0].Text; len(c.requests) == 0 || strings.Contains(text, "acknowledge") {
		t.Errorf("after %d requests, the warning is: %s", len(c.requests), text)
	}
}

func TestTimeToSettleCountsFromTheLastNewClaim(t *testing.T) {
	c := newFakeCluster()
	c.load(2 * startLimit)
	c.node(2).Leads = true
	c.watch.NoteClaim()
	if c.wait(startLimit - second) {
		t.Fatal("the watch has not waited for the demotion")
	}
	c.node(1).Leads = false
	wantConditions(t, c.finish(t), result.NodeFollows, result.NodeLeads, result.NodeFollows)
}

func TestClosedNodeIsAwaitedOnlyBriefly(t *testing.T) {
	for name, tc := range map[string]struct {
		isHasty, isClosed bool
		load, wantsSince  smr.Time
	}{
		"it has just been killed": {true, true, second, leastSettling},
		"it was killed long ago":  {true, true, 10 * second, 10*second + tick},
		"it is only silent":       {true, false, second, second + leastSettling},
		"its return is asked for": {false, true, second, startLimit},
	} {
		c := newFakeCluster()
		c.isHasty = tc.isHasty
		c.node(2).silence, c.node(2).isClosed = "no reply", tc.isClosed
		c.watch.Disturb()
		c.load(tc.load)
		if end := c.finish(t).EndState; smr.Time(end.SinceFaults) != tc.wantsSince || len(end.Missing()) != 1 {
			t.Errorf("%s: got %+v, want one missing node after %v", name, end, tc.wantsSince)
		}
	}
}
