package wal

import "github.com/consbench/consbench/bench/smr"

// memoryMux is a [Store] whose groups share a log in memory. Each group holds the only copy of its
// records, and the shared log models only the syncs and the faults.
type memoryMux struct {
	mux
	log    *Memory // the same as mux.Log
	groups []memoryGroup
}

// memoryGroup is the [GroupLog] of a memoryMux.
type memoryGroup struct {
	muxGroup
	store *memoryMux
}

func newMemoryMux(log *Memory, groups int) *memoryMux {
	s := &memoryMux{mux: mux{Log: log}, log: log, groups: make([]memoryGroup, groups)}
	for i := range s.groups {
		g := &s.groups[i]
		*g = memoryGroup{muxGroup: s.newGroup(i), store: s}
		g.Probes = log.Probes
		g.Shared = log.Shared
	}
	return s
}

func (s *memoryMux) Group(i int) GroupLog { return &s.groups[i] }

func (s *memoryMux) Load(recoverGroup func(int) (Recovery, error)) (Recovery, error) {
	s.reset()
	for i := range s.groups {
		s.groups[i].reported = 0
	}
	_, _ = s.log.Recover(nil, nil) // It has neither records nor a snapshot, so it cannot fail.
	return recoverGroups(len(s.groups), recoverGroup)
}

func (s *memoryMux) Advance(now smr.Time, progressed func(int)) (smr.Time, error) {
	s.flush(now)
	next := s.poll(now)
	s.notify(progressed)
	return next, s.err
}

// flush requests one sync for everything that has been appended, if any of it needs one.
func (s *memoryMux) flush(now smr.Time) {
	if s.wanted {
		s.log.advance(now)
		s.log.flush(now)
		s.wanted = false
	}
}

// flushIfInstant completes a sync that takes no time, so that it is not postponed until Advance.
func (s *memoryMux) flushIfInstant(now smr.Time) {
	if s.log.ends(now) == now {
		s.flush(now)
		s.poll(now)
	}
}

// appendEmpty adds a Ready without records to the shared log.
func (s *memoryMux) appendEmpty(now smr.Time) {
	s.number++
	s.log.Append(now, s.number, smr.SyncNone, false, nil)
}

func (s *memoryMux) Durable(now smr.Time) (bytes uint64) {
	s.poll(now)
	for i := range s.groups {
		bytes += s.groups[i].Durable(now)
	}
	return bytes
}

func (s *memoryMux) Crash(now smr.Time) {
	s.poll(now)
	for i := range s.groups {
		s.groups[i].Crash(now)
	}
	s.log.Crash(now)
}

func (s *memoryMux) Impair(now smr.Time, f Fault) error {
	if f.Kind == Lose {
		for i := range s.groups {
			_ = s.groups[i].Impair(now, f) // Memory supports this fault.
		}
	}
	return s.log.Impair(now, f)
}

func (g *memoryGroup) Append(now smr.Time, number uint64, sync smr.SyncKind, baseline bool, records []smr.Record) {
	s := g.store
	s.appendEmpty(now)
	if s.log.err == nil {
		before := g.end
		g.Memory.Append(now, number, smr.SyncNone, baseline, records)
		s.log.stats.Records += uint64(len(records))
		s.log.stats.Bytes += g.end - before
	}
	s.await(waiter{group: g, ready: point{g.end, number}}, sync != smr.SyncNone)
	s.flushIfInstant(now)
}

func (g *memoryGroup) SaveLarge(now smr.Time, index uint64, held Held) {
	s := g.store
	s.appendEmpty(now)
	if s.log.err != nil {
		return
	}
	s.log.stats.Snapshots++
	s.log.stats.SnapshotBytes += uint64(held.Size())
	s.await(waiter{group: g, index: index, held: held}, true)
	s.flushIfInstant(now)
}

// completed also makes the records of a Ready survive a crash, because the group's Memory never syncs
// by itself.
func (g *memoryGroup) completed(w *waiter) {
	if w.index == 0 {
		g.durable = w.ready.at
		g.persists = w.ready.number
		g.settle()
	}
	g.muxGroup.completed(w)
}
