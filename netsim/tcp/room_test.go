package tcp

import (
	"runtime"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

type sleepingLoop struct{}

func (sleepingLoop) Wake() {}

// TestFullPrecedesDrops sends to a peer that reads nothing, until Full says to stop.
func TestFullPrecedesDrops(t *testing.T) {
	o := options(t, 1, 2)
	o.MaxFrame, o.QueueBound, o.Chunks = 1<<20, 2<<20, 4
	network, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	defer network.Close()
	sender, err := network.Open(1, sleepingLoop{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := network.Open(2, sleepingLoop{}); err != nil {
		t.Fatal(err)
	}
	for connected := false; !connected; runtime.Gosched() {
		sender.PeerChanges(func(_ smr.NodeID, up bool) { connected = up })
	}
	frame := make([]byte, 512<<10)
	for n := 0; !Full(sender, 2, len(frame)); n++ {
		if n == 1000 {
			t.Fatal("the connection never became full")
		}
		sender.Send(0, 2, 0, nil, frame)
		sender.Flush(0)
	}
	if dropped := sender.Stats().Dropped[netsim.DropFull]; dropped > 0 {
		t.Errorf("%d frames were dropped before the connection was full", dropped)
	}
}
