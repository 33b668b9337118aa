package client

import (
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

// With keys but without a key-value workload, some commands are reads. A core passes them through its log, but a
// program or an external cluster may answer them while it cannot write. See [Parts.WatchWrites].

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

// writeEnded records the end of such a command. If its client has given up, the gap lasts until another write is
// acknowledged.
func (w *Worker) writeEnded(op command.Op, now smr.Time, acknowledged bool) {
	if op == command.Read {
		return
	}
	w.openWrites--
	if from := w.Measured.From(); acknowledged && now >= from {
		w.writeGaps.Acknowledged(now - from)
		w.writeGaps.Asking(now-from, w.openWrites > 0)
	}
}
