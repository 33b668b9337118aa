package wal

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

type fileKind uint8

const (
	segmentFile fileKind = iota
	snapshotFile
	scratchFile // an unfinished snapshot
)

// fileID names a file of a log.
type fileID struct {
	kind fileKind
	n    uint64 // sequence of a segment, index of a snapshot
}

// store gives access to the files of one log as the kernel sees them, including unsynced
// data. Its calls block. Different files may be used concurrently.
type store interface {
	// create makes a file of size bytes. A segment may be a removed one under a new name,
	// with all that it held; any other file reads as zeros.
	create(f fileID, size int64) error
	write(f fileID, off int64, data []byte) error
	sync(f fileID) error
	syncDir() error
	rename(from, to fileID) error
	remove(f fileID) error
	// zero makes everything after from read as zeros, and allocates at least size bytes. A
	// crash during the call does not leave the file shorter than it was.
	zero(f fileID, from, size int64) error
	// length returns the length of a file, or -1 if the store does not allocate files.
	length(f fileID) (int64, error)
	// allocation returns what record last stored.
	allocation() allocation
	// record durably stores how the segments are allocated.
	record(a allocation) error
	// load returns what a file holds from an offset on, as far as it is not known
	// to be zeros. Nobody writes to the file while the result is looked at.
	load(f fileID, from int64) ([]byte, error)
	// stream reads files from end to end, one after another, like load.
	stream(kind fileKind, numbers []uint64) stream
	// head reads the beginning of a file, as much of it as fits into buf.
	head(f fileID, buf []byte) ([]byte, error)
	flip(f fileID, off int64, bit uint8) error
	// list returns the files of the log, sorted by kind and number.
	list() ([]fileID, error)
	name(f fileID) string
	// evict takes the files out of the page cache, as far as they are synced.
	evict()
	// now returns the time on the clock that measures recoveries.
	now() smr.Time
	wipe() error
	close() error
}

// stream returns the contents of files in chunks.
type stream interface {
	// next returns the next chunk. It blocks forever if it is called after the last one.
	next() (piece, error)
	free(buf []byte) // of a piece that is not used any more; nil is none
	stop()
}

// piece is a piece of a file: buf[front:]. What is before front may be written to.
type piece struct {
	buf   []byte
	front int
	last  bool // of its file
}

// memStore keeps files in memory. A [pageCache] adds what a power failure does to them.
type memStore struct {
	files map[fileID]*pagedFile
	piece int // bytes of a piece of a stream; 0 means filePage
}

func newMemStore() *memStore { return &memStore{files: map[fileID]*pagedFile{}} }

func (s *memStore) create(f fileID, _ int64) error {
	s.files[f] = new(pagedFile)
	return nil
}

func (s *memStore) write(f fileID, off int64, data []byte) error {
	b, ok := s.files[f]
	if !ok {
		return fs.ErrNotExist
	}
	b.write(off, data)
	return nil
}

func (s *memStore) rename(from, to fileID) error {
	b, ok := s.files[from]
	if !ok {
		return fs.ErrNotExist
	}
	delete(s.files, from)
	s.files[to] = b
	return nil
}

func (s *memStore) remove(f fileID) error {
	delete(s.files, f)
	return nil
}

func (s *memStore) zero(f fileID, from, _ int64) error {
	if b := s.files[f]; b != nil && b.size > from {
		b.resize(from)
	}
	return nil
}

func (s *memStore) read(f fileID, from, to int64) ([]byte, error) {
	b, ok := s.files[f]
	if !ok {
		return nil, fs.ErrNotExist
	}
	return b.read(from, to), nil
}

func (s *memStore) load(f fileID, from int64) ([]byte, error) { return s.read(f, from, math.MaxInt64) }

func (s *memStore) head(f fileID, buf []byte) ([]byte, error) {
	return s.read(f, 0, int64(len(buf)))
}

func (s *memStore) stream(kind fileKind, numbers []uint64) stream {
	return &memStream{s, kind, numbers, 0}
}

// memStream hands out the memory of a memStore.
type memStream struct {
	store   *memStore
	kind    fileKind
	numbers []uint64 // to be read
	off     int64    // in the first of them
}

func (m *memStream) next() (piece, error) {
	f := fileID{m.kind, m.numbers[0]}
	end := m.off + int64(cmp.Or(m.store.piece, filePage))
	data, err := m.store.read(f, m.off, end)
	if err == nil && end < m.store.files[f].size {
		m.off = end
		return piece{buf: data}, nil
	}
	m.numbers = m.numbers[1:]
	m.off = 0
	return piece{buf: data, last: true}, err
}

func (m *memStream) free([]byte) {}
func (m *memStream) stop()       {}

func (s *memStore) flip(f fileID, off int64, bit uint8) error {
	b := s.files[f]
	if b == nil || off >= b.size {
		return errors.New("wal: the offset is beyond the end of the file")
	}
	b.restOfPage(off)[0] ^= 1 << bit
	return nil
}

func (s *memStore) list() ([]fileID, error) {
	all := slices.SortedFunc(maps.Keys(s.files), byFile)
	return all, nil
}

func byFile(a, b fileID) int {
	switch {
	case a.kind != b.kind:
		return int(a.kind) - int(b.kind)
	case a.n < b.n:
		return -1
	case a.n > b.n:
		return 1
	}
	return 0
}

func (s *memStore) wipe() error {
	clear(s.files)
	return nil
}

func (s *memStore) length(fileID) (int64, error) { return -1, nil }
func (s *memStore) allocation() allocation       { return allocation{} }
func (s *memStore) record(allocation) error      { return nil }

func (s *memStore) sync(fileID) error    { return nil }
func (s *memStore) syncDir() error       { return nil }
func (s *memStore) name(f fileID) string { return "simulated/" + fileName(f) }
func (s *memStore) evict()               {}
func (s *memStore) now() smr.Time        { return 0 }
func (s *memStore) close() error         { return nil }
