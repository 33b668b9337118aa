package wal

import (
	"fmt"
	"io/fs"
	"slices"
)

// pageCache is the store of a simulated device. It records which writes and directory changes have not
// been synced, and decides from that alone what survives a power failure. It knows nothing about the log.
type pageCache struct {
	*memStore // the files as a process sees them

	names   directory   // the same files, with their unsynced writes
	durable directory   // names at the last sync of the directory
	changes []dirChange // since that sync, in order
	spare   []*inode    // removed segments, whose files are reused
	buffer  []byte      // an unused inode.replaced

	dictionary *Dictionary // may be nil
	long       bool        // the files have exceeded compressAbove at some time

	// intercept, if not nil, is called before each operation that changes something. An error
	// cancels the operation.
	intercept func(opKind) error
}

// compressAbove is the size of all files above which further pages are compressed, in bytes. A shorter log
// keeps overwriting the same two segments, which is faster.
const compressAbove = 2 * FileSegment

// size returns the bytes of all files.
func (c *pageCache) size() (bytes int64) {
	for _, data := range c.files {
		bytes += data.size
	}
	return bytes
}

// inode is a file, under whichever name.
type inode struct {
	data     pagedFile
	synced   int64       // the length of data at the last sync
	unsynced []overwrite // since that sync, in order
	replaced []byte      // the previous contents of the ranges that were written
}

// overwrite is an unsynced change to a range of a file.
type overwrite struct {
	from, to int64
	old      []byte // the previous contents; it is shorter than the range if the file has grown
}

type directory map[fileID]*inode

// dirChange atomically gives a file a new name, or removes the name if file is nil.
type dirChange struct {
	name fileID
	file *inode
}

func (d directory) apply(c dirChange) {
	if c.file == nil {
		delete(d, c.name)
		return
	}
	for name, file := range d {
		if file == c.file {
			delete(d, name)
		}
	}
	d[c.name] = c.file
}

func newPageCache(readChunk int) *pageCache {
	c := &pageCache{memStore: newMemStore(), names: directory{}, durable: directory{}}
	c.piece = readChunk
	return c
}

func (c *pageCache) begin(kind opKind) error {
	if c.intercept == nil {
		return nil
	}
	return c.intercept(kind)
}

// open begins an operation on an existing file.
func (c *pageCache) open(kind opKind, f fileID) (*inode, error) {
	file := c.names[f]
	if file == nil {
		return nil, fmt.Errorf("%s: %w", c.name(f), fs.ErrNotExist)
	}
	return file, c.begin(kind)
}

func (c *pageCache) change(name fileID, file *inode) {
	c.names.apply(dirChange{name, file})
	c.changes = append(c.changes, dirChange{name, file})
}

func (c *pageCache) create(f fileID, _ int64) error {
	if err := c.begin(opCreate); err != nil {
		return err
	}
	var file *inode
	if n := len(c.spare); n > 0 && f.kind == segmentFile {
		file = c.spare[n-1]
		c.spare = c.spare[:n-1]
	} else {
		file = &inode{data: pagedFile{dictionary: c.dictionary}}
	}
	c.change(f, file)
	c.files[f] = &file.data
	return nil
}

func (c *pageCache) rename(from, to fileID) error {
	file, err := c.open(opRename, from)
	if err != nil {
		return err
	}
	c.change(to, file)
	return c.memStore.rename(from, to)
}

func (c *pageCache) remove(f fileID) error {
	file, err := c.open(opRemove, f)
	if err != nil {
		return err
	}
	if f.kind == segmentFile {
		c.spare = append(c.spare, file)
	}
	c.change(f, nil)
	return c.memStore.remove(f)
}

func (c *pageCache) write(f fileID, off int64, data []byte) error {
	file, err := c.open(opWrite, f)
	if err != nil {
		return err
	}
	end := off + int64(len(data))
	c.remember(file, off, end)
	file.data.write(off, data)
	endsPage := off/filePage < end/filePage
	if c.dictionary != nil && endsPage && f.kind == segmentFile {
		c.long = c.long || c.size() > compressAbove
		if c.long {
			file.data.compress(off, end)
		}
	}
	return nil
}

func (c *pageCache) zero(f fileID, from, size int64) error {
	file, err := c.open(opWrite, f)
	if err != nil {
		return err
	}
	// This can replace most of a segment, which is too much for the buffer that remember reuses.
	to := max(from, file.data.size)
	file.unsynced = append(file.unsynced, overwrite{from, to, file.data.appendRange(nil, from, to)})
	return c.memStore.zero(f, from, size)
}

func (c *pageCache) sync(f fileID) error {
	file, err := c.open(opSync, f)
	if err != nil {
		return err
	}
	if cap(file.replaced) > cap(c.buffer) {
		c.buffer = file.replaced[:0]
	}
	file.sync()
	return nil
}

func (c *pageCache) syncDir() error {
	if err := c.begin(opSyncDir); err != nil {
		return err
	}
	for _, change := range c.changes {
		c.durable.apply(change)
	}
	c.changes = slices.Delete(c.changes, 0, len(c.changes))
	return nil
}

func (c *pageCache) wipe() error {
	clear(c.names)
	clear(c.durable)
	c.changes, c.spare = nil, nil
	return c.memStore.wipe()
}

// remember saves the contents of a range that is about to change.
func (c *pageCache) remember(n *inode, from, to int64) {
	if n.replaced == nil && from < n.data.size {
		n.replaced, c.buffer = c.buffer, nil
	}
	start := len(n.replaced)
	n.replaced = n.data.appendRange(n.replaced, from, to)
	n.unsynced = append(n.unsynced, overwrite{from, to, n.replaced[start:]})
}

func (n *inode) sync() {
	n.synced = n.data.size
	n.unsynced = slices.Delete(n.unsynced, 0, len(n.unsynced))
	n.replaced = nil
}
