package window

import (
	"bytes"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
)

// receive decodes the message at p and keeps its entries in w.
func receive(w *Window[int], p arena.Place, size int) error {
	offer := w.Memory().Offer
	offer.Begin(p, size)
	defer offer.End()
	entries, err := DecodeAll(nil, w.Memory(), p.Bytes(size))
	for i := range entries {
		w.Keep(0, &entries[i])
	}
	Drop(entries)
	return err
}

func accepting() *Window[int] {
	w := New[int](1<<20, 0)
	w.Accept(new(arena.Offer))
	return w
}

func TestSmallEntryDoesNotKeepLargeBlock(t *testing.T) {
	var pool arena.Pool
	const least = 4 << 10 // The in-process network lends bodies from this size, and Prefault adds the largest blocks.
	for size, keeps := range map[int]bool{HeaderSize + 8: false, least - 8: false, least: true} {
		pool.Prefault(1)
		block := pool.Get(1)
		data := bytes.Repeat([]byte{7}, size-HeaderSize)
		copy(block.Bytes, Append(nil, 1, 1, data))
		w := accepting()
		if err := receive(w, arena.Place{Block: block}, size); err != nil {
			t.Fatal(err)
		}
		block.Release()
		if isHeld := pool.Get(1) != block; isHeld != keeps || !bytes.Equal(w.Data(1), data) {
			t.Errorf("an entry of %d bytes holds its block: %v", size, isHeld)
		}
		w.Release(1)
		if keeps && pool.Get(1) != block {
			t.Error("the block was not reused after its last entry was released")
		}
	}
}

// TestRejectKeepsOwnEntry covers an entry that a peer has borrowed from this window and sends back in an invalid message.
func TestRejectKeepsOwnEntry(t *testing.T) {
	w := accepting()
	data := bytes.Repeat([]byte{7}, 1000)
	w.Put(1, 1, 0, 0, data)
	run, _ := w.Run(1, 1, 0)
	w.Memory().Offer.Begin(w.Place(run), len(run))
	entries, _ := DecodeAll(nil, w.Memory(), run)
	Reject(w.Memory(), entries)
	w.Memory().Offer.End()
	w.Put(2, 1, 0, 0, make([]byte, 1000))
	if !bytes.Equal(w.Data(1), data) {
		t.Error("the next entry has overwritten the first")
	}
}

func TestProposalIsEncodedInPlace(t *testing.T) {
	for _, unchecked := range []bool{false, true} {
		var memory arena.Arena
		room := memory.Take(EncodedSize(5))
		data := room.Bytes(HeaderSize + 5)[HeaderSize:]
		copy(data, "value")
		w := accepting()
		*w.Memory().Offer = arena.Offer{Proposal: data, Room: room, Unchecked: unchecked}
		w.Put(1, 3, 0, 0, data)
		w.Put(2, 4, 0, 0, data) // The offer is used up, so this must not replace the header.
		run, _ := w.Run(1, 1, 0)
		e, _, err := Decode(run)
		want := Sum(data)
		if unchecked {
			want = smr.Unchecked
		}
		if err != nil || e.Ballot != 3 || e.Index != 1 || e.Sum != want || &e.Data[0] != &data[0] {
			t.Errorf("unchecked: %v; decoded %+v, %v", unchecked, e, err)
		}
	}
}
