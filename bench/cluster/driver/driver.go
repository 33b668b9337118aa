package driver

import (
	"context"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// Actor is a replica, a client worker or another component that a scheduler runs. Turn executes one
// event-loop iteration and returns the time at which the next one is due.
type Actor interface {
	Turn(now smr.Time) (wake smr.Time)
}

// Driver schedules the iterations of actors, which are numbered from 0. An actor runs from the call
// of Set that installs it until Set is called with nil.
type Driver interface {
	Now() smr.Time
	Waker(i int) netsim.Waker
	// Do calls f between two iterations of actor i, and returns when f has returned.
	Do(i int, f func())
	// Set installs actor i. It must be called from within Do.
	Set(i int, a Actor)
	// Await lets time pass until the given time or until done returns true, and reports whether
	// done did. It polls done about once a millisecond ([Stepped] and [Inline] poll whenever an
	// actor has run). If ctx ends, Await returns its error.
	Await(ctx context.Context, until smr.Time, done func() bool) (bool, error)
	// Stop stops all actors.
	Stop()
}

// WakeChannel wakes a goroutine that is not an actor. It must have a capacity of 1.
type WakeChannel chan struct{}

// Wake implements netsim.Waker.
func (w WakeChannel) Wake() {
	select {
	case w <- struct{}{}:
	default:
	}
}
