package wal

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// Audit returns a store that behaves like s, and reports the first violation of the log's contract. Every
// recovery of a group must return the snapshot and the records that were last reported as durable, or a
// later state of that group. On a simulated device, it also recovers copies of the files at moments that
// seed selects, and looks for obsolete files. The store s must be new, and its policy must not be [Off].
func Audit(s Store, groups int, seed uint64, report func(error)) Store {
	a := &audit{Store: s, report: report, rng: rand.New(rand.NewPCG(seed, 0xa0d17))}
	for i := range groups {
		g := &auditedGroup{GroupLog: s.Group(i), audit: a, index: i}
		g.reset(groupDigests{})
		a.groups = append(a.groups, g)
		if disk, ok := g.GroupLog.(*Disk); ok {
			a.watch(disk, a.groups[i:])
		}
	}
	if shared, ok := s.(*diskMux); ok {
		a.watch(shared.log, a.groups)
	}
	return a
}

type audit struct {
	Store
	groups    []*auditedGroup
	report    func(error)
	rng       *rand.Rand
	seen      [moments]int // how often each kind of moment has occurred
	corrupted bool         // a fault has flipped a bit, so recovery may refuse the log
	failed    bool         // report has been called
}

// digest identifies a sequence of records or a snapshot.
type digest struct {
	n   uint64 // the number of records, or the index of the snapshot
	sum uint32
}

func (d *digest) write(data []byte) { d.sum = crc32c.Update(d.sum, data) }

func (d *digest) addRecord(r smr.Record) {
	d.n++
	d.sum += uint32(len(r.Head) + len(r.Body))
	d.write(r.Head)
	d.write(r.Body)
}

// groupDigests is what a recovery returns for one group.
type groupDigests struct{ records, snapshot digest }

// version is a group's records, from the latest checkpoint up to a record of a Ready.
type version struct {
	ready   uint64
	records digest
}

// auditedGroup tracks what a recovery of one group may return.
type auditedGroup struct {
	GroupLog
	audit *audit
	index int
	disk  *auditedDisk // nil unless the log is on a simulated device

	// The first element of each list was reported as durable, and the others may be durable too.
	versions  []version
	snapshots []digest

	// These are the latest Ready and snapshot that the group wrote while a shared log was copying its data.
	racingReady, racingSnapshot uint64

	streamed     digest // what was written to the Stream since Begin
	restoreLarge func(index uint64, snapshot Large) error
}

func (a *audit) fail(err error) {
	if err != nil && !a.failed {
		a.failed = true
		a.report(err)
	}
}

func (a *audit) Group(i int) GroupLog { return a.groups[i] }

func (a *audit) Advance(now smr.Time, progressed func(int)) (smr.Time, error) {
	shared, ok := a.Store.(*diskMux)
	mayReclaim := ok && idle(shared.log) && shared.jobs.Len() == 0
	next, err := a.Store.Advance(now, progressed)
	a.checkFailure(err)
	if mayReclaim && next == smr.Never && idle(shared.log) && a.rng.IntN(16*len(a.groups)) == 0 {
		a.fail(checkReclaimed(shared))
	}
	return next, err
}

// checkFailure reports a failure of the log that no injected fault explains.
func (a *audit) checkFailure(err error) {
	if err != nil && !errors.Is(err, ErrFull) && !errors.Is(err, ErrSync) && !errors.Is(err, ErrLost) {
		a.fail(fmt.Errorf("the log failed on a working device: %w", err))
	}
}

func (a *audit) Impair(now smr.Time, f Fault) error {
	err := a.Store.Impair(now, f)
	switch {
	case err == nil && f.Kind == Corrupt:
		a.corrupted = true
	case err == nil && f.Kind == Lose:
		a.corrupted = false
		for _, g := range a.groups {
			g.reset(groupDigests{})
		}
	}
	return err
}

// reset makes s the only state that a recovery may return.
func (g *auditedGroup) reset(s groupDigests) {
	g.versions = []version{{records: s.records}}
	g.snapshots = []digest{s.snapshot}
}

func (g *auditedGroup) Append(now smr.Time, number uint64, sync smr.SyncKind, baseline bool, records []smr.Record) {
	all := g.versions[len(g.versions)-1].records
	if baseline {
		all = digest{}
	}
	for i, r := range records {
		all.addRecord(r)
		if !baseline || i == len(records)-1 { // A checkpoint survives completely or not at all.
			g.versions = append(g.versions, version{number, all})
		}
	}
	if baseline && g.beingCopied() {
		g.racingReady = number
	}
	g.GroupLog.Append(now, number, sync, baseline, records)
}

func (g *auditedGroup) SaveLarge(now smr.Time, index uint64, held Held) {
	g.snapshots = append(g.snapshots, digest{index, g.streamed.sum})
	if g.beingCopied() {
		g.racingSnapshot = index
	}
	g.GroupLog.SaveLarge(now, index, held)
}

// beingCopied reports whether a shared log has written only a part of the group's checkpoint or snapshot.
func (g *auditedGroup) beingCopied() bool {
	shared, ok := g.GroupLog.(*diskGroup)
	return ok && shared.checkpoint.written+shared.snapshot.written > 0
}

func (g *auditedGroup) Poll(now smr.Time) Progress {
	p := g.GroupLog.Poll(now)
	g.audit.checkFailure(p.Err)
	n := 0
	for n+1 < len(g.versions) && g.versions[n+1].ready <= p.Number {
		n++
	}
	if n > 0 {
		g.versions = slices.Delete(g.versions, 0, n)
		g.disk.sample(recordsReported)
	}
	switch i := slices.IndexFunc(g.snapshots, func(s digest) bool { return s.n == p.Snapshot }); {
	case i > 0:
		g.snapshots = slices.Delete(g.snapshots, 0, i)
		g.disk.sample(snapshotReported)
	case i < 0 && p.Err == nil:
		g.audit.fail(fmt.Errorf("%v reports snapshot %d as durable, which is not the latest durable one (%d) and was not saved since", g, p.Snapshot, g.snapshots[0].n))
	}
	readyDone := g.racingReady != 0 && p.Number >= g.racingReady
	snapshotDone := g.racingSnapshot != 0 && p.Snapshot >= g.racingSnapshot
	if readyDone || snapshotDone {
		g.racingReady, g.racingSnapshot = 0, 0
		g.disk.sample(raceReported)
	}
	return p
}

func (g *auditedGroup) RestoreLarge(f func(index uint64, snapshot Large) error) { g.restoreLarge = f }

func (g *auditedGroup) Recover(restore func(index uint64, meta, image []byte) error, replay func(record []byte) error) (Recovery, error) {
	var got groupDigests
	g.GroupLog.RestoreLarge(func(index uint64, snapshot Large) error {
		if err := got.restore(index, snapshot); err != nil {
			return err
		}
		return g.restoreLarge(index, snapshot)
	})
	recovery, err := g.GroupLog.Recover(restore, func(record []byte) error {
		got.records.addRecord(smr.Record{Head: record})
		return replay(record)
	})
	if err != nil {
		return recovery, err
	}
	g.audit.fail(g.check(got))
	g.reset(got)
	if s := g.Stream(); s != nil {
		s.audited = &g.streamed
	}
	return recovery, nil
}

// restore adds a recovered snapshot to s. A snapshot in memory is identified by its index alone.
func (s *groupDigests) restore(index uint64, snapshot Large) error {
	s.snapshot = digest{n: index}
	if snapshot.Read == nil {
		return nil
	}
	return snapshot.Read(func(part []byte) error {
		s.snapshot.write(part)
		return nil
	})
}

// check returns an error unless a recovery may return got.
func (g *auditedGroup) check(got groupDigests) error {
	switch {
	case got.snapshot.n < g.snapshots[0].n:
		return fmt.Errorf("%v loses the snapshot at index %d, which it had reported as durable", g, g.snapshots[0].n)
	case !slices.Contains(g.snapshots, got.snapshot):
		return fmt.Errorf("%v recovers a snapshot at index %d that differs from those that were saved", g, got.snapshot.n)
	case !slices.ContainsFunc(g.versions, func(v version) bool { return v.records == got.records }):
		return fmt.Errorf("%v recovers %d records, which are neither the %d that it had reported as synced nor a later state", g, got.records.n, g.versions[0].records.n)
	}
	return nil
}

func (g *auditedGroup) String() string {
	if len(g.audit.groups) == 1 {
		return "the log"
	}
	return fmt.Sprintf("the log of group %d", g.index+1)
}
