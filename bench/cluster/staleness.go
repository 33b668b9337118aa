package cluster

import (
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/smr"
)

// StaleAdvice returns the end of the explanation of a violation that is an outdated read of a program, or "".
func (l *Clients) StaleAdvice(m *consistency.Misfit) string {
	switch {
	case l.Observed == nil || m.StaleRead() == "":
		return ""
	case l.ObservedStale:
		return "; a final read must be current even with --read-mode stale, because its node had caught up with a later write"
	case !l.staleModeWouldPass(m):
		return ""
	}
	return "; if reads may be stale by design, add --read-mode stale"
}

// staleModeWouldPass reports whether the history has no violation other than stale reads. That mode still requires
// linearizable writes, values that were written, and current values at the end. It would have waited for nodes that
// lag, so only the latest value that a final read has returned for each key must be current.
func (l *Clients) staleModeWouldPass(m *consistency.Misfit) bool {
	history, _ := l.History()
	var lastWrite int64
	for _, o := range history.Operations {
		if !o.OnlyReads() {
			lastWrite = max(lastWrite, o.Call)
		}
	}
	final := map[uint32]consistency.Operation{}
	for _, o := range l.Audits {
		if o.OnlyReads() && o.Call > lastWrite && o.Found >= final[o.Key].Found {
			final[o.Key] = o
		}
	}
	// At the end of a history, a node that lags looks like one that has lost a write.
	continuesToTheEnd := len(final) > 0 && m.Operations[m.At].Call < lastWrite
	if continuesToTheEnd && history.LostWrite(m) != "" {
		return false
	}
	for i, o := range history.Operations {
		history.Operations[i].Stale = o.OnlyReads() && o != final[o.Key]
	}
	return history.Linearizable()
}

// StaleReads is the outcome of examining the Gets of a run in stale mode.
type StaleReads struct {
	*consistency.Staleness
	Sample client.StaleSample // of a live run

	// Unwritten is a Get of a live run that returned a version that no client wrote, or nil. A
	// simulated run reports such a Get in [consistency.Stream.Misfit].
	Unwritten *consistency.Misfit
}

// StaleReads examines the Gets of a run in stale mode, and returns nil for other runs. Call it after
// Stop.
func (l *Clients) StaleReads() *StaleReads {
	if l.stale != nil {
		return l.stale
	}
	records := l.Records()
	switch {
	case l.stream != nil && l.stream.Staleness != nil:
		l.stale = &StaleReads{Staleness: l.stream.Staleness}
	case len(records) > 0 && records[0].History != nil && records[0].History.Stale != nil:
		l.stale = l.sampledStaleReads(records)
	}
	return l.stale
}

func (l *Clients) sampledStaleReads(records []*client.Record) *StaleReads {
	r := &StaleReads{Staleness: consistency.NewStaleness(), Sample: client.StaleSample{Until: smr.Never}}
	var unsure smr.Time
	for _, w := range records {
		r.Sample, unsure = r.Sample.And(w.History.Stale.Sample), max(unsure, w.Unsure)
	}
	if r.Sample.Until != smr.Never {
		r.Sample.Until -= 2 * unsure
	}
	r.Sampled = !r.Sample.Whole()

	type version struct {
		key uint32
		id  uint64
	}
	type lifetime struct {
		written  bool
		replaced int64
	}
	eachGet := func(do func(o *client.Operation, v version)) {
		for _, w := range records {
			for i := range w.History.Stale.Gets {
				if o := &w.History.Stale.Gets[i]; r.Sample.Has(o) {
					do(o, version{o.Key, o.Found})
				}
			}
		}
	}
	read := map[version]lifetime{}
	eachGet(func(_ *client.Operation, v version) { read[v] = lifetime{v.id == 0, -1} })
	for _, w := range records {
		for _, o := range w.History.Stale.Writes {
			if f, ok := read[version{o.Key, o.ID}]; ok {
				read[version{o.Key, o.ID}] = lifetime{true, f.replaced}
			}
			if f, ok := read[version{o.Key, o.Found}]; ok && o.Return != smr.Never {
				read[version{o.Key, o.Found}] = lifetime{f.written, int64(o.Return)}
			}
		}
	}
	eachGet(func(o *client.Operation, v version) {
		if !read[v].written && r.Unwritten == nil {
			r.Unwritten = &consistency.Misfit{Key: o.Key, Operations: []consistency.Operation{o.Checked(0)}}
		}
		if l.measured.Has(o.Call) {
			r.Record(int64(o.Call), read[v].replaced)
		}
	})
	return r
}
