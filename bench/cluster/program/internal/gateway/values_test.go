package gateway

import (
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench/cluster/program/internal/options"
)

func TestChangedValuesAreRejected(t *testing.T) {
	o := options.Options{SmallestValue: 20}
	o.Clients.Size = 200
	s := newSizedValues(&o)
	for seed := range uint64(2000) {
		rng := rand.New(rand.NewPCG(seed, 0))
		id, size := 2+rng.Uint64N(1e9), 20+rng.IntN(181)
		text := s.AppendText(nil, id, size)
		if got, intact := s.parse(text); got != id || !intact || len(text) != size {
			t.Fatalf("seed %d: %q has the ID %d and intact is %v, want %d and %d bytes", seed, text, got, intact, id, size)
		}
		switch at := rng.IntN(size); seed % 3 {
		case 0:
			text = text[:at]
		case 1:
			text = append(text, text[at:]...)
		default:
			text[at] ^= byte(1 + rng.IntN(255))
		}
		if _, intact := s.parse(text); intact {
			t.Errorf("seed %d: the changed value %q was accepted", seed, text)
		}
	}
}
