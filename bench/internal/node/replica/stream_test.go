package replica

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

// TestStreamTracksEverySection executes commands out of order between the parts of a stream.
func TestStreamTracksEverySection(t *testing.T) {
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 0))
		o := unordered(20, seed%2 == 0)
		entries := partialLoad(rng, o, 600)
		if seed%4 < 2 {
			entries = reorder(rng, entries)
		} else {
			o.Protocol.PartialOrder = nil
		}
		s := o.NewState()
		e, d := s.newEncoder(finalBytes), s.blank().newDecoder()
		var stream []byte
		for stream = e.appendRuns(nil, 1); !e.complete(); stream = e.appendRuns(stream, 1+rng.IntN(100)) {
			n := min(rng.IntN(6), len(entries))
			execute(t, s, entries[:n]...)
			entries = entries[n:]
		}
		err := d.readAll(s.Index, e.finish(stream, nil))
		if err != nil || s.Index == 0 || !bytes.Equal(d.state.AppendImage(nil), s.AppendImage(nil)) {
			t.Fatalf("seed %d: the states differ at index %d (error: %v)", seed, s.Index, err)
		}
	}
}
