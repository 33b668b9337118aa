package wal

import "github.com/consbench/consbench/bench/smr"

// Throttle is the write bandwidth of a simulated disk. All files on the disk share it, in the order of their
// writes. A nil Throttle has no limit.
type Throttle struct {
	bytesPerSecond int64
	free           smr.Time // when all earlier writes have ended
	observe        func(from, to smr.Time)
}

// NewThrottle returns a throttle with a positive bandwidth. It calls observe with the time that each write occupies.
func NewThrottle(bytesPerSecond int64, observe func(from, to smr.Time)) *Throttle {
	return &Throttle{bytesPerSecond: bytesPerSecond, observe: observe}
}

// Reserve returns how long a write that is issued at now takes, including its wait for earlier writes.
func (t *Throttle) Reserve(now smr.Time, bytes int) smr.Time {
	if t == nil || bytes == 0 {
		return 0
	}
	start := max(now, t.free)
	t.free = start + transferTime(bytes, t.bytesPerSecond)
	t.observe(start, t.free)
	return t.free - now
}

func transferTime(bytes int, bytesPerSecond int64) smr.Time {
	return smr.Time(float64(bytes) / float64(bytesPerSecond) * 1e9)
}
