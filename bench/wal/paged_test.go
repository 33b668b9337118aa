package wal

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func fileOf(data []byte) *pagedFile {
	f := new(pagedFile)
	f.write(0, data)
	return f
}

// all returns the whole file. Changing the result changes a file of a single page.
func (f *pagedFile) all() []byte { return f.read(0, f.size) }

func TestPagedFileBehavesLikeASlice(t *testing.T) {
	source := rand.NewChaCha8([32]byte{1})
	rng := rand.New(source)
	nearPageEnd := func() int64 { return max(0, rng.Int64N(7)*filePage/2+rng.Int64N(3)-1) }
	var f pagedFile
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
			_, _ = source.Read(want[from:to]) // It never fails.
			f.write(from, want[from:to])
		}
		if !bytes.Equal(f.all(), want) {
			t.Fatalf("step %d: the file of %d bytes differs from the slice of %d", step, f.size, len(want))
		}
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
