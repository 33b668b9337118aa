package replica

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

const ms = smr.Time(time.Millisecond)

// TestTransferOnSlowAndLossyLinks checks that a transfer uses most of the link, sends little twice,
// and delays heartbeats by less than the election timeout of 150 to 300 ms.
func TestTransferOnSlowAndLossyLinks(t *testing.T) {
	for _, c := range []struct {
		bandwidth int64 // bytes per second
		delay     smr.Time
		loss      float64
		apart     smr.Time // the limit on the time between two heartbeats
	}{
		{50e3, ms, 0, 150 * ms}, {500e3, ms, 0, 150 * ms}, {500e3, 50 * ms, .02, 150 * ms}, {2e6, 20 * ms, .02, 150 * ms},
		// Several lost replies in a row release a whole window at once.
		{50e3, 20 * ms, .05, 200 * ms}, {500e3, 5 * ms, .2, 225 * ms},
	} {
		for _, known := range []int64{0, c.bandwidth} {
			link := netsim.Link{Delay: netsim.Constant(c.delay), Bandwidth: c.bandwidth, Loss: c.loss}
			sim, from, to, cores, _ := pairOf(t, int(4*c.bandwidth/536), link, 0) // 4 s of data, at 536 bytes per session
			for _, r := range []*Group{from, to} {
				r.Core.Heartbeat, r.Core.ElectionMin, r.Core.MaxFrame, r.Core.Bandwidth = 50*ms, 150*ms, 256<<10, known
			}
			var drained, heartbeat, longest smr.Time // when the link is free and when the last heartbeat left it
			for cores[1].installed == 0 && sim.Now() < 20_000*ms {
				sim.Run(sim.Now() + ms)
				before := from.host.Counters().FrameBytes[smr.CatchUp]
				from.host.Turn(sim.Now())
				to.host.Turn(sim.Now())
				drained = max(drained, sim.Now()) + smr.Time(from.host.Counters().FrameBytes[smr.CatchUp]-before)*1000*ms/smr.Time(c.bandwidth)
				if sim.Now()%(50*ms) == 0 {
					longest, heartbeat = max(longest, drained-heartbeat), drained
				}
			}
			sent := float64(from.host.Counters().FrameBytes[smr.CatchUp]) * (1 - c.loss) / float64(from.snapshot.out[0].end)
			took := time.Duration(sim.Now()).Seconds() * (1 - c.loss)
			if sent > 1.1 || took > 5.5 || longest >= c.apart || from.snapshot.ids != 1 || to.State().Digest != from.State().Digest {
				t.Errorf("%+v, configured bandwidth %d: %d transfers sent %.2f times the necessary bytes in %.1f s; heartbeats were up to %v apart",
					c, known, from.snapshot.ids, sent, took, longest)
			}
		}
	}
}

func TestAPeerThatWasDownGetsTheCurrentState(t *testing.T) {
	sim, from, to, cores, turn := pair(t, netsim.Link{Delay: netsim.Constant(5)}, 0)
	for range 200 {
		sim.Run(sim.Now() + 10)
		from.host.Turn(sim.Now())
		to.host.devices.Port.Poll(sim.Now())
		for _, ok := to.host.devices.Port.Next(); ok; _, ok = to.host.devices.Port.Next() { // The peer discards everything.
		}
	}
	from.State().Index = 99
	for i := 0; i < 1000 && cores[1].installed == 0; i++ {
		turn()
	}
	if cores[1].installed != 99 {
		t.Errorf("the snapshot at index %d was installed, want 99", cores[1].installed)
	}
}

// TestChunksInAnyOrder feeds a receiver overlapping chunks and probes, with more gaps than it
// tracks.
func TestChunksInAnyOrder(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	whole := make([]byte, 32*maxMissing)
	for i := range whole {
		whole[i] = byte(rng.Uint32())
	}
	in, most := incoming{bytes: make([]byte, len(whole))}, 0
	for n := 0; in.received < uint64(len(whole)); n++ {
		from := rng.IntN(len(whole) + 1)
		if n > 5000 && len(in.gaps) > 0 {
			from = max(int(in.gaps[0].Lo)-rng.IntN(3), 0)
		}
		in.add(&chunk{offset: uint64(from), data: whole[from:min(from+rng.IntN(9), len(whole))]}, maxMissing)
		if most = max(most, len(in.gaps)); n > 1e6 {
			t.Fatalf("only %d bytes were received", in.received)
		}
	}
	if !bytes.Equal(in.bytes, whole) || len(in.gaps) != 0 || most != maxMissing {
		t.Errorf("equal: %v, %d gaps at the end, %d at most", bytes.Equal(in.bytes, whole), len(in.gaps), most)
	}
}

func TestAReceiverThatStartsTheSameTransferAgainGetsANewOne(t *testing.T) {
	sim, from, to, cores, turn := pairOf(t, 20000, netsim.Link{Delay: netsim.Uniform(5, 0)}, 0)
	for len(from.snapshot.out) == 0 || from.snapshot.out[0].base == 0 {
		turn()
	}
	// The receiver forgets the transfer, as in a restart, and then gets a delayed copy of its first probe.
	o := &from.snapshot.out[0]
	to.snapshot.stopReceiving(sim.Now())
	late := chunk{description: o.description, seq: 1}
	if !to.snapshot.chunk(sim.Now(), from.id, late.appendHeader(nil)) || to.snapshot.in.id != o.id {
		t.Fatal("the probe did not start the transfer again")
	}
	for turns := 0; cores[1].installed == 0; turns++ {
		if turn(); turns > 1000 {
			t.Fatal("the snapshot does not arrive")
		}
	}
}
