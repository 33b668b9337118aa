package copyonly

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// schedule is a way to share the work of replicas and clients among goroutines.
type schedule struct {
	name  string
	start func(*cluster) error
	burst uint64 // commands that the clients hand over at once, at most
	slots int    // commands that a log holds; 0 means Options.slots

	warmUp time.Duration // before the measurement
	least  time.Duration // of the measurement
}

// schedules are those of which one may be the fastest on so many processors. The way in which a live run
// schedules its replicas must be among them, or that run could beat its floor.
//
// The bound is the result of the fastest one. Each replica can have goroutines of its own. With logs in memory, the
// clients' goroutine can instead do all the work, or over TCP the replicas can poll their sockets.
func (o *Options) schedules(processors int) []schedule {
	all := []schedule{{name: "sleeping", start: (*cluster).startSleeping, burst: 256}}
	if o.Dir == "" && o.exceedsCache() {
		all[0] = o.inCache(all[0], shortBurst)
	}
	switch {
	case o.Dir != "": // syncs have to overlap
	case !o.TCP:
		// Small commands are fastest in bursts that fit the first cache, large ones in long copies.
		all = append(all, o.withBursts(schedule{name: "in turns", start: (*cluster).startInTurns}, 64, 256)...)
	case canPoll:
		// In their first 25 ms connections carry a quarter of the large commands that they do later.
		polling := schedule{
			name: "polling", warmUp: 50 * time.Millisecond, least: 100 * time.Millisecond,
			start: func(c *cluster) error { return c.startPolling(min(processors, c.Nodes)) },
		}
		// 1,024 clients are fastest in two bursts, but half of the time stay a third below that. Three are steady.
		all = append(all, o.withBursts(polling, 342, 512)...)
	}
	return all
}

// withBursts is s with short bursts, and with long ones if there are clients enough to make a difference.
func (o *Options) withBursts(s schedule, short, long uint64) []schedule {
	if o.exceedsCache() {
		return slices.CompactFunc([]schedule{o.inCache(s, shortBurst), o.inCache(s, longBurst)},
			func(a, b schedule) bool { return a.burst == b.burst })
	}
	both := []schedule{s, s}
	both[0].burst, both[1].burst = short, long
	if uint64(o.Clients) <= short {
		return both[:1]
	}
	return both
}

// exceedsCache reports whether bursts and logs must be limited in bytes, and not in commands, to be fast.
func (o *Options) exceedsCache() bool { return o.Large() || o.slots() < 2*o.Clients }

// The sizes in bytes of bursts that stay in the cache. Short bursts are fastest to copy, and long ones need
// fewer system calls.
const shortBurst, longBurst = 256 << 10, 1 << 20

// inCache is s with bursts of about the given size, and with logs that hold only a few of them.
func (o *Options) inCache(s schedule, bytes int) schedule {
	burst := max(bytes/command.Size(o.Size), 1)
	inFlight := burst
	if o.TCP { // The leader and the followers work at the same time, and the sockets hold further bursts.
		inFlight = 4 * burst
	}
	s.burst = uint64(burst)
	s.slots = min(o.slotsFor(inFlight), o.slots())
	return s
}

// startSleeping gives each replica goroutines of its own, which sleep when they have no work.
func (c *cluster) startSleeping() error {
	for _, f := range c.replicas[1:] {
		if !c.TCP {
			c.running.Go(f.follow)
		} else if err := f.connect(); err != nil {
			return err
		}
	}
	c.running.Go(c.lead)
	return nil
}

// startInTurns has the clients' goroutine do the work of all replicas after each burst.
func (c *cluster) startInTurns() error {
	leader := c.replicas[0]
	c.leaderTurn = func() {
		to := leader.written.Load()
		for _, r := range c.replicas {
			r.wrote(to)
			r.apply(to)
		}
	}
	return nil
}
