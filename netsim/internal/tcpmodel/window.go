package tcpmodel

import (
	"math"
	"sort"

	"github.com/consbench/consbench/bench/smr"
)

const (
	initialWindow = 10 // RFC 6928

	// A loss multiplies the window by beta/100 (RFC 9438).
	beta = 70
	// The cubic function rises by t³/cubeDivisor segments in t milliseconds. That is C = 0.4 in RFC 9438.
	cubeDivisor = 2_500_000_000
	// maxCubed limits t, so that its cube does not overflow.
	maxCubed = 1_000_000
	// Until the first loss, Linux adds a segment at least once for this many that are acknowledged.
	slowestProbing = 20
	// At or above its target, the window grows by a segment in this many round trips.
	plateauRounds = 100
	// Linux keeps its rate of growth for this long while the size stays the same. That rate is usually the slowest,
	// because the window has just reached its target. At a round trip of 2 ms, growth thus pauses for 15 of them.
	costLifetime = 1000 * millisecond / 32
)

// window is the congestion window. Linux counts it in segments, however small they are.
type window struct {
	size      int
	threshold int // slow start ends at this size
	credit    int // segments that were acknowledged since the window last grew

	peak       int      // the size before the last loss (W_max), or 0
	epoch      smr.Time // when congestion avoidance began, or Never
	plateau    int      // the size at which the cubic function is flat
	plateauAt  smr.Time // how long after the epoch that is (K)
	reno       int      // the size that Reno would have reached (W_est)
	renoCredit int      // like credit, for reno

	// cost is how many acknowledged segments earn one more. It was computed at costAt for the size costOf.
	cost, costOf int
	costAt       smr.Time

	// How much of the window the latest round trip has used. Only a window that is needed may grow.
	filled  bool
	largest int   // the most segments that were unacknowledged
	useEnd  int64 // that round trip ends when this position is acknowledged

	round round
}

func newWindow() window {
	return window{size: initialWindow, threshold: math.MaxInt32, epoch: smr.Never}
}

// noteUse records the state of the sender after it has sent what it could.
func (w *window) noteUse(inFlight, unacknowledged int, outstanding span) {
	filled := inFlight >= w.size
	roundIsOver := outstanding.start >= w.useEnd
	if filled || roundIsOver || !w.filled && unacknowledged > w.largest {
		w.filled, w.largest, w.useEnd = filled, unacknowledged, outstanding.end
	}
}

// needed reports whether the sender has use for a larger window.
func (w *window) needed() bool { return w.filled || w.size < min(w.threshold, 2*w.largest) }

// grow enlarges the window after the given number of segments have arrived.
func (w *window) grow(now smr.Time, delivered int, rtt smr.Time) {
	if !w.needed() {
		return
	}
	slowStart := min(delivered, max(w.threshold-w.size, 0))
	w.size += slowStart
	delivered -= slowStart
	if delivered == 0 {
		return
	}
	w.renoCredit += delivered
	if w.size != w.costOf || now-w.costAt > costLifetime {
		w.updateCost(now, delivered, rtt)
	}
	w.credit = min(w.credit, w.cost) + delivered
	w.size += w.credit / w.cost
	w.credit %= w.cost
}

// updateCost sets the rate of growth, so that the window reaches the larger of the cubic function and Reno's size in
// one round trip.
func (w *window) updateCost(now smr.Time, delivered int, rtt smr.Time) {
	if w.epoch == smr.Never {
		w.beginEpoch(now, delivered)
	}
	// Reno's average rate needs 3(1-β)/(1+β) more segments in each round trip.
	renoCost := w.size * (100 + beta) / (3 * (100 - beta))
	w.reno += w.renoCredit / renoCost
	w.renoCredit %= renoCost

	cubic := w.plateau + cube(now+rtt-w.epoch-w.plateauAt)
	cost := plateauRounds * w.size
	if target := max(cubic, w.reno); target > w.size {
		cost = max(w.size/(target-w.size), 2) // The window grows by at most half in a round trip.
	}
	if w.peak == 0 {
		cost = min(cost, slowestProbing)
	}
	w.cost, w.costOf, w.costAt = cost, w.size, now
}

func (w *window) beginEpoch(now smr.Time, delivered int) {
	w.epoch, w.plateau = now, max(w.peak, w.size)
	w.reno, w.renoCredit = w.size, delivered
	milliseconds := sort.Search(maxCubed, func(t int) bool { return w.size+cube(smr.Time(t)*millisecond) >= w.plateau })
	w.plateauAt = smr.Time(milliseconds) * millisecond
}

// cube returns the distance of the cubic function from its plateau, at the time d after it.
func cube(d smr.Time) int {
	t := int64(min(d/millisecond, maxCubed))
	return int(t * t * t / cubeDivisor)
}

// lowerThreshold responds to a loss. The caller then reduces the size.
func (w *window) lowerThreshold() {
	if w.size < w.peak {
		w.peak = w.size * (100 + beta) / 200 // fast convergence
	} else {
		w.peak = w.size
	}
	w.threshold = max(w.size*beta/100, 2)
	w.epoch, w.credit = smr.Never, 0
}

// collapse responds to a timeout. Only the threshold is kept.
func (w *window) collapse() {
	*w = window{size: 1, threshold: w.threshold, epoch: smr.Never, filled: true}
}

// remembered returns a threshold that lets slow start regain most of the present size (RFC 2861).
func (w *window) remembered() int { return max(w.threshold, w.size*3/4) }

// skipIdle keeps the cubic function from advancing over a time in which nothing was sent.
func (w *window) skipIdle(now, idle smr.Time) {
	if w.epoch != smr.Never {
		w.epoch = min(w.epoch+idle, now)
	}
}

// restart halves the window for each timeout that the sender has been idle (tcp_slow_start_after_idle).
// RFC 2861 also shrinks a window that is only partly used, but in Linux every acknowledgement postpones that.
func (w *window) restart(idle, timeout smr.Time) {
	if idle <= timeout {
		return
	}
	w.threshold = w.remembered()
	w.size = max(w.size>>(idle/timeout), min(w.size, initialWindow))
}

// The parameters of HyStart in Linux's tcp_cubic module.
const (
	hystartWindow  = 16              // it does not act on smaller windows
	hystartSamples = 8               // it judges the delay of a round after this many samples
	hystartGap     = 2 * millisecond // acknowledgements that are further apart do not form a train

	// The delay must rise by an eighth, within these bounds.
	hystartMinRise, hystartMaxRise = 4 * millisecond, 16 * millisecond
)

// round is what HyStart knows about one round trip of slow start.
type round struct {
	end             int64 // it ends when data after this position is acknowledged
	began, trainEnd smr.Time
	least           smr.Time // the least round-trip time
	samples         int
	found           bool // HyStart has acted, and does so again only after a timeout
}

// observeDelay ends slow start if the link seems to be full: either the round-trip time has risen above its
// minimum least, or acknowledgements have arrived closely spaced for half of that time.
func (w *window) observeDelay(now, rtt, least smr.Time, outstanding span) {
	r := &w.round
	if r.found || w.size >= w.threshold {
		return
	}
	if outstanding.start > r.end {
		*r = round{end: outstanding.end, began: now, trainEnd: now, least: rtt}
	}
	if w.size < hystartWindow {
		return
	}
	if now-r.trainEnd <= hystartGap {
		r.trainEnd = now
	}
	r.least = min(r.least, rtt)
	r.samples++
	longTrain := r.trainEnd-r.began > (least+millisecond)/2 // Linux allows up to 1 ms for offloads.
	rise := min(max(least/8, hystartMinRise), hystartMaxRise)
	if longTrain || r.samples > hystartSamples && r.least > least+rise {
		r.found, w.threshold = true, w.size
	}
}
