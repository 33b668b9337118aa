//go:build amd64 || arm64

package disks

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// copyDurable creates the directory that a power loss would leave now, at a path that does not exist yet. The node
// must be stopped. It returns the names of the files that may have kept unsynced writes.
func (t *tracker) copyDurable(to string) (inexact []string, err error) {
	c := treeCopy{tracker: t, names: map[fileID]int{}, copies: map[fileID]string{}}
	eachFile(t.dir, func(_ string, info fs.FileInfo) { c.names[idOf(info)]++ })
	err = c.copyEntry(t.dir, to)
	return c.inexact, err
}

// treeCopy is the state of [tracker.copyDurable].
type treeCopy struct {
	*tracker
	names   map[fileID]int    // the number of links to each file within the directory
	copies  map[fileID]string // the path of the copy of each file so far
	inexact []string
}

// copyEntry copies a file of any type. It keeps owners, modes, attributes, modification times, links and holes.
func (c *treeCopy) copyEntry(from, to string) error {
	info, err := os.Lstat(from)
	if err != nil {
		return err
	}
	if first := c.copies[idOf(info)]; first != "" && !info.IsDir() {
		return os.Link(first, to)
	}
	c.copies[idOf(info)] = to
	switch info.Mode().Type() {
	case 0:
		return c.copyFile(from, to, info)
	case fs.ModeDir:
		if err := c.copyChildren(from, to); err != nil {
			return err
		}
		attributes, err := readAttributes(from)
		return errors.Join(err, setMetadata(to, info, attributes, info.ModTime()))
	}
	// A symbolic link, a socket or a named pipe has no data that could change.
	return os.Link(from, to)
}

func (c *treeCopy) copyChildren(from, to string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}
	for _, entry := range entries {
		if err := c.copyEntry(filepath.Join(from, entry.Name()), filepath.Join(to, entry.Name())); err != nil {
			return err
		}
	}
	return nil
}

// copyFile creates a regular file with the durable contents of another.
func (c *treeCopy) copyFile(from, to string, info fs.FileInfo) error {
	name := strings.TrimPrefix(from, c.dir+"/")
	if linksOf(info) > c.names[idOf(info)] { // It also has a name outside the directory, so it must stay as it is.
		c.inexact = append(c.inexact, name)
		return os.Link(from, to)
	}
	file := c.current(info)
	if file != nil && file.contents != nil {
		return createFile(to, info, file.contents)
	}
	present, err := openContents(from)
	if err != nil {
		return err
	}
	defer present.close()
	if c.neverSynced(from, info) {
		return createFile(to, info, &contents{modified: present.modified, attributes: present.attributes})
	}
	isUnchanged := file != nil && file.info.Size() == info.Size() && file.info.ModTime().Equal(info.ModTime())
	if !isUnchanged && info.Size() > 0 {
		c.inexact = append(c.inexact, name)
	}
	return createFile(to, info, present)
}

// createFile creates a file with the owner and the mode of info.
func createFile(path string, info fs.FileInfo, c *contents) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(c.writeTo(file), file.Close(), setMetadata(path, info, c.attributes, c.modified))
}

// setMetadata completes a copy. The order matters: a change of owner clears some modes and attributes, and the mode
// may forbid setting attributes.
func setMetadata(path string, info fs.FileInfo, a attributes, modified time.Time) error {
	stat := info.Sys().(*syscall.Stat_t)
	return errors.Join(
		os.Chown(path, int(stat.Uid), int(stat.Gid)),
		a.writeTo(path),
		os.Chmod(path, info.Mode()),
		os.Chtimes(path, time.Time{}, modified),
	)
}
