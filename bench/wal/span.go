package wal

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"

	"github.com/consbench/consbench/bench/support/crc32c"
)

// span is a range of bytes from a segment of the log with the given id.
type span struct {
	id      uint32
	key     uint64
	segment uint64
	from    int64 // where it begins in the file
	data    []byte

	// unmasked holds the result of plain. A local variable would be allocated for each call, because it is
	// passed to the checksum.
	unmasked [frameHeader]byte
}

// end is where the span ends in the file.
func (s *span) end() int64 { return s.from + int64(len(s.data)) }

// bytes returns those of the n bytes at off, which is in the span, that the span has.
func (s *span) bytes(off, n int64) []byte {
	off = min(off-s.from, int64(len(s.data)))
	return s.data[off:min(off+n, int64(len(s.data)))]
}

// blank reports whether the n bytes at off, as far as they are there, are zeros.
func (s *span) blank(off, n int64) bool {
	data := s.bytes(off, n)
	for len(data) >= len(zeros) {
		if !bytes.Equal(data[:len(zeros)], zeros[:]) {
			return false
		}
		data = data[len(zeros):]
	}
	return bytes.Equal(data, zeros[:len(data)])
}

var zeros [4096]byte

// plain returns the bytes at off that the header of a frame takes, without their mask. They are valid
// until the next call.
func (s *span) plain(off int64) *[frameHeader]byte {
	h := &s.unmasked
	clear(h[:])
	copy(h[:], s.bytes(off, frameHeader))
	mask(h[:], off, s.key)
	return h
}

// header reports whether there is the header of a frame at off.
func (s *span) header(off int64) bool {
	if off+frameHeader > s.end() {
		return false
	}
	h := s.plain(off)
	kind := h[4]
	reserved := h[6] | h[7]
	if kind < kindRecord || kind > kindSeal || reserved != 0 {
		return false
	}
	return crc32c.Update(tie(s.id, at(s.segment, off)), h[:20]) == binary.LittleEndian.Uint32(h[20:])
}

// peek reads the header at off, the size of the whole frame included.
func (s *span) peek(off int64) frame {
	h := s.plain(off)
	le := binary.LittleEndian
	return frame{off: off, kind: h[4], flags: h[5], durable: place(le.Uint64(h[8:])), size: int64(frameSize(int(le.Uint32(h[:]))))}
}

// frame reads the frame at off. If it is invalid, reason says why.
func (s *span) frame(off int64) (f frame, reason string) {
	if !s.header(off) {
		return f, "checksum mismatch in a record header"
	}
	h := s.plain(off)
	n := binary.LittleEndian.Uint32(h[:])
	f = s.peek(off)
	unknownFlags := f.flags > flagBaseline|flagLast|flagRest
	strayContent := f.kind != kindRecord && (n != 0 || f.flags != 0) // Only records have a payload and flags.
	if n > maxPayload || unknownFlags || strayContent {
		return f, "invalid record header"
	}
	if off+f.size > s.end() {
		return f, fmt.Sprintf("a record of %d bytes is truncated", n)
	}
	body := s.bytes(off+frameHeader, f.size-frameHeader)
	f.payload = body[:n:n]
	if crc32c.Checksum(body) != binary.LittleEndian.Uint32(h[16:]) {
		return f, "checksum mismatch in a record"
	}
	return f, ""
}

// mask toggles the mask on the payload of f.
func (s *span) mask(f frame) {
	off := f.off + frameHeader
	mask(s.bytes(off, f.size-frameHeader), off, s.key)
}

// sector is the unit of atomic writes, in bytes.
const sector = 512

// unwritten reports whether the sector of byte i, from off on, may never have been
// written: it is all zeros.
func (s *span) unwritten(off, i int64) bool {
	from := max(i&^(sector-1), off)
	return s.blank(from, i&^(sector-1)+sector-from)
}

// oneBit reports whether the bytes at off differ from a valid frame in exactly one bit, and
// an unwritten sector cannot explain the difference.
func (s *span) oneBit(off int64) bool {
	if s.header(off) {
		h := s.plain(off)
		f := s.peek(off)
		le := binary.LittleEndian
		if le.Uint32(h[:]) > maxPayload || off+f.size > s.end() {
			return false
		}
		i := flipped(s.bytes(off+frameHeader, f.size-frameHeader), le.Uint32(h[16:]))
		return i >= 0 && !s.unwritten(off, off+frameHeader+i)
	}
	h := s.bytes(off, frameHeader)
	if len(h) < frameHeader {
		return false
	}
	for bit := range int64(8 * frameHeader) {
		h[bit/8] ^= 1 << (bit % 8)
		_, reason := s.frame(off)
		h[bit/8] ^= 1 << (bit % 8)
		if reason == "" {
			return !s.unwritten(off, off+bit/8)
		}
	}
	return false
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// flipped returns the index of the damaged byte if data differs from checksum sum by a
// single flipped bit, and otherwise -1. A CRC is linear, so the effect of a flipped bit
// depends only on its distance from the end.
func flipped(data []byte, sum uint32) int64 {
	wrong := crc32c.Checksum(data) ^ sum
	var diff [8]uint32
	for i := range diff {
		diff[i] = castagnoli[1<<i]
	}
	for at := int64(len(data)) - 1; at >= 0; at-- {
		for i, d := range diff {
			if d == wrong {
				return at
			}
			diff[i] = d>>8 ^ castagnoli[byte(d)]
		}
	}
	return -1
}
