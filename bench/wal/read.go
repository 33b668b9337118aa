package wal

import (
	"cmp"
	"fmt"

	"github.com/consbench/consbench/bench/smr"
)

// reader iterates over the segments of a log. If grows is set, the log may be appended to
// concurrently.
type reader struct {
	store    store
	grows    bool
	shared   bool // replay starts at the checkpoint before the latest one
	id       uint32
	segments []uint64 // ascending
	heads    []head   // of the segments
	detached []uint64 // obsolete segments, which a gap separates from the others

	stream  stream // reads segments[i:] ahead; nil after leave
	i       int    // the position of the current segment in segments
	span           // the part of that segment that is in memory
	buf     []byte // the stream's buffer that contains span; nil if span is in scratch
	last    bool   // span reaches the end of the segment's data
	off     int64  // the offset of the next frame
	scratch []byte // for a frame that is in several pieces

	waited smr.Time // the total time spent waiting for stream

	known place    // records say that the log was synced up to here
	ended []extent // segments that next has gone through, as far as they are used
}

// stop is a position where no frame can be read.
type stop struct {
	segment uint64
	off     int64
	reason  string // "" = nothing was written there
}

// enter goes to the beginning of segment i, from where on segments are read ahead.
func (r *reader) enter(i int) error {
	r.leave()
	r.stream = r.store.stream(segmentFile, r.segments[i:])
	s, err := r.begin(i)
	if s != nil {
		err = &RotError{r.store.name(fileID{segmentFile, s.segment}), 0, s.reason}
	}
	return err
}

// leave ends the reading.
func (r *reader) leave() {
	if r.stream != nil {
		r.stream.stop()
	}
	r.stream = nil
	r.buf = nil
	r.last = true
	r.data = nil
}

// begin goes to the beginning of segment i, which is the next one in the stream.
func (r *reader) begin(i int) (*stop, error) {
	for !r.last { // what follows the end of a segment is nothing
		r.off = r.end()
		if err := r.more(); err != nil {
			return nil, err
		}
	}
	segment := r.segments[i]
	if err := checkLength(r.store, segment); err != nil {
		return nil, err
	}
	r.i = i
	r.span = span{id: r.id, segment: segment}
	r.off = 0
	r.last = false
	if err := r.want(segmentHeader); err != nil {
		return nil, err
	}
	id, key, reason := readSegmentHeader(r.data, segment)
	if reason == "" && id != r.id {
		reason = ofAnotherLog(id, r.id)
	}
	if reason != "" {
		return &stop{segment, 0, reason}, nil
	}
	r.off = segmentHeader
	r.key = key
	return nil, nil
}

func ofAnotherLog(id, this uint32) string {
	return fmt.Sprintf("the segment belongs to log %08x, but this is log %08x", id, this)
}

// want reads on until the n bytes at off are in memory, if the segment has them.
func (r *reader) want(n int64) (err error) {
	for err == nil && !r.last && r.end() < r.off+n {
		err = r.more()
	}
	return err
}

// more adds the next piece of the segment behind what is left from off on.
func (r *reader) more() error {
	began := r.store.now()
	p, err := r.stream.next()
	r.waited += r.store.now() - began
	if err != nil {
		return fmt.Errorf("wal: %w", err)
	}
	left := r.bytes(r.off, r.end()-r.off)
	from := r.end() - int64(len(left))
	buf := r.buf
	r.last = p.last
	switch {
	case len(left) <= p.front:
		copy(p.buf[p.front-len(left):], left)
		r.data = p.buf[p.front-len(left):]
		r.buf = p.buf
	case r.buf == nil && len(r.scratch) > 0 && &left[0] == &r.scratch[0]:
		r.scratch = append(r.scratch, p.buf[p.front:]...)
		r.data = r.scratch
		buf = p.buf
	default:
		r.scratch = append(append(r.scratch[:0], left...), p.buf[p.front:]...)
		r.data = r.scratch
		r.buf = nil
		r.stream.free(p.buf)
	}
	r.from = from
	r.stream.free(buf)
	return nil
}

// next reads the next record. Through the end of a segment it goes on to the
// following one; where there is nothing more it returns a stop.
func (r *reader) next() (f frame, s *stop, err error) {
	for {
		segment := r.segments[r.i]
		if err := r.want(frameHeader); err != nil {
			return f, nil, err
		}
		if r.blank(r.off, frameHeader) {
			return f, &stop{segment, r.off, ""}, nil
		}
		if r.header(r.off) {
			if err := r.want(min(r.peek(r.off).size, int64(frameSize(maxPayload)))); err != nil {
				return f, nil, err
			}
		}
		f, reason := r.frame(r.off)
		if reason != "" {
			return f, &stop{segment, r.off, reason}, nil
		}
		r.off += f.size
		r.known = max(r.known, f.durable)
		switch f.kind {
		case kindRecord:
			return f, nil, nil
		case kindEnd:
			r.ended = append(r.ended, extent{segment: segment, written: r.off, synced: r.off, entry: true})
			if r.i+1 == len(r.segments) {
				if _, err := readHead(r.store, segment+1); err == nil { // younger than the list: the log is in use
					return f, &stop{segment, r.off, ""}, nil
				}
			}
			if r.i+1 == len(r.segments) || r.segments[r.i+1] != segment+1 {
				return f, nil, &RotError{r.store.name(fileID{segmentFile, segment + 1}), 0, "the segment is missing"}
			}
			if s, err := r.begin(r.i + 1); s != nil || err != nil {
				if s != nil { // it was durable before its predecessor ended
					err = &RotError{r.store.name(fileID{segmentFile, s.segment}), 0, s.reason}
				}
				return f, nil, err
			}
		}
	}
}

// verdict decides whether a stop is a torn tail or corruption. Synced data must be intact,
// but any sector of unsynced data may be missing after a power failure. A stop is
// corruption in three cases:
//
//   - The file ends inside the frame, and no crash explains that (see checkEnd).
//   - A later frame says that the log was durable beyond the stop. The first frame after
//     each sync says so, as does the seal of a closed log.
//   - Exactly one bit is wrong, in a sector that holds other data too. Leftover data from
//     an earlier use of the file differs in more bits (see mask).
//
// Larger damage to the data of the last sync before a crash looks like a torn write and is
// discarded. torn is the number of bytes after the stop that belong to records with intact
// headers.
func (r *reader) verdict(s stop) (torn uint64, err error) {
	name := func(n uint64) string { return r.store.name(fileID{segmentFile, n}) }
	for i := r.i; i < len(r.segments); i++ {
		from := s.off
		if i > r.i {
			from = segmentHeader
		}
		f := fileID{segmentFile, r.segments[i]}
		data, err := r.store.load(f, from)
		if err != nil {
			return 0, fmt.Errorf("wal: %w", err)
		}
		rest := span{id: r.id, key: r.heads[i].key, segment: f.n, from: from, data: data}
		if r.grows && i == r.i {
			if _, reason := rest.frame(s.off); reason == "" {
				return 0, nil // it was written after its place was read
			}
		}
		startsInvalid := i == r.i && s.reason != "" // rest starts with the frame that could not be read.
		if startsInvalid {
			if err := checkEnd(r.store, &rest, s.off); err != nil {
				return 0, err
			}
		}
		if startsInvalid && s.off > 0 && rest.oneBit(s.off) {
			return 0, &RotError{name(s.segment), s.off, s.reason + " (a single bit is flipped)"}
		}
		last := from
		for off := from; off < rest.end(); off += 8 {
			if !rest.header(off) {
				continue
			}
			g, reason := rest.frame(off)
			last = max(last, min(off+g.size, rest.end()))
			if reason == "" && g.durable > at(s.segment, s.off) {
				why := cmp.Or(s.reason, "the data is missing")
				return 0, &RotError{name(s.segment), s.off,
					fmt.Sprintf("%s, although the record at offset %d of %s shows that it was synced", why, off, fileName(f))}
			}
		}
		torn += uint64(last - from)
	}
	return torn, nil
}

// end is where a log ends.
type end struct {
	base int    // segments[base] is where replay begins
	cut  place  // behind the last record
	torn uint64 // bytes behind cut
	read uint64 // bytes of records, framing included
}

// walk finds the latest complete checkpoint and calls f for every record from there on. It
// returns a *RotError if synced data is missing or damaged.
func (r *reader) walk(f func(frame) error) (e end, err error) {
	defer r.leave()
	e.base = -1
	half := uint64(0) // the segment of a baseline that is not whole
	skip := r.shared
	found := func(i int) {
		if !skip {
			e.base = i
		}
		skip = false
	}
	for i := len(r.segments) - 1; i >= 0 && e.base < 0; i-- {
		switch {
		case r.heads[i].flags&flagBaseline != 0: // else, if it matters, the walk from an earlier one will find out
			if r.durable(i) {
				found(i)
				break
			}
			if err := r.enter(i); err != nil {
				return e, err
			}
			s, err := r.whole()
			if err != nil {
				return e, err
			}
			if s == nil {
				found(i)
				break
			}
			torn, err := r.verdict(*s)
			if err != nil {
				return e, err
			}
			half = r.segments[i]
			e.torn = torn + uint64(s.off-segmentHeader)
			switch {
			case i == 0 && half == 1:
				e.base = 0 // the log began with it
			case i == 0: // nothing would have been removed before this was durable
				return e, &RotError{r.store.name(fileID{segmentFile, s.segment}), s.off, "the checkpoint is incomplete, and there is no earlier one"}
			}
		case i == 0 && r.segments[0] == 1:
			e.base = 0
		}
	}
	if e.base < 0 {
		first := fileID{segmentFile, r.segments[0]}
		return e, &RotError{r.store.name(first), 0, "the log does not start with a complete checkpoint"}
	}
	if r.stream != nil && r.i == e.base && r.from == 0 { // it is in memory, all that was read of it
		r.off = segmentHeader
	} else if err := r.enter(e.base); err != nil {
		return e, err
	}
	r.ended = r.ended[:0]
	for {
		fr, s, err := r.next()
		if err != nil {
			return e, err
		}
		if s == nil && half != 0 && r.segments[r.i] == half {
			e.cut = at(half, segmentHeader)
			return e, nil
		}
		if s != nil {
			e.cut = at(s.segment, s.off)
			e.torn, err = r.verdict(*s)
			return e, err
		}
		e.read += uint64(fr.size)
		r.mask(fr)
		err = f(fr)
		r.mask(fr)
		if err != nil {
			return e, err
		}
	}
}

// durable reports whether the starts of the later segments prove that the checkpoint in
// segment i was completely synced. If they do not, the caller must read the checkpoint.
func (r *reader) durable(i int) bool {
	known := place(0)
	for _, h := range r.heads[i+1:] {
		known = max(known, h.durable)
	}
	for j := i + 1; j < len(r.heads); j++ {
		if h := r.heads[j]; h.frame && h.flags&flagRest == 0 { // it has ended before this segment
			return known >= at(r.segments[j], segmentHeader)
		}
	}
	return false
}

// whole reads to the end of the Ready that starts at the current position.
func (r *reader) whole() (*stop, error) {
	for {
		f, s, err := r.next()
		if err != nil || s != nil || f.flags&flagLast != 0 {
			return s, err
		}
	}
}
