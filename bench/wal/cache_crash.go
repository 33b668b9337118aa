package wal

import (
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
)

// powerFail discards unsynced state. If rng is nil, it discards everything except removals, which loses
// the most data. Otherwise each directory change and each sector survives independently.
func (c *pageCache) powerFail(rng *rand.Rand) {
	for _, change := range c.changes {
		survives := change.file == nil
		if rng != nil {
			survives = rng.IntN(2) == 0
		}
		if survives {
			c.durable.apply(change)
		}
	}
	c.changes = nil
	c.names = maps.Clone(c.durable)
	clear(c.files)
	for _, name := range slices.SortedFunc(maps.Keys(c.names), byFile) {
		file := c.names[name]
		file.powerFail(rng)
		c.files[name] = &file.data
		c.spare = slices.DeleteFunc(c.spare, func(spare *inode) bool { return spare == file })
	}
	for _, file := range c.spare {
		file.powerFail(rng)
	}
}

// powerFail undoes unsynced writes, starting with the latest. A sector that keeps one write also keeps
// the earlier ones.
func (n *inode) powerFail(rng *rand.Rand) {
	odds := 0 // in 4, that a sector keeps a write
	if rng != nil {
		odds = rng.IntN(5)
	}
	kept := map[int64]bool{}
	length := n.synced
	for _, w := range slices.Backward(n.unsynced) {
		for from := w.from; from < w.to; from += sector - from%sector {
			to := min(from+sector-from%sector, w.to)
			if kept[from/sector] || odds > 0 && rng.IntN(4) < odds {
				kept[from/sector] = true
				length = max(length, to)
				continue
			}
			var old [sector]byte
			copy(old[:], w.old[min(int(from-w.from), len(w.old)):])
			n.data.write(from, old[:to-from])
		}
	}
	n.data.resize(min(length, n.data.size))
	n.sync()
}

// clone returns a copy without spare files. The copy is valid until c changes.
func (c *pageCache) clone() *pageCache {
	copies := map[*inode]*inode{nil: nil}
	copyOf := func(n *inode) *inode {
		if _, ok := copies[n]; !ok {
			copies[n] = &inode{data: n.data.clone(), synced: n.synced, unsynced: slices.Clone(n.unsynced)}
		}
		return copies[n]
	}
	other := newPageCache(c.piece)
	for name, file := range c.names {
		other.names[name] = copyOf(file)
		other.files[name] = &copyOf(file).data
	}
	for name, file := range c.durable {
		other.durable[name] = copyOf(file)
	}
	for _, change := range c.changes {
		other.changes = append(other.changes, dirChange{change.name, copyOf(change.file)})
	}
	return other
}

// crash applies one of the given kinds of crashes, and returns its description.
func (c *pageCache) crash(kinds Crashes, rng *rand.Rand) string {
	switch {
	case rng.Float64() < kinds.Killed:
		return "a crash of the process"
	case rng.Float64() < kinds.Torn:
		c.powerFail(rng)
		return "a power failure that keeps some unsynced data"
	}
	c.powerFail(nil)
	return "a power failure"
}

// reopened returns the log that a new process would open on the given files. Its device takes no time.
func (d *Disk) reopened(files *pageCache) *Disk {
	return newDisk(d.opts, files, newSimDevice(files, Model{}), d.id)
}

// crashFiles crashes the files of d or a copy of them, possibly a second time during recovery. It returns
// a description of the crashes.
func (d *Disk) crashFiles(files *pageCache, kinds Crashes, rng *rand.Rand) string {
	first := files.crash(kinds, rng)
	if rng.Float64() >= kinds.Repeated {
		return first
	}
	previous := files.intercept
	operations := 1 + rng.IntN(8)
	files.intercept = func(opKind) error {
		if operations == 0 {
			return errors.New("wal: the recovery was interrupted")
		}
		operations--
		return nil
	}
	log := d.reopened(files)
	log.RestoreLarge(func(uint64, Large) error { return nil })
	// If the log is damaged, the next recovery reports that.
	_, _ = log.Recover(func(uint64, []byte, []byte) error { return nil }, func([]byte) error { return nil })
	files.intercept = previous
	return first + " and, during recovery, " + files.crash(kinds, rng)
}
