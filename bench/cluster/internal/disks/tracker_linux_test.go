//go:build amd64 || arm64

package disks

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// trackedDir is a data directory in which the test acts as the node.
type trackedDir struct {
	*tracker
	t         *testing.T
	copyLarge bool
	mapped    []byte
}

func newTrackedDir(t *testing.T) *trackedDir {
	d := &trackedDir{t: t, tracker: &tracker{dir: filepath.Join(t.TempDir(), "node 1")}}
	d.must(os.Mkdir(d.dir, 0o700))
	d.do("start")
	t.Cleanup(func() { d.close() })
	return d
}

func (d *trackedDir) must(errs ...error) {
	d.t.Helper()
	if err := errors.Join(errs...); err != nil {
		d.t.Fatal(err)
	}
}

func (d *trackedDir) path(name string) string { return filepath.Join(d.dir, name) }

func (d *trackedDir) open(name string, flags int) *os.File {
	file, err := os.OpenFile(d.path(name), flags, 0o600)
	d.must(err)
	return file
}

func (d *trackedDir) sync(number uint32, args ...uint64) {
	c := &call{thread: os.Getpid(), number: number}
	copy(c.args[:], args)
	d.recordSync(c, d.copyLarge)
}

// mapNext maps the first page of a file after those that are already mapped, and closes its descriptor.
func (d *trackedDir) mapNext(name string, flags int) {
	const mostPages = 4
	page := os.Getpagesize()
	if d.mapped == nil {
		reserved, err := unix.Mmap(-1, 0, mostPages*page, unix.PROT_READ, unix.MAP_PRIVATE|unix.MAP_ANON)
		d.must(err)
		d.t.Cleanup(func() { d.must(unix.Munmap(reserved)) })
		d.mapped = reserved[:0]
	}
	start := len(d.mapped)
	d.mapped = d.mapped[:start+page]
	file := d.open(name, os.O_RDWR)
	address := unsafe.Pointer(&d.mapped[start])
	_, err := unix.MmapPtr(int(file.Fd()), 0, address, uintptr(page), unix.PROT_READ, flags|unix.MAP_FIXED)
	d.must(err, file.Close())
}

// pages converts a number of pages to bytes.
func (d *trackedDir) pages(number string) uint64 {
	n, err := strconv.ParseFloat(number, 64)
	d.must(err)
	return uint64(n * float64(os.Getpagesize()))
}

// do performs steps that are separated by commas.
func (d *trackedDir) do(steps string) {
	for step := range strings.SplitSeq(steps, ",") {
		switch words := strings.Fields(step); words[0] {
		case "start":
			d.close()
			d.tracker = newTracker(d.dir, new(sync.Map), false)
		case "append", "overwrite":
			flags := os.O_WRONLY | os.O_CREATE
			if words[0] == "append" {
				flags |= os.O_APPEND
			}
			d.awaitLaterTimestamps()
			file := d.open(words[1], flags)
			_, err := file.WriteString(words[2])
			d.must(err, file.Close())
		case "enlarge":
			d.must(os.Truncate(d.path(words[1]), 2*largestCopy))
		case "fsync":
			file := d.open(words[1], os.O_RDONLY)
			d.sync(unix.SYS_FSYNC, uint64(file.Fd()))
			d.must(file.Close())
		case "sync":
			d.sync(unix.SYS_SYNC)
		case "range": // with the offset and the length in pages, as for msync
			file := d.open(words[1], os.O_RDONLY)
			d.sync(unix.SYS_SYNC_FILE_RANGE, uint64(file.Fd()), d.pages(words[2]), d.pages(words[3]))
			d.must(file.Close())
		case "msync":
			address := uint64(uintptr(unsafe.Pointer(&d.mapped[0])))
			d.sync(unix.SYS_MSYNC, address+d.pages(words[1]), d.pages(words[2]))
		case "map":
			d.mapNext(words[1], unix.MAP_SHARED)
		case "map-private":
			d.mapNext(words[1], unix.MAP_PRIVATE)
		case "truncate":
			d.must(os.Truncate(d.path(words[1]), 0))
		case "expect":
			d.copyLarge = true
			d.copyUnknown()
		case "rename":
			d.must(os.Rename(d.path(words[1]), d.path(words[2])))
		case "link":
			d.must(os.Link(d.path(words[1]), d.path(words[2])))
		case "remove":
			d.must(os.Remove(d.path(words[1])))
		default:
			d.t.Fatalf("unknown step %q", step)
		}
	}
}

// awaitLaterTimestamps waits until the coarse clock of the file system has passed the present time.
func (d *trackedDir) awaitLaterTimestamps() {
	var coarse unix.Timespec
	for now := time.Now(); coarse.Nano() <= now.UnixNano(); time.Sleep(time.Millisecond) {
		d.must(unix.ClockGettime(unix.CLOCK_REALTIME_COARSE, &coarse))
	}
}

// losePower replaces the directory with its durable state, and moves it to ../lost.
func (d *trackedDir) losePower() (inexact []string) {
	inexact, err := d.copyDurable(d.path("../copy"))
	d.must(err, os.Rename(d.dir, d.path("../lost")), os.Rename(d.path("../copy"), d.dir))
	return inexact
}

// head returns the first bytes of a file, up to a hole.
func (d *trackedDir) head(name string) string {
	file := d.open(name, os.O_RDONLY)
	defer file.Close()
	buffer := make([]byte, 16)
	_, _ = file.Read(buffer)
	return unix.ByteSliceToString(buffer)
}

func TestDurableContents(t *testing.T) {
	const large = "append f a, enlarge f, fsync f, overwrite f b"
	for _, c := range []struct {
		name, steps, want string
		inexact           bool
	}{
		{"never synced", "append f a, append g a, fsync g, fsync .", "", false},
		{"appended after the sync", "append f a, fsync f, append f b", "a", false},
		{"overwritten after the sync", "append f a, fsync f, overwrite f b", "a", false},
		{"older than the node", "append f a, start, append f b", "a", false},
		{"synced rename", "append f a, fsync f, append g b, fsync g, rename g f", "b", false},
		{"unsynced rename", "append f a, fsync f, append g b, rename g f", "", false},
		{"created again", "append f a, fsync f, remove f, append f b", "", false},
		{"synced by another name", "append f a, link f g, fsync g, remove g, append f b", "a", false},
		{"synced elsewhere", "append ../g a, fsync ../g, rename ../g f", "a", true},
		{"old file from elsewhere", "append ../g a, start, rename ../g f", "a", true},
		{"linked from elsewhere", "append f a, link f ../g", "a", true},
		{"sync of all", "append f a, fsync f, append f b, sync", "ab", true},
		{"sync of all, new file", "append f a, sync", "a", true},
		{"sync of all before a stall", "expect, append f a, sync, append f b", "a", false},
		{"large and unchanged", large + ", fsync f", "b", false},
		{"large without notice", large, "b", true},
		{"large after a small copy", "append f a, fsync f, append f b, enlarge f, fsync f", "ab", false},
		{"large with notice", large + ", expect, overwrite f c", "b", false},
		{"large and synced after the notice", large + ", expect, overwrite f c, fsync f, overwrite f d", "c", false},
		{"large and never synced", "append f a, enlarge f, expect", "", false},

		{"msync", "append f a, map f, msync 0 1, append f b", "a", false},
		{"msync of a neighbor", "append f a, append g a, map f, map g, map f, msync 1 1", "", false},
		{"msync of two files", "append f a, append g a, map g, map f, msync 0 1.5", "a", false},
		{"msync of a private mapping", "append f a, map-private f, msync 0 2", "", false},
		{"msync after a rename", "append g a, map g, rename g f, append g b, msync 0 1", "a", false},
		{"msync by a removed name", "append g a, map g, link g f, remove g, msync 0 1", "a", true},

		{"range of a new file", "append f a, range f 0 0, expect", "", false},
		{"range appended", "append f a, fsync f, append f b, range f 0 0", "a", false},
		{"range overwritten", "append f a, fsync f, overwrite f bc, range f 0 0, overwrite f d", "b", false},
		{"range in the same page", "append f a, fsync f, overwrite f b, range f 0.5 0.1", "b", false},
		{"range in another page", "append f a, fsync f, overwrite f b, range f 1 0", "a", false},
		{"range truncated", "append f a, fsync f, truncate f, range f 0 0", "a", false},
		{"range in a hole", "expect, append f a, truncate f, enlarge f, fsync f, overwrite f b, range f 0 0", "", false},
		{"range after a sync of all", "append f a, sync, overwrite f b, range f 0 0", "b", true},
		{"range before the notice", large + ", range f 0 1, expect, overwrite f c", "b", false},
		{"range after the notice", large + ", expect, overwrite f c, range f 0 1, overwrite f d", "c", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			d := newTrackedDir(t)
			d.do(c.steps)
			inexact := slices.Contains(d.losePower(), "f")
			if got := d.head("f"); got != c.want || inexact != c.inexact {
				t.Errorf("the file has %q (inexact: %v), want %q (%v)", got, inexact, c.want, c.inexact)
			}
		})
	}
}

func TestInexactSyncsReachTheVerdict(t *testing.T) {
	for steps, want := range map[string][]string{
		"fsync f":                       nil,
		"sync":                          {"which files are synced"},
		"map f, remove f, msync 0 1":    {"which files are synced"},
		"map f, msync 0 1, range f 0 0": {"ranges of msync", "overwrites with sync_file_range"},
	} {
		d := newTrackedDir(t)
		d.do("append f a, " + steps)
		l := &loss{used: d.used, files: []lostFile{{name: "f"}}}
		set := &Set{losses: []*loss{l, l}}
		var run result.Run
		set.reportLosses(new(cluster.Outcome), &run)
		got := lists.Map(run.Verdict.Omissions, func(o result.Omission) string { return o.Check })
		if !slices.Equal(got, want) {
			t.Errorf("after %q, the omissions are %q, want %q", steps, got, want)
		}
	}
}

func TestFilesBeyondTheLimitKeepTheirData(t *testing.T) {
	d := newTrackedDir(t)
	for i := range mostFiles {
		d.must(os.WriteFile(d.path(fmt.Sprint(i)), nil, 0o600))
	}
	d.do("start, append f a, fsync f, remove 0, append g a, fsync g, append g b")
	if inexact := d.losePower(); d.head("f") != "a" || d.head("g") != "a" || !slices.Equal(inexact, []string{"f"}) {
		t.Errorf("the files have %q and %q, and the inexact ones are %q", d.head("f"), d.head("g"), inexact)
	}
}

func TestPowerLossKeepsMetadata(t *testing.T) {
	d := newTrackedDir(t)
	d.do("append f a, enlarge f, link f hard, append shared a, link shared ../outside, expect")
	owner := os.Getuid()
	if owner == 0 {
		owner = 1234
	}
	setAttribute := func(name, value string) error { return unix.Setxattr(d.path(name), "user.a", []byte(value), 0) }
	if errors.Is(setAttribute(".", "synced"), unix.ENOTSUP) {
		t.Skip("the temporary directory does not support extended attributes")
	}
	d.must(setAttribute("f", "synced"), os.Symlink("f", d.path("soft")), unix.Mkfifo(d.path("pipe"), 0o600))
	d.do("fsync f")
	d.must(setAttribute("f", "unsynced"), os.Chown(d.path("f"), owner, -1), os.Chmod(d.path("f"), 0o440))
	d.losePower()

	stat := func(name string) os.FileInfo {
		info, err := os.Stat(d.path(name))
		d.must(err)
		return info
	}
	for _, pair := range [][2]string{{"f", "hard"}, {"f", "soft"}, {"shared", "../outside"}} {
		if !os.SameFile(stat(pair[0]), stat(pair[1])) {
			t.Errorf("%q are no longer the same file", pair)
		}
	}
	for _, name := range []string{".", "f"} {
		if got, err := readAttributes(d.path(name)); got["user.a"] != "synced" {
			t.Errorf("%s has the attributes %q (%v)", name, got, err)
		}
	}
	f := stat("f").Sys().(*syscall.Stat_t)
	isSparse := f.Size == 2*largestCopy && 512*f.Blocks < largestCopy
	if int(f.Uid) != owner || stat("f").Mode() != 0o440 || !isSparse || stat("pipe").Mode().Type() != os.ModeNamedPipe {
		t.Errorf("the file is %+v, and the pipe has the mode %v", f, stat("pipe").Mode())
	}
}

func TestDiscardedBytes(t *testing.T) {
	d := newTrackedDir(t)
	d.do("append a 12, start, append a 3, append b 12345, link b c, append d 1234, fsync d, overwrite d 1xx456")
	d.losePower()
	synced, err := os.Stat(d.path("../lost/d"))
	d.must(err)
	got := d.listDiscarded(d.path("../lost"), d.lastSync(synced).Add(time.Second))
	want := []lostFile{
		{name: "a", discarded: 1, lastSync: "not synced since the node started"},
		{name: "b", discarded: 5, lastSync: "never synced"},
		{name: "d", discarded: 4, lastSync: "last synced 1s earlier"},
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
