package smrtest

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
)

// watched connects every core to the invariant checker.
func (w *World) watched() {
	if w.opts.unjudged {
		return
	}
	w.judge = invariant.New(w.Protocol, w.replicas[0].config)
	w.Protocol = watch.Cores(w.Protocol, w.Now, w.tell)
}

// Skipped lists the invariant checks that could not be applied to the protocol so far.
func (w *World) Skipped() []invariant.Skip { return w.judge.Skipped() }

func (w *World) tell(e *watch.Event) {
	if w.opts.Watch != nil {
		w.opts.Watch(e)
	}
	if w.err == nil {
		if v := w.judge.Tell(e); v != nil {
			w.err = fmt.Errorf("%w\n%s", v, v.Invariant.Class().Explanation())
		}
	}
	if w.err == nil && e.Kind == watch.Output && w.opts.script != nil {
		w.opts.script.transcribe(e.Node, e.Ready)
	}
}

func mix(h, v uint64) uint64 {
	h = (h ^ v) * 0x9e3779b97f4a7c15
	return h ^ h>>29
}
