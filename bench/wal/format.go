package wal

import (
	"encoding/binary"
	"fmt"
	"math/bits"

	"github.com/consbench/consbench/bench/support/crc32c"
)

// Constants of the file format, which the package documentation describes.
const (
	segmentHeader = 32
	frameHeader   = 24
	maxPayload    = 1 << 30

	segmentMagic  = "CBWSEG1\n"
	snapshotMagic = "CBWSNP1\n"
	streamedMagic = "CBWSNP2\n"
)

// Kinds of frames.
const (
	kindRecord byte = 1 + iota
	kindEnd         // the log continues in the next segment
	kindSeal        // the log was closed, and everything before this frame is durable
)

// Flags of records.
const (
	flagBaseline = 1 // the first record of a checkpoint; it starts a segment
	flagLast     = 2 // the last record of its Ready
	flagRest     = 4 // a record of a checkpoint other than the first
)

// place is the position of a byte in the log: segment << 32 | offset. Places are ordered in
// the same way as the writes.
type place uint64

func at(segment uint64, off int64) place { return place(segment<<32 | uint64(off)) }

func (p place) segment() uint64 { return uint64(p) >> 32 }
func (p place) offset() int64   { return int64(uint32(p)) }

// frameSize is how many bytes a frame with n bytes of payload takes.
func frameSize(n int) int { return (frameHeader + n + 8) &^ 7 }

// tie returns the initial value of a frame's header checksum.
func tie(id uint32, p place) uint32 {
	return id ^ uint32(p.offset()>>3) ^ bits.ReverseBytes32(uint32(p.segment()))
}

// mask XORs key into the first word of b, which is at file offset off, and into the first
// word of each following sector. It is its own inverse.
//
// If a power failure prevents a sector from being written, the sector keeps the data of an
// earlier segment, which could differ from the new data in a single bit. The mask makes
// them differ in many bits, so that recovery does not mistake the torn write for
// corruption.
func mask(b []byte, off int64, key uint64) {
	for i := 0; i < len(b); i += sector - (int(off)+i)%sector {
		binary.LittleEndian.PutUint64(b[i:], binary.LittleEndian.Uint64(b[i:])^key)
	}
}

var padding = [8]byte{0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff}

// appendFrame appends a frame that will be stored at p.
func appendFrame(dst []byte, id uint32, key uint64, p place, kind, flags byte, durable place, head, body []byte) []byte {
	start := len(dst)
	n := len(head) + len(body)
	le := binary.LittleEndian
	dst = le.AppendUint32(dst, uint32(n))
	dst = append(dst, kind, flags, 0, 0)
	dst = le.AppendUint64(dst, uint64(durable))
	dst = le.AppendUint64(dst, 0)
	dst = append(dst, head...)
	dst = append(dst, body...)
	dst = append(dst, padding[:frameSize(n)-frameHeader-n]...)
	h := dst[start : start+frameHeader]
	rest := dst[start+frameHeader:]
	mask(rest, p.offset()+frameHeader, key)
	le.PutUint32(h[16:], crc32c.Checksum(rest))
	le.PutUint32(h[20:], crc32c.Update(tie(id, p), h[:20]))
	mask(h, p.offset(), key)
	return dst
}

// frame is a frame as it was read.
type frame struct {
	off         int64
	kind, flags byte
	durable     place
	payload     []byte // masked
	size        int64  // of the whole frame
}

func appendSegmentHeader(dst []byte, id uint32, key, segment uint64) []byte {
	start := len(dst)
	le := binary.LittleEndian
	dst = append(dst, segmentMagic...)
	dst = le.AppendUint64(dst, segment)
	dst = le.AppendUint32(dst, id)
	dst = le.AppendUint64(dst, key)
	return le.AppendUint32(dst, crc32c.Checksum(dst[start:]))
}

// readSegmentHeader returns the id and key in a segment's header, or the reason why the
// header is invalid.
func readSegmentHeader(data []byte, segment uint64) (id uint32, key uint64, reason string) {
	le := binary.LittleEndian
	switch {
	case len(data) < segmentHeader || string(data[:8]) != segmentMagic:
		return 0, 0, "invalid segment header"
	case crc32c.Checksum(data[:28]) != le.Uint32(data[28:]):
		return 0, 0, "checksum mismatch in the segment header"
	case le.Uint64(data[8:]) != segment:
		return 0, 0, fmt.Sprintf("the header says segment %d, but the file name says segment %d", le.Uint64(data[8:]), segment)
	}
	return le.Uint32(data[16:]), le.Uint64(data[20:]), ""
}
