// Package crc32c computes the CRC-32C checksums of log records and network frames. The
// results equal those of hash/crc32 with the Castagnoli table. On CPUs with vector
// carry-less multiplication, it is about twice as fast, and [Copy] computes the checksum at
// almost no extra cost.
package crc32c

import "hash/crc32"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Checksum is the CRC-32C of data.
func Checksum(data []byte) uint32 { return Update(0, data) }

// Update returns the checksum of the data that crc covers, followed by data.
func Update(crc uint32, data []byte) uint32 {
	reads(data)
	if vectors {
		return fold(crc, nil, data)
	}
	return crc32.Update(crc, castagnoli, data)
}

// Copy copies all of src to dst, which is at least as long and does not overlap it, and returns
// the CRC-32C of what it copied.
func Copy(dst, src []byte) (crc uint32) {
	dst = dst[:len(src)]
	reads(src)
	writes(dst)
	if vectors && len(src) > 0 {
		return fold(0, &dst[0], src)
	}
	for { // Work in chunks that are still in the L1 cache when they are checksummed.
		n := copy(dst[:min(len(dst), 4<<10)], src)
		crc = crc32.Update(crc, castagnoli, dst[:n])
		if dst, src = dst[n:], src[n:]; len(src) == 0 {
			return crc
		}
	}
}
