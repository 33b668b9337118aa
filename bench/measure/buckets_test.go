package measure

import (
	"math"
	"math/rand/v2"
	"testing"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/smr"
)

// Stored results have the library's encoding and quantiles, so a histogram must agree with it exactly.
func TestHistogramEqualsTheLibrary(t *testing.T) {
	kinds := []*Histogram{NewHistogram(), NewLazyHistogram(), NewPagedHistogram()}
	edges := []smr.Time{0, 1, 2, 2047, 2048, 2049, 4095, 4096, Highest - 1, Highest}
	for seed := range uint64(150) {
		r := rand.New(rand.NewPCG(seed, 0))
		h := kinds[seed%3]
		h.Reset()
		library := hdrhistogram.New(1, int64(Highest), digits)
		lowest, spread := r.Float64()*29, r.Float64()*r.Float64()*29
		for range seed * seed / 10 { // The first histograms are empty.
			v := smr.Time(min(math.Exp(lowest+r.Float64()*spread), float64(Highest)))
			if r.IntN(50) == 0 {
				v = edges[r.IntN(len(edges))]
			}
			n := 1 << r.IntN(1+int(seed%25))
			h.RecordN(v, n)
			if err := library.RecordValues(int64(v), int64(n)); err != nil {
				t.Fatal(err)
			}
		}
		want, err := library.EncodeV2()
		if got := h.Encode(); err != nil || got != string(want) {
			t.Fatalf("seed %d: encoded as %s, want %s, %v", seed, got, want, err)
		}
		if h.Count() == 0 {
			continue
		}
		for _, q := range []float64{0, 1e-9, .01, .5, .9, .99, .9999, 1, r.Float64()} {
			want := min(max(smr.Time(ValueAt(library, q)), h.Min()), h.Max())
			if got, _ := h.Quantile(q); got != want {
				t.Fatalf("seed %d: quantile %v is %d, want %d", seed, q, got, want)
			}
		}
	}
}

func TestOnlyAPagedHistogramGrowsWithItsLatencies(t *testing.T) {
	full, lazy, paged := NewHistogram(), NewLazyHistogram(), NewPagedHistogram()
	const whole, onePage = 264 << 10, 8 << 10
	if got := full.hdr.bytes(); got != whole {
		t.Errorf("a new histogram has %d bytes", got)
	}
	for i, v := range []smr.Time{us, ms, s, Highest} {
		lazy.Record(v)
		paged.Record(v)
		if lazy.hdr.bytes() != whole || paged.hdr.bytes() != int64(i+1)*onePage {
			t.Errorf("after %v, the lazy histogram has %d bytes and the paged one %d", v, lazy.hdr.bytes(), paged.hdr.bytes())
		}
	}
}
