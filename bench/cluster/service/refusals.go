package service

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// A server may refuse some commands while it serves others, for example to throttle them. A prompt refusal therefore
// delays only its own command. Trying that server costs the others little, even if it turns out to refuse them too.
const (
	toleratedRefusals = 16                     // of new commands of one kind, without a success in between
	promptRefusal     = 100 * time.Millisecond // the longest time of such a refusal, apart from modelled delays
)

// tolerance returns the endpoint's counter for the kind of a command.
func (c *Cluster) tolerance(e *endpoint, one *call) *atomic.Int32 {
	if c.isRead(one) {
		return &e.toleratedReads
	}
	return &e.toleratedWrites
}

// accepts reports whether the next attempt of a command may go to an endpoint without waiting for a trial.
func (c *Cluster) accepts(e *endpoint, one *call) bool {
	failing := &e.failing
	if c.isWeak(one) {
		failing = &e.unreadable
	}
	return !failing.Load() || !one.failed && c.tolerance(e, one).Load() > 0
}

// updateTolerance records the result of an attempt that took the given time.
func (c *Cluster) updateTolerance(e *endpoint, one *call, took time.Duration, err error) {
	switch {
	case err == nil:
		e.toleratedReads.Store(toleratedRefusals)
		if !c.isWeak(one) { // Such a read does not show that the endpoint can write.
			e.toleratedWrites.Store(toleratedRefusals)
		}
	case !errors.Is(err, smr.ErrNotApplied) || took > c.withTrips(promptRefusal):
		e.toleratedReads.Store(0)
		e.toleratedWrites.Store(0)
	case !one.failed:
		c.tolerance(e, one).Add(-1)
	}
}
