package multi

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/smrtest"
	"github.com/consbench/consbench/bench/smr/watch"
)

const ms = smr.Time(time.Millisecond)

// cluster runs cores under the invariant checker. Messages and writes take no time, and a test decides
// which messages are lost or delayed. Its methods take replica IDs and end the test at a violation.
type cluster struct {
	t *testing.T
	w *smrtest.World

	lose, delay func(packet) bool // either may be nil

	campaigns []smr.NodeID // the replica of each Campaign event
	elected   []smr.NodeID // the replica of each Elected event
	reads     map[smr.NodeID][]smr.ReadResult
	sent      map[smr.NodeID]int // messages by recipient
	snapshots map[smr.NodeID]int // requests for snapshots by recipient
	lost      int                // proposals reported as lost
}

// packet is a message in flight. Its type is 0 for a snapshot or a message of package readindex.
type packet struct {
	from, to smr.NodeID
	message
}

type option func(*smrtest.Options)

func alpha(a int) option { return func(o *smrtest.Options) { o.Config.Alpha = a } }

func readMode(m smr.ReadMode) option { return func(o *smrtest.Options) { o.Config.ReadMode = m } }

// unguarded turns off pre-vote and check-quorum.
func unguarded(o *smrtest.Options) { o.Config.PreVote, o.Config.CheckQuorum = false, false }

// fixed turns off membership changes.
func fixed(o *smrtest.Options) { o.Config.Reconfigures = false }

// newWorld starts the given numbers of voters and spares with α = 4, and elects no leader.
func newWorld(t *testing.T, voters, spares int, opts ...option) *cluster {
	t.Helper()
	c := &cluster{t: t, reads: map[smr.NodeID][]smr.ReadResult{}, sent: map[smr.NodeID]int{}, snapshots: map[smr.NodeID]int{}}
	o := smrtest.Options{Seed: 1, Nodes: voters + spares, Config: smrtest.DefaultConfig(), Manual: true, Watch: c.observe}
	o.Config.Reconfigures, o.Config.Spares, o.Config.Alpha = true, spares, 4
	for _, opt := range opts {
		opt(&o)
	}
	var err error
	if c.w, err = smrtest.NewWorld(Protocol, o); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.w.Err(); err != nil {
			t.Error(err)
		}
	})
	return c
}

// newCluster is like newWorld, but elects n1 and commits one value.
func newCluster(t *testing.T, voters, spares int, opts ...option) *cluster {
	t.Helper()
	c := newWorld(t, voters, spares, opts...)
	c.elect(1)
	c.commit(1, 1)
	c.campaigns, c.elected = nil, nil
	return c
}

func (c *cluster) observe(e *watch.Event) {
	if e.Kind != watch.Output {
		return
	}
	for _, event := range e.Ready.Events {
		switch event.Type {
		case smr.Campaign:
			c.campaigns = append(c.campaigns, e.Node)
		case smr.Elected:
			c.elected = append(c.elected, e.Node)
		}
	}
	for _, f := range e.Ready.Frames {
		c.sent[f.To]++
	}
	for _, to := range e.Ready.SnapshotTo {
		c.snapshots[to]++
	}
	c.reads[e.Node] = append(c.reads[e.Node], e.Ready.Reads...)
	c.lost += len(e.Ready.Lost)
}

func voters(ids ...smr.NodeID) (m smr.Membership) {
	for _, id := range ids {
		m = m.WithVoter(id)
	}
	return m
}

func (c *cluster) core(id smr.NodeID) *MultiPaxos { return c.w.Core(int(id) - 1).(*MultiPaxos) }

func (c *cluster) leader() smr.NodeID { return smr.NodeID(c.w.Leader() + 1) }

// check ends the test unless ok is true and no invariant is violated.
func (c *cluster) check(ok bool, format string, args ...any) {
	c.t.Helper()
	if !ok || c.w.Err() != nil {
		c.t.Fatalf(format+":%v", append(args, c.w)...)
	}
}

// settle completes all writes and delivers all messages that are not delayed.
func (c *cluster) settle() {
	for busy := true; busy && c.w.Err() == nil; {
		busy = false
		for i := range c.w.Nodes() {
			busy = c.w.Persist(i) || busy
		}
		for k, h := range c.w.Held() {
			p := packet{from: h.From, to: h.To}
			if p.parse(h.Frame, nil, nil) != nil {
				p.message = message{}
			}
			if c.delay != nil && c.delay(p) {
				continue
			}
			if busy = true; c.lose != nil && c.lose(p) {
				c.w.Drop(k)
			} else {
				c.w.Deliver(k, false)
			}
			break
		}
	}
}

// run lets the time d pass.
func (c *cluster) run(d smr.Time) {
	c.settle()
	for end := c.w.Now() + d; c.w.Now() < end && c.w.Advance(5*ms, false); {
		c.settle()
	}
}

// await runs the cluster until done returns true, for at most ten seconds.
func (c *cluster) await(what string, done func() bool) {
	c.t.Helper()
	c.settle()
	for end := c.w.Now() + 10_000*ms; !done(); c.run(5 * ms) {
		c.check(c.w.Now() < end, "timed out waiting for %s", what)
	}
}

// awaitStable waits until the leader reports the target as stable.
func (c *cluster) awaitStable(target smr.Membership) {
	c.t.Helper()
	c.await("the "+target.String(), func() bool {
		if c.leader() == smr.None {
			return false
		}
		m, stable := c.core(c.leader()).Membership()
		return m == target && stable
	})
}

// elect fires only the timers of one replica until it is the leader.
func (c *cluster) elect(id smr.NodeID) {
	c.t.Helper()
	for n := 0; c.core(id).role != smr.Leader; n++ {
		c.check(n < 50, "%v was not elected", id)
		c.w.Tick(int(id) - 1)
		c.settle()
	}
}

// propose proposes a value and delivers nothing.
func (c *cluster) propose(id smr.NodeID) error {
	_, err := c.w.Propose(int(id)-1, 200)
	return err
}

// commit proposes n values, and requires each to be committed at once.
func (c *cluster) commit(id smr.NodeID, n int) {
	c.t.Helper()
	for range n {
		err := c.propose(id)
		last := c.core(id).last
		c.settle()
		c.check(err == nil && c.core(id).commit >= last, "%v did not commit a value (%v)", id, err)
	}
}

// begin starts a membership change and delivers nothing.
func (c *cluster) begin(id smr.NodeID, target smr.Membership) {
	c.t.Helper()
	err := c.w.Reconfigure(int(id)-1, target)
	c.check(err == nil, "%v refused the %v (%v)", id, target, err)
}

// change completes a membership change.
func (c *cluster) change(target smr.Membership) {
	c.t.Helper()
	c.begin(c.leader(), target)
	c.awaitStable(target)
}

// transfer starts a transfer and delivers nothing.
func (c *cluster) transfer(from, to smr.NodeID) {
	c.t.Helper()
	err := c.w.TransferLeadership(int(from)-1, int(to)-1)
	c.check(err == nil, "%v refused to hand over to %v (%v)", from, to, err)
}

// read requests a read index and delivers nothing. It reports whether the read was granted at once.
func (c *cluster) read(id smr.NodeID) bool {
	c.reads[id] = nil
	c.w.RequestRead(int(id) - 1)
	return c.granted(id)
}

// granted reports whether the last read of a replica has been granted.
func (c *cluster) granted(id smr.NodeID) bool {
	return slices.ContainsFunc(c.reads[id], func(r smr.ReadResult) bool { return !r.Refused })
}

func (c *cluster) crash(ids ...smr.NodeID) {
	for _, id := range ids {
		c.w.Crash(int(id)-1, 0)
	}
}

func (c *cluster) restart(ids ...smr.NodeID) {
	c.crash(ids...)
	for _, id := range ids {
		c.w.Restart(int(id) - 1)
	}
}

// snapshot makes a replica take a snapshot and write its checkpoint.
func (c *cluster) snapshot(id smr.NodeID) {
	c.w.Snapshot(int(id) - 1)
	c.w.Persist(int(id) - 1)
}

// knows checks the membership that a replica reports.
func (c *cluster) knows(id smr.NodeID, want smr.Membership) {
	c.t.Helper()
	m, _ := c.core(id).Membership()
	c.check(m == want, "%v reports the %v, want the %v", id, m, want)
}

// across matches the messages between the given replicas and all others.
func across(ids ...smr.NodeID) func(packet) bool {
	return func(p packet) bool { return slices.Contains(ids, p.from) != slices.Contains(ids, p.to) }
}

// ofType matches the messages of one type.
func ofType(typ messageType) func(packet) bool { return func(p packet) bool { return p.typ == typ } }
