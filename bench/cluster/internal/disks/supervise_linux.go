//go:build amd64 || arm64

package disks

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/support/lists"
)

// serve handles the notifications until the listener is closed.
func (g *group) serve() {
	for {
		_ = g.raw.Read(func(listener uintptr) (done bool) {
			g.drain(listener)
			return false
		})
		// A signal can make the kernel report an error to the poller, which then stops waiting until the next event.
		time.Sleep(time.Millisecond)
		if err := g.raw.Control(g.drain); err != nil {
			return
		}
	}
}

// drain handles the pending notifications. Receiving would block if there were none, so it polls first.
func (g *group) drain(listener uintptr) {
	for {
		poll := []unix.PollFd{{Fd: int32(listener), Events: unix.POLLIN}}
		_, err := unix.Poll(poll, 0)
		if errors.Is(err, unix.EINTR) || poll[0].Revents == unix.POLLERR {
			continue
		}
		if poll[0].Revents&unix.POLLIN == 0 {
			return
		}
		var n notification
		switch err := ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_RECV, &n); {
		case err == nil:
			g.handle(listener, &n)
		case !errors.Is(err, unix.ENOENT): // ENOENT means that a signal has interrupted the call.
			g.disk.cannotFollow("made a call that consbench could not receive: " + err.Error())
			return
		}
	}
}

// handle decides about one call. Whatever it reports is recorded before the call takes effect.
func (g *group) handle(listener uintptr, n *notification) {
	send := func(answer response) {
		_ = g.raw.Control(func(listener uintptr) {
			_ = ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_SEND, &answer) // It fails if the thread has been killed.
		})
	}
	proceed := func() { send(response{id: n.id, flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}) }
	// What is known about a thread is valid only if its call is still suspended afterwards.
	report := func(what string) {
		if ioctl(listener, unix.SECCOMP_IOCTL_NOTIF_ID_VALID, &n.id) == nil {
			g.disk.cannotFollow(what)
		}
	}
	const unseen = ", which can make data durable without a sync call"
	r := lists.Find(g.rules, func(r rule) bool { return r.number == n.data.number })
	switch {
	case r == nil || n.data.arch != nativeArch():
		report("makes the system calls of another architecture")
	case r.action == syncs:
		g.disk.suspend(g, &call{thread: int(n.thread), number: r.number, args: n.data.args, proceed: proceed})
		return
	case r.number == unix.SYS_IO_URING_SETUP && g.disk.set.control.Faults: // Many programs can do without it.
		g.disk.set.recordRingDenial()
		send(response{id: n.id, errno: -int32(unix.ENOSYS)})
		return
	case r.action == bypasses:
		report("uses " + r.name + unseen)
	case r.action == opens:
		switch file, err := readOpen(n); {
		case err != nil:
			report("opens files with flags that consbench cannot read: " + err.Error())
		case file.flags&unix.O_SYNC != 0 && file.mayStore(n.thread):
			report("uses " + syncOpen + unseen)
		case file.flags&unix.O_CREAT != 0 && g.isInDirectory(n.thread, file):
			g.disk.sawCreation()
		}
	}
	proceed()
}

// openCall holds the arguments of a call that opens a file.
type openCall struct {
	dir   int32  // the descriptor to which the path is relative
	path  uint64 // its address
	flags uint64
}

func readOpen(n *notification) (openCall, error) {
	args := &n.data.args
	switch n.data.number {
	case unix.SYS_OPENAT:
		return openCall{int32(args[0]), args[1], args[2]}, nil
	case unix.SYS_OPENAT2: // The flags are the first field of struct open_how.
		var flags [8]byte
		err := readMemory(n.thread, args[2], flags[:])
		return openCall{int32(args[0]), args[1], binary.LittleEndian.Uint64(flags[:])}, err
	case amd64Creat:
		return openCall{unix.AT_FDCWD, args[0], unix.O_CREAT}, nil
	}
	return openCall{unix.AT_FDCWD, args[0], args[1]}, nil
}

// resolve returns a path by which this process reaches the file that a thread opens.
func (file openCall) resolve(thread uint32) string {
	buffer := make([]byte, unix.PathMax)
	_ = readMemory(thread, file.path, buffer) // The readable memory may end soon after the path.
	name, _, _ := bytes.Cut(buffer, []byte{0})
	path := string(name)
	switch {
	case filepath.IsAbs(path):
	case file.dir == unix.AT_FDCWD:
		path = fmt.Sprintf("/proc/%d/cwd/%s", thread, path)
	default:
		path = fmt.Sprintf("/proc/%d/fd/%d/%s", thread, file.dir, path)
	}
	return path
}

// mayStore reports whether the descriptor that a thread opens may write to storage, unlike one of /dev/null or a pipe.
func (file openCall) mayStore(thread uint32) bool {
	if file.flags&unix.O_ACCMODE == unix.O_RDONLY {
		return false
	}
	var info fs.FileInfo
	var err error
	switch path := file.resolve(thread); path {
	case "/dev/stdout":
		info, err = os.Stat(fmt.Sprintf("/proc/%d/fd/1", thread))
	case "/dev/stderr":
		info, err = os.Stat(fmt.Sprintf("/proc/%d/fd/2", thread))
	default: // A link such as /dev/fd/3 would lead to a file of this process.
		info, err = os.Lstat(path)
	}
	return err != nil || info.Mode()&(fs.ModeCharDevice|fs.ModeNamedPipe|fs.ModeSocket) == 0
}

// isInDirectory reports whether the file that a thread opens is known to be in the node's directory.
func (g *group) isInDirectory(thread uint32, file openCall) bool {
	parent, _ := filepath.Split(file.resolve(thread))
	parent, parentErr := filepath.EvalSymlinks(parent)
	dir, dirErr := filepath.EvalSymlinks(g.disk.dir)
	relative, err := filepath.Rel(dir, parent)
	return errors.Join(parentErr, dirErr, err) == nil && filepath.IsLocal(relative)
}

// readMemory fills buffer from an address of a thread.
func readMemory(thread uint32, address uint64, buffer []byte) error {
	memory, err := os.Open(fmt.Sprintf("/proc/%d/mem", thread))
	if err != nil {
		return err
	}
	defer memory.Close()
	_, err = memory.ReadAt(buffer, int64(address))
	return err
}
