package replica

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// writer applies random writes to a key-value state.
type writer struct {
	*State
	options Options
	rng     *rand.Rand
}

func newWriter(seed uint64, keys, size int) *writer {
	o := Options{Sessions: 2, Keys: keys, KeyValue: true, ValueSize: size}
	return &writer{o.NewState(), o, rand.New(rand.NewPCG(seed, 0))}
}

// newMixedWriter returns a writer whose values have any length up to size.
func newMixedWriter(seed uint64, keys, size int) *writer {
	w := newWriter(seed, keys, size)
	w.options.Mixed = MixedSizes{Sizes: workload.Sizes{{Max: size, Weight: workload.TotalWeight}}, Seed: seed}
	w.State = w.options.NewState()
	return w
}

type writerMaker func(seed uint64, keys, size int) *writer

// withBothWriters runs a test with values of one size and of mixed sizes.
func withBothWriters(t *testing.T, test func(*testing.T, writerMaker)) {
	t.Run("single", func(t *testing.T) { test(t, newWriter) })
	t.Run("mixed", func(t *testing.T) { test(t, newMixedWriter) })
}

func (w *writer) write(n int) {
	buffer := make([]byte, command.Size(w.options.ValueSize))
	for range n {
		size := w.options.ValueSize
		if w.values.mixed != nil {
			size = w.rng.IntN(size + 1)
		}
		data := buffer[:command.Size(size)]
		c := command.Command{Op: command.Write, Seq: w.Sessions[0].Seen.Base, Key: 1 + w.rng.Uint32N(uint32(len(w.Keys)))}
		command.Put(data, c, size)
		command.PutInitial(data[command.HeaderSize:][:size], w.rng.Uint32())
		if _, err := w.Apply(&smr.Entry{Index: w.Index + 1, Data: data}, false, nil); err != nil {
			panic(err)
		}
	}
}

func TestStreamIncludesConcurrentWrites(t *testing.T) {
	withBothWriters(t, testStreamIncludesConcurrentWrites)
}

func testStreamIncludesConcurrentWrites(t *testing.T, newWriter writerMaker) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 1))
		w := newWriter(seed, []int{1, 63, 64, 65, 300}[seed%5], []int{0, 1, 24, 100}[seed%4])
		e, d := w.newEncoder(finalBytes), w.blank().newDecoder()
		var stream []byte
		for stream = e.appendRuns(nil, 1); !e.complete(); stream = e.appendRuns(stream, 1+rng.IntN(300)) {
			w.write(rng.IntN(1 + int(seed%7))) // Some seeds write faster than the stream advances.
			if len(stream) > 1<<20 {
				t.Fatalf("seed %d: the stream does not end", seed)
			}
		}
		for stream = e.finish(stream, []byte("meta")); len(stream) > 0; {
			n := min(1+rng.IntN(200), len(stream))
			if err := d.write(stream[:n]); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			stream = stream[n:]
		}
		if err := d.check(w.Index); err != nil || string(d.meta) != "meta" || len(w.encoders) > 0 {
			t.Fatalf("seed %d: error %v, metadata %q, %d open encoders", seed, err, d.meta, len(w.encoders))
		}
		if d.state.ValuesSum() != w.ValuesSum() || !bytes.Equal(d.state.AppendImage(nil), w.AppendImage(nil)) {
			t.Fatalf("seed %d: the states differ", seed)
		}
	}
}

func TestDamagedStreamIsRefused(t *testing.T) { withBothWriters(t, testDamagedStreamIsRefused) }

func testDamagedStreamIsRefused(t *testing.T, newWriter writerMaker) {
	w := newWriter(1, 5, 9)
	w.write(7)
	image, s := w.AppendImage(nil), w.options.NewState()
	initial := s.AppendImage(nil)
	for i := range image {
		flipped := bytes.Clone(image)
		flipped[i] ^= 1 << (i % 8)
		for _, damaged := range [][]byte{flipped, image[:i], append(bytes.Clone(image), 0)} {
			if err := s.Restore(w.Index, damaged); !errors.Is(err, ErrImage) || !bytes.Equal(s.AppendImage(nil), initial) {
				t.Fatalf("byte %d: the error is %v, or the state has changed", i, err)
			}
		}
	}
	if err := s.Restore(w.Index, image); err != nil || s.ValuesSum() != w.ValuesSum() {
		t.Errorf("the intact image was not restored: %v", err)
	}
}

func TestFrozenSnapshotExcludesLaterWrites(t *testing.T) {
	withBothWriters(t, testFrozenSnapshotExcludesLaterWrites)
}

func testFrozenSnapshotExcludesLaterWrites(t *testing.T, newWriter writerMaker) {
	w := newWriter(1, 2000, 100)
	for round := range 6 {
		w.write(50)
		var indexes [2]uint64
		images, snapshots := [2][]byte{}, [2]*frozen{}
		for i := range snapshots {
			indexes[i], images[i], snapshots[i] = w.Index, w.AppendImage(nil), w.freeze(nil)
			w.write(700)
		}
		preserved := 0
		for _, block := range snapshots[1].undo {
			preserved += len(block)
		}
		if preserved == 0 || preserved > 700*112 {
			t.Fatalf("700 writes of 100 bytes preserved %d bytes", preserved)
		}
		w.releaseExcept(snapshots[round%2])
		for range 2 { // A snapshot survives several crashes.
			w.State = w.options.unloadedState()
			if _, err := w.thaw(indexes[round%2], snapshots[round%2]); err != nil || !bytes.Equal(w.AppendImage(nil), images[round%2]) {
				t.Fatalf("round %d: the snapshot has changed (error: %v)", round, err)
			}
			w.write(50)
		}
		if _, err := w.options.unloadedState().thaw(indexes[1-round%2], snapshots[1-round%2]); !errors.Is(err, ErrImage) {
			t.Fatalf("round %d: restoring a released snapshot returned %v", round, err)
		}
	}
}

func TestSummaryCoversValues(t *testing.T) { withBothWriters(t, testSummaryCoversValues) }

func testSummaryCoversValues(t *testing.T, newWriter writerMaker) {
	w := newWriter(1, 3000, 1000)
	w.write(20)
	read := func() *State {
		summary := w.AppendSummary(nil)
		s, err := w.options.ReadSummary(w.Index, summary)
		if err != nil || s.ValuesSum() != w.ValuesSum() || s.Sessions[0] != w.Sessions[0] || len(summary) > 30_000 {
			t.Fatalf("a summary of %d bytes differs from its state (error: %v)", len(summary), err)
		}
		return s
	}
	before := read().ValuesSum()
	last := w.values.get(3000)
	if last[len(last)-1] ^= 1; read().ValuesSum() == before {
		t.Error("the summary does not depend on the last byte of the last value")
	}
}

func TestMixedSnapshotFollowsTheMeanSize(t *testing.T) {
	w := newMixedWriter(1, 1000, 2000)
	w.write(1000)
	if n := len(w.AppendImage(nil)); n < 950_000 || n > 1_080_000 {
		t.Errorf("1000 values with a mean of 1000 bytes take %d bytes", n)
	}
}
