package basic

import "github.com/consbench/consbench/bench/smr"

// roundTrip is the moving average of the time from making a request to receiving its reply,
// including the acceptor's disk write. The pause between two ballots is derived from it.
//
// flow.Link.RoundTrip is not suitable for this, because the echo of a message that needs no reply
// waits for the peer's next heartbeat.
type roundTrip struct{ mean smr.Time }

// sample adds one measurement. Do not call it for a request that was retransmitted.
func (r *roundTrip) sample(d smr.Time) {
	if r.mean == 0 {
		r.mean = d
	}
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
	return mean << min(failures, 7)
}
