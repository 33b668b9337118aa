package wal

import (
	"fmt"
	"strings"
)

// allocation states that every segment from the given one on was synced with a length of at
// least size bytes before it was used. The zero value states nothing.
type allocation struct {
	from uint64
	size int64
}

// allocationLine is the last line of a marker file that records an allocation.
const allocationLine = "segments from %d on have at least %d bytes\n"

// line returns the line of the marker file that records a, or "" if a states nothing.
func (a allocation) line() string {
	if a.size == 0 {
		return ""
	}
	return fmt.Sprintf(allocationLine, a.from, a.size)
}

// parseMarker returns the owner's line and the allocation in a marker file.
func parseMarker(marker []byte) (owner string, a allocation) {
	_, rest, _ := strings.Cut(string(marker), "\n")
	for line := range strings.Lines(rest) {
		if _, err := fmt.Sscanf(line, allocationLine, &a.from, &a.size); err == nil && a.line() == line {
			return owner, a
		}
		owner += line
	}
	return owner, allocation{}
}

// covers reports whether a states the length of a segment.
func (a allocation) covers(segment uint64) bool { return a.size > 0 && segment >= a.from }

// checkLength returns a *RotError if a segment that has been used is shorter than it was
// allocated.
func checkLength(st store, segment uint64) error {
	a := st.allocation()
	f := fileID{segmentFile, segment}
	if !a.covers(segment) {
		return nil
	}
	length, err := st.length(f)
	if err != nil {
		return fmt.Errorf("wal: %w", err)
	}
	if length < a.size {
		return &RotError{st.name(f), length, fmt.Sprintf("the file was truncated: it has %d bytes, but was allocated and synced with %d", length, a.size)}
	}
	return nil
}

// checkEnd returns a *RotError if the file of s ends inside the frame at off, and no crash can
// have left it so. It needs no recorded allocation. Only the first record of a segment and the
// frames without a payload can grow the file beyond its allocation, and an interrupted write
// grows it by whole sectors.
func checkEnd(st store, s *span, off int64) error {
	f := fileID{segmentFile, s.segment}
	length, err := st.length(f)
	if err != nil {
		return fmt.Errorf("wal: %w", err)
	}
	if length < 0 || length == st.allocation().size {
		return nil
	}
	odd := length%sector != 0
	cut := odd && off+frameHeader > length && !s.blank(off, frameHeader)
	if s.header(off) {
		g := s.peek(off)
		synced := g.durable != 0 // under the policy Off, the file's length was never synced
		laterRecord := g.kind == kindRecord && off > segmentHeader
		unexplained := odd || laterRecord
		cut = synced && off+g.size > length && unexplained
	}
	if cut {
		return &RotError{st.name(f), off, fmt.Sprintf("the file was truncated: it ends inside a record after %d bytes, which a crash cannot cause", length)}
	}
	return nil
}
