package wal

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// Check returns an error if dir is not a log directory. It does not read any records.
func Check(dir string) error {
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%s: no such directory", dir)
	case err != nil:
		return err
	case !info.IsDir():
		return fmt.Errorf("%s is a file; give the log directory, which contains a file named %s", dir, markerName)
	}
	return checkOurs(dir, false)
}

// Dump writes a readable listing of the log in dir to w, without modifying the log.
// describe, if not nil, formats each record. If the log is corrupt, Dump lists what it can
// read and returns a [*RotError]. The log may be in use, in which case the listing is not a
// consistent snapshot.
func Dump(w io.Writer, dir string, describe func(record []byte) string) error {
	if err := Check(dir); err != nil {
		return err
	}
	s := &dirStore{dir: dir, open: map[fileID]*os.File{}, reading: true}
	defer s.close()
	marker, err := readMarker(dir)
	if err != nil {
		return fmt.Errorf("wal: %w", err)
	}
	out := &dumper{w: w, describe: describe, store: s, groups: groupsOf(marker)}
	var owner string
	owner, s.allocated = parseMarker(marker)
	out.printf("%s: %s", dir, owner)
	if out.groups > 1 {
		out.printf("shared by %d groups, which are numbered from 1 within this log\n", out.groups)
	}
	err = out.dump()
	if errors.Is(err, fs.ErrNotExist) {
		err = fmt.Errorf("a running benchmark removed files from this log while it was being read; try again or wait for the run to end: %w", err)
	}
	return errors.Join(err, out.err)
}

type dumper struct {
	w        io.Writer
	store    store
	groups   int
	describe func([]byte) string
	err      error // of w
}

func (d *dumper) printf(format string, args ...any) {
	if d.err == nil {
		_, d.err = fmt.Fprintf(d.w, format, args...)
	}
}

func (d *dumper) dump() error {
	r, snapshots, scratch, err := d.survey()
	if err != nil {
		return err
	}
	var rot []error
	for _, index := range snapshots {
		s, err := openSnapshot(d.store, index)
		if err == nil {
			err = s.read(func([]byte) error { return nil })
		}
		if err != nil {
			d.printf("%s  ROT\n", fileName(fileID{snapshotFile, index}))
			rot = append(rot, err)
			continue
		}
		if s.streamed {
			d.printf("%s  streamed snapshot up to entry %d, %d B, crc ok\n", fileName(s.file), index, s.image)
			continue
		}
		d.printf("%s  snapshot up to entry %d, %d B of metadata, %d B of state, crc ok\n", fileName(fileID{snapshotFile, index}), index, s.meta, s.image)
	}
	for _, n := range scratch {
		d.printf("%s  incomplete snapshot that was still being written\n", fileName(fileID{scratchFile, n}))
	}
	for i, n := range r.segments {
		if err := d.segment(&r, i, n); err != nil {
			return err
		}
	}
	if len(r.segments) == 0 {
		d.printf("no segments: the log is empty\n")
		return errors.Join(rot...)
	}
	e, err := d.walk(&r)
	if err != nil {
		return errors.Join(append(rot, err)...)
	}
	d.printf("replay starts at %s and reads %d B of records, ending at offset %d of %s\n", fileName(fileID{segmentFile, r.segments[e.base]}),
		e.read, e.cut.offset(), fileName(fileID{segmentFile, e.cut.segment()}))
	if e.torn > 0 {
		d.printf("TORN TAIL  %d B after offset %d of %s are incomplete and were never synced; recovery discards them\n", e.torn, e.cut.offset(), fileName(fileID{segmentFile, e.cut.segment()}))
	}
	return errors.Join(rot...)
}

// walk calls r.walk and retries after apparent corruption, because a log that is in use may
// end in a half-written frame.
func (d *dumper) walk(r *reader) (e end, err error) {
	err = twice(func(again bool) error {
		if again {
			*r, _, _, err = d.survey()
			if err != nil {
				return err
			}
		}
		e, err = r.walk(func(f frame) (err error) {
			if r.shared {
				_, err = parseTagged(f.payload, d.groups)
			}
			return err
		})
		return err
	})
	return e, err
}

// survey retries like walk, because a directory listing may omit files that are created
// while it is read.
func (d *dumper) survey() (r reader, snapshots, scratch []uint64, err error) {
	err = twice(func(bool) error {
		r, snapshots, scratch, err = survey(d.store)
		r.grows = true
		r.shared = d.groups > 1
		return err
	})
	return r, snapshots, scratch, err
}

// twice retries until try succeeds or reports the same corruption twice in a row.
func twice(try func(again bool) error) (err error) {
	var last *RotError
	for i := range 8 {
		var rot *RotError
		err = try(i > 0)
		if !errors.As(err, &rot) {
			break
		}
		if last != nil && *rot == *last {
			break
		}
		last = rot
	}
	return err
}

// segment lists the frames of a segment as far as they can be read.
func (d *dumper) segment(r *reader, i int, n uint64) error {
	data, err := d.store.load(fileID{segmentFile, n}, 0)
	if err != nil {
		return fmt.Errorf("wal: %w", err)
	}
	s := span{id: r.id, key: r.heads[i].key, segment: n, data: data}
	size := int64(len(data))
	if info, err := os.Stat(d.store.name(fileID{segmentFile, n})); err == nil {
		size = info.Size()
	}
	d.printf("%s  segment %d, %d B, log %08x\n", fileName(fileID{segmentFile, n}), n, size, r.id)
	bad := func(off int64, reason string) { d.printf("%12d  BAD     %s\n", off, reason) }
	if h := r.heads[i]; h.reason != "" {
		bad(0, h.reason)
		return nil
	} else if h.id != r.id {
		bad(0, ofAnotherLog(h.id, r.id))
		return nil
	}
	for off := int64(segmentHeader); s.header(off) || s.oneBit(off); {
		f, reason := s.frame(off)
		if reason != "" {
			bad(off, reason)
			return nil
		}
		s.mask(f)
		d.printf("%12d  %-6s  %s\n", off, frameNames[f.kind], d.words(f))
		off += f.size
		if f.kind == kindEnd {
			break
		}
	}
	return nil
}

var frameNames = [...]string{kindRecord: "record", kindEnd: "end", kindSeal: "seal"}

func (d *dumper) words(f frame) string {
	switch f.kind {
	case kindEnd:
		return "the log continues in the next segment"
	case kindSeal:
		return "the log was closed here"
	}
	s := fmt.Sprintf("%6d B  crc ok", len(f.payload))
	if d.groups > 1 {
		r, err := parseTagged(f.payload, d.groups)
		if err != nil {
			return s + "  BAD     " + err.Error()
		}
		s += "  " + r.String()
		f.payload = r.data
		if r.kind > tagCheckpoint {
			return s
		}
	} else if f.flags&flagBaseline != 0 {
		s += "  baseline"
	}
	if d.describe != nil {
		s += "  " + d.describe(f.payload)
	}
	return s
}
