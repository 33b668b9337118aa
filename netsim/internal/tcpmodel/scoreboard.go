package tcpmodel

import (
	"sort"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// duplicateThreshold is the number of later segments whose arrival proves a loss (tcp_reordering).
const duplicateThreshold = 3

// fate is what the sender believes about a segment.
type fate uint8

const (
	inFlight fate = iota
	sacked        // it has arrived out of order
	lost          // it waits to be sent again
)

// segment is data that was sent in one packet.
type segment struct {
	span
	sentAt smr.Time // the time of its latest transmission
	serial uint64   // the number of that transmission
	fate   fate
	resent bool
}

// transmission refers to one transmission of a segment.
type transmission struct {
	start  int64
	serial uint64
}

// scoreboard tracks which segments have arrived. As in RACK, a segment is lost if one that was sent later has
// arrived, and a margin for reordering has passed.
type scoreboard struct {
	sacked, lost int                      // the number of segments with each fate
	reported     spans                    // the SACK blocks that have been processed
	firstLost    int64                    // no segment before this position is lost
	history      fifo.Queue[transmission] // includes all segments in flight, in the order of sending

	newest    uint64   // the latest transmission that has arrived
	newestRTT smr.Time // its round-trip time
	highest   int64    // the end of the highest segment that has arrived
	reorders  bool     // the network has been seen to reorder packets
}

// find returns the index of the first segment that has bytes at or after the position at.
func (s *Socket) find(at int64) int {
	all := s.segments.Items()
	return sort.Search(len(all), func(i int) bool { return all[i].end > at })
}

// record updates the segments from the acknowledgements in p. It returns how many have newly arrived.
func (s *Socket) record(now smr.Time, p *Packet) (delivered int) {
	highest := s.highest
	sentAt := smr.Never // of the oldest segment that gives an unambiguous round-trip time
	arrived := func(g *segment) {
		if g.fate == sacked {
			return
		}
		if g.fate == lost {
			s.lost--
		}
		g.fate = sacked
		s.sacked++
		delivered++
		s.highest = max(s.highest, g.end)
		if !g.resent {
			sentAt = min(sentAt, g.sentAt)
			s.reorders = s.reorders || g.end < highest
		}
		olderEcho := g.end <= p.ack && p.echo < g.sentAt
		earlierCopy := g.resent && (olderEcho || now-g.sentAt < s.rtt.least)
		if g.serial > s.newest && !earlierCopy {
			s.newest, s.newestRTT = g.serial, now-g.sentAt
		}
	}

	advanced, repaired := p.ack > s.acked, false
	if advanced {
		for s.segments.Len() > 0 && s.segments.Front().end <= p.ack {
			repaired = repaired || s.segments.Front().resent
			arrived(s.segments.Front())
			s.segments.Drop(1)
			s.sacked--
		}
		s.acked = p.ack
		s.reported = s.reported.from(s.acked)
	}
	for _, block := range p.sacks {
		if block.end > s.acked {
			s.visitUnreported(block, arrived)
		}
	}
	if repaired {
		sentAt = p.echo // The timestamp says which copy has arrived.
	}
	if sentAt != smr.Never {
		s.rtt.sample(now - sentAt)
		s.window.observeDelay(now, now-sentAt, s.rtt.least, span{s.acked, s.sent})
	}
	return delivered
}

// visitUnreported calls visit for the segments of a SACK block. It skips those of earlier blocks, because
// a block of thousands of segments is repeated in every acknowledgement.
func (s *Socket) visitUnreported(block span, visit func(*segment)) {
	for at := block.start; ; {
		at = max(at, s.reported.around(at).end)
		if at >= block.end {
			break
		}
		g := s.segments.At(s.find(at))
		if g.start >= block.start && g.end <= block.end {
			visit(g)
		}
		at = g.end
	}
	s.reported = s.reported.with(block)
}

// detectLosses marks the segments that are overdue, and sets the timer for those that may still arrive.
func (s *Socket) detectLosses(now smr.Time) {
	s.reorderAt = smr.Never
	for ; s.history.Len() > 0 && s.history.Front().serial <= s.newest; s.history.Drop(1) {
		t := s.history.Front()
		if s.segments.Len() == 0 || t.start < s.segments.Front().start {
			continue
		}
		g := s.segments.At(s.find(t.start))
		if g.serial != t.serial || g.fate != inFlight {
			continue
		}
		if wait := g.sentAt + s.newestRTT + s.reorderMargin() - now; wait > 0 {
			s.reorderAt = afterTicks(now, wait+timerSlack)
			return
		}
		s.markLost(g)
	}
}

// reorderMargin returns how much later than its successors a segment may arrive (RFC 8985, section 6.2).
func (s *Socket) reorderMargin() smr.Time {
	if !s.reorders && (s.state != open || s.sacked >= duplicateThreshold) {
		return 0
	}
	return min(smr.Time(1+s.mistakes)*s.rtt.least/4, s.rtt.smoothed)
}

func (s *Socket) markLost(g *segment) {
	g.fate = lost
	s.lost++
	s.firstLost = min(s.firstLost, g.start)
}

// takeLost returns the first lost segment and counts it as in flight. It first merges the lost segments
// that follow into it, as far as they fit (tcp_retrans_collapse).
func (s *Socket) takeLost() *segment {
	all := s.segments.Items()
	first := s.find(s.firstLost)
	for all[first].fate != lost {
		first++
	}
	last := first
	for last+1 < len(all) && all[last+1].fate == lost && all[last+1].end-all[first].start <= MSS {
		last++
	}
	g := &all[last]
	g.start, g.fate = all[first].start, inFlight
	merged := last - first
	if merged > 0 {
		copy(all[merged:], all[:first])
		s.segments.Drop(merged)
	}
	s.lost -= 1 + merged
	s.firstLost = g.end
	return g
}
