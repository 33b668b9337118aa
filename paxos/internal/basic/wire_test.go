package basic

import (
	"bytes"
	"errors"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

func batchForTest() []byte {
	w := window.New[struct{}](4<<10, 0)
	b1, b2 := roles.NewBallot(1, 1), roles.NewBallot(2, 2)
	w.Put(3, uint64(b2), 0, window.Sum([]byte("three")), []byte("three"))
	w.Put(4, uint64(b1), 0, window.Sum(nil), nil)
	head := AppendBatchHead(nil, 2)
	for _, it := range []Item{
		{Op: OpAccept, Slot: 3, Ballot: b2}, {Op: OpPromise, Slot: 4, Ballot: b2, Other: b1}, {Op: OpPromise, Slot: 5, Ballot: b2},
		{Op: OpReject, Slot: 6, Ballot: b1, Other: b2}, {Op: OpFetch, Slot: 1}, {Op: OpChosen, Slot: 2, Ballot: b1}, {Op: OpBehind, Slot: 1},
	} {
		head = AppendItem(head, it)
	}
	FinishBatch(head)
	run, _ := w.Run(3, 4, 1<<20)
	return append(head, run...)
}

func TestBatchRoundTrip(t *testing.T) {
	frame := batchForTest()
	b, err := ParseBatch(frame)
	if err != nil || b.Len() != 7 || b.Known != 2 || b.Item(1).Other != roles.NewBallot(1, 1) {
		t.Fatalf("%+v, %v", b, err)
	}
	for cut := range frame {
		if _, err := ParseBatch(frame[:cut]); !errors.Is(err, smr.ErrMalformed) {
			t.Fatalf("cut at %d: %v", cut, err)
		}
	}
}

func FuzzParseBatch(f *testing.F) {
	f.Add(batchForTest())
	numbered := AppendItem(AppendBatchHead(nil, 2), Item{Op: OpFetch, Slot: 1})
	header{seq: seqMask, echo: 5, flags: flagReplies}.put(numbered)
	f.Add(numbered)
	f.Fuzz(func(t *testing.T, frame []byte) {
		b, err := ParseBatch(frame)
		if err != nil {
			if !errors.Is(err, smr.ErrMalformed) {
				t.Fatal(err)
			}
			return
		}
		head := AppendBatchHead(nil, b.Known)
		for i := range b.Len() {
			head = AppendItem(head, b.Item(i))
		}
		if frame[0] == kindNumbered {
			b.header.put(head)
		} else {
			FinishBatch(head)
		}
		if again := append(head, b.Body...); !bytes.Equal(again, frame) {
			t.Fatalf("encodes as %x, was %x", again, frame)
		}
	})
}
