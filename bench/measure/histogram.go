package measure

import (
	"math"
	"math/bits"

	"github.com/consbench/consbench/bench/smr"
)

// Highest is the largest latency that a Histogram distinguishes from longer ones.
const Highest smr.Time = 3600e9

const (
	digits     = 3  // significant decimal digits of a bucket
	bucketBits = 11 // the significant bits that hdrhistogram uses for that many digits
)

// Histogram is a distribution of latencies: an HDR histogram from 1 ns to an hour with 3
// significant digits (up to 264 KiB), plus the exact count, sum, minimum and maximum. It is not safe for
// concurrent use.
type Histogram struct {
	hdr          *buckets // nil until a lazy histogram is used
	count        uint64
	sumHi, sumLo uint64 // 128 bits, because a long run at a high rate can overflow 64
	min, max     smr.Time
	over, under  uint64
}

// NewHistogram returns an empty histogram that never allocates again.
func NewHistogram() *Histogram {
	h := NewLazyHistogram()
	h.counts()
	return h
}

// NewLazyHistogram returns an empty histogram that allocates all its buckets on first use. Its memory does not
// depend on the latencies, so it suits a run whose retained memory is measured.
func NewLazyHistogram() *Histogram { return &Histogram{min: smr.Never} }

// NewPagedHistogram returns an empty histogram that allocates 8 KiB for each power of two in which it has a latency.
func NewPagedHistogram() *Histogram { return &Histogram{hdr: new(buckets), min: smr.Never} }

func (h *Histogram) counts() *buckets {
	if h.hdr == nil {
		h.hdr = newFullBuckets()
	}
	return h.hdr
}

// Record adds one latency.
func (h *Histogram) Record(v smr.Time) { h.RecordN(v, 1) }

// RecordN adds n equal latencies. A latency above Highest goes into the bucket of Highest and
// counts as overflow, but the sum and maximum use its true value. A negative latency, which means
// that a clock ran backwards, is recorded as 0 and counts as underflow.
func (h *Histogram) RecordN(v smr.Time, n int) {
	if n <= 0 {
		return
	}
	un := uint64(n)
	if v < 0 {
		v = 0
		h.under += un
	}
	h.count += un
	hi, lo := bits.Mul64(uint64(v), un)
	var carry uint64
	h.sumLo, carry = bits.Add64(h.sumLo, lo, 0)
	h.sumHi += hi + carry
	h.min, h.max = min(h.min, v), max(h.max, v)
	if v > Highest {
		v = Highest
		h.over += un
	}
	h.addToBucket(v, n)
}

func (h *Histogram) addToBucket(v smr.Time, n int) {
	h.counts().add(bucketOf(uint64(v)), int64(n))
}

// Batch describes N events that have the same start time.
type Batch struct {
	Start smr.Time
	N     int
}

// RecordSince adds the time from the start of each event until now. It is equivalent to one RecordN
// per batch, but is faster if consecutive latencies fall into the same bucket. N must be positive.
func (h *Histogram) RecordSince(now smr.Time, batches []Batch) {
	for len(batches) > 0 {
		v := now - batches[0].Start
		if v < 0 || v > Highest/2 || len(batches) == 1 { // The bucket may need clamping, or there is nothing to gain.
			h.RecordN(v, batches[0].N)
			batches = batches[1:]
			continue
		}
		width := uint64(1) << max(bits.Len64(uint64(v))-bucketBits, 0)
		bucket := v &^ smr.Time(width-1)
		n, least, most := 0, v, v
		sumHi, sumLo := h.sumHi, h.sumLo
		for ; len(batches) > 0 && uint64(now-batches[0].Start-bucket) < width; batches = batches[1:] {
			v, k := now-batches[0].Start, batches[0].N
			hi, lo := bits.Mul64(uint64(v), uint64(k))
			var carry uint64
			sumLo, carry = bits.Add64(sumLo, lo, 0)
			sumHi += hi + carry
			n, least, most = n+k, min(least, v), max(most, v)
		}
		h.count, h.sumHi, h.sumLo = h.count+uint64(n), sumHi, sumLo
		h.min, h.max = min(h.min, least), max(h.max, most)
		h.addToBucket(bucket, n)
	}
}

// Merge adds the samples of other.
func (h *Histogram) Merge(other *Histogram) {
	if other.count == 0 {
		return
	}
	if other.min == other.max { // common under light load; avoids scanning all buckets
		h.RecordN(other.max, int(other.count))
		h.under += other.under
		return
	}
	counts := h.counts()
	for i, n := range other.hdr.all() {
		counts.add(i, n)
	}
	h.add(other)
}

// add merges everything of other except its buckets.
func (h *Histogram) add(other *Histogram) {
	h.count += other.count
	var carry uint64
	h.sumLo, carry = bits.Add64(h.sumLo, other.sumLo, 0)
	h.sumHi += other.sumHi + carry
	h.min, h.max = min(h.min, other.min), max(h.max, other.max)
	h.over += other.over
	h.under += other.under
}

// Reset empties the histogram and keeps its memory.
func (h *Histogram) Reset() {
	if h.hdr != nil {
		h.hdr.reset()
	}
	*h = Histogram{hdr: h.hdr, min: smr.Never}
}

// Count returns the number of recorded latencies.
func (h *Histogram) Count() uint64 { return h.count }

// Overflow returns the number of latencies above Highest.
func (h *Histogram) Overflow() uint64 { return h.over }

// Underflow returns the number of negative latencies.
func (h *Histogram) Underflow() uint64 { return h.under }

// Min returns the exact minimum, or 0 if h is empty.
func (h *Histogram) Min() smr.Time {
	if h.count == 0 {
		return 0
	}
	return h.min
}

// Max returns the exact maximum, or 0 if h is empty.
func (h *Histogram) Max() smr.Time { return h.max }

// Mean returns the arithmetic mean in nanoseconds, computed from the exact sum, or 0 if h is
// empty.
func (h *Histogram) Mean() float64 {
	if h.count == 0 {
		return 0
	}
	return (float64(float64(h.sumHi)*0x1p64) + float64(h.sumLo)) / float64(h.count)
}

// Quantile returns the latency that the fraction q (0 to 1) of the samples does not exceed,
// rounded to 3 digits and clamped to [Min, Max]. enough is false if there are too few samples; see
// [Enough].
func (h *Histogram) Quantile(q float64) (v smr.Time, enough bool) {
	if h.count == 0 {
		return 0, false
	}
	if rank := int64(rankOf(q, float64(h.count))); rank > 0 {
		v = smr.Time(bucketEnd(h.hdr.ofRank(min(rank, int64(h.count)))))
	}
	if h.max > Highest && v >= Highest {
		v = Highest // the last bucket extends past Highest
	}
	return min(max(v, h.min), h.max), Enough(h.count, q)
}

// TailSamples is the number of samples that must lie above a quantile; see [Enough].
const TailSamples = 10

// Enough reports whether n samples are enough to estimate the quantile q (0 to 1). At least ten
// samples must lie above it, because it is otherwise mostly noise. Callers leave the quantile
// blank if Enough is false.
func Enough[N int | uint64](n N, q float64) bool {
	const rounding = 1e-6 // 1-q is not exact: 1000 values are enough for .99
	return float64(n)*(1-q) >= TailSamples-rounding
}

// SamplesFor returns the number of samples from which [Enough] holds for the quantile q.
func SamplesFor(q float64) uint64 {
	n := uint64(math.Round(TailSamples / (1 - q)))
	if !Enough(n, q) {
		n++
	}
	return n
}

// rankOf returns ceil(q n), the rank of quantile q among n values.
func rankOf(q, n float64) float64 {
	const rounding = 1e-6 // q n is not exact: .99 of 1000 values are 990
	return math.Ceil(float64(q*n) - rounding)
}

// Decoded is a histogram of package hdrhistogram, either packed or not.
type Decoded interface {
	TotalCount() int64
	ValueAtPercentile(percentile float64) int64
}

// ValueAt returns the value of rank ceil(q n) among the n values in h, which must not be empty.
// The library instead rounds to the nearest rank, which may be one lower.
func ValueAt(h Decoded, q float64) int64 {
	n := float64(h.TotalCount())
	return h.ValueAtPercentile(100 * rankOf(q, n) / n)
}

// CountBelow returns the number of latencies below limit. One that equals limit to 3 digits may be left out.
func (h *Histogram) CountBelow(limit smr.Time) (count uint64) {
	if h.max < limit || h.count == 0 {
		return h.count
	}
	for i, n := range h.hdr.all() {
		if smr.Time(bucketEnd(i)) >= limit {
			break
		}
		count += uint64(n)
	}
	return count
}
