package library

import (
	"errors"
	"sync/atomic"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// TestEntriesOfLibraries: an entry ends at the batch's size or at 256 KiB, and has one command at least.
func TestEntriesOfLibraries(t *testing.T) {
	for _, test := range []struct{ payload, queued, most, want int }{
		{256, 10, 1024, 10},
		{256, 10, 4, 4},
		{4 << 10, 100, 1024, 63},
		{300 << 10, 2, 1024, 1},
	} {
		size := command.Size(test.payload)
		data := make([]byte, test.queued*size)
		for i := range test.queued {
			command.Put(data[i*size:], command.Command{Seq: uint64(i)}, test.payload)
		}
		if got := cluster.FirstCommands(data, test.most, maxLibraryEntry); got != test.want*size {
			t.Errorf("%+v: %d bytes, want %d", test, got, test.want*size)
		}
	}
}

// holding is a library that completes proposals only when a test tells it to.
type holding struct {
	smr.Library
	sizes []int
	done  []func([]byte, error)
}

func (l *holding) Propose(data []byte, done func([]byte, error)) {
	l.sizes, l.done = append(l.sizes, len(data)), append(l.done, done)
}

type discard struct{}

func (discard) Send([]byte) {}

func TestProposalsStayWithinTheWindow(t *testing.T) {
	size := command.Size(8)
	data := make([]byte, 10*size)
	for i := range 10 {
		command.Put(data[i*size:], command.Command{Seq: uint64(i)}, 8)
	}
	lib, r := new(holding), endpoint{wake: make(driver.WakeChannel, 1), clients: discard{}, final: new(finalWrite)}
	p := &group{endpoint: r, lib: lib, batch: 2, window: int64(3 * size)}
	p.inFlight.Store(new(atomic.Int64))
	if n := p.propose(data); n != 4*size || p.propose(data[n:]) != 0 || len(r.wake) != 0 {
		t.Fatalf("it proposed entries of %v bytes, want two of %d", lib.sizes, 2*size)
	}
	lib.done[0](nil, errors.New("the outcome is unknown"))
	if n := p.propose(data[4*size:]); n != 2*size || len(r.wake) != 1 {
		t.Errorf("after one entry was completed, it proposed %d bytes and was woken %d times, want %d and 1", n, len(r.wake), 2*size)
	}
}
