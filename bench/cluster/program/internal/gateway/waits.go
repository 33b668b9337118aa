package gateway

import (
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
)

// Waits sums how long messages have waited for consbench. It is safe for concurrent use.
type Waits struct{ count, sum atomic.Int64 }

// Add counts some messages, which have waited for the given time in total.
func (w *Waits) Add(messages int64, total smr.Time) {
	w.count.Add(messages)
	w.sum.Add(int64(total))
}

// Count returns the number of messages.
func (w *Waits) Count() int64 { return w.count.Load() }

// Mean returns the mean wait in nanoseconds, or 0 if there were no messages.
func (w *Waits) Mean() float64 { return float64(w.sum.Load()) / float64(max(w.count.Load(), 1)) }
