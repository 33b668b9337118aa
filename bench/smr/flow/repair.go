package flow

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Range is a range of log indexes, or of other consecutive units. It includes both ends.
type Range struct{ Lo, Hi uint64 }

// MaxGaps is the number of gaps that one reply should list at most. Further gaps are reported
// once the first ones are filled.
const MaxGaps = 32

// freeAttempts is how often the first gap is resent before the sender starts to back off. A
// few failures in a row are normal on a lossy link. More suggest that the peer has no room.
const freeAttempts = 4

// repairs is the retransmission state of a Link.
type repairs struct {
	gaps     []Range  // the gaps of the latest reply that have not been resent since
	inFlight []repair // the retransmissions after Link.echo, in the order of sending
	resetAt  uint64   // Link.seq at the last Reset

	first    uint64   // the start of the first gap in the latest reply that listed any
	attempts int      // how often that index has been resent
	retryAt  smr.Time // nothing is resent before this time
}

type repair struct {
	Range
	seq uint64
}

// Report replaces the list of the peer's gaps, which must be in ascending order. Call it for
// every reply for which [Link.Acked] returns true, even if the reply lists no gaps. It does not
// keep the slice.
func (l *Link) Report(gaps []Range) {
	l.gaps = append(l.gaps[:0], gaps...)
	if len(gaps) > 0 && gaps[0].Lo != l.first {
		l.first = gaps[0].Lo
		l.attempts = 0
		l.retryAt = 0
	}
}

// NextRepair returns the lowest range that the peer lacks and that is not in flight. It returns
// false if there is none, or if the window or the backoff does not allow a retransmission now.
// The caller sends a prefix of the range and calls [Link.Resend]. It needs no timer for the
// backoff if it calls NextRepair at least once per heartbeat interval.
func (l *Link) NextRepair(now smr.Time) (Range, bool) {
	if len(l.gaps) == 0 || !l.Open() || now < l.retryAt {
		return Range{}, false
	}
	for i := range l.gaps {
		if r := l.uncovered(l.gaps[i]); r.Lo <= r.Hi {
			l.gaps = slices.Delete(l.gaps, 0, i)
			l.gaps[0].Lo = r.Lo
			return r, true
		}
	}
	l.gaps = l.gaps[:0]
	return Range{}, false
}

// Resend is like [Link.Send] for a message that retransmits the range r.
func (l *Link) Resend(now smr.Time, size int, r Range) (seq uint64) {
	seq = l.Send(now, size)
	l.inFlight = append(l.inFlight, repair{r, seq})
	if r.Lo <= l.first && l.first <= r.Hi {
		l.attempts++
		if l.attempts > freeAttempts {
			l.retryAt = now + l.target/16<<min(l.attempts-freeAttempts-1, 6)
		}
	}
	return seq
}

// uncovered returns the first part of r that no retransmission in flight covers. The result is
// empty (Lo > Hi) if there is no such part.
func (s *repairs) uncovered(r Range) Range {
	for moved := true; moved && r.Lo <= r.Hi; {
		moved = false
		for _, f := range s.inFlight {
			if f.Lo <= r.Lo && r.Lo <= f.Hi {
				r.Lo = f.Hi + 1
				moved = true
			}
		}
	}
	for _, f := range s.inFlight {
		if f.Lo > r.Lo {
			r.Hi = min(r.Hi, f.Lo-1)
		}
	}
	return r
}

// retire forgets the retransmissions up to message seq. If one of them was lost, the reply that
// echoes seq lists its range again.
func (s *repairs) retire(seq uint64) {
	n := 0
	for n < len(s.inFlight) && s.inFlight[n].seq <= seq {
		n++
	}
	if n > 0 {
		s.inFlight = slices.Delete(s.inFlight, 0, n)
		s.gaps = s.gaps[:0] // they predate the retransmissions
	}
}

func (s *repairs) reset(seq uint64) {
	*s = repairs{gaps: s.gaps[:0], inFlight: s.inFlight[:0], resetAt: seq}
}
