package replica

import "math/bits"

// maxHistories limits the number of keys that have a history, because every snapshot in memory
// copies all histories at once.
const maxHistories = 1 << 17

// histories holds the history of key 1 and of every (1<<shift)th key after it.
type histories struct {
	shift int
	all   []history
}

func newHistories(keys int) histories {
	if keys == 0 {
		return histories{}
	}
	shift := bits.Len(uint(keys-1) / maxHistories)
	return histories{shift, make([]history, (keys-1)>>shift+1)}
}

// history returns the history of a key, or nil if it has none.
func (h *histories) history(key uint32) *history {
	if (key-1)&(1<<h.shift-1) != 0 {
		return nil
	}
	return &h.all[(key-1)>>h.shift]
}

// history summarizes the commands on one key. From the high bits to the low bits, it consists of the
// number of writes, an ordered checksum of all commands up to the last write, and an unordered
// checksum of the reads since then. Replicas that have executed the same number of writes to the key
// must agree on the first two. A CompareAndSwap counts as a write even if it fails.
//
// The checksums are short to keep snapshots small. They find the key on which replicas differ, and
// State.Digest decides at the end of a run whether they do.
type history uint64

const (
	readBits  = 10
	chainBits = 14
)

func (h history) writes() uint64 { return uint64(h) >> (chainBits + readBits) }

// written returns h without the reads since the last write.
func (h history) written() history { return h &^ (1<<readBits - 1) }

// read adds a read with the given hash. Its term is odd, so a single read always changes h.
func (h history) read(hash uint64) history {
	return h.written() | (h+history(hash|1))&(1<<readBits-1)
}

// write adds a write with the given hash. The multiplier is odd, so equal writes never make two
// different checksums equal.
func (h history) write(hash uint64) history {
	chain := (uint64(h)>>readBits*0x2d2b + uint64(h-h.written()) + hash>>32) & (1<<chainBits - 1)
	return history((h.writes()+1)<<chainBits|chain) << readBits
}
