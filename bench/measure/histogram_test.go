package measure

import (
	"bytes"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/smr"
)

const (
	us = smr.Time(1e3)
	ms = smr.Time(1e6)
	s  = smr.Time(1e9)
)

func TestHistogramAgainstTheSortedSample(t *testing.T) {
	const seed, n = 3, 50_000
	r := rand.New(rand.NewPCG(seed, 0))
	parts := []*Histogram{NewHistogram(), NewHistogram(), NewHistogram()}
	whole := NewHistogram()
	var all []smr.Time
	sum := 0.0
	for range n {
		v := smr.Time(math.Exp(r.Float64() * 25)) // 1 ns to 72 s
		times := 1 + r.IntN(3)
		parts[r.IntN(3)].RecordN(v, times)
		for range times {
			all = append(all, v)
			sum += float64(v)
			whole.Record(v)
		}
	}
	merged := NewHistogram()
	for _, p := range parts {
		merged.Merge(p)
	}
	slices.Sort(all)
	for name, h := range map[string]*Histogram{"whole": whole, "merged": merged} {
		if h.Count() != uint64(len(all)) || h.Min() != all[0] || h.Max() != all[len(all)-1] {
			t.Errorf("%s: count %d min %v max %v", name, h.Count(), h.Min(), h.Max())
		}
		if mean := sum / float64(len(all)); math.Abs(h.Mean()/mean-1) > 1e-12 {
			t.Errorf("%s: mean %v, want %v", name, h.Mean(), mean)
		}
		for _, q := range []float64{.01, .5, .9, .99, .999, .9999} {
			got, _ := h.Quantile(q)
			want := all[int(math.Round(q*float64(len(all))))-1]
			if math.Abs(float64(got)/float64(want)-1) > 0.001 {
				t.Errorf("seed %d, %s: quantile %v is %v, want %v", seed, name, q, got, want)
			}
		}
	}
}

func TestConstantLatencyIsExact(t *testing.T) {
	h := NewHistogram()
	h.RecordN(20*ms+1, 1000)
	for _, q := range []float64{0, .5, .99, 1} {
		if v, _ := h.Quantile(q); v != 20*ms+1 {
			t.Errorf("quantile %v is %v", q, v)
		}
	}
	if h.Mean() != float64(20*ms+1) {
		t.Errorf("mean %v", h.Mean())
	}
}

// TestQuantilesAreOfTheNearestRank, as a sort has them: the value of rank ceil(q n).
func TestQuantilesAreOfTheNearestRank(t *testing.T) {
	for _, fast := range []int{905, 904, 906, 100, 989, 990, 991} {
		for _, slow := range []int{101, 10, 9, 1} {
			h, n := NewHistogram(), fast+slow
			h.RecordN(ms, fast)
			h.RecordN(100*ms, slow)
			for _, percent := range []int{1, 50, 90, 95, 99, 100} {
				want := ms
				if rank := (percent*n + 99) / 100; rank > fast {
					want = 100 * ms
				}
				if got, _ := h.Quantile(float64(percent) / 100); math.Abs(float64(got)/float64(want)-1) > .001 {
					t.Errorf("%d values of 1 ms and %d of 100 ms: p%d is %v ns, want %v", fast, slow, percent, got, want)
				}
			}
		}
	}
}

func TestSmallSamplesSayNothingOfTheTail(t *testing.T) {
	for _, c := range []struct {
		q float64
		n int
	}{{.5, 20}, {.9, 100}, {.99, 1000}, {.999, 10_000}, {.9999, 100_000}} {
		h := NewHistogram()
		h.RecordN(ms, c.n-1)
		if _, enough := h.Quantile(c.q); enough {
			t.Errorf("%d values are enough for %v", c.n-1, c.q)
		}
		h.Record(ms)
		if _, enough := h.Quantile(c.q); !enough {
			t.Errorf("%d values are not enough for %v", c.n, c.q)
		}
	}
	if v, enough := NewHistogram().Quantile(0); v != 0 || enough {
		t.Error("an empty histogram has a quantile")
	}
}

func TestOutOfRangeIsCounted(t *testing.T) {
	h := NewHistogram()
	h.Record(2 * Highest)
	h.Record(Highest)
	h.RecordN(-5, 2)
	h.RecordN(ms, 0)
	if h.Count() != 4 || h.Overflow() != 1 || h.Underflow() != 2 || h.Max() != 2*Highest || h.Min() != 0 {
		t.Errorf("count %d, over %d, under %d, min %v, max %v", h.Count(), h.Overflow(), h.Underflow(), h.Min(), h.Max())
	}
	if v, _ := h.Quantile(1); v != Highest {
		t.Errorf("the largest quantile is %v", v)
	}
	if h.Mean() != 0.75*float64(Highest) {
		t.Errorf("mean %v", h.Mean())
	}
	m := NewHistogram()
	m.Merge(h)
	m.Merge(NewHistogram())
	if m.Count() != 4 || m.Overflow() != 1 || m.Underflow() != 2 {
		t.Error("merging lost what was out of range")
	}
	h.Reset()
	if h.Count() != 0 || h.Overflow() != 0 || h.Max() != 0 || h.Min() != 0 || h.Mean() != 0 {
		t.Error("Reset left something")
	}
	big := NewHistogram()
	big.RecordN(Highest, math.MaxInt/2)
	big.RecordN(Highest, math.MaxInt/2)
	if math.Abs(big.Mean()/float64(Highest)-1) > 1e-12 {
		t.Errorf("the sum overflowed: mean %v", big.Mean())
	}
}

func TestEncoding(t *testing.T) {
	h := NewHistogram()
	r := rand.New(rand.NewPCG(1, 0))
	for range 10_000 {
		h.Record(smr.Time(r.ExpFloat64() * float64(ms)))
	}
	h.Record(2 * Highest)
	d, err := hdrhistogram.Decode([]byte(h.Encode()))
	if err != nil || uint64(d.TotalCount()) != h.Count() {
		t.Fatalf("%d values, %v", d.TotalCount(), err)
	}
	for _, q := range []float64{.5, .9, .99} {
		a, _ := h.Quantile(q)
		if b := d.ValueAtQuantile(100 * q); math.Abs(float64(a)/float64(b)-1) > 0.001 {
			t.Errorf("quantile %v: %v, decoded %v", q, a, b)
		}
	}
}

func TestCountBelow(t *testing.T) {
	h := NewLazyHistogram()
	if n := h.CountBelow(ms); n != 0 {
		t.Errorf("an empty histogram has %d values", n)
	}
	h.RecordN(400*us, 1)
	h.RecordN(1500*us, 90)
	h.RecordN(2*ms, 5)
	h.RecordN(20*ms, 4)
	for limit, want := range map[smr.Time]uint64{250 * us: 0, ms: 1, 2 * ms: 91, 4 * ms: 96, 20 * ms: 96, 20*ms + 1: 100} {
		if got := h.CountBelow(limit); got != want {
			t.Errorf("%d values are below %v, want %d", got, limit, want)
		}
	}
}

func TestMemoryOfAHistogram(t *testing.T) {
	if got := NewHistogram().hdr.bytes(); got > 271<<10 {
		t.Errorf("%d bytes", got)
	}
}

func BenchmarkRecord(b *testing.B) {
	h := NewHistogram()
	v := smr.Time(1)
	for b.Loop() {
		v = v*1103515245 + 12345&0xffffff
		h.Record(v & 0xffffff)
	}
}

// Merging equal values, which takes a short way, leaves what recording them does.
func TestMergeOfEqualValues(t *testing.T) {
	for _, v := range []smr.Time{-5, 0, 7_000_001, Highest + 1} {
		part, merged, want := NewHistogram(), NewHistogram(), NewHistogram()
		part.RecordN(v, 3)
		merged.Record(9)
		merged.Merge(part)
		want.Record(9)
		want.RecordN(v, 3)
		if !bytes.Equal(merged.AppendSparse(nil), want.AppendSparse(nil)) {
			t.Errorf("%d: merged %+v, recorded %+v", v, merged, want)
		}
	}
}

func TestRecordSinceEqualsRecordN(t *testing.T) {
	for seed := range uint64(200) {
		r := rand.New(rand.NewPCG(seed, 0))
		now, step := smr.Time(1)<<r.IntN(44), int64(1)<<r.IntN(30)
		var batches []Batch
		for start := smr.Time(0); len(batches) < 300; start += smr.Time(r.Int64N(step) - step/8) {
			batches = append(batches, Batch{start, 1 + r.IntN(5)})
		}
		got, want := NewHistogram(), NewHistogram()
		got.RecordSince(now, batches)
		for _, b := range batches {
			want.RecordN(now-b.Start, b.N)
		}
		sameBuckets := got.Encode() == want.Encode()
		if got.hdr, want.hdr = nil, nil; !sameBuckets || *got != *want {
			t.Fatalf("seed %d: got %+v, want %+v; equal buckets: %v", seed, got, want, sameBuckets)
		}
	}
}
