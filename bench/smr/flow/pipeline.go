package flow

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// FullRequest is the size in bytes at which a request of a [Pipeline] takes no further message. It is the limit that
// the etcd server sets for one append.
const FullRequest = 1 << 20

// Pipeline counts a leader's append requests in flight to one follower; see smr.Config.Pipeline. The zero value has
// none. Use a new one in each term.
type Pipeline struct {
	ends fifo.Queue[uint64] // the last index of each request, in ascending order
}

// InFlight returns the number of requests that await their acknowledgement. The follower has made the entries up to
// acked durable, and next is the first entry of the next request.
func (p *Pipeline) InFlight(acked, next uint64) int {
	givenUp := p.ends.Len() > 0 && *p.ends.Back() >= next // The leader has gone back, and sends these entries again.
	for p.ends.Len() > 0 && (givenUp || *p.ends.Front() <= acked) {
		p.ends.Drop(1)
	}
	return p.ends.Len()
}

// Send records a request whose last entry has the given index.
func (p *Pipeline) Send(last uint64) { p.ends.Push(last) }

// SentToQuorum returns the highest index that a quorum has been sent, or commit if that is higher. sentTo returns the
// highest index that one of the replicas has been sent, by its position.
func SentToQuorum(q *smr.Quorum, replicas int, commit uint64, sentTo func(position int) uint64) uint64 {
	highest := commit
	for i := range replicas {
		index := sentTo(i)
		if index <= highest {
			continue
		}
		var recipients smr.Set
		for j := range replicas {
			if sentTo(j) >= index {
				recipients.Add(j)
			}
		}
		if q.Reached(recipients) {
			highest = index
		}
	}
	return highest
}
