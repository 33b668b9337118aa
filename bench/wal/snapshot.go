package wal

import (
	"cmp"
	"encoding/binary"
	"fmt"

	"github.com/consbench/consbench/bench/support/crc32c"
)

// snapshotHeader is the size of a snapshot file's header.
const snapshotHeader = 44

// snapshotHead is the header of a snapshot file.
type snapshotHead struct {
	streamed    bool // the file has version 2, in which the image includes the metadata
	index       uint64
	meta, image uint64 // lengths in bytes
	id, sum     uint32
}

func (h snapshotHead) append(dst []byte) []byte {
	start := len(dst)
	le := binary.LittleEndian
	if h.streamed {
		dst = append(dst, streamedMagic...)
	} else {
		dst = append(dst, snapshotMagic...)
	}
	dst = le.AppendUint64(dst, h.index)
	dst = le.AppendUint64(dst, h.meta)
	dst = le.AppendUint64(dst, h.image)
	dst = le.AppendUint32(dst, h.id)
	dst = le.AppendUint32(dst, h.sum)
	return le.AppendUint32(dst, crc32c.Checksum(dst[start:]))
}

// readSnapshotHead decodes the header of the snapshot at index, or returns where and why it is
// invalid.
func readSnapshotHead(data []byte, index uint64) (h snapshotHead, off int64, reason string) {
	le := binary.LittleEndian
	magic := string(data[:min(len(data), len(snapshotMagic))])
	knownFormat := magic == snapshotMagic || magic == streamedMagic
	switch {
	case len(data) < snapshotHeader || !knownFormat:
		return h, 0, "invalid snapshot header"
	case crc32c.Checksum(data[:40]) != le.Uint32(data[40:]):
		return h, 0, "checksum mismatch in the snapshot header"
	case le.Uint64(data[8:]) != index:
		return h, 8, fmt.Sprintf("the header says index %d, but the file name says index %d", le.Uint64(data[8:]), index)
	}
	return snapshotHead{
		streamed: magic == streamedMagic,
		index:    index,
		meta:     le.Uint64(data[16:]),
		image:    le.Uint64(data[24:]),
		id:       le.Uint32(data[32:]),
		sum:      le.Uint32(data[36:]),
	}, 0, ""
}

// check returns where and why a file is damaged, given the length and the checksum of what
// follows its header.
func (h snapshotHead) check(length uint64, sum uint32) (off int64, reason string) {
	switch {
	case h.meta > length || h.image != length-h.meta:
		return 16, fmt.Sprintf("the header lists %d bytes of metadata and %d bytes of state, but the file holds %d bytes", h.meta, h.image, length)
	case sum != h.sum:
		return snapshotHeader, "checksum mismatch in the snapshot"
	}
	return 0, ""
}

// readSnapshot reads a whole snapshot file of version 1.
func readSnapshot(data []byte, index uint64) (id uint32, meta, image []byte, off int64, reason string) {
	h, off, reason := readSnapshotHead(data, index)
	if reason != "" {
		return 0, nil, nil, off, reason
	}
	body := data[snapshotHeader:]
	if off, reason := h.check(uint64(len(body)), crc32c.Checksum(body)); reason != "" {
		return 0, nil, nil, off, reason
	}
	return h.id, body[:h.meta:h.meta], body[h.meta:], 0, ""
}

// storedSnapshot is a snapshot file whose header is valid.
type storedSnapshot struct {
	snapshotHead
	store store
	file  fileID
}

// openSnapshot reads the header of the snapshot at index.
func openSnapshot(st store, index uint64) (storedSnapshot, error) {
	s := storedSnapshot{store: st, file: fileID{snapshotFile, index}}
	data, err := st.head(s.file, make([]byte, snapshotHeader))
	if err != nil {
		return s, fmt.Errorf("wal: %w", err)
	}
	h, off, reason := readSnapshotHead(data, index)
	s.snapshotHead = h
	return s, s.rot(off, reason)
}

// rot returns a *RotError unless reason is empty.
func (s storedSnapshot) rot(off int64, reason string) error {
	if reason == "" {
		return nil
	}
	return &RotError{s.store.name(s.file), off, reason}
}

// load reads and verifies a snapshot of version 1.
func (s storedSnapshot) load() (meta, image []byte, err error) {
	data, err := s.store.load(s.file, 0)
	if err != nil {
		return nil, nil, fmt.Errorf("wal: %w", err)
	}
	_, meta, image, off, reason := readSnapshot(data, s.index)
	return meta, image, s.rot(off, reason)
}

// read passes what follows the header to f, in parts, and verifies it. Damage takes precedence
// over an error from f, because it is the likely cause of that error.
func (s storedSnapshot) read(f func(part []byte) error) error {
	pieces := s.store.stream(snapshotFile, []uint64{s.index})
	defer pieces.stop()
	var length uint64
	var sum uint32
	var refused error
	skip := snapshotHeader
	for last := false; !last; {
		p, err := pieces.next()
		if err != nil {
			return fmt.Errorf("wal: %w", err)
		}
		data := p.buf[p.front:]
		n := min(skip, len(data))
		data = data[n:]
		skip -= n
		last = p.last
		if refused == nil {
			refused = f(data)
		}
		length += uint64(len(data))
		sum = crc32c.Update(sum, data)
		pieces.free(p.buf)
	}
	return cmp.Or(s.rot(s.check(length, sum)), refused)
}
