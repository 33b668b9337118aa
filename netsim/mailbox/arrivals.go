package mailbox

import "github.com/consbench/consbench/bench/smr"

// Arrivals computes the mean time at which the bytes in a queue arrived. The zero value describes an empty queue.
type Arrivals struct {
	bytes int
	first smr.Time // when the first of them arrived
	later float64  // the sum, over all bytes, of their time after first
}

// Add records that a number of bytes arrived at the given time.
func (a *Arrivals) Add(at smr.Time, bytes int) {
	if a.bytes == 0 {
		a.first = at
	}
	a.bytes += bytes
	a.later += float64(float64(at-a.first) * float64(bytes)) // The conversion prevents a fused multiply-add.
}

// Mean returns the mean time of arrival, or Never if nothing has arrived.
func (a *Arrivals) Mean() smr.Time {
	if a.bytes == 0 {
		return smr.Never
	}
	return a.first + smr.Time(a.later/float64(a.bytes))
}
