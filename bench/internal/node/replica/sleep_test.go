package replica

import (
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// sleepingCluster has three hosts with six groups. Node 1 is the first leader of group 0. The heartbeat
// interval is 50, the election timeout is 150 to 300, and a message takes 1.
type sleepingCluster struct {
	*testing.T
	sim   *netsim.Sim
	hosts []*Host
	drops func(from, to smr.NodeID) bool // may be nil
}

// filteredPort discards the frames that the cluster drops.
type filteredPort struct {
	netsim.Port
	cluster *sleepingCluster
	id      smr.NodeID
}

func (p filteredPort) Next() (netsim.Mail, bool) {
	for {
		m, ok := p.Port.Next()
		if !ok || p.cluster.drops == nil || !p.cluster.drops(m.From, p.id) {
			return m, ok
		}
	}
}

func newSleepingCluster(t *testing.T, p smr.Protocol) *sleepingCluster {
	const groups = 6
	c := &sleepingCluster{T: t, sim: netsim.NewSim()}
	network := netsim.NewVirtual(c.sim, 1, netsim.Link{Delay: netsim.Constant(1)})
	peers := []smr.NodeID{1, 2, 3}
	for _, id := range peers {
		port, err := network.Open(id, nothing{})
		if err != nil {
			t.Fatal(err)
		}
		o := Options{
			Protocol: p, Sessions: 1, Batch: 1, Groups: command.Groups{Count: groups, Active: groups, Loops: 1, Sleep: true},
			Core: smr.Config{
				ID: id, Peers: peers, MaxFrame: 64 << 10, Inflight: 64 << 10, ReadMode: smr.ReadLease,
				ElectionMin: 150, ElectionMax: 300, Heartbeat: 50, PreVote: true, CheckQuorum: true,
			},
		}
		h, _, err := NewHost(Devices{Log: wal.Multiplex(wal.NewMemory(0), groups), Port: filteredPort{port, c, id}}, o, Parts{
			Commands: nothing{}, Clients: []Answers{nothing{}}, Clock: c.sim.Now, Measured: measure.NewPeriod(),
			Events: make([]measure.EventLog, groups), Failed: func(_ smr.NodeID, err error) { t.Error(err) },
		}, new(Board), 0)
		if err != nil {
			t.Fatal(err)
		}
		h.Start(0)
		c.hosts = append(c.hosts, h)
	}
	c.run(1000)
	c.wantAsleep(1, 2, 3)
	return c
}

func eachSleepingCluster(t *testing.T, test func(c *sleepingCluster)) {
	for _, p := range builtin.Protocols() {
		if p.Sleeps {
			t.Run(p.Name, func(t *testing.T) { test(newSleepingCluster(t, p)) })
		}
	}
}

func (c *sleepingCluster) run(span smr.Time) {
	for range span {
		for _, h := range c.hosts {
			h.Turn(c.sim.Now())
		}
		c.sim.Run(c.sim.Now() + 1)
	}
}

// replica returns a node's replica of group 0.
func (c *sleepingCluster) replica(id smr.NodeID) *Group { return c.hosts[id-1].Groups[0] }

func (c *sleepingCluster) isolate(id smr.NodeID) {
	c.drops = func(from, to smr.NodeID) bool { return from == id || to == id }
}

// write commits an empty entry in group 0.
func (c *sleepingCluster) write() {
	g := c.replica(1)
	if err := g.core.Propose(c.sim.Now(), g.tags.add(stages{}, 0), nil); err != nil {
		c.Fatal(err)
	}
	g.host.mux.wake(0)
	c.run(10)
}

// wantAsleep checks that all groups of the nodes sleep, and that none has a timer.
func (c *sleepingCluster) wantAsleep(ids ...smr.NodeID) {
	c.Helper()
	for _, id := range ids {
		h := c.hosts[id-1]
		asleep := lists.Count(h.Groups, (*Group).asleep)
		if next := h.mux.agenda.Next(h.now); asleep != len(h.Groups) || next != smr.Never {
			c.Fatalf("%d groups of %v sleep, and the next runs at %d", asleep, id, next)
		}
	}
}

func (c *sleepingCluster) wantNewLeader() {
	c.Helper()
	if leader := c.replica(2).Status().Leader; leader != 2 && leader != 3 {
		c.Fatalf("the leader is %v", leader)
	}
}

// Compare cockroach#9372 and tikv#7747.
func TestLeaderSleepsOnlyWithItsFollowers(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		term := c.replica(1).Status().Term
		c.write()
		c.drops = func(_, to smr.NodeID) bool { return to == 3 }
		c.run(1000)
		if c.replica(1).asleep() {
			c.Error("the leader sleeps although a live follower has not agreed")
		}
		c.drops = nil
		c.run(1000)
		c.wantAsleep(1, 2, 3)
		if got := c.replica(3).Status().Term; got != term {
			c.Errorf("the term rose from %d to %d", term, got)
		}
	})
}

// Compare cockroach#315. Node 1 steps down, but its heartbeats still arrive.
func TestFormerLeaderWakesItsFollowers(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		c.drops = func(_, to smr.NodeID) bool { return to == 1 }
		c.run(800)
		c.wantNewLeader()
	})
}

// Node 3 misses the transfer to node 2, and keeps sleeping under node 1. It would refuse every vote.
func TestFormerLeaderWakesItsFollowersAfterItsSuccessorFails(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		c.isolate(3)
		c.replica(1).Request(Request{Transfer: 2})
		c.hosts[0].mux.wake(0)
		c.run(20)
		c.drops = func(from, to smr.NodeID) bool { return from == 2 && to == 3 }
		c.run(1000)
		if !c.replica(1).sleep.sleepsUnder(1) || !c.replica(3).sleep.sleepsUnder(0) {
			c.Fatal("want node 1 to sleep under node 2, and node 3 under node 1")
		}
		c.isolate(2)
		c.run(1000)
		if leader := c.replica(1).Status().Leader; leader != 1 && leader != 3 {
			c.Errorf("the leader is %v", leader)
		}
	})
}

// Compare tikv#14547.
func TestLateOfferOfDeadLeader(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		s := c.replica(1).sleep
		offer := sleepMessage{typ: sleepOffer, round: s.round, term: s.seen.term, commit: s.seen.commit}
		c.isolate(1)
		for c.hosts[1].liveness.nodes[0].alive {
			c.run(1)
		}
		data := offer.encode(nil)
		for _, h := range c.hosts[1:] {
			h.Groups[0].deliver(&netsim.Mail{From: 1, Channel: channelSleep, Data: data})
			h.liveness.receive(&netsim.Mail{From: 1, Channel: channelLiveness, Data: make([]byte, 8)})
			h.WakeAll()
		}
		c.run(600)
		c.wantNewLeader()
	})
}

// Compare tikv#16429.
func TestSleepingFollowerOutvotesStaleCandidate(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		c.isolate(3)
		c.write()
		commit := c.replica(1).Status().Commit
		c.run(1500)
		c.isolate(1)
		c.run(800)
		c.wantNewLeader()
		if got := c.replica(3).Status().Commit; got < commit {
			c.Errorf("the stale replica has committed %d of %d entries", got, commit)
		}
	})
}

// Compare cockroach#26911.
func TestGroupsSleepWhileANodeIsDown(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		c.isolate(3)
		c.write()
		c.run(1500)
		c.wantAsleep(1, 2)
		c.drops = nil
		c.run(1000)
		c.wantAsleep(1, 2, 3)
		if got, want := c.replica(3).Status().Commit, c.replica(1).Status().Commit; got != want {
			c.Errorf("the node has committed %d of %d entries after its return", got, want)
		}
	})
}

// Compare cockroach#51894.
func TestSilentFollowerWakesNoOne(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		round := c.replica(1).sleep.round
		c.drops = func(from, _ smr.NodeID) bool { return from == 3 }
		c.run(400)
		c.drops = nil
		c.run(400)
		if c.replica(1).sleep.round != round {
			c.Error("the leader woke although no follower lagged")
		}
	})
}

// Compare tikv#17101. Node 1 sends no heartbeats, but its other frames arrive.
func TestAnyFrameShowsLiveness(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		c.hosts[0].liveness.beatAt = smr.Never
		other := c.hosts[1].Groups[3].sleep
		round := other.round
		for range 50 {
			c.write()
		}
		if other.round != round {
			c.Error("an idle group of that node woke")
		}
	})
}

func TestSleepExtendsNoLease(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		c.run(150)
		g := c.replica(1)
		holder := g.core.(smr.Leaseholder)
		g.sleep.wake()
		if end := holder.LeaseEnd(); end > c.sim.Now() {
			c.Errorf("the leader woke at %d with a lease until %d", c.sim.Now(), end)
		}
		c.run(10)
		if holder.LeaseEnd() <= c.sim.Now() {
			c.Error("the leader has not renewed its lease")
		}
	})
}

func TestTransferWakesAGroup(t *testing.T) {
	eachSleepingCluster(t, func(c *sleepingCluster) {
		c.replica(1).Request(Request{Transfer: 2})
		c.hosts[0].mux.wake(0)
		c.run(20)
		c.wantNewLeader()
		c.run(1000)
		c.wantAsleep(1, 2, 3)
	})
}
