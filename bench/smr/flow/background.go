package flow

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
)

const (
	// roundSamples is the number of round-trip times on which each adjustment of the rate is based.
	roundSamples = 8
	// minProbeInterval limits the cost of probes on a fast network.
	minProbeInterval = 250 * smr.Time(time.Microsecond)
	// minQueue is the shortest delay that counts as a queue.
	minQueue = 10 * smr.Time(time.Microsecond)

	// firstRate is the capacity that is at first assumed to be unused, and minRate is the lowest
	// estimate of the whole capacity. Both are in bytes per second.
	firstRate, minRate = 4 << 20, 64 << 10
	// The rate grows by slowGrowth per round. After calmRounds without a queue, it accelerates to
	// fastGrowth. A queue reduces it by backoff. All three are in units of 1/rateUnit.
	slowGrowth, fastGrowth, backoff, rateUnit = 1, 32, 16, 400
	calmRounds                                = 48

	// maxBackgroundChunk limits the time that one message takes in the sender's event loop.
	maxBackgroundChunk = 64 << 10
)

// Background schedules bulk traffic into the idle time of a network interface that it shares with more
// urgent foreground traffic; see the package documentation. Create it with [NewBackground].
type Background struct {
	timeout smr.Time // the longest round
	silence smr.Time // the longest time without a background message

	rate    int64    // the estimated capacity in bytes per second; 0 before the first round has ended
	needed  int64    // the running mean rate of the foreground traffic plus the guaranteed share
	idleAt  smr.Time // when the interface would have sent everything at that rate
	sentAt  smr.Time // of the last background message
	waiting bool     // Open has returned false since the last call of Idle

	base    smr.Time // the mean round-trip time without background traffic
	mean    smr.Time // of the previous round
	paused  bool     // the current round measures base
	calm    int      // the number of rounds since a queue was seen
	round   round    // the current round; it has fewer than roundSamples samples between calls
	probeAt smr.Time // no probe is sent before this time

	// On a busy machine, probes are delayed by the scheduler. That also shows in the sender's own timer,
	// which a queue in the network does not affect.
	expected bool     // the sender has promised to call Probe by probeAt
	noise    smr.Time // the decaying maximum of how late it was
}

// round holds the measurements since the last adjustment.
type round struct {
	start      smr.Time // probes from before this time do not count
	bytes      int64    // of both kinds of traffic
	needed     int64    // bytes of foreground traffic and of the guaranteed share
	samples    int      // the number of probes that were answered
	sum, least smr.Time // the sum and the minimum of their round-trip times
}

// NewBackground returns a scheduler that knows nothing about the network yet.
func NewBackground(cfg *smr.Config, now smr.Time) *Background {
	return &Background{timeout: cfg.ElectionMax, silence: cfg.Heartbeat, sentAt: now, paused: true, calm: calmRounds + fastGrowth, round: round{start: now}}
}

// Foreground records foreground traffic. It guarantees background traffic a further share of bytes,
// even if that slows down the foreground traffic.
func (b *Background) Foreground(now smr.Time, bytes, share int) {
	b.occupy(now, bytes)
	b.round.needed += int64(bytes + share)
}

// Open reports whether a background message may be sent now. If not, try again at [Background.Due].
func (b *Background) Open(now smr.Time) bool {
	overdue := now >= b.sentAt+b.silence
	idle := !b.paused && now >= b.idleAt
	open := overdue || idle
	b.waiting = b.waiting || !open
	return open
}

// Send records a background message.
func (b *Background) Send(now smr.Time, bytes int) {
	b.occupy(now, bytes)
	b.sentAt = now
}

// Idle records that no background message is ready to be sent.
func (b *Background) Idle() {
	b.waiting = false
	b.expected = false
}

// Chunk returns the size that a background message should not exceed. Foreground traffic may have to
// wait for one such message, which takes an eighth of a round trip.
func (b *Background) Chunk() int {
	return min(max(scale(b.rate, (b.base+b.noise)/8, smr.Time(time.Second)), minChunk), maxBackgroundChunk)
}

// Due returns when a sender that waits must call Probe and Open again.
func (b *Background) Due() smr.Time {
	b.expected = true
	due := min(b.probeAt, b.sentAt+b.silence)
	if b.paused {
		return due
	}
	return min(due, b.idleAt)
}

func (b *Background) occupy(now smr.Time, bytes int) {
	b.round.bytes += int64(bytes)
	if b.paused {
		return
	}
	if b.waiting { // A sender that is late may make up for it, because its clients have waited as long.
		now -= b.silence
	}
	// The upper bound lets the sender continue soon after an overload has ended.
	b.idleAt = min(max(b.idleAt, now)+b.duration(bytes), now+b.timeout)
}

func (b *Background) duration(bytes int) smr.Time {
	return smr.Time(int64(bytes) * int64(time.Second) / b.rate)
}

// Probe reports whether to send a probe along the path of the foreground traffic now. Call it while
// there is background traffic to send. lost is true if the probes of a whole round had no reply.
func (b *Background) Probe(now smr.Time) (send, lost bool) {
	if now < b.probeAt {
		return false, false
	}
	if b.expected {
		b.noise = max(b.noise, min(now-b.probeAt, b.silence))
	}
	if now-b.round.start >= b.timeout {
		lost = b.round.samples == 0
		if lost { // Missing replies must not stop the transfer.
			b.endRound(now)
			b.rate = max(b.rate, b.needed, firstRate)
			b.paused = false
		} else {
			b.adjust(now)
		}
	}
	b.probeAt = max(now+max(minProbeInterval, b.base/roundSamples, (now-b.round.start)/roundSamples), b.round.start)
	return true, lost
}

// Echo records the reply to a probe that was sent at the given time.
func (b *Background) Echo(now, sentAt smr.Time) {
	r := &b.round
	if sentAt < r.start || sentAt > now {
		return
	}
	rtt := now - sentAt
	if r.samples == 0 || rtt < r.least {
		r.least = rtt
	}
	r.sum += rtt
	r.samples++
	if r.samples == roundSamples {
		b.adjust(now)
	}
}

// endRound starts the next round. It returns the one that has ended and its length.
func (b *Background) endRound(now smr.Time) (r round, length smr.Time) {
	r = b.round
	b.round = round{start: now}
	length = max(now-r.start, 1)
	needed := int64(float64(r.needed) / time.Duration(length).Seconds())
	b.needed += (needed - b.needed) / int64(min(max(b.timeout/length, 1), 16)) // Long rounds weigh more.
	return r, length
}

// adjust ends a round that has samples. There is a queue if even the fastest probe was slower than
// the usual mean, which jitter alone rarely causes.
func (b *Background) adjust(now smr.Time) {
	r, length := b.endRound(now)
	sent := int64(float64(r.bytes) / time.Duration(length).Seconds())
	mean := r.sum / smr.Time(r.samples)
	previous := b.mean
	b.mean = mean
	margin := max(b.base/8, b.noise, minQueue)
	b.noise -= b.noise / 32
	// A round that is long compared with the round trip would otherwise build too long a queue.
	fastest := max(fastGrowth*int64(min(2*(b.base+b.noise), length))/int64(length), fastGrowth/4)
	growth := max(min(int64(b.calm-calmRounds), fastest), slowGrowth)
	switch {
	case b.paused && mean > b.base+margin && mean < previous-margin: // The queue is still draining.
	case b.paused:
		b.base = mean
		b.paused = false
		b.idleAt = now
		if b.rate == 0 {
			b.rate = sent + firstRate
		}
	case r.least > b.base+margin:
		// The pause drains the queue, and shows whether the delay had another cause. It is pointless if
		// the guaranteed share does not allow a lower rate.
		b.rate = b.rate * rateUnit / (rateUnit + growth + backoff)
		b.calm = 0
		b.paused = b.rate > b.needed
		if b.paused {
			b.round.start += min(2*(mean-b.base), b.timeout)
		}
	case sent >= b.rate/4*3: // Otherwise the round has not tested the rate.
		b.rate += b.rate * growth / rateUnit
		b.calm++
	}
	b.rate = max(b.rate, b.needed, minRate)
	b.base = min(b.base, mean+margin)
}
