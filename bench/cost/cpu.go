package cost

import (
	"math/bits"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// CPU models the processor of one replica or client as a single server that works in FIFO order. It
// counts the work done and, given a [Model], computes how long that work takes. A CPU must be used
// only by the goroutine of its replica or client.
type CPU struct {
	price  [Terms]int64 // ps; all 0 without a model
	host   *Host        // nil if the CPU is not shared
	on     int          // the host processor that the last iteration used
	slower int64        // thousandths of the usual time; 1000 unless slowed

	charges bool

	began bool  // the current iteration has been charged for waking up
	start int64 // start of the iteration, ps
	at    int64 // when what was charged so far is done, ps

	turn Work // work of the current iteration
	work Work // work in the measured period
	busy usage

	out, in direction // of the network interface
}

// usage accumulates the busy time of a resource in the measured period.
type usage struct {
	ps      int64
	counted int64 // the end of the work that a crash abandoned; the time before it is already in ps
}

func (u *usage) add(begin, end int64, from, to smr.Time) {
	u.ps += within(max(begin, u.counted), end, from, to)
}

func (u *usage) time() smr.Time { return smr.Time(u.ps / psPerNs) }

const psPerNs = 1000

// NewCPU returns an idle CPU. If m is nil, the CPU counts work but charges no time for it. If host
// is nil, the CPU is not shared.
func NewCPU(m *Model, host *Host) *CPU {
	c := &CPU{host: host, slower: 1000}
	if c.charges = m != nil; c.charges {
		for i, t := range m.Times() {
			c.price[i] = ps(t)
		}
		c.out.rate, c.in.rate = m.Bandwidth, m.Bandwidth
	}
	return c
}

// Charges reports whether the CPU has a model, so that work takes time.
func (c *CPU) Charges() bool { return c.charges }

// Begin starts an event-loop iteration at now, which must not be earlier than the time that
// [CPU.Ready] returns.
func (c *CPU) Begin(now smr.Time) {
	c.began = false
	c.start = int64(now) * psPerNs
	c.at = c.start
}

// End finishes the iteration. Its work is counted if the iteration began in [from, to). Its busy
// time is counted to the extent that it falls in that interval.
func (c *CPU) End(from, to smr.Time) {
	if !c.began {
		return
	}
	if c.host != nil && c.at > c.start {
		c.on = c.host.take(c.Now())
	}
	c.busy.add(c.start, c.at, from, to)
	if now := smr.Time(c.start / psPerNs); now >= from && now < to {
		c.work.Add(&c.turn)
	}
	c.turn = Work{}
}

// Worked reports whether any work was charged in the current iteration.
func (c *CPU) Worked() bool { return c.began }

// Measured is like [CPU.End] for a live run, where took is the measured duration of the iteration.
func (c *CPU) Measured(took, from, to smr.Time) {
	c.at = c.start + int64(took)*psPerNs
	c.End(from, to)
}

func within(a, b int64, from, to smr.Time) int64 {
	if from == smr.Never || to <= from {
		return 0
	}
	return max(0, min(b, int64(to)*psPerNs)-max(a, int64(from)*psPerNs))
}

// Now returns the time, rounded up, at which the work charged so far is complete. The next
// iteration can begin then, unless it has to wait for a shared [Host].
func (c *CPU) Now() smr.Time { return ns(c.at) }

// Ready returns the earliest time, at or after now, at which an iteration can begin.
func (c *CPU) Ready(now smr.Time) smr.Time {
	at := max(now, c.Now())
	if c.host != nil {
		at = max(at, c.host.next())
	}
	return at
}

func ns(ps int64) smr.Time { return smr.Time((ps + psPerNs - 1) / psPerNs) }

// Slow multiplies the time of all further work by factor. A factor of 1 restores normal speed.
func (c *CPU) Slow(factor float64) { c.slower = int64(float64(factor*1000) + 0.5) }

// Reset models a crash: it abandons the work in progress but keeps the counters.
func (c *CPU) Reset(now smr.Time) {
	if c.host != nil {
		c.host.leave(c.on, c.Now(), now)
	}
	c.busy.counted = max(c.busy.counted, c.at)
	c.at = min(c.at, int64(now)*psPerNs)
	c.out.reset(now)
	c.in.reset(now)
}

// charge charges for count operations and their bytes.
func (c *CPU) charge(fixed, perByte int64, count, bytes int) {
	t := plus(times(fixed, count), times(perByte, bytes))
	if !c.began {
		c.began = true
		c.turn.Turns++
		t = plus(t, c.price[0])
	}
	if c.slower != 1000 {
		t = muldiv(t, c.slower, 1000)
	}
	c.at = plus(c.at, t)
}

// latest is the largest representable time in ps, about 100 days. Work that would end later never
// ends.
const latest = 1<<63 - 1 - psPerNs // with room for rounding up

// plus returns a+b for non-negative values, saturating at latest.
func plus(a, b int64) int64 { return min(a, latest) + min(b, latest-min(a, latest)) }

// times returns a*n, saturating at latest.
func times(a int64, n int) int64 {
	hi, lo := bits.Mul64(uint64(a), uint64(n))
	if hi != 0 || lo > latest {
		return latest
	}
	return int64(lo)
}

// Received charges for a message received from a peer.
func (c *CPU) Received(bytes int) {
	c.charge(c.price[1], c.price[2], 1, bytes)
	c.turn.Received++
	c.turn.ReceivedBytes += uint64(bytes)
}

// Sent charges for a message sent to a peer.
func (c *CPU) Sent(bytes int) {
	c.charge(c.price[3], c.price[4], 1, bytes)
	c.turn.Sent++
	c.turn.SentBytes += uint64(bytes)
}

// Proposed charges for commands accepted from clients.
func (c *CPU) Proposed(commands, bytes int) {
	c.charge(c.price[5], c.price[6], commands, bytes)
	c.turn.Proposed += uint64(commands)
	c.turn.ProposedBytes += uint64(bytes)
}

// Applied charges for applying one log entry and the commands in it.
func (c *CPU) Applied(commands, bytes int) {
	c.charge(c.price[7], 0, 1, 0)
	c.charge(c.price[8], c.price[9], commands, bytes)
	c.turn.Entries++
	c.turn.Applied += uint64(commands)
	c.turn.AppliedBytes += uint64(bytes)
}

// Served charges for reads that bypass the log, and for the bytes of their responses. A read is
// accepted like any other command, and costs as much to execute as a command costs to apply. Only the replica that
// answers such a read pays for it, and the bytes cost the same as applied ones.
func (c *CPU) Served(reads, bytes int) {
	c.Proposed(reads, 0)
	c.charge(c.price[8], c.price[9], reads, bytes)
	c.turn.Applied += uint64(reads)
	c.turn.AppliedBytes += uint64(bytes)
}

// Answered charges for responses that a client receives. It does not charge [Model.Turn], which
// applies only to replicas; the client's wake-up is included in [Model.Client].
func (c *CPU) Answered(commands int) {
	if !c.began {
		c.began = true
		c.turn.Turns++
	}
	c.charge(c.price[10], 0, commands, 0)
	c.turn.Answered += uint64(commands)
}

const psPerSecond = 1e12

// muldiv returns a*b/c without intermediate overflow. The result saturates at the largest int64.
func muldiv(a, b, c int64) int64 {
	hi, lo := bits.Mul64(uint64(a), uint64(b))
	if hi >= uint64(c) {
		return 1<<63 - 1
	}
	q, _ := bits.Div64(hi, lo, uint64(c))
	return int64(min(q, 1<<63-1))
}

// Work returns the work done by the iterations that began in the measured period.
func (c *CPU) Work() Work { return c.work }

// Busy returns how long the CPU was busy, and how long the network interface was sending, during the
// measured period.
func (c *CPU) Busy() (cpu, nic smr.Time) { return c.busy.time(), c.out.time() }

// Pending returns the parts of [CPU.Busy] and [CPU.Receiving] that lie in [now, to). Work is counted when it is queued.
func (c *CPU) Pending(now, to smr.Time) (cpu, sending, receiving smr.Time) {
	until := func(free int64) smr.Time { return max(min(ns(free), to)-now, 0) }
	return until(max(c.at, c.busy.counted)), until(max(c.out.free, c.out.counted)), until(max(c.in.free, c.in.counted))
}

// Host is a set of processors shared by several [CPU] values. A replica or client that has work
// waits for a free processor. Waiters are served in the order in which the simulator retries them.
type Host struct{ free []smr.Time }

// NewHost returns a host of n processors.
func NewHost(n int) *Host { return &Host{make([]smr.Time, n)} }

// next is when the first processor is free.
func (h *Host) next() smr.Time {
	return slices.Min(h.free)
}

// take keeps the processor that was free first busy until t, and returns which it is.
func (h *Host) take(t smr.Time) int {
	first := slices.Index(h.free, h.next())
	h.free[first] = t
	return first
}

// leave frees processor i at now if it is still reserved until t. If it is not, the reservation has
// expired and the processor has been reused.
func (h *Host) leave(i int, t, now smr.Time) {
	if h.free[i] == t {
		h.free[i] = min(t, now)
	}
}
