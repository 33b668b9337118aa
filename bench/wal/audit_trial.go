package wal

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// moment is a kind of point at which an audit may run a trial, which crashes and recovers a copy of the files.
type moment int

const (
	recordsReported  moment = iota // Poll has reported records as durable.
	snapshotReported               // Poll has reported a snapshot as durable.
	raceReported                   // Poll has reported data that replaced what a shared log was copying.
	beforeSync                     // The device is about to sync a file.
	beforeDirectory                // The device is about to change or sync the directory.
	moments
)

// trialBytes is the size of the files above which trials become rarer, so that their cost stays the same.
const trialBytes = 16 << 10

var trialCrashes = Crashes{Killed: 0.25, Torn: 0.7, Repeated: 0.3}

// auditedDisk is a log on a simulated device, with the groups that use it.
type auditedDisk struct {
	audit  *audit
	log    *Disk
	files  *pageCache
	groups []*auditedGroup
}

// watch starts the trials of log, if its device is simulated.
func (a *audit) watch(log *Disk, groups []*auditedGroup) {
	files, simulated := log.store.(*pageCache)
	if !simulated {
		return
	}
	d := &auditedDisk{a, log, files, groups}
	for _, g := range groups {
		g.disk = d
	}
	files.intercept = func(kind opKind) error {
		if kind == opSync {
			d.sample(beforeSync)
		} else if kind != opWrite {
			d.sample(beforeDirectory)
		}
		return nil
	}
}

// sample may run a trial. The probability falls as a kind of moment recurs, so that rare kinds get their
// share and the number of trials grows only with the logarithm of the length of a run. d may be nil.
func (d *auditedDisk) sample(m moment) {
	if d == nil || d.audit.failed {
		return
	}
	a := d.audit
	a.seen[m]++
	certain := m == raceReported && a.seen[m] <= 4 // Few runs have such a moment.
	if !certain && a.rng.IntN(8+a.seen[m]) != 0 {
		return
	}
	if m == recordsReported && !a.corrupted {
		a.fail(checkObsolete(d.log))
	}
	size := 1 + int(d.files.size())
	if !certain && a.rng.IntN(size) > trialBytes {
		return
	}
	files := d.files.clone()
	crash := d.log.crashFiles(files, trialCrashes, a.rng)
	err := d.trial(files)
	if _, refused := errors.AsType[*RotError](err); err != nil && !(refused && a.corrupted) {
		a.fail(fmt.Errorf("on a copy of its disk, after %s: %w", crash, err))
	}
}

// trial checks a recovery from files. A replica acts on whatever it has recovered, so that must also
// survive a power failure.
func (d *auditedDisk) trial(files *pageCache) error {
	first, _, err := d.recover(files)
	if err != nil {
		return err
	}
	for i, g := range d.groups {
		if err := g.check(first[i]); err != nil {
			return err
		}
	}
	if d.audit.rng.IntN(2) == 0 { // The second half doubles the cost.
		return nil
	}
	files.powerFail(d.audit.rng)
	second, recovery, err := d.recover(files)
	switch {
	case err != nil:
		return fmt.Errorf("the log recovers, but not after another power failure: %w", err)
	case !slices.Equal(first, second):
		return errors.New("the log recovers, but has other contents after another power failure")
	case recovery.Torn > 0:
		return fmt.Errorf("recovery leaves %d B of discarded records behind, which a later recovery could replay", recovery.Torn)
	}
	return nil
}

// recover returns the state of each group in files, and lets the log remove obsolete files.
func (d *auditedDisk) recover(files *pageCache) ([]groupDigests, Recovery, error) {
	log := d.log.reopened(files)
	store := Multiplex(log, len(d.groups))
	states := make([]groupDigests, len(d.groups))
	recovery, err := store.Load(func(i int) (Recovery, error) {
		store.Group(i).RestoreLarge(states[i].restore)
		unexpected := func(uint64, []byte, []byte) error { return errors.New("the snapshot has the wrong format") }
		return store.Group(i).Recover(unexpected, func(record []byte) error {
			states[i].records.addRecord(smr.Record{Head: record})
			return nil
		})
	})
	if err != nil {
		return nil, recovery, err
	}
	log.opts.Segment = maxPayload // Creating the next segment would sync the directory, and hide a missing sync.
	if err := log.Poll(0).Err; err != nil {
		return nil, recovery, err
	}
	if files.names[streamFile] != nil {
		return nil, recovery, errors.New("recovery leaves an unfinished snapshot behind")
	}
	return states, recovery, checkObsolete(log)
}
