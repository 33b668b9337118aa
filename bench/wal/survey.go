package wal

import (
	"fmt"
	"slices"
)

// head summarizes the first bytes of a segment, which are enough to find where replay
// starts.
type head struct {
	id      uint32 // of the log
	key     uint64 // of the segment
	reason  string // what is wrong with the header of the segment; "" = nothing
	frame   bool   // the header of the first frame is whole; what follows is of it
	flags   byte
	durable place
}

func readHead(st store, n uint64) (h head, err error) {
	var buf [segmentHeader + frameHeader]byte
	data, err := st.head(fileID{segmentFile, n}, buf[:])
	if err != nil {
		return h, fmt.Errorf("wal: %w", err)
	}
	h.id, h.key, h.reason = readSegmentHeader(data, n)
	first := span{id: h.id, key: h.key, segment: n, data: data}
	if h.reason == "" && first.header(segmentHeader) {
		f := first.peek(segmentHeader)
		h.frame = true
		h.flags = f.flags
		h.durable = f.durable
	}
	return h, nil
}

// survey lists a log's files, reads the beginning of each segment and finds out the
// log's id.
func survey(st store) (r reader, snapshots, other []uint64, err error) {
	r = reader{store: st}
	files, err := st.list()
	if err != nil {
		return r, nil, nil, fmt.Errorf("wal: %w", err)
	}
	for _, f := range files {
		switch f.kind {
		case segmentFile:
			h, err := readHead(st, f.n)
			if err != nil {
				return r, nil, nil, err
			}
			r.segments = append(r.segments, f.n)
			r.heads = append(r.heads, h)
		case snapshotFile:
			snapshots = append(snapshots, f.n)
		default:
			other = append(other, f.n)
		}
	}
	// Segments before a gap are left over from an interrupted removal. Removals may reach the device
	// in any order, so more obsolete segments may lie between the gap and the checkpoint.
	for i := len(r.segments) - 1; i > 0; i-- {
		if r.segments[i-1]+1 != r.segments[i] {
			if !slices.ContainsFunc(r.heads[i:], func(h head) bool { return h.flags&flagBaseline != 0 }) {
				return r, nil, nil, &RotError{st.name(fileID{segmentFile, r.segments[i] - 1}), 0, "the segment is missing"}
			}
			r.detached = r.segments[:i]
			r.segments, r.heads = r.segments[i:], r.heads[i:]
			break
		}
	}
	i := len(r.heads) - 1
	for i >= 0 && r.heads[i].reason != "" {
		i--
	}
	if i >= 0 {
		r.id = r.heads[i].id
		return r, snapshots, other, nil
	}
	switch n := len(r.segments); {
	case n == 1:
		f := fileID{segmentFile, r.segments[0]}
		if err := checkLength(st, f.n); err != nil {
			return r, nil, nil, err
		}
		data, err := st.load(f, 0)
		if err != nil {
			return r, nil, nil, fmt.Errorf("wal: %w", err)
		}
		newLog := f.n == 1 && !st.allocation().covers(1) && len(snapshots) == 0
		content := span{data: data}
		if !newLog || !content.blank(0, content.end()) {
			return r, nil, nil, &RotError{st.name(f), 0, r.heads[0].reason}
		}
		r.segments, r.heads = nil, nil // The process that created it crashed before writing to it.
	case n > 1:
		return r, nil, nil, &RotError{st.name(fileID{segmentFile, r.segments[0]}), 0, "no segment has a valid header"}
	case len(snapshots) > 0:
		return r, nil, nil, &RotError{st.name(fileID{segmentFile, 1}), 0, "the log has a snapshot but no segment"}
	}
	return r, nil, other, nil
}
