package basic

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// roundTrip is the moving average of the time from making a request to receiving its reply,
// including the acceptor's disk write. The pause between two ballots is derived from it.
//
// flow.Link.RoundTrip is not suitable for this, because the echo of a message that needs no reply
// waits for the peer's next heartbeat.
type roundTrip struct{ mean, least smr.Time }

// sample adds one measurement. Do not call it for a request that was retransmitted.
func (r *roundTrip) sample(d smr.Time) {
	if r.mean == 0 {
		r.mean, r.least = d, d
	}
	r.least = min(r.least, d)
	r.mean = max(r.mean+(d-r.mean)/8, 1)
}

// backoff returns the upper limit of the random pause after the given number of failed ballots. The
// limit doubles with each failure, up to 128 round trips. One of the competing proposers therefore
// soon gets the two undisturbed round trips that it needs.
func (r *roundTrip) backoff(cfg *smr.Config, failures int) smr.Time {
	mean := r.mean
	if mean == 0 {
		mean = cfg.Heartbeat
	}
	if mean < instantTrip && failures > maxDoublings {
		return cfg.Heartbeat
	}
	return mean << min(failures, maxDoublings)
}

const maxDoublings = 7

// instantTrip is shorter than any real round trip. The mean falls below it if only a simulated replica of the same region
// replies. Two such proposers without a quorum would preempt each other every few nanoseconds, and the run would not end.
const instantTrip = smr.Time(time.Microsecond)

// syncTimer measures how long records wait for the local disk, one Ready at a time.
type syncTimer struct {
	number uint64 // the Ready that is being timed, or 0
	since  smr.Time
	last   smr.Time // the previous measurement
}

// start is called for each Ready that needs a sync.
func (s *syncTimer) start(now smr.Time, number uint64) {
	if s.number == 0 {
		s.number = number
		s.since = now
	}
}

// stop is called when the Readys up to persisted are durable.
func (s *syncTimer) stop(now smr.Time, persisted uint64) {
	if s.number != 0 && s.number <= persisted {
		s.number = 0
		s.last = now - s.since
	}
}

// syncTime estimates how long a peer waits for its disk, assuming that it is like ours. A sync in progress
// counts too. The estimate is limited, because a single stall says little about later syncs.
func (c *replica) syncTime() smr.Time {
	d := c.syncs.last
	if c.syncs.number != 0 {
		d = max(d, c.now-c.syncs.since)
	}
	return min(d, c.cfg.ElectionMax)
}
