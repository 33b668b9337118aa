package wal

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/monotonic"
	"github.com/consbench/consbench/bench/support/textfile"
)

// The name and the first line of the marker file that identifies a log directory.
const (
	markerName  = "consbench-wal"
	markerMagic = "consbench log directory, format 2\n"
	firstMagic  = "consbench log directory, format 1\n" // still readable; see format.go
	sharedMagic = "consbench log directory, format 3, %d groups\n"
)

// magic returns the first line of the marker of a log with the given number of groups.
func magic(groups int) string {
	if groups > 1 {
		return fmt.Sprintf(sharedMagic, groups)
	}
	return markerMagic
}

// groupsOf returns the number of groups that a marker states.
func groupsOf(marker []byte) (groups int) {
	_, _ = fmt.Sscanf(string(marker), sharedMagic, &groups) // The other formats have one group.
	return max(groups, 1)
}

func fileName(f fileID) string {
	switch f.kind {
	case segmentFile:
		return fmt.Sprintf("%016x.seg", f.n)
	case snapshotFile:
		return fmt.Sprintf("%016x.snap", f.n)
	}
	return fmt.Sprintf("%016x.tmp", f.n)
}

func parseFileName(name string) (f fileID, ok bool) {
	hex, ext, _ := strings.Cut(name, ".")
	n, err := strconv.ParseUint(hex, 16, 64)
	switch ext {
	case "seg":
		f.kind = segmentFile
	case "snap":
		f.kind = snapshotFile
	case "tmp":
		f.kind = scratchFile
	default:
		return f, false
	}
	f.n = n
	return f, err == nil && fileName(f) == name
}

// dirStore is a store backed by a directory. It reuses the files of removed segments,
// because freeing blocks can stall every sync on the device for several milliseconds, and
// overwriting blocks is faster than writing newly allocated ones.
type dirStore struct {
	dir     string
	lock    *os.File // the marker; nil if only reading
	reading bool

	groups    int        // in the marker's first line
	owner     string     // the marker's second line
	allocated allocation // the marker's third line

	mu   sync.Mutex
	open map[fileID]*os.File

	spares int // files of removed segments

	piece int // bytes of a piece of a stream; 0 = 1 MiB
}

// openDir opens and locks a log directory. It also accepts a directory that is empty or
// does not exist yet.
func openDir(dir, owner string, groups int) (*dirStore, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, fmt.Errorf("wal: %w", err)
	}
	if err := checkOurs(dir, true); err != nil {
		return nil, fmt.Errorf("wal: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(dir, markerName), os.O_RDWR|os.O_CREATE, 0o644)
	if err != nil {
		return nil, fmt.Errorf("wal: %w", err)
	}
	s := &dirStore{dir: dir, lock: lock, groups: groups, owner: owner, open: map[fileID]*os.File{}}
	if err := lockFile(lock); err != nil {
		lock.Close()
		return nil, fmt.Errorf("wal: %s is in use by another process: %w", dir, err)
	}
	marker, err := textfile.ReadAll(lock, maxMarker, "the marker of a log directory")
	if had := groupsOf(marker); len(marker) > 0 && had != groups {
		err = fmt.Errorf("the number of groups in the log %s is %d, not %d; use the --groups and the other settings that it was written with, or another --dir", dir, had, groups)
	}
	if err == nil {
		_, a := parseMarker(marker)
		err = s.writeMarker(a)
	}
	if err == nil {
		err = s.syncDir()
	}
	if err != nil {
		lock.Close()
		return nil, fmt.Errorf("wal: %w", err)
	}
	for err == nil { // Count the spare files that an earlier process left.
		_, err = os.Stat(s.spare(s.spares))
		if err == nil {
			s.spares++
		}
	}
	return s, nil
}

// writeMarker rewrites and syncs the marker file.
func (s *dirStore) writeMarker(a allocation) error {
	content := magic(s.groups) + s.owner + "\n" + a.line()
	if _, err := s.lock.WriteAt([]byte(content), 0); err != nil {
		return err
	}
	if err := s.lock.Truncate(int64(len(content))); err != nil {
		return err
	}
	s.allocated = a
	return s.lock.Sync()
}

func (s *dirStore) allocation() allocation { return s.allocated }

func (s *dirStore) record(a allocation) error {
	if a == s.allocated {
		return nil
	}
	return s.writeMarker(a)
}

func (s *dirStore) length(f fileID) (int64, error) {
	file, err := s.file(f)
	if err != nil {
		return 0, err
	}
	info, err := file.Stat()
	if err != nil {
		return 0, err
	}
	return info.Size(), nil
}

// spare returns the path of the i-th spare segment file.
func (s *dirStore) spare(i int) string { return filepath.Join(s.dir, fmt.Sprintf("%d.spare", i)) }

// checkOurs returns an error if dir is not a log directory. If empty is set, it also
// accepts an empty directory.
func checkOurs(dir string, empty bool) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	marker, err := readMarker(dir)
	knownFormat := bytes.HasPrefix(marker, []byte(magic(groupsOf(marker)))) || bytes.HasPrefix(marker, []byte(firstMagic))
	switch {
	case err == nil && knownFormat:
		return nil
	case err == nil && len(marker) == 0 && len(entries) == 1:
		return nil // A process crashed while creating the marker.
	case errors.Is(err, fs.ErrNotExist) && len(entries) == 0 && empty:
		return nil
	case err == nil:
		return fmt.Errorf("%s: the file %s has an unknown format; another version of consbench may have written it", dir, markerName)
	case len(entries) == 0:
		return fmt.Errorf("%s is not a consbench log directory: it is empty", dir)
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	return fmt.Errorf("%s is not a consbench log directory: it has no file named %s", dir, markerName)
}

func (s *dirStore) now() smr.Time { return smr.Time(monotonic.Now()) }

func (s *dirStore) evict() {
	all, _ := s.list()
	for _, f := range all {
		if file, err := s.file(f); err == nil {
			dropCache(file)
		}
	}
}

func (s *dirStore) name(f fileID) string { return filepath.Join(s.dir, fileName(f)) }

// file returns f, open.
func (s *dirStore) file(f fileID) (*os.File, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if file, ok := s.open[f]; ok {
		return file, nil
	}
	mode := os.O_RDWR
	if s.reading {
		mode = os.O_RDONLY
	}
	file, err := os.OpenFile(s.name(f), mode, 0)
	if err == nil {
		s.open[f] = file
	}
	return file, err
}

func (s *dirStore) create(f fileID, size int64) error {
	s.forget(f)
	mode := os.O_RDWR | os.O_CREATE | os.O_TRUNC
	if f.kind == segmentFile && s.spares > 0 {
		if err := os.Rename(s.spare(s.spares-1), s.name(f)); err != nil {
			return err
		}
		s.spares--
		mode = os.O_RDWR
	}
	file, err := os.OpenFile(s.name(f), mode, 0o644)
	if err != nil {
		return err
	}
	s.mu.Lock()
	s.open[f] = file
	s.mu.Unlock()
	return allocate(file, size)
}

func (s *dirStore) write(f fileID, off int64, data []byte) error {
	file, err := s.file(f)
	if err != nil {
		return err
	}
	_, err = file.WriteAt(data, off)
	return err
}

func (s *dirStore) sync(f fileID) error {
	file, err := s.file(f)
	if err != nil {
		return err
	}
	return SyncData(file)
}

func (s *dirStore) syncDir() error { return syncDirectory(s.dir) }

func (s *dirStore) rename(from, to fileID) error {
	s.forget(from)
	s.forget(to)
	return os.Rename(s.name(from), s.name(to))
}

func (s *dirStore) remove(f fileID) error {
	s.forget(f)
	if f.kind != segmentFile {
		return os.Remove(s.name(f))
	}
	err := os.Rename(s.name(f), s.spare(s.spares))
	if err == nil {
		s.spares++
	}
	return err
}

func (s *dirStore) forget(f fileID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if file := s.open[f]; file != nil {
		file.Close()
		delete(s.open, f)
	}
}

func (s *dirStore) zero(f fileID, from, size int64) error {
	file, end, err := s.sized(f)
	if err != nil {
		return err
	}
	if err := erase(file, from, end); err != nil {
		return err
	}
	if err := allocate(file, max(from, size)); err != nil {
		return err
	}
	return file.Sync()
}

// extend makes f at least size bytes long.
func extend(f *os.File, size int64) error {
	info, err := f.Stat()
	if err != nil || info.Size() >= size {
		return err
	}
	return f.Truncate(size)
}

// writeZeros overwrites the bytes of f from one offset up to another.
func writeZeros(f *os.File, from, to int64) error {
	chunk := make([]byte, max(0, min(to-from, 1<<20)))
	for ; from < to; from += int64(len(chunk)) {
		if _, err := f.WriteAt(chunk[:min(int64(len(chunk)), to-from)], from); err != nil {
			return err
		}
	}
	return nil
}

func (s *dirStore) load(f fileID, from int64) ([]byte, error) {
	file, size, err := s.sized(f)
	if err != nil {
		return nil, err
	}
	if need := size - from; need > 64<<20 { // reading the limits would slow down the usual, small files
		if err := machine.MemoryLimits().Check(need, need, "the file is read whole"); err != nil {
			return nil, fmt.Errorf("%s: %w", s.name(f), err)
		}
	}
	data := make([]byte, max(0, size-from))
	n, err := file.ReadAt(data, from)
	if err == io.EOF {
		err = nil
	}
	return data[:n], err
}

// sized opens f and returns the length of the part that may contain data.
func (s *dirStore) sized(f fileID) (*os.File, int64, error) {
	file, err := s.file(f)
	if err != nil {
		return nil, 0, err
	}
	info, err := file.Stat()
	if err != nil {
		return nil, 0, err
	}
	return file, dataEnd(file, info.Size()), nil
}

func (s *dirStore) head(f fileID, buf []byte) ([]byte, error) {
	file, err := s.file(f)
	if err != nil {
		return nil, err
	}
	n, err := file.ReadAt(buf, 0)
	if err == io.EOF {
		err = nil
	}
	return buf[:n], err
}

func (s *dirStore) flip(f fileID, off int64, bit uint8) error {
	file, err := s.file(f)
	if err != nil {
		return err
	}
	var b [1]byte
	if _, err := file.ReadAt(b[:], off); err != nil {
		return err
	}
	b[0] ^= 1 << bit
	_, err = file.WriteAt(b[:], off)
	return err
}

func (s *dirStore) list() ([]fileID, error) {
	entries, err := os.ReadDir(s.dir)
	if err != nil {
		return nil, err
	}
	var all []fileID
	for _, e := range entries {
		if f, ok := parseFileName(e.Name()); ok {
			all = append(all, f)
		}
	}
	slices.SortFunc(all, byFile)
	return all, nil
}

func (s *dirStore) wipe() error {
	all, err := s.list()
	for _, f := range all {
		err = errors.Join(err, s.remove(f))
	}
	return err
}

func (s *dirStore) close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, file := range s.open {
		file.Close()
	}
	clear(s.open)
	if s.lock == nil {
		return nil
	}
	return s.lock.Close()
}

// maxMarker is the size limit of the marker file, in bytes.
const maxMarker = 1 << 20

// readMarker returns the contents of the file that marks dir as a log directory.
func readMarker(dir string) ([]byte, error) {
	path := filepath.Join(dir, markerName)
	marker, err := textfile.Read(path, maxMarker, "the marker of a log directory")
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: path, Err: err}
	}
	return marker, nil
}
