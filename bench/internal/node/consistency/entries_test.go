package consistency

import (
	"math"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/crc32c"
)

func entryOf(size int) smr.Entry {
	data := make([]byte, size)
	return smr.Entry{Index: 1, Sum: crc32c.Checksum(data), Data: data}
}

func TestEntriesFindsAnyChangedByte(t *testing.T) {
	for at := range 300 {
		v, e := NewEntries(false, 3, 1), entryOf(300)
		for range 100 {
			if err := v.Verify(0, &e); err != nil {
				t.Fatal(err)
			}
		}
		e.Data[at] ^= 1
		if v.Verify(0, &e) == nil || v.Verified != v.Applied {
			t.Fatalf("a change of byte %d was not found: %+v", at, v.EntryCounts)
		}
	}
}

// TestSampleCostAndSpread checks at several loads that the sample stays within its cost, and that
// it covers every part of the run and every position in a batch.
func TestSampleCostAndSpread(t *testing.T) {
	const replicas, seconds, batch = 3, 10, 4
	for _, load := range []struct {
		size, perSecond int
		all             bool
	}{{280, 10_000, true}, {280, 100_000, false}, {24, 500_000, false}, {64 << 10, 2_000, false}, {64 << 10, 100_000, false}} {
		v, e := NewEntries(true, replicas, 1), entryOf(load.size)
		var bySecond [seconds]uint64
		var byPosition [batch]uint64
		for i := range seconds * load.perSecond {
			before := v.Verified
			if err := v.Verify(smr.Time(i/batch*batch)*1e9/smr.Time(load.perSecond), &e); err != nil {
				t.Fatal(err)
			}
			bySecond[i/load.perSecond] += v.Verified - before
			byPosition[i%batch] += v.Verified - before
		}
		allowed := max(float64(seconds*budget/replicas/(load.size+entryCost)), float64(v.Applied)/maxGap)
		if n := float64(v.Verified); load.all != (v.Verified == v.Applied) || n > 1.05*allowed || !load.all && n < 0.9*allowed {
			t.Errorf("%+v: %+v, want about %.0f verified at most", load, v.EntryCounts, allowed)
		}
		for _, parts := range [][]uint64{bySecond[:], byPosition[:]} {
			for _, n := range parts {
				// Allow for the initial burst and for four standard deviations of chance.
				if mean := float64(v.Verified) / float64(len(parts)); math.Abs(float64(n)-mean) > 0.1*mean+4*math.Sqrt(mean) {
					t.Errorf("%+v: the sample is uneven: %v", load, parts)
					break
				}
			}
		}
	}
}

// TestEntriesWithoutChecksums checks that replicas add checksums to the same entries, whatever
// their seeds and clocks.
func TestEntriesWithoutChecksums(t *testing.T) {
	const n = 64_000
	a, b, all := NewEntries(true, 3, 1), NewEntries(true, 3, 2), NewEntries(false, 3, 3)
	for i := range uint64(n) {
		var sums [3]uint32
		for k, v := range []*Entries{&a, &b, &all} {
			e := smr.Entry{Index: i + 1, Data: []byte("data")}
			if err := v.Verify(smr.Time(k)*smr.Time(i), &e); err != nil {
				t.Fatal(err)
			}
			sums[k] = e.Sum
		}
		if sums[0] != sums[1] || sums[2] != crc32c.Checksum([]byte("data")) {
			t.Fatalf("entry %d got the checksums %08x", i+1, sums)
		}
	}
	if a.Compared != a.Verified || a.Compared < 900 || a.Compared > 1100 || all.Compared != n {
		t.Errorf("sampled %+v, all %+v", a.EntryCounts, all.EntryCounts)
	}
}
