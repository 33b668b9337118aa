package crc32c

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"testing"
)

// TestAgainstTheStandardLibrary compares all lengths around several strides, at all alignments,
// and some long ones, each continued from another checksum.
func TestAgainstTheStandardLibrary(t *testing.T) {
	rng := rand.NewChaCha8([32]byte{})
	data := make([]byte, 1<<20)
	rng.Read(data)
	copied := make([]byte, len(data)+2)
	compare := func(from, n int) {
		t.Helper()
		crc, piece := uint32(rng.Uint64()), data[from:from+n]
		if got, want := Update(crc, piece), crc32.Update(crc, castagnoli, piece); got != want {
			t.Fatalf("%d bytes from %d, after %#x: %#x, want %#x", n, from, crc, got, want)
		}
		clear(copied[:n+2])
		got, want := Copy(copied[1:], piece), crc32.Checksum(piece, castagnoli)
		if got != want || !bytes.Equal(copied[1:n+1], piece) || copied[0] != 0 || copied[n+1] != 0 {
			t.Fatalf("%d bytes from %d: copied wrongly, or %#x, want %#x", n, from, got, want)
		}
	}
	for n := range 6 * 256 {
		for from := range 17 {
			compare(from, n)
		}
	}
	for range 200 {
		from := int(rng.Uint64() % uint64(len(data)))
		compare(from, int(rng.Uint64()%uint64(len(data)-from)))
	}
	if got := Checksum([]byte("123456789")); got != 0xe3069283 { // RFC 3720, B.4 has it for iSCSI
		t.Errorf("123456789: %#x", got)
	}
}

func BenchmarkChecksum(b *testing.B) {
	for _, n := range []int{24, 280, 4 << 10, 64 << 10} {
		data, to := make([]byte, n), make([]byte, n)
		for _, way := range []struct {
			name string
			do   func()
		}{
			{"Checksum", func() { Checksum(data) }},
			{"Copy", func() { Copy(to, data) }},
			{"standard", func() { crc32.Checksum(data, castagnoli) }},
			{"standard and copy", func() { copy(to, data); crc32.Checksum(to, castagnoli) }},
		} {
			b.Run(fmt.Sprintf("bytes=%d/%s", n, way.name), func(b *testing.B) {
				b.SetBytes(int64(n))
				for b.Loop() {
					way.do()
				}
			})
		}
	}
}
