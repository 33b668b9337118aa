//go:build amd64 || arm64

package disks

import (
	"bytes"
	"errors"
	"io"
	"os"
	"slices"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

// contents are what a sync makes durable of a regular file. The zero value is an empty file.
type contents struct {
	data       *os.File // the file itself, or a copy without a name
	size       int64
	extents    []extent // the parts that are not holes; etcd, for example, preallocates 128 MB
	modified   time.Time
	attributes attributes
}

// extent is a range of offsets in a file.
type extent struct{ start, end int64 }

// openContents returns the current contents of a file. The caller must close them.
func openContents(path string) (_ *contents, err error) {
	c := new(contents)
	if c.data, err = os.Open(path); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			c.close()
		}
	}()
	// Preallocated space counts as data once it is in the page cache, so reading ahead would enlarge the next copy.
	_ = unix.Fadvise(int(c.data.Fd()), 0, 0, unix.FADV_RANDOM)
	if c.attributes, err = readAttributes(path); err != nil {
		return nil, err
	}
	info, err := c.data.Stat()
	if err != nil {
		return nil, err
	}
	c.size, c.modified = info.Size(), info.ModTime()
	c.extents, err = findExtents(c.data, c.size)
	return c, err
}

// close releases the contents, which may be nil.
func (c *contents) close() {
	if c != nil {
		c.data.Close()
	}
}

// findExtents returns the extents in the first size bytes of a file.
func findExtents(file *os.File, size int64) (all []extent, err error) {
	for end := int64(0); end < size; {
		start, err := file.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) || start >= size { // The rest is a hole.
			break
		}
		if err == nil {
			end, err = file.Seek(start, unix.SEEK_HOLE)
		}
		if err != nil {
			return nil, err
		}
		all = append(all, extent{start, min(end, size)})
	}
	return all, nil
}

// dataSize returns the size without the holes.
func (c *contents) dataSize() (size int64) {
	for _, e := range c.extents {
		size += e.end - e.start
	}
	return size
}

const blockSize = 64 << 10

var blocks = sync.Pool{New: func() any { return new([blockSize]byte) }}

// eachBlock passes all data to use, in pieces of at most blockSize.
func (c *contents) eachBlock(use func(block []byte, offset int64) error) error {
	buffer := blocks.Get().(*[blockSize]byte)
	defer blocks.Put(buffer)
	for _, e := range c.extents {
		for offset := e.start; offset < e.end; offset += blockSize {
			block := buffer[:min(blockSize, e.end-offset)]
			if _, err := c.data.ReadAt(block, offset); err != nil {
				return err
			}
			if err := use(block, offset); err != nil {
				return err
			}
		}
	}
	return nil
}

// writeTo writes the data to a file, and sets its size.
func (c *contents) writeTo(target *os.File) error {
	err := c.eachBlock(func(block []byte, offset int64) error {
		_, err := target.WriteAt(block, offset)
		return err
	})
	return errors.Join(err, target.Truncate(c.size))
}

// overwriteFrom updates the data of a copy within a range, and keeps its size and its holes. If it returns false, the
// file could not be read or was overwritten meanwhile, and the copy is invalid.
func (c *contents) overwriteFrom(path string, within extent) bool {
	source, err := openContents(path)
	if err != nil {
		return false
	}
	defer source.close()
	part := contents{data: source.data, size: c.size}
	for _, e := range c.extents {
		start, end := max(e.start, within.start), min(e.end, within.end, source.size)
		if start < end {
			part.extents = append(part.extents, extent{start, end})
		}
	}
	if part.writeTo(c.data) != nil {
		return false
	}
	missing, err := part.missingFrom(c.data)
	return err == nil && missing == 0
}

// missingFrom returns the number of bytes of data that another file does not have at the same offset.
func (c *contents) missingFrom(other *os.File) (missing int64, err error) {
	buffer := blocks.Get().(*[blockSize]byte)
	defer blocks.Put(buffer)
	err = c.eachBlock(func(block []byte, offset int64) error {
		n, err := other.ReadAt(buffer[:len(block)], offset)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		missing += int64(len(block) - n)
		if !bytes.Equal(block[:n], buffer[:n]) {
			for i := range n {
				if block[i] != buffer[i] {
					missing++
				}
			}
		}
		return nil
	})
	return missing, err
}

// snapshot returns a copy of a file that a running node may be writing. It returns nil if the file has too much data,
// cannot be copied, or is overwritten meanwhile, which could tear a write within a sector.
func snapshot(path, scratchDir string) *contents {
	source, err := openContents(path)
	if err != nil {
		return nil
	}
	defer source.close()
	if source.dataSize() > largestCopy {
		return nil
	}
	copied := *source
	if copied.data, err = createUnnamed(scratchDir, source.dataSize()); err != nil {
		return nil
	}
	if source.writeTo(copied.data) != nil || !source.stillEquals(copied.data) {
		copied.close()
		return nil
	}
	return &copied
}

// stillEquals reports whether a file equals its copy, apart from what has been appended to it.
func (c *contents) stillEquals(copied *os.File) bool {
	missing, err := c.missingFrom(copied)
	if err != nil || missing > 0 {
		return false
	}
	extents, err := findExtents(c.data, c.size)
	return err == nil && slices.Equal(extents, c.extents)
}

// createUnnamed returns a file for size bytes that disappears when it is closed. A small one is in memory.
func createUnnamed(dir string, size int64) (*os.File, error) {
	if size <= smallFile {
		fd, err := unix.MemfdCreate("copy", unix.MFD_CLOEXEC)
		if err != nil {
			return nil, err
		}
		return os.NewFile(uintptr(fd), "copy"), nil
	}
	file, err := os.CreateTemp(dir, "copy-")
	if err == nil {
		_ = os.Remove(file.Name()) // The run removes the directory.
	}
	return file, err
}
