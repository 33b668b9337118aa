package proxy

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// link is a directed link, which all connections between two nodes share. They share its bandwidth too. During a cut, a
// close or a reset waits for the link to heal, as bytes do.
type link struct {
	mu     sync.Mutex
	line   *netsim.Line  // has only the delay and the bandwidth, so it drops nothing
	healed chan struct{} // nil unless the link is cut; closed when the cut ends
	stats  netsim.Stats
}

func (l *link) set(to netsim.Link) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.line.Set(netsim.Link{Delay: to.Delay, Bandwidth: to.Bandwidth, Queue: math.MaxInt64})
	switch {
	case to.Cut && l.healed == nil:
		l.healed = make(chan struct{})
	case !to.Cut && l.healed != nil:
		close(l.healed)
		l.healed = nil
	}
}

// awaitHealing waits until the link is not cut, or until ctx ends. It reports whether the link was cut.
func (l *link) awaitHealing(ctx context.Context) (wasCut bool) {
	for ctx.Err() == nil {
		l.mu.Lock()
		healed := l.healed
		l.mu.Unlock()
		if healed == nil {
			break
		}
		wasCut = true
		select {
		case <-healed:
		case <-ctx.Done():
		}
	}
	return wasCut
}

// delay returns the one-way delay without jitter.
func (l *link) delay() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Duration(l.line.Link().Delay.Base)
}

// segmentsPerSecond divides the bytes on a link with limited bandwidth into segments, so that they arrive
// gradually and connections take turns.
const segmentsPerSecond = 1000

// send transmits one segment of at most size bytes. It also returns when the transmission ends.
func (l *link) send(now smr.Time, size int) (s segment, transmitted smr.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if bandwidth := l.line.Link().Bandwidth; bandwidth > 0 {
		size = int(min(int64(size), 1+bandwidth/segmentsPerSecond))
	}
	fate := l.line.Send(now, size)
	l.stats.SentBytes += uint64(size)
	l.stats.Count(&fate)
	due := fate.Due[0]
	return segment{due: due, size: size}, due - fate.Delay - fate.Waited
}

func (l *link) counters() netsim.Stats {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.stats
}
