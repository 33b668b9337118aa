//go:build amd64 || arm64

package disks

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// trackedDir is a data directory in which the test acts as the node.
type trackedDir struct {
	*tracker
	t         *testing.T
	copyLarge bool
}

func newTrackedDir(t *testing.T) *trackedDir {
	d := &trackedDir{t: t, tracker: &tracker{dir: filepath.Join(t.TempDir(), "n1")}}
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

func (d *trackedDir) sync(descriptor int32) {
	d.recordSync(&call{thread: os.Getpid(), descriptor: descriptor}, d.copyLarge)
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
			d.sync(int32(file.Fd()))
			d.must(file.Close())
		case "sync":
			d.sync(allFiles)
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
