package local_test

import (
	"context"
	"testing"
	"time"

	"go.uber.org/goleak"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/clustertest"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/raft"
)

const ms = smr.Time(time.Millisecond)

func options(p smr.Protocol) local.Options {
	hardware := cluster.Hardware{SyncLatency: ms / 10}
	return local.Options{Options: clustertest.Options(p), Hardware: hardware, CrashPoints: true}
}

func impair(t *testing.T, c *local.Cluster, id smr.NodeID, f wal.Fault) {
	t.Helper()
	if err := c.ImpairDisk(id, f); err != nil {
		t.Fatalf("%v: %v", id, err)
	}
}

// TestACrashLosesWhatIsUnderWay: a crashed replica shows nothing, answers nothing,
// and its clock does not run on after a restart as if nothing had happened.
func TestACrashLosesWhatIsUnderWay(t *testing.T) {
	c, err := local.NewSimulated(options(raft.Protocol), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx := context.Background()
	c.Await(ctx, 1000*ms, func() bool { return c.Leader() != smr.None })
	leader := c.Leader()
	c.Load(c.Now(), smr.Never)
	c.Await(ctx, c.Now()+20*ms, nil)
	c.Crash(leader)
	c.Crash(leader) // twice is once
	if v := c.View(leader); c.Up(leader) || v.Last != 0 || v.Role != smr.Follower || c.Leader() == leader {
		t.Fatalf("after the crash: %+v, leader %v", v, c.Leader())
	}
	if c.Settled() {
		t.Fatal("a cluster with a crashed replica is settled")
	}
	before := c.Totals().Frames
	c.Pause(leader) // nothing is there to be paused
	c.Resume(leader)
	if err := c.Restart(leader); err != nil {
		t.Fatal(err)
	}
	if r := c.Restarts; len(r) != 1 || r[0].Node != leader || r[0].Records == 0 {
		t.Fatalf("restarts: %+v", r)
	}
	if after := c.Totals().Frames; after[0] < before[0] {
		t.Fatal("the counts of the first incarnation are gone")
	}
}

// TestADisturbedClockHidesNoDeath: a replica whose clock has jumped and drifts dies at
// its crash point like any other, and is seen to.
func TestADisturbedClockHidesNoDeath(t *testing.T) {
	o := options(raft.Protocol)
	o.Clocks = true
	c, err := local.NewSimulated(o, 1)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx := context.Background()
	c.Await(ctx, 1000*ms, func() bool { return c.Leader() != smr.None })
	leader := c.Leader()
	c.CrashAt(leader, local.CrashPoint{At: replica.TurnBegins, Nth: 1, Restart: smr.Never})
	c.Jump(leader, -ms)
	_ = c.Inject(cluster.Fault{Kind: cluster.ClockDrift, Node: leader, Drift: 0.1})
	c.Await(ctx, c.Now()+1000*ms, func() bool { return !c.Up(leader) && c.Leader() != smr.None })
	crashes := c.Crashes()[replica.TurnBegins]
	if crashes != 1 || c.Up(leader) || c.Leader() == smr.None || c.Leader() == leader {
		t.Fatalf("%v has crashed at its crash point %d times; it is up: %v; %v leads", leader, crashes, c.Up(leader), c.Leader())
	}
}

func TestLinkFaultsAddUp(t *testing.T) {
	c, err := local.NewSimulated(options(raft.Protocol), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	ctx := context.Background()
	c.Await(ctx, 1000*ms, func() bool { return c.Leader() != smr.None })
	leader := c.Leader()
	cut := cluster.LinkFault{Cut: true}
	isolate := func(do func(from, to smr.NodeID, f cluster.LinkFault)) {
		for id := smr.NodeID(1); id <= 3; id++ {
			if id != leader {
				do(id, leader, cut)
				do(leader, id, cut)
			}
		}
	}
	isolate(c.Impair)
	isolate(c.Impair)
	isolate(c.Repair) // one of the two cuts is still there
	c.Await(ctx, c.Now()+1000*ms, nil)
	if v := c.View(leader); v.Role == smr.Leader || c.Leader() == leader || c.Leader() == smr.None {
		t.Fatalf("cut off twice and healed once, %v is a %v; the leader is %v", leader, v.Role, c.Leader())
	}
	isolate(c.Repair)
	ok, _ := c.Await(ctx, c.Now()+1000*ms, c.Settled)
	if !ok {
		t.Fatalf("healed, but %s", cluster.Describe(c.Replicas()))
	}
}

// TestTotalsOutliveTheReplicas: what has committed has, also when no replica is up to say so.
func TestTotalsOutliveTheReplicas(t *testing.T) {
	c, err := local.NewSimulated(options(raft.Protocol), 1)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	c.Load(c.Now(), smr.Never)
	if _, err := c.Await(context.Background(), smr.Never, func() bool { return c.Acknowledged() >= 50 }); err != nil {
		t.Fatal(err)
	}
	before := c.Totals()
	for id := smr.NodeID(1); id <= 3; id++ {
		c.Crash(id)
	}
	after := c.Totals()
	if after.Commits < before.Commits || after.Entries < before.Entries || before.Commits < 50 {
		t.Errorf("%d commits in %d entries before the crashes, %d in %d behind", before.Commits, before.Entries, after.Commits, after.Entries)
	}
}

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }
