package workload

import (
	"math/bits"
	"math/rand/v2"
	"slices"
)

// scrambledRanks is the number of ranks from which [Zipfian] draws without a skew, whatever the number of keys.
const scrambledRanks = 10_000_000_000

// Chooser draws the operations and keys of a key-value workload. Keys are numbered from 0.
type Chooser struct {
	mix  Mix
	keys uint64
	rng  *rand.PCG

	zipf   zipf    // draws the ranks of a mix without a skew
	skewed *skewed // draws those of a mix with one
	stride uint64  // the distance between the keys of consecutive ranks from skewed
}

// NewChooser returns a chooser for a mix over the given number of keys, which must be positive.
func NewChooser(mix Mix, keys int, seed uint64) *Chooser {
	if keys <= 0 {
		panic("workload: the number of keys must be positive")
	}
	c := &Chooser{mix: mix, keys: uint64(keys), rng: rand.NewPCG(seed, streamKeys)}
	switch {
	case mix.HasSkew:
		c.skewed, c.stride = newSkewed(c.keys, mix.Skew), stride(c.keys)
	case mix.Keys == Zipfian:
		c.zipf = newZipf(scrambledRanks)
	case mix.Keys == Latest:
		c.zipf = newZipf(c.keys)
	}
	return c
}

// OnlyReads draws whether the next operation is a plain read.
func (c *Chooser) OnlyReads() bool { return float64(c.rng.Uint64()>>11) < c.mix.Reads*0x1p53 }

// Key draws a key. inserted is the number of inserts that have completed, which matters only to
// [Latest].
func (c *Chooser) Key(inserted uint64) uint64 {
	switch {
	case c.mix.HasSkew:
		return c.keyOf(c.skewed.rank(c.rng), inserted)
	case c.mix.Keys == Zipfian || c.mix.Keys == Latest:
		return c.keyOf(c.zipf.rank(c.rng.Uint64()), inserted)
	}
	key, _ := bits.Mul64(c.rng.Uint64(), c.keys)
	return key
}

// keyOf returns the key of a rank, where rank 0 is the most popular one.
func (c *Chooser) keyOf(rank, inserted uint64) uint64 {
	switch {
	case c.mix.Keys == Latest:
		return c.InsertKey(inserted + c.keys - 1 - rank)
	case c.mix.HasSkew: // A hash would give some keys several ranks, and others none.
		return rank * c.stride % c.keys
	case c.mix.Keys == Zipfian:
		return scramble(rank) % c.keys
	}
	return rank
}

// InsertKey returns the key of insert number i, counted from 0. The key space has a fixed size, so
// an insert replaces the oldest record. Of the preloaded records, key 0 is the oldest.
func (c *Chooser) InsertKey(i uint64) uint64 { return i % c.keys }

// scramble returns the hash that scatters ranks over the keys. As in YCSB, it is the absolute value
// of the signed 64-bit FNV-1a hash of the rank's little-endian bytes.
func scramble(rank uint64) uint64 {
	h := uint64(0xcbf29ce484222325)
	for range 8 {
		h = (h ^ rank&0xff) * 0x100000001b3
		rank >>= 8
	}
	if int64(h) < 0 {
		return -h
	}
	return h
}

// Hottest returns min(n, keys) different keys, numbered from 0, that get the most popular ranks of
// the distribution, starting with the most popular one. It is meant for a small n.
//
// [Uniform] has no hot keys, so the first keys are returned. For [Latest], the result holds until
// the first insert; inserts move the hot keys through the whole key space.
func (m Mix) Hottest(keys, n int) []uint64 {
	c := Chooser{mix: m, keys: uint64(keys)}
	if m.HasSkew {
		c.stride = stride(c.keys)
	}
	var hot []uint64
	for rank := uint64(0); len(hot) < min(n, keys); rank++ {
		if key := c.keyOf(rank, 0); !slices.Contains(hot, key) {
			hot = append(hot, key)
		}
	}
	return hot
}
