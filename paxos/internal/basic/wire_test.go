package basic

import (
	"bytes"
	"encoding/binary"
	"errors"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// FinishBatch writes the number of items into the header of a batch that is not numbered.
func FinishBatch(head []byte) {
	binary.LittleEndian.PutUint32(head[4:], uint32((len(head)-BatchHeadSize)/ItemSize))
}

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

func TestMembershipIsRefused(t *testing.T) {
	cfg := labConfig(3)
	cfg.ID, cfg.Reconfigures = 1, true
	if _, err := New(cfg); err == nil {
		t.Error("Config.Reconfigures was accepted")
	}
	cfg.Reconfigures = false
	core, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	w, b := window.New[struct{}](4<<10, 0), roles.NewBallot(1, 2)
	w.Keep(0, &window.Encoded{Ballot: uint64(b), Index: 1, Membership: true, Data: cfg.InitialMembership().Append(nil)})
	run, _ := w.Run(1, 1, 0)
	if err := core.Replay(append(appendRecordHead(nil, recordEntries), run...)); !errors.Is(err, smr.ErrMalformed) {
		t.Errorf("a record: %v", err)
	}
	head := AppendItem(AppendBatchHead(nil, 0), Item{Op: OpAccept, Slot: 1, Ballot: b})
	FinishBatch(head)
	if err := core.Step(0, 2, append(head, run...)); !errors.Is(err, smr.ErrMalformed) {
		t.Errorf("a message: %v", err)
	}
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
