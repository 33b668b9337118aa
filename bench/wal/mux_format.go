package wal

import (
	"encoding/binary"
	"fmt"
)

// tagged is a record of a shared log on disk. The package documentation describes the format.
type tagged struct {
	group       int
	kind, flags byte
	data        []byte
}

// Kinds of tagged records.
const (
	tagRecord byte = iota
	tagCheckpoint
	tagSnapshot
	tagEpoch
)

const (
	tagFirst = 1 // the flag of the first record of a checkpoint or snapshot
	tagLast  = 2 // the flag of the last one
	tagSize  = 4
)

// tagFlags returns the flags of record i of n.
func tagFlags(i, n int) (flags byte) {
	if i == 0 {
		flags = tagFirst
	}
	if i == n-1 {
		flags |= tagLast
	}
	return flags
}

func (r tagged) append(dst []byte) []byte {
	return append(append(dst, byte(r.group), byte(r.group>>8), r.kind, r.flags), r.data...)
}

func parseTagged(b []byte, groups int) (r tagged, err error) {
	if len(b) >= tagSize {
		r = tagged{int(binary.LittleEndian.Uint16(b)), b[2], b[3], b[tagSize:]}
	}
	badTag := r.group >= groups || r.kind > tagEpoch || r.flags > tagFirst|tagLast
	badIndex := r.endsSnapshot() && (len(r.data) != 8 || r.index() == 0)
	if len(b) < tagSize || badTag || badIndex {
		err = fmt.Errorf("wal: the record that starts with %.12x is invalid in a log of %d groups", b, groups)
	}
	return r, err
}

// endsSnapshot reports whether r is the last record of a snapshot.
func (r tagged) endsSnapshot() bool { return r.kind == tagSnapshot && r.flags&tagLast != 0 }

// index returns the index in the last record of a snapshot.
func (r tagged) index() uint64 { return binary.LittleEndian.Uint64(r.data) }

func (r tagged) String() string {
	switch {
	case r.kind == tagEpoch:
		return "start of an epoch"
	case r.endsSnapshot():
		return fmt.Sprintf("group %d  end of the snapshot up to entry %d", r.group+1, r.index())
	}
	kinds := [...]string{"", "  checkpoint", "  part of a snapshot"}
	flags := [...]string{"", " (first)", " (last)", " (whole)"}
	return fmt.Sprintf("group %d%s%s", r.group+1, kinds[r.kind], flags[r.flags])
}
