//go:build amd64 || arm64

package disks

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// These limits bound how long a copy delays a sync, and the descriptors that a tracker uses. docs/your-system/power-loss.md states them.
const (
	smallFile   = 64 << 10 // a file up to this size is copied at every sync
	largestCopy = 16 << 20 // a file with up to this much data is copied while a stall is expected
	mostFiles   = 256
)

// tracker knows the durable contents of the files of one incarnation of a node. Where it does not know them, a power
// loss keeps all that preceded the stall, so an error never discards too much. It is not safe for concurrent use.
//
// A synced file has no copy if it exceeds the limits above, if it was synced outside the data directory and then moved
// there, or if it was overwritten while it was being copied. A file that is not small also has none if its node became
// the target only after the stall was announced. A copy includes the file's extended attributes, so a power loss
// discards unsynced changes to those too.
type tracker struct {
	dir       string // without symbolic links
	files     map[fileID]*trackedFile
	untracked *sync.Map // see [Set.untracked]
	started   time.Time
	allSynced time.Time // the start, or the latest sync that counts for all files
	used      inexactSyncs
}

// fileID identifies a file until it is deleted and closed.
type fileID struct{ device, inode uint64 }

func idOf(info fs.FileInfo) fileID {
	stat := info.Sys().(*syscall.Stat_t)
	return fileID{stat.Dev, stat.Ino}
}

func linksOf(info fs.FileInfo) int { return int(info.Sys().(*syscall.Stat_t).Nlink) }

// trackedFile is a file that has been synced, or that is older than the node.
type trackedFile struct {
	handle *os.File  // keeps the inode number from being reused
	synced time.Time // the latest sync of this file alone; zero if there was none

	seen     time.Time   // when the following were taken
	info     fs.FileInfo // shows whether the file has changed since
	contents *contents   // nil if they were not copied
}

// newTracker returns a tracker for which the present files are durable. copyLarge says whether it also copies files
// that are not small, as for the other methods.
func newTracker(dir string, untracked *sync.Map, copyLarge bool) *tracker {
	if absolute, err := filepath.Abs(dir); err == nil {
		dir = absolute
	}
	if parent, err := filepath.EvalSymlinks(filepath.Dir(dir)); err == nil {
		dir = filepath.Join(parent, filepath.Base(dir))
	}
	now := time.Now()
	t := &tracker{dir: dir, files: map[fileID]*trackedFile{}, untracked: untracked, started: now, allSynced: now}
	t.captureEach(copyLarge, func(string, fs.FileInfo) bool { return true })
	return t
}

func (t *tracker) close() {
	for id := range t.files {
		t.forget(id)
	}
}

func (t *tracker) forget(id fileID) {
	t.files[id].contents.close()
	t.files[id].handle.Close()
	delete(t.files, id)
}

// openHandle returns a reference to a file. It has no effect on locks, leases, pipes or devices.
func openHandle(path string) (*os.File, fs.FileInfo, error) {
	handle, err := os.OpenFile(path, unix.O_PATH, 0)
	if err != nil {
		return nil, nil, err
	}
	info, err := handle.Stat()
	if err != nil {
		handle.Close()
		return nil, nil, err
	}
	return handle, info, nil
}

// pathOf returns a path that leads to an open file, even if that is renamed.
func pathOf(handle *os.File) string { return fmt.Sprint("/proc/self/fd/", handle.Fd()) }

// copyUnknown copies the files whose durable contents are unknown. That may keep more than was synced.
func (t *tracker) copyUnknown() {
	t.captureEach(true, func(path string, info fs.FileInfo) bool {
		file := t.current(info)
		isKnown := file != nil && file.contents != nil
		return !isKnown && !t.neverSynced(path, info)
	})
}

// captureEach calls capture for some files of the directory. It may miss one that the node is renaming.
func (t *tracker) captureEach(copyLarge bool, wanted func(path string, info fs.FileInfo) bool) {
	eachFile(t.dir, func(path string, info fs.FileInfo) {
		if !wanted(path, info) {
			return
		}
		if handle, info, err := openHandle(path); err == nil {
			t.capture(handle, info, copyLarge)
		}
	})
}

// eachFile visits the regular files under dir that it can reach. It follows no symbolic link.
func eachFile(dir string, visit func(path string, info fs.FileInfo)) {
	_ = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode().IsRegular() {
			visit(path, info)
		}
		return nil
	})
}

// capture records that the present contents of a file are durable. It takes over the handle, and returns nil if it
// does not track the file.
func (t *tracker) capture(handle *os.File, info fs.FileInfo, copyLarge bool) *trackedFile {
	id := idOf(info)
	file := t.files[id]
	switch {
	case !info.Mode().IsRegular():
		handle.Close()
		return nil
	case file != nil:
		handle.Close()
	case linksOf(info) > 0 && t.contains(handle) && t.makeRoom():
		file = &trackedFile{handle: handle}
		t.files[id] = file
	default: // The file may get a name in a data directory later.
		handle.Close()
		t.untracked.Store(id, time.Now())
		return nil
	}
	file.contents.close()
	file.seen, file.info, file.contents = time.Now(), info, nil
	if copyLarge || info.Size() <= smallFile {
		file.contents = snapshot(pathOf(file.handle), filepath.Dir(t.dir))
	}
	return file
}

// contains reports whether a file is in the node's directory.
func (t *tracker) contains(handle *os.File) bool {
	path, _ := os.Readlink(pathOf(handle))
	return strings.HasPrefix(path, t.dir+"/")
}

// makeRoom forgets the deleted files, which frees their space, and reports whether another file can be tracked.
func (t *tracker) makeRoom() bool {
	for id, file := range t.files {
		if info, err := file.handle.Stat(); err == nil && linksOf(info) == 0 {
			t.forget(id)
		}
	}
	return len(t.files) < mostFiles
}

// lastSync returns the time of the latest sync that may have covered a file, or else the start of the node.
func (t *tracker) lastSync(info fs.FileInfo) time.Time {
	last := t.allSynced
	if at, found := t.untracked.Load(idOf(info)); found && at.(time.Time).After(last) {
		last = at.(time.Time)
	}
	if file := t.files[idOf(info)]; file != nil && file.synced.After(last) {
		last = file.synced
	}
	return last
}

// current returns the record of a file, or nil if it has none that is as recent as its last sync.
func (t *tracker) current(info fs.FileInfo) *trackedFile {
	file := t.files[idOf(info)]
	if file == nil || file.seen.Before(t.lastSync(info)) {
		return nil
	}
	return file
}

// neverSynced reports whether a file is certainly newer than the node, and no sync has covered it. The timestamps of
// files can be a few milliseconds early, which errs on the safe side.
func (t *tracker) neverSynced(path string, info fs.FileInfo) bool {
	if _, synced := t.untracked.Load(idOf(info)); synced || t.files[idOf(info)] != nil {
		return false
	}
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_BTIME, &stat)
	if err == nil && stat.Mask&unix.STATX_BTIME != 0 {
		return time.Unix(stat.Btime.Sec, int64(stat.Btime.Nsec)).After(t.allSynced)
	}
	return t.allSynced.Equal(t.started) && info.ModTime().After(t.started)
}
