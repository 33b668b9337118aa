package workload

import (
	"cmp"
	"math"
	"slices"
	"testing"
)

// shares returns the share of each key in a number of draws.
func shares(d KeyDistribution, keys int, inserted uint64) []float64 {
	const draws = 400_000
	c, out := NewChooser(Mix{Keys: d}, keys, 1), make([]float64, keys)
	for range draws {
		out[c.Key(inserted)] += 1.0 / draws
	}
	return out
}

func TestZeta(t *testing.T) {
	if got, ycsb := zeta(scrambledRanks), 26.46902820178302; math.Abs(got-ycsb) > 1e-7 {
		t.Errorf("zeta(10^10) is %v, but YCSB uses %v", got, ycsb)
	}
	sum := 0.0
	for n := uint64(1); n <= 2000; n++ {
		if sum += math.Pow(float64(n), -0.99); n%31 == 1 && math.Abs(zeta(n)-sum) > 1e-8 {
			t.Errorf("zeta(%d) is %v, want %v", n, zeta(n), sum)
		}
	}
}

func TestZipfianHasTheHotKeysOfYCSB(t *testing.T) {
	for _, keys := range []int{1000, 100_000} {
		got := shares(Zipfian, keys, 0)
		order := make([]uint64, keys)
		for i := range order {
			order[i] = uint64(i)
		}
		slices.SortFunc(order, func(a, b uint64) int { return cmp.Compare(got[b], got[a]) })
		if hot := (Mix{Keys: Zipfian}).Hottest(keys, 3); !slices.Equal(hot, order[:3]) {
			t.Errorf("%d keys: the hottest keys are %v, but Hottest returns %v", keys, order[:3], hot)
		}
		// The other ranks add about 1/keys to each key.
		for rank, want := range []float64{0.0378, 0.0190} {
			if share := got[order[rank]] - 1/float64(keys); math.Abs(share-want) > 0.0015 {
				t.Errorf("%d keys: rank %d gets %.4f, want %.4f", keys, rank, share, want)
			}
		}
	}
}

// The hash of rank 0 is known from the name of YCSB's first record, user6284781860667377211.
func TestScrambleIsTheHashOfYCSB(t *testing.T) {
	if got := scramble(0); got != 6284781860667377211 {
		t.Errorf("the hash of 0 is %d", got)
	}
}

func TestLatestFollowsTheInserts(t *testing.T) {
	const keys = 1000
	for inserted, newest := range map[uint64]int{0: 999, 1: 0, 2500: 499} {
		got := shares(Latest, keys, inserted)
		if a, b := got[newest], got[(newest+keys-1)%keys]; math.Abs(a-0.129) > 0.003 || math.Abs(b-0.065) > 0.003 {
			t.Errorf("after %d inserts, the two newest keys get %.4f and %.4f, want 0.129 and 0.065", inserted, a, b)
		}
	}
	if hot := (Mix{Keys: Latest}).Hottest(keys, 2); !slices.Equal(hot, []uint64{999, 998}) {
		t.Errorf("the hottest keys are %v", hot)
	}
}

func TestSmallKeySpacesAreUsedFully(t *testing.T) {
	for _, d := range KeyDistributions() {
		for _, keys := range []int{1, 2, 3, 40} {
			got := shares(d, keys, 7)
			if least := slices.Min(got); least == 0 || d == Uniform && least < 0.95/float64(keys) {
				t.Errorf("%s over %d keys: the rarest key gets %v", d, keys, least)
			}
			if hot := (Mix{Keys: d}).Hottest(keys, 50); len(hot) != keys || slices.Max(hot) != uint64(keys-1) {
				t.Errorf("%s over %d keys: the 50 hottest are %v", d, keys, hot)
			}
		}
	}
}

// The ranks depend on every bit of the constants, so this fails if an architecture rounds differently.
func TestRanksAreTheSameOnEveryArchitecture(t *testing.T) {
	z := newZipf(scrambledRanks)
	var sum uint64
	for i := range uint64(10_000) {
		sum += z.rank(i * 0x9e3779b97f4a7c15)
	}
	if got, want := [...]uint64{math.Float64bits(z.total), math.Float64bits(z.eta), sum}, [...]uint64{0x403a78123b9619da, 0x3fcb295ee6b37f63, 0x43d0fee4113}; got != want {
		t.Errorf("got %#v, want %#v", got, want)
	}
}
