package wal

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"weak"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/support/crc32c"
)

func record(s string) []smr.Record {
	return []smr.Record{{Head: []byte(s[:1]), Body: []byte(s[1:])}}
}

func recovered(t *testing.T, m *Memory) (index uint64, records []string) {
	t.Helper()
	_, err := m.Recover(
		func(i uint64, meta, image []byte) error {
			if string(meta) != fmt.Sprint("meta", i) || string(image) != fmt.Sprint("image", i) {
				t.Fatalf("snapshot %d: %q %q", i, meta, image)
			}
			index = i
			return nil
		},
		func(r []byte) error { records = append(records, string(r)); return nil })
	if err != nil {
		t.Fatal(err)
	}
	return index, records
}

func TestARecoveredLogKeepsNoMemoryOfCrashedCores(t *testing.T) {
	m := NewMemory(0)
	var cores []weak.Pointer[arena.Arena]
	var want []string
	for i := range 200 {
		core := new(arena.Arena)
		cores = append(cores, weak.Make(core))
		body := fmt.Sprintf("%01000d", i)
		at := core.Take(len(body))
		copy(at.Bytes(len(body)), body)
		baseline := i%70 == 0 // the blocks of earlier copies are used again
		if baseline {
			want = nil
		}
		m.Append(0, 1, smr.SyncEntries, baseline, []smr.Record{{Head: []byte("h"), Body: at.Bytes(len(body)), Place: at}})
		want = append(want, "h"+body)
		m.Crash(0)
		if _, got := recovered(t, m); !slices.Equal(got, want) {
			t.Fatalf("restart %d: %d records came back, which are not the %d written", i, len(got), len(want))
		}
	}
	runtime.GC()
	if kept := slices.DeleteFunc(cores, func(p weak.Pointer[arena.Arena]) bool { return p.Value() == nil }); len(kept) > 0 {
		t.Errorf("the memory of %d crashed cores is kept", len(kept))
	}
	runtime.KeepAlive(m)
}

func TestOneSyncCoversWhatCameBefore(t *testing.T) {
	m := NewMemory(10)
	m.Append(0, 1, smr.SyncEntries, false, record("a1")) // sync until 10
	m.Append(3, 2, smr.SyncEntries, false, record("b2"))
	m.Append(6, 3, smr.SyncEntries, false, record("c3"))
	for _, want := range []struct {
		at smr.Time
		p  Progress
	}{
		{9, Progress{Number: 0, Next: 10}},
		{10, Progress{Number: 1, Next: 20}}, // 2 and 3 share the second sync
		{19, Progress{Number: 1, Next: 20}},
		{20, Progress{Number: 3, Next: smr.Never}},
	} {
		if p := m.Poll(want.at); p != want.p {
			t.Fatalf("at %d: %+v, want %+v", want.at, p, want.p)
		}
	}
	if s := m.Stats().Syncs; s != 2 {
		t.Fatalf("%d syncs, want 2", s)
	}
}

func TestCommitMarksWaitForTheNextSync(t *testing.T) {
	m := NewMemory(0)
	m.Append(0, 1, smr.SyncEntries, false, record("a1"))
	m.Append(0, 2, smr.SyncNone, false, record("m2"))
	if p := m.Poll(5); p.Number != 1 || p.Next != smr.Never {
		t.Fatalf("%+v: a mark must not cause a sync", p)
	}
	m.Crash(6)
	if _, got := recovered(t, m); !slices.Equal(got, []string{"a1"}) {
		t.Fatalf("recovered %q", got)
	}
}

// TestCrashAgainstModel checks that a crash at any instant keeps exactly what the
// finished syncs cover, from the newest durable baseline on.
func TestCrashAgainstModel(t *testing.T) {
	seeds := uint64(12)
	if testing.Short() {
		seeds = 2
	}
	for seed := range seeds {
		rng := rand.New(rand.NewPCG(seed, 0))
		m := NewMemory(smr.Time(rng.IntN(3) * 7))
		var kept []string // durable in the model
		type ready struct {
			number   uint64
			baseline bool
			records  []string
		}
		var pending []ready
		now, number, snapshot := smr.Time(0), uint64(0), uint64(0)
		settle := func() {
			p := m.Poll(now)
			for len(pending) > 0 && pending[0].number <= p.Number {
				if pending[0].baseline {
					kept = nil
				}
				kept = append(kept, pending[0].records...)
				pending = pending[1:]
			}
			snapshot = p.Snapshot
		}
		for step := range 600 {
			now += smr.Time(rng.IntN(6))
			switch rng.IntN(12) {
			default:
				number++
				r := ready{number: number, baseline: rng.IntN(15) == 0}
				var records []smr.Record
				for range 1 + rng.IntN(3) {
					s := fmt.Sprintf("%d.%d:%0*d", seed, number, rng.IntN(40_000), 0)
					r.records = append(r.records, s)
					records = append(records, record(s)...)
				}
				m.Append(now, number, smr.SyncKind(rng.IntN(4)), r.baseline, records)
				pending = append(pending, r)
			case 10:
				m.Save(now, uint64(step)+1, fmt.Append(nil, "meta", step+1), fmt.Append(nil, "image", step+1))
			case 11:
				settle()
				if rng.IntN(3) > 0 {
					continue
				}
				m.Crash(now)
				index, got := recovered(t, m)
				if index != snapshot || !slices.Equal(got, kept) {
					t.Fatalf("seed %d step %d: recovered snapshot %d and %d records, want %d and %d", seed, step, index, len(got), snapshot, len(kept))
				}
				pending, number = nil, 0
			}
			settle()
		}
	}
}

func TestMemoryIsBoundedAndNothingIsAllocated(t *testing.T) {
	m := NewMemory(0)
	body := make([]byte, 60<<10)
	records := []smr.Record{{Head: body[:32], Body: body}}
	number := uint64(0)
	turn := func() {
		number++
		m.Append(0, number, smr.SyncEntries, m.end-m.base > 8<<20, records)
	}
	for range 1000 {
		turn()
	}
	if n := testing.AllocsPerRun(1000, turn); n != 0 {
		t.Errorf("%v allocations per Append", n)
	}
	blocks := map[*arena.Block]bool{}
	for i := m.records.first; i < m.records.next; i++ {
		k := m.records.at(i)
		blocks[k.head.Block], blocks[k.body.Block] = true, true
	}
	if n := len(blocks); n > 50 {
		t.Errorf("%d blocks for a log of 8 MiB", n)
	}
}

func TestRemovedRecordsKeepNoMemoryOfCrashedCores(t *testing.T) {
	m, core := NewMemory(0), new(arena.Arena)
	for number := range uint64(600) {
		at := core.Take(8)
		m.Append(0, number+1, smr.SyncEntries, number == 590, []smr.Record{{Head: []byte("h"), Body: at.Bytes(8), Place: at}})
	}
	crashed := weak.Make(core)
	m.Crash(0)
	m.ReleaseCore()
	if runtime.GC(); crashed.Value() != nil {
		t.Error("the records before the checkpoint keep the memory of the crashed core")
	}
	runtime.KeepAlive(m)
}

func TestSharedLogsReturnTheirOwnRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	shared := new(Shared)
	logs := []*Memory{NewMemory(0), NewMemory(0), NewMemory(0)}
	want := make([][]string, len(logs))
	for number := range uint64(600) { // More than twice recentBytes.
		for i, m := range logs {
			body := fmt.Sprintf("%060000d", number)
			if i == 2 && number%3 == 0 { // Different data with the same length and checksum.
				body = string(withSameChecksum([]byte(body)))
			}
			if number%400 == 0 {
				want[i] = nil
			}
			m.Shared, want[i] = shared, append(want[i], "h"+body)
			m.Append(0, number+1, smr.SyncEntries, number%400 == 0, []smr.Record{{Head: []byte("h"), Body: []byte(body)}})
		}
	}
	for i, m := range logs {
		m.Crash(0)
		if _, got := recovered(t, m); !slices.Equal(got, want[i]) {
			t.Errorf("log %d returns %d records, which are not the %d written", i, len(got), len(want[i]))
		}
	}
	if a, b := logs[0].records, logs[1].records; a.at(a.first).body != b.at(b.first).body {
		t.Error("two logs have separate copies of the same record")
	}
	if shared.bytes > recentBytes+60000 || len(shared.index) > shared.recent.Len() {
		t.Errorf("the index has %d keys for %d bodies of %d bytes", len(shared.index), shared.recent.Len(), shared.bytes)
	}
}

// withSameChecksum adds the generator polynomial of CRC-32C to the start of b.
func withSameChecksum(b []byte) []byte {
	before := crc32c.Checksum(b)
	binary.LittleEndian.PutUint64(b, binary.LittleEndian.Uint64(b)^(crc32.Castagnoli<<1|1))
	if crc32c.Checksum(b) != before {
		panic("the checksum has changed")
	}
	return b
}
