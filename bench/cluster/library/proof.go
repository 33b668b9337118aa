package library

import (
	"bytes"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// finalWrite is the final proof of one group. It proposes the group's first command again, which must pass through
// the log but has no second effect. No reads follow, because the verdict compares the state machines themselves.
type finalWrite struct {
	command atomic.Pointer[[]byte] // nil if the group has had no proposal
	outcome chan error             // of the proposal in flight; nil if there is none
	term    uint64                 // in which that was proposed
	retryAt smr.Time
	done    bool
}

// finalRetry is the pause after a final write has failed.
const finalRetry = smr.Time(50 * time.Millisecond)

// remember keeps the first command of data, unless there is already one.
func (w *finalWrite) remember(data []byte) {
	if w.command.Load() == nil {
		size := cluster.FirstCommands(data, 1, maxLibraryEntry)
		w.command.Store(new(bytes.Clone(data[:size])))
	}
}

// Prove implements [cluster.Prover].
func (c *Cluster) Prove() (succeeded int, done bool) {
	if c.proof == nil {
		c.proof = new(cluster.Proof)
	}
	active := lists.Count(c.finals, func(w *finalWrite) bool { return w.command.Load() != nil })
	if active == 0 {
		c.proof.Skipped = "the clients sent nothing through the log"
		return 0, true
	}
	for number, w := range c.finals {
		if w.command.Load() != nil && !w.done {
			c.advance(w, number)
		}
		if w.done {
			succeeded++
		}
	}
	c.proof.Written = succeeded == active
	return succeeded, c.proof.Written && c.Settled()
}

// advance takes the outcome of a group's final write, or proposes it. A term has only one proposal in flight, so
// that no copy is applied after the replicas have settled.
func (c *Cluster) advance(w *finalWrite, number int) {
	select {
	case err := <-w.outcome:
		w.outcome, w.retryAt = nil, c.Now()+finalRetry
		w.done = err == nil
		if err != nil {
			c.proof.LastError = `"` + err.Error() + `"`
		}
		return
	default:
	}
	for _, n := range c.nodes {
		if n.groups == nil || c.Now() < w.retryAt {
			continue
		}
		lib := n.groups[number].lib
		if s := lib.Status(); s.Role == smr.Leader && (w.outcome == nil || s.Term > w.term) {
			outcome := make(chan error, 1)
			w.outcome, w.term = outcome, s.Term
			n.serving.Go(func() { // Propose may block until the library is stopped.
				lib.Propose(bytes.Clone(*w.command.Load()), func(_ []byte, err error) { outcome <- err })
			})
		}
	}
}
