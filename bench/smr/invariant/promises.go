package invariant

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// promises holds the promises of an [smr.Promiser] for the slots just above its commit index, which
// are the contested ones.
type promises struct {
	first   uint64
	ballots [8]uint64
}

// promisesOf returns the promises that are logged once the records of an output are durable.
func promisesOf(e *watch.Event) (p promises) {
	if promiser, ok := smr.As[smr.Promiser](e.Core); ok && !e.Ready.More {
		p.first = e.Status.Commit + 1
		for i := range p.ballots {
			p.ballots[i] = promiser.Promised(p.first + uint64(i))
		}
	}
	return p
}

// keptPromises checks that a restart has lowered no durable promise. A chosen slot needs none.
func (n *node) keptPromises(e *watch.Event) {
	promiser, ok := smr.As[smr.Promiser](e.Core)
	for i, was := range n.durableVote.promises.ballots {
		index := n.durableVote.promises.first + uint64(i)
		if !ok || was == 0 || n.lost || index <= n.Chosen() || n.of(index, func(p *proposal) bool { return p.holders.Len() >= n.q2 }) {
			continue
		}
		if is := promiser.Promised(index); is < was {
			n.fail(Regression, n.id, "had durably promised %v for slot %v, but accepts %s after a restart", ballot(was), entry(index), n.termed(is))
		}
	}
}
