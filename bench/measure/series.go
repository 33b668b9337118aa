package measure

import (
	"cmp"
	"slices"
	"sync"

	"github.com/consbench/consbench/bench/smr"
)

// pendingIntervals is how many intervals may be open because a worker lags.
const pendingIntervals = 16

// Interval is one row of a time series.
type Interval struct {
	T            smr.Time // its start, from the start of the period; inclusive
	Acknowledged uint64
	P50, P99     *int64 // of response latency in nanoseconds, rounded to 3 digits; nil if there are too few samples (see [Enough])
	Max          *int64 // the exact maximum; nil if there are no samples
}

// Series records acknowledgements and their latency for each interval of the measured period. Each
// worker fills its own histogram and hands it over at the end of the interval. The quantiles are
// computed once all workers have done so. A Series stores one row per interval and a few
// histograms.
type Series struct {
	mu      sync.Mutex
	step    smr.Time
	period  smr.Time
	rows    []row
	open    [pendingIntervals]*Histogram // of rows[closed:], at [row % pendingIntervals]; nil = nothing yet
	closed  int                          // rows below have their quantiles
	workers []*SeriesWorker
	free    []*Histogram
	late    uint64
	recent  recentTail
	unread  map[int]*Histogram        // by row; nil unless [Series.KeepUnread] was called
	relay   func(i int, h *Histogram) // if not nil, receives each interval instead of rows
}

type row struct {
	acknowledged uint64
	p50, p99     smr.Time // -1 = not known
	max          smr.Time // -1 = no samples
}

// NewSeries returns a series over [0, period) in intervals of step, both positive.
// The last interval is shorter if step does not divide the period.
func NewSeries(period, step smr.Time) *Series {
	s := &Series{step: step, period: period, rows: make([]row, (period+step-1)/step)}
	for i := range s.rows {
		s.rows[i].p50, s.rows[i].p99, s.rows[i].max = -1, -1, -1
	}
	return s
}

// Span returns the arguments that were passed to NewSeries.
func (s *Series) Span() (period, step smr.Time) { return s.period, s.step }

// Relay forwards intervals to a remote series, which receives them through Add. f is called with
// interval i once all workers have passed it, and must not retain the histogram. Samples from a
// worker that lags far behind arrive in a later call.
func (s *Series) Relay(f func(i int, h *Histogram)) { s.relay = f }

// Add merges interval i of a remote series, given as a histogram in sparse form.
func (s *Series) Add(i int, sparse []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i < 0 || i >= len(s.rows) {
		return ErrSparse
	}
	h := s.empty()
	err := h.MergeSparse(sparse)
	if err == nil && h.Count() > 0 {
		h = s.take(i, h)
	}
	s.free = append(s.free, h)
	return err
}

// Worker returns the recorder for one worker. All workers must be created before the first
// acknowledgement is recorded.
func (s *Series) Worker() *SeriesWorker {
	s.mu.Lock()
	defer s.mu.Unlock()
	w := &SeriesWorker{s: s, hist: NewHistogram(), end: 0, at: -1}
	s.workers = append(s.workers, w)
	return w
}

// SeriesWorker records for one goroutine.
type SeriesWorker struct {
	s    *Series
	hist *Histogram
	at   int      // interval that hist belongs to; -1 = before the period
	end  smr.Time // of interval at
	done int      // intervals below were handed over; guarded by s.mu
}

// Acknowledged records the response times of commands that were acknowledged at now. The period begins
// at from, on the same clock. A worker's times must not decrease. Times outside the period are ignored.
func (w *SeriesWorker) Acknowledged(from, now smr.Time, due []Batch) {
	if now-from >= w.end {
		w.Advance(now - from)
	}
	if w.at >= 0 && w.at < len(w.s.rows) {
		w.hist.RecordSince(now, due)
	}
}

// Advance hands over the intervals that have ended by now. Idle workers call it periodically, so
// that they do not delay the completion of an interval.
func (w *SeriesWorker) Advance(now smr.Time) {
	if now < w.end {
		return
	}
	s := w.s
	next := len(s.rows)
	if now < s.period {
		next = int(now / s.step)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	w.handOver()
	w.at, w.done = next, next
	w.end = smr.Time(next+1) * s.step
	if next == len(s.rows) {
		w.end = smr.Never
	} else {
		w.end = min(w.end, s.period)
	}
	behind := next
	for _, other := range s.workers {
		behind = min(behind, other.done)
	}
	s.close(behind)
}

// handOver gives the worker's histogram to the series. The caller holds the lock.
func (w *SeriesWorker) handOver() {
	if w.at >= 0 && w.at < len(w.s.rows) && w.hist.Count() > 0 {
		w.hist = w.s.take(w.at, w.hist)
	}
}

// take adds a worker's histogram to row i and returns an empty one.
func (s *Series) take(i int, h *Histogram) *Histogram {
	s.rows[i].acknowledged += h.Count()
	s.keepUnread(i, h)
	if i < s.closed {
		s.late += h.Count()
		if s.relay != nil {
			s.relay(i, h)
		}
		h.Reset()
		return h
	}
	s.close(i - pendingIntervals + 1)
	place := &s.open[i%pendingIntervals]
	if *place != nil {
		(*place).Merge(h)
		h.Reset()
		return h
	}
	*place = h
	return s.empty()
}

// empty returns an empty histogram.
func (s *Series) empty() *Histogram {
	if n := len(s.free); n > 0 {
		h := s.free[n-1]
		s.free = s.free[:n-1]
		return h
	}
	return NewHistogram()
}

// close computes the quantiles of the rows before i.
func (s *Series) close(i int) {
	for ; s.closed < i; s.closed++ {
		place := &s.open[s.closed%pendingIntervals]
		h := *place
		if h == nil {
			continue
		}
		if s.relay != nil {
			s.relay(s.closed, h)
		}
		r := &s.rows[s.closed]
		if v, enough := h.Quantile(.5); enough {
			r.p50 = v
		}
		if v, enough := h.Quantile(.99); enough {
			r.p99 = v
		}
		r.max = h.Max()
		from := smr.Time(s.closed) * s.step
		s.recent.add(Gap{from, from + s.step}, r, h)
		h.Reset()
		s.free = append(s.free, h)
		*place = nil
	}
}

// Late returns the number of acknowledgements that a lagging worker handed over too late. They are
// counted in their row but not in its quantiles.
func (s *Series) Late() uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.late
}

// Rows ends the series at end, or at the end of the period if that is earlier, and returns all
// intervals, including empty ones. Workers must not record afterwards.
func (s *Series) Rows(end smr.Time) []Interval {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := slices.SortedFunc(slices.Values(s.workers), func(a, b *SeriesWorker) int { return cmp.Compare(a.at, b.at) })
	for _, w := range last { // the one furthest behind first, before its row is closed
		w.handOver()
		w.at, w.end = len(s.rows), smr.Never
	}
	s.close(len(s.rows))
	n := min(len(s.rows), int((max(end, 0)+s.step-1)/s.step))
	out := make([]Interval, n)
	known := func(v smr.Time) *int64 {
		if v < 0 {
			return nil
		}
		return new(int64(v))
	}
	for i, r := range s.rows[:n] {
		out[i] = Interval{T: smr.Time(i) * s.step, Acknowledged: r.acknowledged, P50: known(r.p50), P99: known(r.p99), Max: known(r.max)}
	}
	return out
}
