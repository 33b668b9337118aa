package replica

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// This file implements [Devices.Blocking]. The iteration that requests a sync still sends its messages, so a
// leader syncs in parallel with its followers. Later iterations take no input and run no timer until the sync has
// ended. The next one takes all input that has queued meanwhile. Only the state machine continues during the sync,
// because it runs beside the event loop.

// blockOn makes the host wait until a Ready of g is durable.
func (h *Host) blockOn(g *Group, ready uint64) {
	if g.blocksOn == 0 {
		h.syncing = append(h.syncing, g)
	}
	g.blocksOn = ready
}

// pollSyncs removes the groups whose syncs have ended from h.syncing, and returns when to poll again.
func (h *Host) pollSyncs() (wake smr.Time) {
	wake = smr.Never
	if h.mux != nil {
		wake = h.mux.advanceLog()
	}
	h.syncing = slices.DeleteFunc(h.syncing, func(g *Group) bool {
		progress := g.log.Poll(h.now)
		h.err = cmp.Or(h.err, progress.Err)
		if progress.Number < g.blocksOn {
			wake = min(wake, progress.Next)
			return false
		}
		if progress.Number > g.durable.Number {
			h.wakeGroup(g)
		}
		g.blocksOn = 0
		return true
	})
	return wake
}

// runStateMachines applies and answers what the groups had passed to their state machines before the host
// blocked. It returns when there is more to do.
func (h *Host) runStateMachines() (wake smr.Time) {
	wake = smr.Never
	if h.Groups[0].slow == nil {
		return wake
	}
	for _, g := range h.Groups {
		if !g.awaitsStateMachine() {
			continue
		}
		h.wakeGroup(g) // It may have room for more proposals afterwards.
		if g.slow.applyUntil(h.now) {
			g.core.Applied(g.state.applied())
		}
		if g.reader != nil && g.reader.serve() {
			wake = h.now
		}
		g.flushAnswers()
		g.publish()
		wake = min(wake, g.slow.wake(h.now))
	}
	if h.mux != nil {
		h.mux.publish()
	}
	return wake
}

// awaitsStateMachine reports whether a group with a [slowApplier] has entries to apply or reads to serve.
func (g *Group) awaitsStateMachine() bool {
	return g.slow.entries.Len() > 0 || (g.reader != nil && g.reader.confirmed.Len() > 0)
}

// wakeGroup makes g run as soon as the host is not blocked.
func (h *Host) wakeGroup(g *Group) {
	if h.mux != nil {
		h.mux.wake(g.index)
	}
}
