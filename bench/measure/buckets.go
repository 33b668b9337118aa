package measure

import (
	"iter"
	"math/bits"
)

// The layout of the buckets is that of HdrHistogram for values from 1 to [Highest] with 3 digits.
const (
	pageBuckets  = 1024 // After the first two pages, the width of a bucket doubles with each page.
	blockBuckets = 32   // A page has one bit for each block of this many buckets.
	bucketPages  = 33
)

type page [pageBuckets]int64

// buckets holds the counts of a histogram. Latencies usually fall into a small part of its range, so it allocates a
// page at its first use, and visits only the blocks that have been used.
type buckets struct {
	used  [bucketPages]uint32 // has a bit for each block
	pages [bucketPages]*page
}

// newFullBuckets returns buckets that have all their pages, and so never allocate.
func newFullBuckets() *buckets {
	b := new(buckets)
	pages := new([bucketPages]page)
	for i := range pages {
		b.pages[i] = &pages[i]
	}
	return b
}

// bucketOf returns the index of the bucket of v.
func bucketOf(v uint64) uint64 {
	shift := uint64(max(bits.Len64(v)-bucketBits, 0))
	return shift*pageBuckets + v>>shift
}

// bucketStart returns the lowest value of bucket i.
func bucketStart(i uint64) uint64 {
	if i < 2*pageBuckets {
		return i
	}
	return (i%pageBuckets + pageBuckets) << (i/pageBuckets - 1)
}

// bucketEnd returns the highest value of bucket i.
func bucketEnd(i uint64) uint64 { return bucketStart(i+1) - 1 }

// add adds n to bucket i.
func (b *buckets) add(i uint64, n int64) {
	p, offset := i/pageBuckets, i%pageBuckets
	if b.pages[p] == nil {
		b.pages[p] = new(page)
	}
	b.used[p] |= 1 << (offset / blockBuckets)
	b.pages[p][offset] += n
}

// blocks yields the blocks in use in ascending order, each with the index of its first bucket.
func (b *buckets) blocks() iter.Seq2[uint64, []int64] {
	return func(yield func(uint64, []int64) bool) {
		for p, used := range &b.used {
			for ; used != 0; used &= used - 1 {
				offset := bits.TrailingZeros32(used) * blockBuckets
				if !yield(uint64(p*pageBuckets+offset), b.pages[p][offset:offset+blockBuckets]) {
					return
				}
			}
		}
	}
}

// all yields the index and the count of each bucket that is not empty, in ascending order.
func (b *buckets) all() iter.Seq2[uint64, int64] {
	return func(yield func(uint64, int64) bool) {
		for first, block := range b.blocks() {
			for i, n := range block {
				if n != 0 && !yield(first+uint64(i), n) {
					return
				}
			}
		}
	}
}

// ofRank returns the index of the bucket that has the value of the given rank, which counts from 1.
func (b *buckets) ofRank(rank int64) uint64 {
	for first, block := range b.blocks() {
		for i, n := range block {
			rank -= n
			if rank <= 0 {
				return first + uint64(i)
			}
		}
	}
	panic("measure: a histogram has fewer values than its count")
}

// reset empties the buckets and keeps their pages.
func (b *buckets) reset() {
	for _, block := range b.blocks() {
		clear(block)
	}
	clear(b.used[:])
}

// bytes returns the memory of the pages.
func (b *buckets) bytes() (n int64) {
	for _, p := range &b.pages {
		if p != nil {
			n += SliceBytes(p[:])
		}
	}
	return n
}
