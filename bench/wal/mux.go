package wal

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// Multiplex returns a store whose groups share log, so that one sync covers all of them. The log
// must be a new [Memory], or a [Disk] whose Options.Groups is groups.
func Multiplex(log LargeLog, groups int) Store {
	if groups <= 1 {
		return Single(log)
	}
	if memory, ok := log.(*Memory); ok {
		return newMemoryMux(memory, groups)
	}
	return newDiskMux(log.(*Disk), groups)
}

// mux translates the progress of a shared log into the progress of its groups. It is the common part
// of the stores [memoryMux] and [diskMux].
type mux struct {
	Log // the shared log

	number  uint64                // the last Ready of the shared log
	wanted  bool                  // a sync is needed, and has not been requested yet
	waiting fifo.Queue[waiter]    // in ascending order of their numbers
	news    fifo.Queue[*muxGroup] // the groups with progress since the last Advance, each at most once
	err     error                 // the error of the shared log at the last poll
}

// waiter is a group's Ready or snapshot that is not durable yet.
type waiter struct {
	number uint64 // the Ready of the shared log that completes it
	group  interface{ completed(*waiter) }
	ready  point  // the end of the Ready in the group's own records
	index  uint64 // of the snapshot, or 0 for a Ready
	held   Held   // the snapshot, if the shared log is in memory
}

// muxGroup is the common part of [memoryGroup] and [diskGroup].
type muxGroup struct {
	Memory   // the group's own records
	mux      *mux
	id       int
	reported uint64 // the group's last durable Ready
	unseen   bool   // there is progress since the last Poll
	listed   bool   // the group is in mux.news
}

func (s *mux) newGroup(id int) muxGroup { return muxGroup{Memory: *NewMemory(0), mux: s, id: id} }

// reset forgets the Readys and the error of the previous incarnation.
func (s *mux) reset() {
	s.number = 0
	s.wanted = false
	s.waiting = fifo.Queue[waiter]{}
	s.err = nil
}

// await makes w wait for the last Ready of the shared log.
func (s *mux) await(w waiter, sync bool) {
	w.number = s.number
	s.wanted = s.wanted || sync
	s.waiting.Push(w)
}

// poll passes the progress of the shared log on to the groups, and returns its Progress.Next.
func (s *mux) poll(now smr.Time) smr.Time {
	p := s.Log.Poll(now)
	s.err = p.Err
	for s.waiting.Len() > 0 && s.waiting.Front().number <= p.Number {
		w := s.waiting.Front()
		w.group.completed(w)
		s.waiting.Drop(1)
	}
	return p.Next
}

// notify calls progressed for each group that has not polled its latest progress.
func (s *mux) notify(progressed func(int)) {
	for s.news.Len() > 0 {
		g := s.news.Pop()
		g.listed = false
		if g.unseen {
			progressed(g.id)
		}
	}
}

// completed records that w has become durable.
func (g *muxGroup) completed(w *waiter) {
	if w.index == 0 {
		g.reported = w.ready.number
	} else {
		g.saved.index = w.index
		g.saved.held = w.held
		w.held = nil // The queue's memory must not keep the snapshot alive.
	}
	g.unseen = true
	if !g.listed {
		g.listed = true
		g.mux.news.Push(g)
	}
}

func (g *muxGroup) Poll(smr.Time) Progress {
	g.unseen = false
	return Progress{Number: g.reported, Snapshot: g.saved.index, Next: smr.Never, Err: g.mux.err}
}
