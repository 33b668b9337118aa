package arena

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"
)

// TestHeldBytesStay takes pieces of all sizes, holds some of their blocks for longer, and
// looks that nobody else was given what is held.
func TestHeldBytesStay(t *testing.T) {
	for seed := range uint64(4) {
		rng := rand.New(rand.NewPCG(seed, 0))
		type piece struct {
			Place
			want []byte
		}
		var a Arena
		a.Pool().Confined = seed%2 == 1
		var held []piece
		for step := range 5_000 {
			if len(held) > 0 && rng.IntN(100) < 49 {
				i := rng.IntN(len(held))
				p := held[i]
				if !bytes.Equal(p.Bytes(len(p.want)), p.want) {
					t.Fatalf("seed %d, step %d: bytes changed while their block was held", seed, step)
				}
				p.Block.Release()
				held[i] = held[len(held)-1]
				held = held[:len(held)-1]
				continue
			}
			n := 1 + rng.IntN(2_000)
			if rng.IntN(200) == 0 {
				n = maxBlock + rng.IntN(maxBlock)
			}
			p := piece{a.Take(n), bytes.Repeat([]byte{byte(step)}, n)}
			copy(p.Bytes(n), p.want)
			held = append(held, p)
		}
	}
}

// TestBlocksAreUsedAgain: what is released makes new memory superfluous.
func TestBlocksAreUsedAgain(t *testing.T) {
	var a Arena
	var c Classes
	turn := func() {
		a.Take(30 << 10).Block.Release()
		c.Get(5_000).Release()
	}
	for range 100 {
		turn()
	}
	if n := testing.AllocsPerRun(1_000, turn); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

func TestRewindWaitsForEveryRange(t *testing.T) {
	for _, n := range []int{1, holdsAtOnce - 1, holdsAtOnce, holdsAtOnce + 1, 3 * holdsAtOnce} {
		var a Arena
		block := a.Take(1).Block
		for range n {
			a.Take(1)
		}
		block.ReleaseN(n)
		if a.Rewind(); a.used == 0 {
			t.Fatalf("%d ranges: the arena reuses memory that is held", n+1)
		}
		block.Release()
		if a.Rewind(); a.used != 0 {
			t.Fatalf("%d ranges: the arena does not reuse released memory", n+1)
		}
	}
}

func TestPinnedBlocksKeepTheirTurnButNotTheirMemory(t *testing.T) {
	sizes := func(keep, drop func(*Block)) (all []int, buffers int) {
		var p Pool
		var kept []*Block
		seen := map[*byte]bool{}
		for i := range 100 {
			b := p.Get(1)
			all, kept, seen[&b.Bytes[0]] = append(all, len(b.Bytes)), append(kept, b), true
			keep(b)
			if b.Release(); i%30 == 29 {
				for _, b := range kept {
					drop(b)
				}
				kept = nil
			}
		}
		return all, len(seen)
	}
	want, held := sizes((*Block).Hold, (*Block).Release)
	if got, pinned := sizes((*Block).Pin, (*Block).Unpin); !slices.Equal(got, want) || pinned > held/3 {
		t.Errorf("with pins: the sizes %v in %d buffers; with holds: %v in %d", got, pinned, want, held)
	}
}
