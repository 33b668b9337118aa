package flow

import (
	"cmp"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

const (
	// minChunk is the lowest limit on the size of a message. Below it, headers would use a
	// large share of the link.
	minChunk = 2 << 10
	// firstChunk limits the size of a message on a link about which nothing is known.
	firstChunk = 64 << 10
	// firstTCPWindow is what TCP's slow start reaches after four round trips (RFC 6928). Both windows double in
	// each round trip, so this one does not hold back a connection without loss.
	firstTCPWindow = 256 << 10
	// minTarget is the lowest target delay. A live run has scheduling delays of several
	// milliseconds, which must not count as a queue.
	minTarget = 20 * smr.Time(time.Millisecond)
	// minDetour is the smallest difference between the shortest round trips of two links that counts as
	// distance. Jitter and scheduling cause smaller ones on a local network.
	minDetour = 250 * smr.Time(time.Microsecond)
)

// Link is a sender's flow control for one peer. Create it with [NewLink]. What it has learned
// about the network remains valid across terms, so keep it and call [Link.Reset].
type Link struct {
	target    smr.Time // the queueing delay that the window aims for
	chunkTime smr.Time // how long one message may occupy the link
	inflight  int      // smr.Config.Inflight
	maxWindow int      // the upper bound of window; it exceeds inflight only after AllowForDistance
	maxChunk  int      // the upper bound of chunk; constant after NewLink
	overTCP   bool     // smr.Config.OverTCP

	budget *smr.Budget // nil unless other groups use the same link

	window  int  // the limit on bytes in flight
	chunk   int  // the limit on the size of a message
	limited bool // chunk reflects the link's capacity, and not merely a lack of measurements

	seq     uint64   // the number of the last message sent
	echo    uint64   // the highest number that the peer has echoed or that Reset gave up; at most seq
	sent    uint64   // the bytes of all messages up to seq
	acked   uint64   // the bytes of all messages up to echo, whether they arrived or were lost
	ackedAt smr.Time // when acked last grew, or when the link last ceased to be idle
	echoed  smr.Time // see EchoSentAt
	held    smr.Time // how long the peer delayed the last echo that was measured
	history history  // the messages in (echo, seq], up to maxHistory of them

	delay delay // the estimate of the queueing delay; Reset keeps it
	meter meter // the delivery rate; it runs only while there is a queue
	repairs
}

// NewLink returns the flow control for one peer of a replica with the given configuration.
func NewLink(cfg *smr.Config) Link {
	l := Link{
		target:    max(2*cfg.Heartbeat, minTarget),
		chunkTime: max(min(cfg.Heartbeat, cfg.ElectionMin-cfg.Heartbeat)/2, 1),
		inflight:  cfg.Inflight, maxWindow: cfg.Inflight, window: cfg.Inflight,
		maxChunk: cfg.MaxFrame - smr.Overhead,
	}
	l.setChunk(firstChunk)
	if cfg.Bandwidth > 0 {
		l.maxChunk = min(l.maxChunk, max(scale(cfg.Bandwidth, l.chunkTime, smr.Time(time.Second)), minChunk))
		l.chunk = l.maxChunk
		l.limited = true
		// Without this limit, the first backlog would fill the link before it has been measured.
		// A round trip is shorter than the election timeout, or no leader would last.
		l.window = min(max(scale(cfg.Bandwidth, cfg.ElectionMin, smr.Time(time.Second)), 2*l.chunk), l.maxWindow)
	}
	if cfg.OverTCP {
		l.overTCP = true
		l.setChunk(firstChunk)
		l.window = min(l.window, firstTCPWindow)
	}
	return l
}

// Share also subjects the link to its node's budget for the peer, if the node runs several groups.
func (l *Link) Share(cfg *smr.Config, peer smr.NodeID) {
	if cfg.Share != nil {
		l.budget = &cfg.Share.Links[peer]
	}
}

// Open reports whether the window has room for another message. The message may be as large
// as Chunk, even if less room than that is left; otherwise messages would become ever smaller.
// On a shared link, call it only if there is something to send.
func (l *Link) Open() bool {
	if l.budget != nil && l.budget.Bytes <= 0 {
		l.budget.Refused = true
		return false
	}
	return l.InFlight() < l.window
}

// InFlight returns the bytes sent after the last message that the peer has echoed.
func (l *Link) InFlight() int { return int(l.sent - l.acked) }

// Window returns the current limit on the bytes in flight.
func (l *Link) Window() int { return l.window }

// Congested reports whether the window is below smr.Config.Inflight.
func (l *Link) Congested() bool { return l.window < l.inflight }

// Limited reports whether the link has a configured bandwidth or has had a queue. Otherwise a small window
// only means that no more has been needed yet.
func (l *Link) Limited() bool { return l.limited }

// ShortestTrip returns the shortest round-trip time so far, or smr.Never if none has been measured.
func (l *Link) ShortestTrip() smr.Time { return cmp.Or(l.delay.least, smr.Never) }

// AllowForDistance lets the window of a distant follower grow beyond cfg.Inflight; see the package
// documentation. nearest is the lowest [Link.ShortestTrip] among the leader's links.
func (l *Link) AllowForDistance(cfg *smr.Config, nearest smr.Time) {
	extra := 0
	if detour := l.delay.least - nearest; detour >= minDetour {
		// Half of this lets the follower keep up, and the other half lets it reduce a backlog.
		extra = scale(int64(l.inflight), 2*detour, nearest)
	}
	l.maxWindow = l.inflight + min(extra, LargestWindow(cfg)-l.inflight)
	l.window = min(l.window, l.maxWindow)
}

// LargestWindow returns the most bytes that a leader has in flight to a follower at any distance. The leader
// could not resend more, and the follower's log could not hold more.
func LargestWindow(cfg *smr.Config) int { return cfg.Inflight + cfg.Retain + cfg.PromptReserve() }

// Chunk returns the size that the body of a message should not exceed.
func (l *Link) Chunk() int {
	if l.budget != nil {
		return min(l.chunk, max(l.budget.Bytes, minChunk))
	}
	return l.chunk
}

// Seq returns the number of the last message sent, or 0 if there is none.
func (l *Link) Seq() uint64 { return l.seq }

// Echo returns the highest message number that the peer has echoed.
func (l *Link) Echo() uint64 { return l.echo }

// EchoSentAt returns when the message was sent whose echo Acked last accepted as current. If the
// link no longer knows that time, it returns an earlier one.
func (l *Link) EchoSentAt() smr.Time { return l.echoed }

// RoundTrip returns the latest round-trip time, including any queueing, or 0 if none has
// been measured.
func (l *Link) RoundTrip() smr.Time { return l.delay.latest + l.held }

// Transit returns RoundTrip without the time for which the peer held the echo; see [Link.AckedAfter].
func (l *Link) Transit() smr.Time { return l.delay.latest }

// Queued returns the part of RoundTrip that is attributed to queues, in either direction.
func (l *Link) Queued() smr.Time { return l.delay.queued }

// Send records a message of the given size and returns its number. Numbers start at 1 and
// are never reused. Call it for heartbeats too; they may be sent while the window is full.
func (l *Link) Send(now smr.Time, size int) (seq uint64) {
	if l.InFlight() == 0 {
		l.ackedAt = now
	}
	if l.budget != nil {
		l.budget.Bytes -= size
	}
	l.seq++
	l.history.push(message{seq: l.seq, sentAt: now, size: size, end: l.sent + uint64(size), ackedBefore: l.acked, ackedAt: l.ackedAt})
	l.sent += uint64(size)
	return l.seq
}

// Acked handles a reply that echoes the message number seq. All messages up to that one have
// left the network. Acked returns false if the reply is outdated, because a later message was
// echoed already or because the link has been reset since.
func (l *Link) Acked(now smr.Time, seq uint64) (current bool) { return l.AckedAfter(now, seq, 0) }

// AckedAfter is like [Link.Acked] for a peer that reports how long it held the echo, for example to
// wait for its disk. That time does not count as a queue, and the window allows for it.
func (l *Link) AckedAfter(now smr.Time, seq uint64, held smr.Time) (current bool) {
	if seq <= l.echo || seq > l.seq {
		return seq == l.echo && seq > l.resetAt
	}
	l.echo = seq
	l.retire(seq)
	if m := l.history.popThrough(seq); m != nil {
		bytes := m.end - l.acked
		l.acked = m.end
		l.ackedAt = now
		l.echoed = m.sentAt
		if m.seq == seq {
			l.measure(now, m, bytes, held)
		}
	}
	return true
}

// Reset forgets the messages in flight and the reported gaps. Call it when no replies to those
// messages are expected: at the end of a term, or when the connection breaks.
func (l *Link) Reset(now smr.Time) {
	// A message that is long overdue may have been too large for the link, and may thereby
	// have caused the election. No reply will reveal that, so try smaller messages.
	if h := &l.history; h.Len() > 0 && h.Front().size > minChunk && now-h.Front().sentAt > l.delay.least+l.target {
		l.setChunk(min(l.chunk, h.Front().size/4))
	}
	l.history.Clear()
	l.echo = l.seq
	l.acked = l.sent
	l.meter = meter{}
	l.repairs.reset(l.seq)
}

// SlowStart reduces the window and the message size to their minimums, from which they grow with
// each round trip. Call it before a bulk transfer, which would otherwise fill the whole window
// before any reply could reveal a queue.
func (l *Link) SlowStart() {
	l.setChunk(minChunk)
	l.window = min(2*l.chunk, l.maxWindow)
}

// measure adjusts the window and the message size after a reply has acknowledged m. bytes is the
// size of m and of the earlier messages that had no reply of their own.
func (l *Link) measure(now smr.Time, m *message, bytes uint64, held smr.Time) {
	rtt := max(now-m.sentAt, 1)
	if held >= rtt { // The clocks of the two replicas run at different rates.
		held = max(rtt-l.delay.latest, 0)
	}
	step := l.target / 2
	if l.Congested() {
		// A limited link carries about one window per round trip. If it is very slow or loses
		// replies, the time to send these bytes explains a larger increase.
		step = max(step, 2*l.RoundTrip()*smr.Time(min(bytes, uint64(l.window)))/smr.Time(l.window))
	}
	if l.overTCP { // Its queue grows in jumps; see the package documentation.
		step = smr.Never
	}
	l.held = held
	queued := l.delay.sample(max(rtt-held, 1), step)
	if queued > l.target {
		queued = l.delay.verify(now, m)
	} else {
		l.delay.steady = plateau{}
	}
	if l.overTCP {
		queued = l.delay.expire(now, m, l.target)
	}
	wanted := rtt - queued + l.target // the round-trip time at the target delay
	// The echoes of an idle link can wait behind the peer's own data. Its delivery rate is not its capacity.
	idle := m.end-m.ackedBefore < minChunk
	if queued <= l.target/4 || idle {
		l.meter = meter{}
	} else {
		rate, ok := l.meter.sample(now, l.acked, l.target)
		if ok && queued > max(l.target, l.delay.least/2) {
			l.setChunk(rate.bytesIn(l.chunkTime))
			l.window = min(max(rate.bytesIn(wanted), 2*l.chunk), l.maxWindow)
			l.limited = true
		}
	}
	atMaximum := l.window == l.maxWindow && l.chunk == l.maxChunk
	if queued > l.target || atMaximum {
		return
	}
	// The bytes delivered per round trip are a lower bound on the capacity. After a loss, the reply
	// to a later heartbeat also covers bytes that left the link before that heartbeat was sent.
	delivered := int64(scale(int64(m.end-m.ackedBefore), rtt, max(now-m.ackedAt, rtt)))
	if l.window < l.maxWindow {
		window := scale(delivered, wanted, rtt)
		if queued <= l.target/4 {
			window = max(window, 2*int(delivered))
		}
		l.window = min(max(l.window, window), l.maxWindow)
	}
	if l.chunk < l.maxChunk {
		// The transmission of m took no longer than the excess over the shortest round trip.
		// Jitter can hide a part of that time, so one sample at most quadruples the size.
		excess := max(l.delay.latest-l.delay.least, l.chunkTime/4, 1)
		l.setChunk(max(l.chunk, scale(int64(m.size), l.chunkTime, excess), scale(delivered, l.chunkTime, max(rtt, l.chunkTime/16))))
	}
}

func (l *Link) setChunk(size int) { l.chunk = min(max(size, minChunk), l.maxChunk) }

// scale returns bytes * num / den, limited to a range that fits an int on every platform.
func scale(bytes int64, num, den smr.Time) int {
	return int(min(float64(float64(bytes)*float64(num))/float64(den), 1<<30))
}
