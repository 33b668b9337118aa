package leaderless

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/timer"
)

// Pacer limits what one replica sends to each peer, in addition to the window of its flow.Link.
//
// Without a leader, entries travel in both directions, so an echo waits behind the peer's own entries.
// A link can mistake that delay for a longer route that needs a larger window. The peer's link then
// does the same, and the queues would grow without end.
type Pacer struct {
	cfg      *smr.Config
	detector *Detector
	routes   []route // by position

	headroomAt smr.Time // the last review at which every peer had the bandwidth to catch up
	yielding   bool     // that is long ago, so prompt peers get only half of the bandwidth
}

// route is what a Pacer knows about the path to one peer.
type route struct {
	idleAt      smr.Time // when the configured bandwidth has carried all messages so far
	fastest     smr.Time // the shortest transit time since the route changed; 0 if none has been measured
	confirmedAt smr.Time // when a transit time was last consistent with fastest
}

// NewPacer returns a pacer for the links of d.
func NewPacer(d *Detector) *Pacer {
	return &Pacer{cfg: d.cfg, detector: d, routes: make([]route, len(d.peers))}
}

// Window returns the limit on the bytes in flight to peer i, given the time that a sync takes.
//
// If the bandwidth is configured, that is at most what it carries in one election timeout and two
// syncs. Otherwise a congested link's window is scaled down while its round trip is far longer than
// the shortest one.
func (p *Pacer) Window(i int, sync smr.Time) int {
	link := p.detector.peers[i].link
	window := float64(link.Window())
	limit := window
	if p.cfg.Bandwidth > 0 {
		limit = float64(p.cfg.Bandwidth) * time.Duration(p.cfg.ElectionMin+2*sync).Seconds()
	} else if link.Congested() && link.Transit() > p.tolerated(i) {
		limit = window * float64(p.tolerated(i)) / float64(link.Transit())
	}
	return int(min(window, max(limit, float64(2*link.Chunk()))))
}

// tolerated returns the longest transit time to peer i that does not reduce its window.
func (p *Pacer) tolerated(i int) smr.Time { return p.routes[i].fastest + 2*p.cfg.Heartbeat }

// ExtraDelay returns how much longer the last transit time to peer i was than the shortest one of its route.
func (p *Pacer) ExtraDelay(i int) smr.Time {
	return p.detector.peers[i].link.Transit() - p.routes[i].fastest
}

// Echoed records that the link to peer i has accepted an echo.
func (p *Pacer) Echoed(now smr.Time, i int) {
	r := &p.routes[i]
	link := p.detector.peers[i].link
	trip := link.Transit()
	negligible := trip / 8
	if p.cfg.OverTCP { // The link then takes up to its target delay of a longer route for a queue.
		negligible = max(negligible, 2*p.cfg.Heartbeat)
	}
	switch {
	case r.fastest == 0 || trip < r.fastest:
		r.fastest, r.confirmedAt = trip, now
	case trip < 2*p.tolerated(i) || link.Queued() > negligible:
		r.confirmedAt = now
	case now-r.confirmedAt > 8*trip:
		// A window that is scaled to less than half can never grow. The link has found no queue for
		// eight round trips, so the route has become longer.
		r.fastest = trip
	}
}

// Sent records a message of the given size to peer i.
func (p *Pacer) Sent(now smr.Time, i, size int) {
	if p.cfg.Bandwidth <= 0 {
		return
	}
	if p.yielding && p.detector.State(i) == Prompt {
		size *= 2
	}
	// The bytes in flight limit the estimate, in case the link is faster than configured.
	longest := p.cfg.Heartbeat + transmitTime(p.cfg, p.detector.peers[i].link.InFlight())
	p.routes[i].idleAt = now + min(p.Backlog(now, i, 0), longest) + transmitTime(p.cfg, size)
}

// Backlog returns how long the configured bandwidth needs for the rest of the messages to peer i, and
// for unsent more bytes. It returns 0 if no bandwidth is configured.
func (p *Pacer) Backlog(now smr.Time, i, unsent int) smr.Time {
	return max(p.routes[i].idleAt-now, 0) + transmitTime(p.cfg, unsent)
}

// Review decides whether to leave bandwidth to a peer that is catching up. Such a peer cannot succeed
// while new entries alone fill the links, and its clients keep them full for as long as it is behind.
// Call it after [Detector.Review]. catchingUp reports whether old entries are waiting to go to a peer.
func (p *Pacer) Review(now smr.Time, catchingUp func(i int) bool) {
	starved := false
	full := 0 // the links to prompt peers that have a backlog
	for _, i := range p.detector.others {
		switch {
		case p.routes[i].idleAt <= now:
		case p.detector.State(i) == Prompt:
			full++
		case catchingUp(i):
			starved = true
		}
	}
	if !starved || full < p.detector.quorum-1 {
		p.headroomAt = now
	}
	p.yielding = now-p.headroomAt > timer.Hung(p.cfg)
}
