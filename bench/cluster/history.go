package cluster

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// newHistory returns the history for a new worker, or nil if the run keeps none.
func (l *Clients) newHistory(o *Options) *client.History {
	c := &o.Clients
	switch {
	case o.CheckAll:
		if l.stream == nil {
			l.stream = consistency.NewStream(c.Keys, c.Sessions*c.Inflight)
			if c.ReadMode == smr.ReadStale {
				l.stream.AllowStale(o.Measured)
			}
		}
		return client.NewStreamedHistory(l.stream)
	case o.Histories > 0:
		return client.NewHistory(c, o.Histories)
	}
	return nil
}

// Stream returns the checker of a run with [Options.CheckAll], or nil.
func (l *Clients) Stream() *consistency.Stream { return l.stream }

// RecordedBytes returns the memory of the statistics and the checker's records that grow during a
// simulation.
func (l *Clients) RecordedBytes() (bytes int64) {
	if l.stream != nil {
		bytes = l.stream.Bytes()
	}
	for _, w := range l.workers {
		bytes += w.RecordedBytes()
	}
	return bytes
}

// History returns the operations that all clients of a run without a Stream performed on the keys,
// and which sample of the run they cover. Call it after Stop, unless Observed is set.
func (l *Clients) History() (history consistency.History, part client.Sample) {
	n := 0
	records := []*client.Record{{History: l.Observed}}
	if l.Observed == nil {
		records = l.Records()
	}
	records = lists.Filter(records, func(w *client.Record) bool { return w.History != nil })
	for _, w := range records {
		part = part.And(w.History.Sample)
		n += len(w.History.Operations)
	}
	history.Part, history.Operations = !part.Whole(), make([]consistency.Operation, 0, n)
	for _, w := range records {
		for _, o := range w.History.Operations {
			if part.Has(o.Key, o.Call) {
				checked := o.Checked(w.Unsure)
				checked.Stale = l.ObservedStale && checked.OnlyReads()
				history.Operations = append(history.Operations, checked)
			}
		}
	}
	for _, o := range l.Audits {
		if l.Observed.Covers(o.Key) {
			history.Operations = append(history.Operations, o)
		}
	}
	return history, part
}

// CheckSessions compares what the clients of one group saw with the state machines of the named replicas.
// proposed lists the sessions of the --propose values. Call it after Stop.
func (l *Clients) CheckSessions(s *consistency.Sessions, group int, names []string, states []*replica.State, proposed []uint32) {
	tables := make([]consistency.Table, len(states))
	compare := func(id uint32, acked command.Seen, next uint64) {
		for i, state := range states {
			tables[i] = state.Table(id)
		}
		s.Check(id, acked, next, names, tables)
	}
	for _, w := range l.Records() {
		for i, c := range w.Group(group).Sessions {
			compare(w.ID(i), c.Acked, c.Next)
		}
	}
	for _, id := range proposed {
		var acked command.Seen
		if l.Answered(id) {
			acked.Add(0)
		}
		compare(id, acked, 1)
	}
}
