package wal

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// mux is a [Store] whose groups share one log. Each group keeps its records in a [Memory] of its
// own. If the shared log is in memory, that is the only copy, and the shared log models only the
// syncs and faults. If it is on disk, that is the source from which records are copied forward.
type mux struct {
	Log
	memory *Memory  // Log, if it is in memory
	disk   *diskMux // writes to Log, if it is on disk

	groups  []muxGroup
	number  uint64             // the last Ready of the shared log
	wanted  bool               // a sync must be requested
	waiting fifo.Queue[waiter] // in the order of the shared log
	news    fifo.Queue[*muxGroup]
	err     error
}

// waiter is a group's Ready or snapshot that is not durable yet.
type waiter struct {
	number uint64 // the Ready of the shared log that completes it
	group  *muxGroup
	ready  point
	index  uint64 // of the snapshot, or 0 for a Ready
	held   Held
}

// muxGroup is the [GroupLog] of a mux.
type muxGroup struct {
	Memory
	diskGroup
	mux      *mux
	id       int
	reported uint64 // the group's last durable Ready
	unseen   bool   // there is progress since the last Poll
	listed   bool   // the group is in mux.news
}

// Multiplex returns a store whose groups share log, so that one sync covers all of them. The log
// must be a new [Memory], or a [Disk] whose Options.Groups is groups.
func Multiplex(log LargeLog, groups int) Store {
	if groups <= 1 {
		return Single(log)
	}
	s := &mux{Log: log, groups: make([]muxGroup, groups)}
	if s.memory, _ = log.(*Memory); s.memory == nil {
		s.disk = &diskMux{mux: s, log: log.(*Disk), step: copyStep}
	}
	for i := range s.groups {
		g := &s.groups[i]
		g.Memory, g.mux, g.id = *NewMemory(0), s, i
		if s.memory != nil {
			g.Probes, g.Shared = s.memory.Probes, s.memory.Shared
		}
	}
	return s
}

func (s *mux) Group(i int) GroupLog { return &s.groups[i] }

func (s *mux) Load(recoverGroup func(int) (Recovery, error)) (Recovery, error) {
	s.number, s.wanted, s.waiting, s.err = 0, false, fifo.Queue[waiter]{}, nil
	for i := range s.groups {
		s.groups[i].reported = 0
	}
	if s.disk != nil {
		return s.disk.load(recoverGroup)
	}
	_, _ = s.memory.Recover(nil, nil) // It has neither records nor a snapshot, so it cannot fail.
	return recoverGroups(len(s.groups), recoverGroup)
}

func (s *mux) Advance(now smr.Time, progressed func(int)) (smr.Time, error) {
	if s.disk != nil {
		s.disk.work(now)
	}
	s.flush(now)
	next := s.poll(now)
	for s.news.Len() > 0 {
		g := s.news.Pop()
		if g.listed = false; g.unseen {
			progressed(g.id)
		}
	}
	if s.disk != nil && s.disk.canWork() {
		next = min(next, now+copyInterval)
	}
	return next, s.err
}

// flush requests one sync for everything that has been appended, if any of it needs one.
func (s *mux) flush(now smr.Time) {
	if s.wanted && s.disk != nil {
		s.disk.log.flush(now)
	} else if s.wanted {
		s.memory.advance(now)
		s.memory.flush(now)
	}
	s.wanted = false
}

// poll passes the progress of the shared log on to the groups, and returns its Progress.Next.
func (s *mux) poll(now smr.Time) smr.Time {
	p := s.Log.Poll(now)
	for s.err = p.Err; s.waiting.Len() > 0 && s.waiting.Front().number <= p.Number; s.waiting.Drop(1) {
		w := s.waiting.Front()
		w.group.completed(w)
	}
	return p.Next
}

// await makes w wait for the last Ready of the shared log. A sync that takes no time is not
// postponed until Advance.
func (s *mux) await(now smr.Time, w waiter, sync bool) {
	w.number, s.wanted = s.number, s.wanted || sync
	s.waiting.Push(w)
	if m := s.memory; m != nil && m.ends(now) == now {
		s.flush(now)
		s.poll(now)
	}
}

// append adds a Ready without records to a shared log in memory, and reports false if that has failed.
func (s *mux) append(now smr.Time) bool {
	s.number++
	s.memory.Append(now, s.number, smr.SyncNone, false, nil)
	return s.memory.err == nil
}

func (s *mux) Durable(now smr.Time) (bytes uint64) {
	if s.poll(now); s.disk != nil {
		return s.Log.Durable(now)
	}
	for i := range s.groups {
		bytes += s.groups[i].Durable(now)
	}
	return bytes
}

func (s *mux) Crash(now smr.Time) {
	if s.memory != nil {
		s.poll(now)
		for i := range s.groups {
			s.groups[i].Crash(now)
		}
	}
	s.Log.Crash(now)
}

func (s *mux) Impair(now smr.Time, f Fault) error {
	if f.Kind == Lose && s.memory != nil {
		for i := range s.groups {
			_ = s.groups[i].Impair(now, f) // Memory supports this fault.
		}
	}
	return s.Log.Impair(now, f)
}

func (g *muxGroup) Append(now smr.Time, number uint64, sync smr.SyncKind, baseline bool, records []smr.Record) {
	s := g.mux
	if s.disk != nil {
		s.disk.appendReady(g, number, baseline, records)
	} else if before := g.end; s.append(now) {
		g.Memory.Append(now, number, smr.SyncNone, baseline, records)
		s.memory.stats.Records += uint64(len(records))
		s.memory.stats.Bytes += g.end - before
	}
	s.await(now, waiter{group: g, ready: point{g.end, number}}, sync != smr.SyncNone)
}

func (g *muxGroup) SaveLarge(now smr.Time, index uint64, held Held) {
	if s := g.mux; s.disk != nil {
		s.disk.save(g, index)
	} else if s.append(now) {
		s.memory.stats.Snapshots++
		s.memory.stats.SnapshotBytes += uint64(held.Size())
		s.await(now, waiter{group: g, index: index, held: held}, true)
	}
}

// completed records that w has become durable.
func (g *muxGroup) completed(w *waiter) {
	if w.index != 0 {
		g.saved.index, g.saved.held, w.held = w.index, w.held, nil
	} else if g.reported = w.ready.number; g.mux.memory != nil {
		g.durable, g.persists = w.ready.at, w.ready.number
		g.settle()
	}
	if g.unseen = true; !g.listed {
		g.listed = true
		g.mux.news.Push(g)
	}
}

func (g *muxGroup) Poll(smr.Time) Progress {
	g.unseen = false
	return Progress{g.reported, g.saved.index, smr.Never, g.mux.err}
}

func (g *muxGroup) Stream() *Stream { return g.stream }
