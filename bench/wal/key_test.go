package wal

import "testing"

// TestTornPaddingIsNoFlippedBit cuts the last byte off frames whose padding is masked.
func TestTornPaddingIsNoFlippedBit(t *testing.T) {
	for segment := uint64(1); segment <= 500; segment++ {
		key := new(Disk).keyOf(segment)
		data := appendFrame(nil, 1, key, at(segment, segmentHeader), kindRecord, flagLast, 0, []byte("short"), nil)
		data[len(data)-1] = 0
		s := span{id: 1, key: key, segment: segment, from: segmentHeader, data: data}
		if !s.header(segmentHeader) || s.oneBit(segmentHeader) {
			t.Fatalf("with the key %x, a torn frame looks corrupt", key)
		}
	}
}
