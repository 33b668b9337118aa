package wal

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func fileOf(data []byte) *pagedFile {
	f := new(pagedFile)
	f.write(0, data)
	return f
}

// all returns the whole file. Changing the result changes a file of a single page.
func (f *pagedFile) all() []byte { return f.read(0, f.size) }

func TestPagedFileBehavesLikeASlice(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	source := rand.NewChaCha8([32]byte{1})
	rng := rand.New(source)
	nearPageEnd := func() int64 { return max(0, rng.Int64N(7)*filePage/2+rng.Int64N(3)-1) }
	text := make([]byte, 16<<10)
	_, _ = source.Read(text) // It never fails.
	f := pagedFile{dictionary: &Dictionary{Text: text}}
	var want []byte
	extend := func(size int64) { want = append(want, make([]byte, max(0, int(size)-len(want)))...) }
	for step := range 400 {
		a, b := nearPageEnd(), nearPageEnd()
		from, to := min(a, b), max(a, b)
		size := int64(len(want))
		if !bytes.Equal(f.read(from, to), want[min(from, size):min(to, size)]) {
			t.Fatalf("step %d: the bytes from %d to %d are wrong", step, from, to)
		}
		switch rng.IntN(4) {
		case 0:
			f.resize(a)
			extend(a)
			want = want[:a]
		case 1:
			original := f
			f = f.clone()
			original.write(0, make([]byte, size))
		default:
			extend(to)
			for at := from; at < to; {
				n := int64(copy(want[at:to], text[word*rng.IntN(len(text)/word):]))
				want[at+rng.Int64N(n)] ^= 1 // A sector that almost matches must not be replaced.
				at += n
			}
			f.write(from, want[from:to])
		}
		if !bytes.Equal(f.all(), want) {
			t.Fatalf("step %d: the file of %d bytes differs from the slice of %d", step, f.size, len(want))
		}
		f.compress(min(from, f.size), f.size)
	}
}

func TestLongLogIsCompressedAndRecovers(t *testing.T) {
	text := make([]byte, 64<<10)
	_, _ = rand.NewChaCha8([32]byte{}).Read(text) // It never fails.
	body := func(n uint64) []byte { return text[n%1000*word:][:32<<10] }
	d := NewSimulated(Options{}, Model{Dictionary: &Dictionary{Text: text}})
	if _, err := d.Recover(nil, nil); err != nil {
		t.Fatal(err)
	}
	const extra = 8 << 20
	const records = (compressAbove + extra) / (32 << 10)
	for n := range uint64(records) {
		d.Append(0, n+1, smr.SyncEntries, false, []smr.Record{{Body: body(n)}})
	}
	stored := 0
	for _, f := range d.store.(*pageCache).files {
		for _, p := range f.pages {
			stored += len(p.bytes) + len(p.compressed)
		}
	}
	if stored > compressAbove+extra/2 {
		t.Errorf("a log of %d bytes takes %d", d.Stats().Bytes, stored)
	}
	d.Crash(0)
	n := uint64(0)
	_, err := d.Recover(nil, func(record []byte) error {
		if !bytes.Equal(record, body(n)) {
			t.Fatalf("record %d has changed", n)
		}
		n++
		return nil
	})
	if err != nil || n != records {
		t.Errorf("recovered %d of %d records: %v", n, records, err)
	}
}

// Recovery looks for a header at every eighth byte of the leftover data in a reused segment.
func TestSearchForHeadersDoesNotAllocate(t *testing.T) {
	s := &span{segment: 1, data: appendFrame(nil, 0, 0, at(1, 0), kindRecord, 0, 0, nil, make([]byte, 64))}
	allocations := testing.AllocsPerRun(10, func() {
		if !s.header(0) || s.header(8) {
			t.Error("the only header is at offset 0")
		}
	})
	if allocations > 0 {
		t.Errorf("%v allocations", allocations)
	}
}
