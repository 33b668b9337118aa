package replica

import (
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// Smaller entries cost more messages, so a token bucket limits how many of them a replica adds.
const (
	splitInterval = smr.Time(time.Millisecond) // the time in which it earns one extra entry
	maxSplits     = 256                        // the extra entries that it can save up
)

// contention divides the queued commands into entries for a protocol with a partial order. Entries
// conflict as wholes, so a single conflicting command would take its whole batch off the fast path.
//
// A command is contended if it conflicts with one that another replica has proposed recently. Contended
// commands are proposed after the others, in separate entries, and with one key per entry if possible.
// While further keys keep becoming contended, any command may be the next to conflict, so the other
// commands are divided too. This affects only performance, and it needs no knowledge of the workload.
type contention struct {
	keys []keyUse // by key, counted from 1

	// Time is counted in periods. "Recently" means in the current period or the previous one.
	period    uint16   // the current period; at least firstPeriod
	length    smr.Time // the duration of a period
	periodEnd smr.Time // when the current period ends
	spread    uint16   // the last period in which a key became contended

	earned smr.Time // the time up to which tokens have been spent

	contended []byte // scratch; the contended commands of the queue
	ends      []int  // where entries must end, as the number of queued bytes that follow, in ascending order
}

// keyUse holds the last period in which each of these events happened to a key.
type keyUse struct {
	written, accessed uint16 // by another replica
	contended         uint16 // a command of this replica was contended
}

// firstPeriod is late enough that period 0, which means never, is not recent.
const firstPeriod = 2

// newContention returns nil if batches cannot conflict, or if there are no batches.
func newContention(o *Options) *contention {
	if o.Protocol.PartialOrder == nil || o.Keys == 0 || o.Batch == 1 {
		return nil
	}
	return &contention{
		keys: make([]keyUse, o.Keys+1), period: firstPeriod, length: o.Core.ElectionMax, earned: -maxSplits * splitInterval,
	}
}

// advance updates the current period.
func (c *contention) advance(now smr.Time) {
	if now < c.periodEnd {
		return
	}
	if c.period >= math.MaxUint16-2 {
		clear(c.keys)
		c.period = firstPeriod
		c.spread = 0
	}
	c.period++
	if now >= c.periodEnd+c.length {
		c.period++
	}
	c.periodEnd = now + c.length
}

func (c *contention) recent(period uint16) bool { return c.period-period <= 1 }

// observe records the keys of an entry that another replica has proposed.
func (c *contention) observe(now smr.Time, data []byte) {
	c.advance(now)
	for a, size := command.NextAccess(data); size > 0; a, size = command.NextAccess(data) {
		data = data[size:]
		if a.Key == 0 || int(a.Key) >= len(c.keys) {
			continue
		}
		k := &c.keys[a.Key]
		k.accessed = c.period
		if a.Write {
			k.written = c.period
		}
	}
}

// isContended reports whether a new command of this replica is contended, and remembers it if so.
func (c *contention) isContended(a smr.Access) bool {
	if int(a.Key) >= len(c.keys) {
		return false
	}
	k := &c.keys[a.Key]
	conflicts := c.recent(k.accessed) && (a.Write || c.recent(k.written))
	if !conflicts {
		return false
	}
	if !c.recent(k.contended) {
		c.spread = c.period
	}
	k.contended = c.period
	return true
}

// arrange moves the contended commands to the end of queue, in place, and decides where entries end.
func (c *contention) arrange(now smr.Time, queue []byte) {
	c.advance(now)
	c.contended = c.contended[:0]
	c.ends = c.ends[:0]
	kept, others, contended := 0, 0, 0
	for rest := queue; len(rest) > 0; {
		a, size := command.NextAccess(rest)
		switch {
		case size == 0:
			size = len(rest) // Group.batch reports the error.
			fallthrough
		case !c.isContended(a):
			if contended > 0 {
				copy(queue[kept:], rest[:size])
			}
			kept += size
			others++
		default:
			c.contended = append(c.contended, rest[:size]...)
			contended++
		}
		rest = rest[size:]
	}
	copy(queue[kept:], c.contended)

	c.earned = max(c.earned, now-maxSplits*splitInterval)
	tokens := int((now - c.earned) / splitInterval)
	forOthers := 0
	if c.recent(c.spread) {
		forOthers = tokens - min(contended, tokens/2)
	}
	spent := c.split(queue[:kept], others, forOthers, len(c.contended))
	c.ends = append(c.ends, len(c.contended))
	spent += c.split(queue[kept:], contended, tokens-spent, 0)
	c.earned += smr.Time(spent) * splitInterval
	slices.Reverse(c.ends)
}

// split divides the n commands in part evenly into at most 1+tokens entries, but keeps consecutive
// commands on the same key together. after is the number of queued bytes that follow part. split returns
// the number of tokens that it has spent.
func (c *contention) split(part []byte, n, tokens, after int) (spent int) {
	if tokens == 0 {
		return 0
	}
	perEntry := (n + tokens) / (tokens + 1)
	commands := 0
	previous := uint32(0)
	for a, size := command.NextAccess(part); size > 0; a, size = command.NextAccess(part) {
		if commands >= perEntry && a.Key != previous {
			c.ends = append(c.ends, len(part)+after)
			commands = 0
			spent++
		}
		part = part[size:]
		commands++
		previous = a.Key
	}
	return spent
}

// congested discards the saved tokens. Call it when flow control delays a proposal, because additional
// entries would then take bandwidth from the commands.
func (c *contention) congested(now smr.Time) {
	if c != nil {
		c.earned = now
	}
}

// room returns the maximum size of the next entry, given the number of bytes that are still queued.
func (c *contention) room(queued int) int {
	for n := len(c.ends); n > 0; n-- {
		c.ends = c.ends[:n]
		if c.ends[n-1] < queued {
			return queued - c.ends[n-1]
		}
	}
	return queued
}
