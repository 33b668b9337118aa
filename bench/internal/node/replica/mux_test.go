package replica

import (
	"bytes"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// hostPair returns two started hosts with n groups each. Messages and syncs take 10 ns.
func hostPair(t testing.TB, n int, clock func() smr.Time, newCore func(smr.Config) (smr.Core, error)) (*netsim.Sim, [2]*Host) {
	sim := netsim.NewSim()
	network := netsim.NewVirtual(sim, 1, netsim.Link{Delay: netsim.Constant(10)})
	var hosts [2]*Host
	for i := range hosts {
		id := smr.NodeID(i + 1)
		port, err := network.Open(id, nothing{})
		if err != nil {
			t.Fatal(err)
		}
		o := Options{
			Protocol: smr.Protocol{New: newCore}, Sessions: 400, Batch: 1, Groups: command.Groups{Count: n, Active: n, Loops: 1},
			Core: smr.Config{ID: id, Peers: []smr.NodeID{1, 2}, MaxFrame: 64 << 10, Inflight: 8 << 20, ElectionMin: 2400, ElectionMax: 4800, Heartbeat: 800},
		}
		hosts[i], _, err = NewHost(Devices{Log: wal.Multiplex(wal.NewMemory(10), n), Port: port}, o, Parts{
			Commands: nothing{}, Clients: []Answers{nothing{}}, Clock: clock, Measured: measure.NewPeriod(),
			Events: make([]measure.EventLog, n), Failed: func(smr.NodeID, error) {},
		}, new(Board), 0)
		if err != nil {
			t.Fatal(err)
		}
		hosts[i].Start(0)
	}
	return sim, hosts
}

func stopped() smr.Time                     { return 0 }
func newStill(smr.Config) (smr.Core, error) { return new(still), nil }

// TestRecoveriesAreLimited sends a snapshot of every group to one node at once (compare redpanda#5958).
func TestRecoveriesAreLimited(t *testing.T) {
	const groups = 200
	sim, hosts := hostPair(t, groups, stopped, newStill)
	for _, g := range hosts[0].Groups {
		g.core.(*still).to, g.state.Index = []smr.NodeID{2}, 77
	}
	most := 0
	for ; sim.Now() < 2000; sim.Run(sim.Now() + 5) {
		hosts[0].Turn(sim.Now())
		hosts[1].Turn(sim.Now())
		most = max(most, lists.Count(hosts[1].Groups, func(g *Group) bool { return g.snapshot.in.decoder != nil || g.snapshot.saving != 0 }))
	}
	if installs := hosts[1].Counters().Installs; most != MaxRecoveries || installs != groups {
		t.Errorf("%d groups recovered, up to %d at once; want %d and %d", installs, most, groups, MaxRecoveries)
	}
}

// expensive always has more work, and each Ready takes 10 ns.
type expensive struct {
	still
	clock *smr.Time
	runs  int
}

func (c *expensive) Ready(now smr.Time, rd *smr.Ready) {
	c.still.Ready(now, rd)
	rd.Leader, rd.Deadline = 1, now
	*c.clock += 10
	c.runs++
}

// TestExpensiveGroupsTakeTurns checks that groups with endless work, such as catching up followers, neither
// make an iteration long nor keep any group from running (compare tikv#11320).
func TestExpensiveGroupsTakeTurns(t *testing.T) {
	var now smr.Time
	_, hosts := hostPair(t, 100, func() smr.Time { return now }, func(smr.Config) (smr.Core, error) { return &expensive{clock: &now}, nil })
	for now < 10_000 {
		began := now
		if wake := hosts[0].Turn(now); wake != began || now-began > hosts[0].heartbeat/4 {
			t.Fatalf("the iteration at %d ended at %d, and the next is due at %d", began, now, wake)
		}
	}
	for _, g := range hosts[0].Groups {
		if runs := g.core.(*expensive).runs; runs < 9 || runs > 11 {
			t.Errorf("group %d ran %d times, want about 10", g.Number, runs)
		}
	}
}

// recording keeps the messages that it receives.
type recording struct {
	still
	got []byte
}

func (c *recording) Step(_ smr.Time, _ smr.NodeID, frame []byte) error {
	c.got = append(c.got, frame...)
	return nil
}

// FuzzBundle checks that any frame can be parsed, and that any message arrives unchanged at its group alone.
func FuzzBundle(f *testing.F) {
	f.Add([]byte{1, 0, 0, 0, 3, 0, 0, 0, 'a'}, []byte("bc"))
	f.Add([]byte{9, 0, 1, 0, 255, 255, 255, 255}, make([]byte, lendFrom))
	f.Fuzz(func(t *testing.T, head, body []byte) {
		sim, hosts := hostPair(t, 3, stopped, func(smr.Config) (smr.Core, error) { return new(recording), nil })
		hosts[0].mux.unbundle(&netsim.Mail{From: 2, Channel: channelBundle, Data: head, Body: body})
		frame := smr.Frame{To: 2, Head: head, Place: new(arena.Arena).Take(len(body))}
		frame.Body = append(frame.Place.Bytes(len(body))[:0], body...)
		for _, i := range []int{2, 1, 2} {
			hosts[0].send(0, hosts[0].Groups[i], channelCore, &frame)
		}
		hosts[0].Turn(0)
		for sim.Run(100); hosts[1].Turn(100) == 100; {
		}
		for i, g := range hosts[1].Groups {
			if got := g.core.(*recording).got; !bytes.Equal(got, bytes.Repeat(slices.Concat(head, body), i)) {
				t.Errorf("group %d received %x", i, got)
			}
		}
	})
}
