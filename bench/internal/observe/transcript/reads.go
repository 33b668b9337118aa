package transcript

import (
	"fmt"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// reads converts a watch.ReadsRequested or watch.ReadsServed event. It leaves Text empty.
func reads(e *watch.Event) Event {
	if e.Kind == watch.ReadsRequested {
		return Event{At: e.At, Node: e.Node, Kind: ReadRequested, Request: e.ReadTag, Reads: len(e.Reads)}
	}
	return Event{At: e.At, Node: e.Node, Kind: ReadServed, Commit: e.Index, Reads: len(e.Reads)}
}

// readResult converts a core's result of a read request.
func readResult(at smr.Time, node smr.NodeID, r smr.ReadResult) Event {
	if r.Refused {
		return Event{At: at, Node: node, Kind: ReadRefused, Request: r.Tag}
	}
	return Event{At: at, Node: node, Kind: ReadConfirmed, Request: r.Tag, Commit: r.Index}
}

// listReads describes the first reads of e.
func listReads(e *watch.Event) string {
	return list(e.Reads, func(r watch.Read) string {
		if e.Kind == watch.ReadsRequested {
			return fmt.Sprintf("k%d for client %d", r.Key, r.Session)
		}
		return fmt.Sprintf("k%d = %s for client %d", r.Key, ValueName(&r), r.Session)
	})
}

// ValueName names the value that a read returned. Unless the value contains a name, it is named as
// in a history, by "client.number" of the command that wrote it.
func ValueName(r *watch.Read) string {
	switch {
	case r.Version == 0:
		return "initial"
	case smr.IsNamed(r.Value):
		return smr.Name(r.Value)
	}
	writer := command.Named(r.Version)
	return fmt.Sprintf("%d.%d", writer.Session, writer.Seq)
}

// readSentence describes an event of a read that bypasses the log.
func readSentence(e *Event) string {
	count, details := "1 read", ""
	if e.Reads != 1 {
		count = fmt.Sprintf("%d reads", e.Reads)
	}
	if e.Text != "" {
		details = ": " + e.Text
	}
	switch e.Kind {
	case ReadRequested:
		return fmt.Sprintf("makes read request %d for %s%s", e.Request, count, details)
	case ReadConfirmed:
		return fmt.Sprintf("gets read index %d for its requests up to %d", e.Commit, e.Request)
	case ReadRefused:
		return fmt.Sprintf("gets no read index for its requests up to %d, so it refuses their reads", e.Request)
	}
	return fmt.Sprintf("responds to %s from its state at index %d%s", count, e.Commit, details)
}
