package service

import (
	"context"
	"errors"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/sockerr"
)

// catchUpLimit is the least time for which a leader is assumed to keep writes for a member that
// responds but makes no progress. It is ZooKeeper's default initLimit.
const catchUpLimit = smr.Time(20 * time.Second)

// backlog counts the writes that the servers may be keeping for a member that is silent, slow or
// catching up. A write counts until a status shows that every member has it, so the count also grows
// while a status request waits for a silent member. It is safe for concurrent use.
type backlog struct {
	written   atomic.Uint64 // the clients' writes that have ended
	confirmed atomic.Uint64 // how many of them no member needs any more
	received  atomic.Uint64 // how many of them every member has, including those that are down
	dropAfter atomic.Int64  // see [smr.Memory]
	replays   atomic.Bool   // see MaxReplayed in [smr.Memory]

	mu      sync.Mutex
	members [smr.MaxNodes]progress
	slowest string // describes the member that is furthest behind; empty if all are level
}

// progress is what is known about the writes that one member has.
type progress struct {
	seen      bool     // it has been healthy during the run
	received  uint64   // the number of writes that it has
	connected bool     // the leader may be keeping writes for it
	confirmed uint64   // the number of writes that the leader no longer keeps for it
	since     smr.Time // when it last made progress or lacked nothing
}

// length returns the number of writes in the backlog.
func (b *backlog) length() uint64 {
	confirmed := b.confirmed.Load() // first, so that it cannot exceed written
	return b.written.Load() - confirmed
}

// missed returns the number of writes that some member lacks, even if the leader has dropped it.
func (b *backlog) missed() uint64 {
	received := b.received.Load() // first, so that it cannot exceed written
	return b.written.Load() - received
}

// laggard describes the member that is furthest behind.
func (b *backlog) laggard() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.slowest == "" {
		return "a member"
	}
	return b.slowest
}

// observe takes in the results of a status request. It began at the time asked, when the given number
// of writes had ended.
func (b *backlog) observe(members []member, asked smr.Time, written uint64) {
	var newest uint64
	for _, m := range members {
		if m.asked <= asked {
			newest = max(newest, m.Applied)
		}
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	dropAfter := smr.Time(b.dropAfter.Load())
	least, most, slowest := written, uint64(0), 0
	for i, m := range members {
		p := &b.members[i]
		if m.asked == asked && m.answered != 0 {
			p.update(m, newest, written, dropAfter)
		}
		expired := asked-p.since > max(dropAfter, catchUpLimit) // the leader has given up, and may start again
		if !p.connected || expired {
			p.confirmed, p.since = max(p.confirmed, written), asked
			continue
		}
		if p.confirmed < least {
			least, slowest = p.confirmed, i
		}
		most = max(most, p.confirmed)
	}
	b.confirmed.Store(max(b.confirmed.Load(), least))
	received, absent := b.leastReceived(members, asked, written)
	b.received.Store(max(b.received.Load(), received))
	if b.replays.Load() && received < least {
		least, slowest = received, absent
	}
	b.slowest = ""
	if least < min(most, written) {
		b.slowest = members[slowest].describe(smr.NodeID(slowest + 1))
	}
}

// leastReceived returns the fewest writes that a member has, and the index of that member. It ignores
// members that cannot be observed. The caller holds b.mu.
func (b *backlog) leastReceived(members []member, asked smr.Time, written uint64) (least uint64, index int) {
	least = written
	for i, m := range members {
		p := &b.members[i]
		observed := p.seen && asked-m.asked <= catchUpLimit
		if observed && p.received < least {
			least, index = p.received, i
		}
	}
	return least, index
}

// update takes in a member's status. newest is the highest index that any member has applied.
func (p *progress) update(m member, newest, written uint64, dropAfter smr.Time) {
	confirmed, stalled := p.confirmed, m.asked-p.since
	switch {
	case sockerr.Is(m.Err, syscall.ECONNREFUSED): // its process has ended, which closes the leader's connection too
		p.connected = false
	case errors.Is(m.Err, context.DeadlineExceeded), errors.Is(m.Err, os.ErrDeadlineExceeded):
		// A restarted server is silent while it loads its data, but it is not connected yet.
		p.connected = p.connected && stalled <= dropAfter
	case m.Err != nil || m.Problem != "": // it may be catching up
		p.connected = true
	default:
		p.connected = true
		lag := m.Lag
		if m.Applied != 0 {
			lag = max(lag, newest-m.Applied)
		}
		p.seen, p.received = true, max(p.received, written-min(written, lag))
		confirmed = max(confirmed, p.received)
	}
	if confirmed > p.confirmed || confirmed >= written {
		p.confirmed, p.since = confirmed, m.asked
	}
}
