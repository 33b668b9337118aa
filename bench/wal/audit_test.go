package wal

import (
	"cmp"
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// exercise writes to an audited log and crashes it in every way. It returns the first violation. The
// device omits the operations that skip selects.
func exercise(seed uint64, skip func(opKind, fileID) bool) (violation error) {
	rng := rand.New(rand.NewPCG(seed, 1))
	groups := 1 + int(seed%2)*2
	limits := Limits{StreamSync: 500, CopyStep: 300, ReadChunk: rng.IntN(3) * 100}
	options := Options{Policy: Policy(rng.IntN(2)), Segment: 512 << rng.IntN(4), Groups: groups, Limits: limits}
	log := NewSimulated(options, Model{Sync: smr.Time(rng.IntN(3)), Jitter: 1, Seed: seed, Crashes: trialCrashes})
	if skip != nil {
		log.dev.(*simDevice).store = skipping{log.store, skip}
	}
	store := Audit(Multiplex(log, groups), groups, seed, func(err error) { violation = err })
	data := func() []byte { return append(make([]byte, rng.IntN(600)), byte(rng.Int())) }
	now := smr.Time(0)
	for step := uint64(1); step < 200 && violation == nil; step++ {
		now += smr.Time(rng.IntN(10))
		switch g, action := store.Group(rng.IntN(groups)), rng.IntN(12); {
		case step == 1 || action == 0:
			store.Crash(now)
			_, err := store.Load(func(i int) (Recovery, error) {
				store.Group(i).RestoreLarge(func(uint64, Large) error { return nil })
				return store.Group(i).Recover(nil, func([]byte) error { return nil })
			})
			if err != nil {
				return cmp.Or(violation, err)
			}
		case action == 1:
			g.Stream().Begin(now)
			g.Stream().Write(now, data())
			g.SaveLarge(now, step, nil)
		default:
			g.Append(now, step, smr.SyncKind(rng.IntN(3)), action < 4, []smr.Record{{Head: data()}, {Body: data()}})
		}
		_, _ = store.Advance(now, func(int) {}) // The audit reports an error.
		for i := range groups {
			store.Group(i).Poll(now)
		}
	}
	return violation
}

// skipping is a store that reports success for some operations without doing them.
type skipping struct {
	store
	skip func(opKind, fileID) bool
}

func (s skipping) do(kind opKind, f fileID) error {
	if s.skip(kind, f) {
		return nil
	}
	return perform(s.store, &op{kind: kind, file: f})
}

func (s skipping) sync(f fileID) error   { return s.do(opSync, f) }
func (s skipping) syncDir() error        { return s.do(opSyncDir, fileID{}) }
func (s skipping) remove(f fileID) error { return s.do(opRemove, f) }

// TestEveryKindOfCrash includes interrupted recoveries and removals that reach the device out of order.
func TestEveryKindOfCrash(t *testing.T) {
	for seed := range uint64(40) {
		if err := exercise(seed, nil); err != nil {
			t.Errorf("seed %d: %v", seed, err)
		}
	}
}

func TestAuditFindsOmittedOperations(t *testing.T) {
	for _, c := range []struct {
		name string
		op   opKind
		file fileKind
	}{
		{"sync of a segment", opSync, segmentFile},
		{"sync of a snapshot", opSync, scratchFile},
		{"sync of the directory", opSyncDir, segmentFile},
		{"removal of a segment", opRemove, segmentFile},
		{"removal of a snapshot", opRemove, snapshotFile},
	} {
		var err error
		for seed := uint64(0); seed < 40 && err == nil; seed++ {
			err = exercise(seed, func(kind opKind, f fileID) bool { return kind == c.op && f.kind == c.file })
		}
		if err == nil {
			t.Errorf("the audit does not notice a missing %s", c.name)
		}
	}
}
