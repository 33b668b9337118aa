package wal

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/crc32c"
)

const testKey = 0x9e3779b97f4a7c15

// FuzzSegment recovers a log whose only segment is arbitrary bytes. Recovery must either report
// corruption or return a log that accepts appends and yields the same records again.
func FuzzSegment(f *testing.F) {
	seg := appendSegmentHeader(nil, 1, testKey, 1)
	f.Add(slices.Clone(seg))
	for i, s := range []string{"", "a", "abcdefgh", "a longer record of more than a word"} {
		seg = appendFrame(seg, 1, testKey, at(1, int64(len(seg))), kindRecord, byte(i)&3, at(1, 32), []byte(s), nil)
	}
	f.Add(slices.Clone(seg))
	f.Add(seg[:len(seg)-3])
	f.Add(append(slices.Clone(seg), make([]byte, 100)...))
	f.Add(appendFrame(slices.Clone(seg), 1, testKey, at(1, int64(len(seg))), kindSeal, 0, at(1, int64(len(seg))), nil, nil))
	f.Add(appendFrame(slices.Clone(seg), 1, testKey, at(1, int64(len(seg))), kindEnd, 0, at(1, 32), nil, nil))
	f.Fuzz(func(t *testing.T, data []byte) {
		d, got, err := reopen(map[fileID][]byte{{segmentFile, 1}: data}, 1<<20)
		if err != nil {
			if rot := (*RotError)(nil); !errors.As(err, &rot) {
				t.Fatalf("got an error other than corruption: %v", err)
			}
			return
		}
		usable(t, d, got)
	})
}

// FuzzSnapshot checks that an accepted snapshot encodes to the same bytes. Each input is also tried
// with correct checksums, because the code after their verification would otherwise never run.
func FuzzSnapshot(f *testing.F) {
	whole := appendSnapshot(nil, 1, 9, []byte("meta"), []byte("image"))
	f.Add(whole, uint64(9))
	f.Add(whole[:len(whole)-1], uint64(9))
	f.Add(whole, uint64(8))
	f.Add(appendSnapshot(nil, 1, 1, nil, nil), uint64(1))
	f.Add(snapshotHead{streamed: true, index: 1}.append(nil), uint64(1))
	try := func(t *testing.T, data []byte, index uint64) {
		id, meta, image, _, reason := readSnapshot(data, index)
		h, _, _ := readSnapshotHead(data, index)
		body := slices.Concat(meta, image)
		h = snapshotHead{h.streamed, index, uint64(len(meta)), uint64(len(image)), id, crc32c.Checksum(body)}
		if reason == "" && !bytes.Equal(data, append(h.append(nil), body...)) {
			t.Fatal("an accepted snapshot encodes to different bytes")
		}
	}
	f.Fuzz(func(t *testing.T, data []byte, index uint64) {
		try(t, data, index)
		if len(data) >= snapshotHeader {
			data = bytes.Clone(data)
			binary.LittleEndian.PutUint32(data[36:], crc32c.Checksum(data[snapshotHeader:]))
			binary.LittleEndian.PutUint32(data[40:], crc32c.Checksum(data[:40]))
			try(t, data, index)
		}
	})
}

// TestAppendAllocatesNothing checks that Append does not allocate in steady state, including
// checkpoints. The few allocations for the names of new files round to zero.
func TestAppendAllocatesNothing(t *testing.T) {
	body := make([]byte, 256)
	records := []smr.Record{{Head: body[:24], Body: body}}
	for _, dev := range devices {
		t.Run(dev.name, func(t *testing.T) {
			var log Log
			var bell bells
			switch dev.name {
			case "simulated":
				log = NewSimulated(Options{}, Model{})
			case "disk":
				bell = make(bells, 1)
				d, err := Open(t.TempDir(), Options{Wake: bell})
				if err != nil {
					t.Fatal(err)
				}
				log = d
			default:
				log, bell = dev.make(t, 0, Batch)
			}
			defer log.Close()
			if _, _, _, err := contents(log); err != nil {
				t.Fatal(err)
			}
			number := uint64(0)
			turn := func() {
				number++
				log.Append(0, number, smr.SyncEntries, number%1000 == 0, records)
				for log.Poll(0).Number < number {
					<-bell
				}
			}
			rounds := 2500
			if bell != nil {
				rounds = 50
			}
			for range rounds {
				turn()
			}
			if n := testing.AllocsPerRun(min(rounds, 800), turn); n != 0 {
				t.Errorf("%v allocations per Append", n)
			}
		})
	}
}

// appendSnapshot appends a whole snapshot file of version 1.
func appendSnapshot(dst []byte, id uint32, index uint64, meta, image []byte) []byte {
	sum := crc32c.Update(crc32c.Checksum(meta), image)
	dst = snapshotHead{false, index, uint64(len(meta)), uint64(len(image)), id, sum}.append(dst)
	return append(append(dst, meta...), image...)
}
