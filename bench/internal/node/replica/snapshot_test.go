package replica

import (
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// still is a core that does nothing but ask for what the test tells it to.
type still struct {
	to        []smr.NodeID // SnapshotTo
	says      []smr.Frame  // each time
	installed uint64
	meta      string
}

func (c *still) Restore(uint64, []byte) error            { return nil }
func (c *still) Replay([]byte) error                     { return nil }
func (c *still) Start(smr.Time)                          {}
func (c *still) Step(smr.Time, smr.NodeID, []byte) error { return nil }
func (c *still) Tick(smr.Time)                           {}
func (c *still) Propose(smr.Time, smr.Tag, []byte) error { return smr.ErrNotLeader }
func (c *still) Peer(smr.Time, smr.NodeID, bool)         {}
func (c *still) Persisted(smr.Time, uint64)              {}
func (c *still) Applied(uint64)                          {}
func (c *still) Meta(_ uint64, dst []byte) []byte        { return append(dst, "meta"...) }
func (c *still) Snapshotted(uint64)                      {}
func (c *still) Installed(_ smr.Time, index uint64, meta []byte) {
	c.installed, c.meta = index, string(meta)
}
func (c *still) Status(*smr.Status) {}
func (c *still) Ready(_ smr.Time, rd *smr.Ready) {
	rd.Reset()
	rd.SnapshotTo = append(rd.SnapshotTo, c.to...)
	rd.Frames = append(rd.Frames, c.says...)
}

type nothing struct{}

func (nothing) Swap() []byte { return nil }
func (nothing) Send([]byte)  {}
func (nothing) Wake()        {}

// pair is two replicas on a virtual network: one that knows much, one that knows nothing.
func pair(t *testing.T, link netsim.Link, latency smr.Time) (sim *netsim.Sim, from, to *Group, cores [2]*still, turn func()) {
	t.Helper()
	return pairOf(t, 2000, link, latency)
}

func pairOf(t testing.TB, sessions int, link netsim.Link, latency smr.Time) (sim *netsim.Sim, from, to *Group, cores [2]*still, turn func()) {
	t.Helper()
	sim = netsim.NewSim()
	network := netsim.NewVirtual(sim, 1, link)
	var replicas [2]*Group
	for i := range replicas {
		core := new(still)
		cores[i] = core
		port, err := network.Open(smr.NodeID(i+1), nothing{})
		if err != nil {
			t.Fatal(err)
		}
		o := Options{
			Protocol: smr.Protocol{New: func(smr.Config) (smr.Core, error) { return core, nil }},
			Core:     smr.Config{ID: smr.NodeID(i + 1), MaxFrame: 4 << 10, Inflight: 8 << 20, ElectionMin: 100, ElectionMax: 200, Heartbeat: 30},
			Sessions: sessions, Keys: 10, Batch: 1,
		}
		h, _, err := NewHost(Devices{Log: wal.Single(wal.NewMemory(latency)), Port: port}, o, Parts{
			Commands: nothing{}, Clients: []Answers{nothing{}}, Clock: sim.Now,
			Measured: measure.NewPeriod(), Events: make([]measure.EventLog, 1), Failed: func(_ smr.NodeID, err error) { t.Error(err) },
		}, new(Board), 0)
		if err != nil {
			t.Fatal(err)
		}
		replicas[i] = h.Groups[0]
		replicas[i].start(0)
	}
	cores[0].to = []smr.NodeID{2}
	state := replicas[0].State()
	rng := rand.New(rand.NewPCG(3, 0))
	for i := range state.Sessions {
		state.Sessions[i].Seen.Base = rng.Uint64()
	}
	state.Index, state.Digest = 77, 0xfeed
	turn = func() {
		sim.Run(sim.Now() + 10)
		replicas[0].host.Turn(sim.Now())
		replicas[1].host.Turn(sim.Now())
	}
	return sim, replicas[0], replicas[1], cores, turn
}

// TestASnapshotArrives over a link that loses, doubles and reorders, and onto a
// device that takes its time.
func TestASnapshotArrives(t *testing.T) {
	link := netsim.Link{Delay: netsim.Uniform(5, 5), Loss: .2, Duplicate: .2, Reorder: .2}
	_, from, to, cores, turn := pair(t, link, 40)
	turns := 0
	for cores[1].installed == 0 {
		turn()
		if turns++; turns > 5000 {
			t.Fatal("the snapshot does not arrive")
		}
		if cores[1].installed != 0 && turns < 4 {
			t.Fatal("installed before it was durable")
		}
	}
	if cores[1].installed != 77 || cores[1].meta != "meta" {
		t.Fatalf("installed %d with %q", cores[1].installed, cores[1].meta)
	}
	if a, b := from.State(), to.State(); b.Digest != a.Digest || b.Sessions[1999] != a.Sessions[1999] {
		t.Fatal("the states differ")
	}
	// When the core no longer asks, the transfer ends.
	cores[0].to = nil
	for range 100 {
		turn()
	}
	before := from.host.Counters().Frames[smr.CatchUp]
	for range 100 {
		turn()
	}
	if n := from.host.Counters().Frames[smr.CatchUp] - before; n != 0 {
		t.Fatalf("%d chunks are sent to nobody", n)
	}
}

// TestAHungSnapshotSilencesItsReplica until it is written: the core does not know of it, and
// would make a quorum for a leader that it cannot follow.
func TestAHungSnapshotSilencesItsReplica(t *testing.T) {
	sim, _, to, cores, turn := pair(t, netsim.Link{Delay: netsim.Constant(5)}, 5000)
	cores[1].says = []smr.Frame{{To: 1, Kind: smr.Heartbeat, Head: []byte("I live")}}
	said := func() uint64 { return to.host.Counters().Frames[smr.Heartbeat] }
	for to.snapshot.saving == 0 {
		turn()
	}
	began := sim.Now()
	for cores[1].installed == 0 {
		before, silent := said(), sim.Now()+10 >= began+2000
		turn()
		if cores[1].installed == 0 && (said() == before) != silent {
			t.Fatalf("silent %v after %v", !silent, sim.Now()-began)
		}
	}
	before := said()
	turn()
	if said() == before {
		t.Error("silent for good")
	}
}

// TestATransferGivenUpBeginsAgain: the receiver has lost what had come, in a crash or to
// another sender's transfer, while chunks in the middle are under way.
func TestATransferGivenUpBeginsAgain(t *testing.T) {
	_, _, to, cores, turn := pair(t, netsim.Link{Delay: netsim.Uniform(5, 0)}, 0)
	for to.snapshot.in.received == 0 {
		turn()
	}
	to.snapshot.in = incoming{}
	for turns := 0; cores[1].installed == 0; turns++ {
		if turns > 1000 {
			t.Fatal("the snapshot does not arrive")
		}
		turn()
	}
}

// TestSendersDoNotUndoOneAnother: two peers send their snapshots at once, and each begins
// again when it hears that the other's has taken the place of its own.
func TestSendersDoNotUndoOneAnother(t *testing.T) {
	sim, from, to, cores, _ := pair(t, netsim.Link{}, 0)
	whole := from.State().appendStream(nil, []byte("meta"), sectionKeys)
	const piece = 4000
	senders := []struct {
		id   smr.NodeID
		sent int
	}{{id: 1}, {id: 3}}
	for rounds := 0; cores[1].installed == 0; rounds++ {
		if rounds > 2000 {
			t.Fatal("no snapshot arrives")
		}
		for i := range senders {
			s := &senders[i]
			if to.snapshot.in.from != s.id { // as its acknowledgements tell it
				s.sent = 0
			}
			end := min(s.sent+piece, len(whole))
			if !to.snapshot.chunk(sim.Now(), s.id, chunkOf(uint64(s.id), 77, uint64(s.sent), whole[s.sent:end])) {
				t.Fatal("malformed")
			}
			s.sent = end
		}
		sim.Run(sim.Now() + 10)
		to.host.Turn(sim.Now())
	}
}

// TestASilentPeerGetsOneChunkAtATime: a peer that is down costs one frame for each
// time-out, not a window of them.
func TestASilentPeerGetsOneChunkAtATime(t *testing.T) {
	_, from, _, _, turn := pair(t, netsim.Link{Cut: true}, 0)
	for range 1000 { // 10,000 ns
		turn()
	}
	if n := from.host.Counters().Frames[smr.CatchUp]; n < 50 || n > 110 {
		t.Fatalf("%d chunks in 100 time-outs", n)
	}
}

func TestChunksThatNobodySent(t *testing.T) {
	_, _, to, _, _ := pair(t, netsim.Link{}, 0)
	s, data := &to.snapshot, make([]byte, 10)
	if !s.chunk(0, 1, chunkOf(1, 9, 0, data)) {
		t.Fatal("a good chunk was refused")
	}
	for name, b := range map[string][]byte{
		"short":                  make([]byte, chunkHeader-1),
		"no id":                  chunkOf(0, 9, 0, data),
		"index 0":                chunkOf(2, 0, 0, data),
		"offset overflows":       chunkOf(1, 9, 1<<64-5, data),
		"another index, same id": chunkOf(1, 10, 10, data),
	} {
		if s.chunk(0, 1, b) {
			t.Errorf("%s: accepted", name)
		}
	}
	// A correct sender is beyond the window if a late first chunk has restarted its transfer.
	var ack chunkAck
	if !s.chunk(0, 1, chunkOf(1, 9, s.streamWindow(), data)) || !ack.decode(s.head) || ack.echo != 0 {
		t.Errorf("beyond the window: got %+v, want a refusal of the transfer", ack)
	}
	if s.in.received != 10 {
		t.Fatalf("%d bytes kept", s.in.received)
	}
}

// TestADamagedSnapshotIsReported: it passed every checksum on the way, so that the
// replica must not go on.
func TestADamagedSnapshotIsReported(t *testing.T) {
	_, _, to, _, _ := pair(t, netsim.Link{}, 0)
	var problem error
	to.Failed = func(_ smr.NodeID, err error) { problem = err }
	s := &to.snapshot
	s.chunk(0, 1, chunkOf(1, 5, 0, make([]byte, 100)))
	s.compact(0)
	if !errors.Is(problem, ErrImage) {
		t.Fatalf("problem: %v", problem)
	}
}
