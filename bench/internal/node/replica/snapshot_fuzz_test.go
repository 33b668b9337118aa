package replica

import (
	"bytes"
	"encoding/binary"
	"errors"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// A fuzzed transfer is frames, one behind the other: who sent it (u8), its channel (u8),
// its length (u16) and its bytes. On channel 0 nothing comes, and time passes.
func appendFrame(dst []byte, from smr.NodeID, channel uint8, data []byte) []byte {
	dst = append(dst, byte(from), channel)
	dst = binary.LittleEndian.AppendUint16(dst, uint16(len(data)))
	return append(dst, data...)
}

// chunkOf is a chunk of a snapshot, with a header that says anything.
func chunkOf(id, index, offset uint64, piece []byte) []byte {
	return append(appendWords(nil, id, index, offset, 1), piece...)
}

// FuzzChunk: whatever comes on the channels of snapshots is refused or does what a
// transfer may do. Memory stays below twice the window, a transfer never goes
// beyond its end, and what is installed is a whole snapshot that somebody sent.
func FuzzChunk(f *testing.F) {
	const sessions = 3
	_, from, _, _, _ := pairOf(f, sessions, netsim.Link{}, 0)
	whole := from.State().appendStream(nil, []byte("meta"), sectionKeys)
	good := appendFrame(nil, 1, channelChunk, chunkOf(1, 77, 0, whole))
	f.Add(good)
	halves := appendFrame(nil, 1, channelChunk, chunkOf(1, 77, 0, whole[:50]))
	halves = appendFrame(halves, 3, channelChunk, chunkOf(9, 77, 0, whole[:10]))
	halves = appendFrame(halves, 0, 0, nil)
	halves = appendFrame(halves, 1, channelChunk, chunkOf(1, 77, 50, whole[50:]))
	f.Add(halves)
	backwards := appendFrame(nil, 3, channelChunk, chunkOf(1, 77, 0, nil))
	backwards = appendFrame(backwards, 3, channelChunk, chunkOf(1, 77, 50, whole[50:]))
	f.Add(appendFrame(backwards, 3, channelChunk, chunkOf(1, 77, 0, whole[:60])))
	f.Add(appendFrame(nil, 1, channelChunk, chunkOf(1, 77, 1<<40, nil)))
	acks := appendFrame(nil, 2, channelAck, appendWords[uint64](nil, 1, 60, 1, 10, 19, 40, 49))
	acks = appendFrame(acks, 0, 0, nil)
	f.Add(appendFrame(acks, 2, channelAck, appendWords[uint64](nil, 1, 0, 0)))
	f.Fuzz(func(t *testing.T, data []byte) {
		sim, from, to, cores, turn := pairOf(t, sessions, netsim.Link{}, 0)
		image := from.State().AppendImage(nil)
		damaged := false
		to.Failed = func(_ smr.NodeID, err error) {
			if damaged = errors.Is(err, ErrImage); !damaged {
				t.Error(err)
			}
		}
		cores[0].to = []smr.NodeID{2}
		turn() // a true transfer is under way
		for len(data) >= 4 {
			who, channel := smr.NodeID(data[0]), data[1]
			n := min(int(binary.LittleEndian.Uint16(data[2:])), len(data)-4)
			frame := data[4 : 4+n]
			data = data[4+n:]
			before := to.State().Index
			switch channel {
			case channelChunk:
				s := &to.snapshot
				in := &s.in
				had := in.received
				if !s.chunk(sim.Now(), who, frame) && (in.received != had || to.State().Index != before) {
					t.Fatal("a refused chunk was kept")
				}
				missing := uint64(0)
				for _, g := range in.gaps {
					missing += g.Hi - g.Lo + 1
				}
				if in.received+missing != in.extent || in.extent > in.decoded+s.streamWindow() || uint64(len(in.bytes)) > 2*s.streamWindow() {
					t.Fatalf("%d bytes received and %d missing up to offset %d of %+v", in.received, missing, in.extent, in.description)
				}
			case channelAck:
				from.snapshot.ack(sim.Now(), who, frame)
			case 0:
				sim.Run(sim.Now() + 50)
				turn()
			}
			if from.State().Index != 77 || !bytes.Equal(image, from.State().AppendImage(nil)) {
				t.Fatal("the sender's own state has changed")
			}
			for _, o := range from.snapshot.out {
				if o.received > o.sent || o.sent > o.end {
					t.Fatalf("%d bytes acknowledged, %d sent of %d", o.received, o.sent, o.end)
				}
			}
			if s := to.State(); s.Index < before || s.Index != before && !damaged && cores[1].installed != s.Index {
				t.Fatalf("the state machine went from %d to %d, the core was told of %d", before, s.Index, cores[1].installed)
			}
		}
	})
}
