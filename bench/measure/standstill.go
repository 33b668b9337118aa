package measure

import (
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// Standstill is an interval in which this process was runnable but did not run: it was stopped
// (Ctrl-Z, a debugger), paused with its container or machine, or starved of CPU. The clock keeps
// running, so a standstill looks like an outage. Time in which the machine sleeps appears in no
// metric, because the monotonic clock stops too.
type Standstill struct{ At, For smr.Time }

// lookEvery is how often a Watch reads the clock. Each reading costs a few microseconds.
const lookEvery = smr.Time(10 * time.Millisecond)

// Watch finds the longest standstill of this program.
type Watch struct {
	clock  func() smr.Time
	period *Period
	end    chan struct{}
	ended  sync.WaitGroup

	mu      sync.Mutex
	last    smr.Time // time of the last reading
	longest Standstill
}

// WatchStandstill starts to detect standstills, using a real-time clock. It ignores those before
// the period. Those after the period count, because they can still delay responses.
func WatchStandstill(clock func() smr.Time, period *Period) *Watch {
	w := &Watch{clock: clock, period: period, end: make(chan struct{}), last: clock()}
	w.ended.Go(func() {
		for range async.Ticks(w.end, time.Duration(lookEvery)) {
			w.Longest()
		}
	})
	return w
}

// Longest returns the longest standstill so far.
func (w *Watch) Longest() Standstill {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := w.clock()
	from := max(w.last+lookEvery, w.period.From())
	if d := now - from; d > w.longest.For {
		w.longest = Standstill{from, d}
	}
	w.last = now
	return w.longest
}

// End stops the watch.
func (w *Watch) End() {
	close(w.end)
	w.ended.Wait()
}
