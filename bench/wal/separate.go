package wal

import (
	"cmp"
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
)

// separate is a [Store] with one log per group. The logs sync in parallel.
type separate struct {
	logs  []*ownLog
	woken chan *ownLog // the logs that may have news, each at most once
	wake  Waker
}

// ownLog is a log of a separate store, and that log's Waker.
type ownLog struct {
	LargeLog
	store  *separate
	group  int
	queued atomic.Bool // it is in store.woken
}

// Separate returns a store in which each group has the log that open returns for it. A log on real
// files must use the Waker that open is given, which calls wake unless that is nil.
func Separate(groups int, wake Waker, open func(i int, wake Waker) (LargeLog, error)) (_ Store, err error) {
	s := &separate{woken: make(chan *ownLog, groups), wake: wake}
	for i := range groups {
		l := &ownLog{store: s, group: i}
		l.LargeLog, err = open(i, l)
		if err != nil {
			return nil, cmp.Or(err, s.Close())
		}
		s.logs = append(s.logs, l)
	}
	return s, nil
}

func (l *ownLog) Wake() {
	if !l.queued.Swap(true) {
		l.store.woken <- l
	}
	if l.store.wake != nil {
		l.store.wake.Wake()
	}
}

func (s *separate) Group(i int) GroupLog { return s.logs[i].LargeLog }

func (s *separate) Load(recoverGroup func(int) (Recovery, error)) (Recovery, error) {
	return recoverGroups(len(s.logs), recoverGroup)
}

func (s *separate) Advance(_ smr.Time, progressed func(int)) (smr.Time, error) {
	for range len(s.woken) {
		l := <-s.woken
		l.queued.Store(false)
		progressed(l.group)
	}
	return smr.Never, nil
}

func (s *separate) Durable(now smr.Time) (bytes uint64) {
	for _, l := range s.logs {
		bytes += l.Durable(now)
	}
	return bytes
}

func (s *separate) Crash(now smr.Time) {
	for _, l := range s.logs {
		l.Crash(now)
	}
}

// Impair injects f into every log, except that Corrupt damages only one.
func (s *separate) Impair(now smr.Time, f Fault) (err error) {
	n := uint64(len(s.logs))
	for i := range n {
		l := s.logs[(f.Seed%n+i)%n]
		failure := l.Impair(now, f)
		if f.Kind == Corrupt && failure == nil {
			return nil
		}
		err = cmp.Or(err, failure)
		l.Wake()
	}
	return err
}

func (s *separate) Repair(now smr.Time, kind FaultKind) {
	for _, l := range s.logs {
		l.Repair(now, kind)
		l.Wake()
	}
}

func (s *separate) Observe(f func(Sync)) {
	for _, l := range s.logs {
		l.Observe(f)
	}
}

func (s *separate) Stats() (sum Stats) {
	for _, l := range s.logs {
		a := l.Stats()
		sum.Records += a.Records
		sum.Bytes += a.Bytes
		sum.Syncs += a.Syncs
		sum.Snapshots += a.Snapshots
		sum.SnapshotBytes += a.SnapshotBytes
	}
	return sum
}

func (s *separate) Close() (err error) {
	for _, l := range s.logs {
		err = cmp.Or(err, l.Close())
	}
	return err
}
