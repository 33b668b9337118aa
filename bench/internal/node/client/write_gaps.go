package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// With keys but without a key-value workload, some commands are reads. A core passes them through its log, but a
// program or an external cluster may answer them while it cannot write. See [Parts.WatchWrites].

// ByOperation holds the response times of such reads, and those of the writes and compare-and-swaps.
type ByOperation struct{ Read, Write measure.CommandTimes }

func (b *ByOperation) of(reads bool) measure.CommandTimes {
	if reads {
		return b.Read
	}
	return b.Write
}

// countsAsRead reports whether the statistics count an operation among the reads.
func (w *Worker) countsAsRead(op command.Op) bool {
	return op == command.Get || op == command.Read && w.writeGaps != nil
}

// unservedReads is [Worker.countsAsRead] for an arrival that never found a session. As in [Worker.unservedBySize], the
// time at which it was due selects its operation.
func (w *Worker) unservedReads(intended smr.Time) bool {
	return w.writeGaps != nil && w.operation(uint64(intended)) == command.Read
}

// countAlone records the latest response at once, because a streak has only one kind of operation.
func (w *Worker) countAlone(g *group, now smr.Time, op command.Op) {
	w.streak.reads = op == command.Read
	w.count(g, now)
}

// writeOpened records a new command that was due at intended, unless it only reads.
func (w *Worker) writeOpened(op command.Op, intended, now smr.Time) {
	if op == command.Read {
		return
	}
	w.openWrites++
	if w.selfPaced {
		intended = now
	}
	if from := w.Measured.From(); intended >= from {
		w.writeGaps.Asking(intended-from, true)
	}
}

// writeEnded records the end of such a command.
func (w *Worker) writeEnded(op command.Op, now smr.Time, acknowledged bool) {
	if op == command.Read {
		return
	}
	w.openWrites--
	at := now - w.Measured.From()
	if at < 0 {
		return
	}
	if acknowledged {
		w.endWait(w.writeGaps, at)
	}
	w.writeGaps.Asking(at, w.openWrites > 0)
}
