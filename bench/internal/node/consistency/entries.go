package consistency

import (
	"cmp"
	"fmt"
	"math/rand/v2"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// Entries verifies the data of the entries that one replica applies. Digests cover only the
// checksums that entries carry, so they cannot detect data that changed after it was checksummed.
//
// It verifies either every entry or a random sample. The sample adapts to the load: it includes
// every entry while that fits in a budget of bytes per second, and never fewer than one in maxGap
// on average. Its cost is therefore the larger of two amounts:
//
//   - The budget, which takes 0.6% of one CPU if the checksum runs at only 5 GB/s.
//   - 1/maxGap of the cost of verifying everything. Every replica already copies and checksums each
//     entry once, so this is about 0.4% of its work at most.
type Entries struct {
	EntryCounts

	all     bool
	skip    int      // entries up to and including the next one in the sample
	gap     int      // the mean of skip, a power of two
	perByte smr.Time // the time in which this replica's budget grows by one byte
	spent   smr.Time // the time up to which the budget has been used
	random  rand.PCG
	failed  bool
}

// EntryCounts says how many entries an [Entries] has covered.
type EntryCounts struct {
	Applied  uint64 // entries passed to Verify
	Verified uint64 // those whose data was read
	Compared uint64 // those of the verified entries that had no checksum, and were compared between replicas instead
}

// Add adds d to c.
func (c *EntryCounts) Add(d EntryCounts) {
	c.Applied, c.Verified, c.Compared = c.Applied+d.Applied, c.Verified+d.Verified, c.Compared+d.Compared
}

// Sub subtracts d, which is an earlier copy of c.
func (c *EntryCounts) Sub(d EntryCounts) {
	c.Applied, c.Verified, c.Compared = c.Applied-d.Applied, c.Verified-d.Verified, c.Compared-d.Compared
}

const (
	budget    = 31_250_000      // bytes per second that all replicas together verify; they may share one CPU
	entryCost = 256             // the fixed cost of verifying an entry, in bytes
	burst     = smr.Time(100e6) // unused budget is kept for this long
	maxGap    = 256             // the largest mean distance between sampled entries
	compared  = 64              // one in this many entries without a checksum is sampled
)

// NewEntries returns the verifier for one of the given number of replicas. It verifies every entry
// unless sample is set. seed determines the sample.
func NewEntries(sample bool, replicas int, seed uint64) Entries {
	return Entries{
		all: !sample, gap: 1, perByte: smr.Time(max(replicas, 1)) * (1e9 / budget), spent: -burst,
		random: *rand.NewPCG(seed, 0x9e3779b97f4a7c15),
	}
}

// Verify checks e before it is applied at the time now. It returns an error for the first entry
// whose data does not match its checksum, and ignores later ones.
//
// If e has no checksum, Verify may set it, so that the digests compare the data between replicas.
func (v *Entries) Verify(now smr.Time, e *smr.Entry) error {
	v.Applied++
	if v.skip--; v.skip > 0 && e.Sum != 0 {
		return nil
	}
	return v.verify(now, e)
}

func (v *Entries) verify(now smr.Time, e *smr.Entry) error {
	if e.Sum == 0 {
		v.addChecksum(e)
		return nil
	}
	v.Verified++
	if !v.all {
		v.drawNext(now, len(e.Data))
	}
	if sum := crc32c.Checksum(e.Data); sum != e.Sum && !v.failed {
		v.failed = true
		return fmt.Errorf("applied entry %d with corrupted data: its checksum is %08x, but %08x was committed", e.Index, sum, e.Sum)
	}
	return nil
}

// addChecksum sets the checksum of e if e is in the sample. All replicas must choose the same
// entries, so this sample depends only on the index, or on the instance if there is one.
func (v *Entries) addChecksum(e *smr.Entry) {
	at := cmp.Or(uint64(e.Instance), e.Index)
	if !v.all && len(e.Data) > 0 && rand.NewPCG(at, at).Uint64()%compared != 0 {
		return
	}
	v.Verified++
	if e.Sum = crc32c.Checksum(e.Data); e.Sum != 0 {
		v.Compared++
	}
}

// drawNext charges an entry of the given size to the budget and chooses the next entry to verify.
func (v *Entries) drawNext(now smr.Time, size int) {
	v.spent = max(v.spent, now-burst) + smr.Time(size+entryCost)*v.perByte
	if v.spent > now {
		v.gap = min(2*v.gap, maxGap)
	} else {
		v.gap = max(v.gap/2, 1)
	}
	v.skip = 1 + int(v.random.Uint64()%uint64(2*v.gap-1))
}
