//go:build amd64 || arm64

package disks

import (
	"bufio"
	"fmt"
	"io/fs"
	"math"
	"os"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// recordSync must be called before a sync proceeds. If the files of the sync cannot be identified, it counts for all.
func (t *tracker) recordSync(c *call, copyLarge bool) {
	var identified bool
	switch c.number {
	case unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_SYNC_FILE_RANGE:
		identified = t.syncDescriptor(c, copyLarge)
	case unix.SYS_MSYNC:
		identified = t.syncMappings(c, copyLarge)
	}
	if identified {
		return
	}
	t.allSynced = time.Now()
	t.used.allFiles = true
	if copyLarge {
		t.copyUnknown()
	}
}

// syncDescriptor records a sync whose first argument is a descriptor, and reports whether it found that file.
func (t *tracker) syncDescriptor(c *call, copyLarge bool) bool {
	handle, info, err := openHandle(fmt.Sprintf("/proc/%d/fd/%d", c.thread, int32(c.args[0])))
	if err != nil {
		return false
	}
	if c.number == unix.SYS_SYNC_FILE_RANGE {
		t.used.fileRange = true
		if t.contains(handle) { // The durable blocks of other files are unknown.
			handle.Close()
			t.syncOverwrites(info, pagesOf(c.args[1], c.args[2]), copyLarge)
			return true
		}
	}
	t.syncFile(handle, info, copyLarge)
	return true
}

// syncFile records a sync of a whole file, and takes over the handle.
func (t *tracker) syncFile(handle *os.File, info fs.FileInfo, copyLarge bool) {
	now := time.Now()
	if file := t.capture(handle, info, copyLarge); file != nil {
		file.synced = now
	}
}

// pagesOf returns the range that sync_file_range covers. A length of 0 extends it to the end of the file.
func pagesOf(offset, length uint64) extent {
	page := uint64(os.Getpagesize())
	end := (offset + length + page - 1) / page * page
	if length == 0 || end > math.MaxInt64 {
		end = math.MaxInt64
	}
	return extent{int64(offset / page * page), int64(end)}
}

// syncOverwrites records a sync_file_range. That call writes no metadata, so it covers only the blocks that are
// already durable, and neither appended data nor data in former holes.
func (t *tracker) syncOverwrites(info fs.FileInfo, pages extent, copyLarge bool) {
	file := t.current(info)
	if file == nil || file.contents == nil {
		return // Either the file has no durable block, or its next copy includes these writes.
	}
	mayCopy := copyLarge || file.contents.size <= smallFile
	if !mayCopy || !file.contents.overwriteFrom(pathOf(file.handle), pages) {
		file.contents.close()
		file.contents = nil
	}
}

// syncMappings records an msync as a sync of each file that has a shared mapping in its range of addresses. It reports
// whether it found all of them. It uses their paths, because opening /proc/PID/map_files needs privileges.
func (t *tracker) syncMappings(c *call, copyLarge bool) bool {
	maps, err := os.Open(fmt.Sprintf("/proc/%d/maps", c.thread))
	if err != nil {
		return false
	}
	defer maps.Close()
	address, length := c.args[0], c.args[1]
	lines := bufio.NewScanner(maps)
	for lines.Scan() {
		var start, end uint64
		if _, err := fmt.Sscanf(lines.Text(), "%x-%x", &start, &end); err != nil {
			return false
		}
		if start >= address+length {
			break
		}
		if end > address && !t.syncMapping(lines.Text(), copyLarge) {
			return false
		}
	}
	return lines.Err() == nil
}

// syncMapping is like syncMappings for one line, which has the addresses, permissions, offset, device, inode and path.
func (t *tracker) syncMapping(line string, copyLarge bool) bool {
	fields := strings.SplitN(line, " ", 6)
	if len(fields) < 6 {
		return false
	}
	permissions, inode, path := fields[1], fields[4], strings.TrimLeft(fields[5], " ")
	if strings.HasSuffix(permissions, "p") { // The writes to a private mapping never reach its file.
		return true
	}
	handle, info, err := openHandle(path)
	if err != nil {
		return false
	}
	// The path may lead to another file by now. The device is not compared, because stat reports another one on btrfs.
	if strconv.FormatUint(idOf(info).inode, 10) != inode {
		handle.Close()
		return false
	}
	t.used.mapping = true
	t.syncFile(handle, info, copyLarge)
	return true
}
