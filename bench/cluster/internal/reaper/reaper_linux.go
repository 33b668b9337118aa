package reaper

import (
	"encoding/gob"
	"fmt"
	"io"
	"os"
	"slices"
	"syscall"
	"time"
	"unsafe"

	"github.com/consbench/consbench/bench/support/proctree"
)

// Name is the whole command line of a reaper. It names neither consbench nor a server, so that the reaper survives
// pkill -f with one of those.
const Name = "node-reaper"

// Request is the only message to a reaper. All messages are encoded with gob, and use the socket at descriptor 3.
type Request struct {
	Commands []Command
	Env      []string
}

// Command is a program to start. It gets the reaper's directory and standard streams.
type Command struct {
	Path string
	Args []string // including the name of the program
}

// Started is the first message of a reaper.
type Started struct {
	Group int   // the process group in which the commands began
	PIDs  []int // by command; 0 if it could not be started
}

// Exit is each further message. It reports the end of a command or an orphan.
type Exit struct {
	PID    int
	Status syscall.WaitStatus
}

func init() {
	if len(os.Args) != 1 || os.Args[0] != Name {
		return
	}
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, Name+":", err)
		syscall.Exit(1)
	}
	syscall.Exit(0) // With the race detector, os.Exit would wait for a second.
}

func run() error {
	const descriptor, setChildSubreaper = 3, 36
	syscall.CloseOnExec(descriptor)
	conn := os.NewFile(descriptor, "the connection to consbench")
	var request Request
	if err := gob.NewDecoder(conn).Decode(&request); err != nil {
		return err
	}
	if _, _, errno := syscall.Syscall(syscall.SYS_PRCTL, setChildSubreaper, 1, 0); errno != 0 {
		return os.NewSyscallError("prctl", errno)
	}
	started := request.start()
	setName()
	for _, stream := range []*os.File{os.Stdin, os.Stdout, os.Stderr} {
		stream.Close() // consbench must notice when the node closes it.
	}
	go func() {
		_, _ = io.Copy(io.Discard, conn)
		killAll()
	}()

	// A message can be lost only if consbench has ended, and the reaper must then continue.
	reports := gob.NewEncoder(conn)
	_ = reports.Encode(started)
	if slices.Contains(started.PIDs, 0) {
		const notExecutable = 126 << 8 // the exit status that a shell would have
		_ = reports.Encode(Exit{Status: notExecutable})
	}
	for {
		var status syscall.WaitStatus
		switch pid, err := syscall.Wait4(-1, &status, syscall.WALL, nil); err {
		case nil:
			_ = reports.Encode(Exit{pid, status})
		case syscall.EINTR:
		default: // No child is left.
			return nil
		}
	}
}

// setName makes ps and top show [Name]. They would otherwise name the process after /proc/self/exe.
func setName() {
	name := []byte(Name + "\x00")
	_, _, _ = syscall.Syscall(syscall.SYS_PRCTL, syscall.PR_SET_NAME, uintptr(unsafe.Pointer(&name[0])), 0)
}

// start starts the commands in a new process group. A single command leads that group. Of several, none does, so that
// all of them can call setsid.
func (r *Request) start() (s Started) {
	start := func(c Command) int {
		pid, err := syscall.ForkExec(c.Path, c.Args, &syscall.ProcAttr{
			Env: r.Env, Files: []uintptr{0, 1, 2},
			Sys: &syscall.SysProcAttr{Setpgid: true, Pgid: s.Group, Pdeathsig: syscall.SIGKILL},
		})
		if err != nil {
			fmt.Fprintf(os.Stderr, "cannot start %s: %v\n", c.Path, err)
		}
		if s.Group == 0 {
			s.Group = pid
		}
		return pid
	}
	if len(r.Commands) > 1 { // This leader exits at once, but its group exists until it is reaped.
		start(Command{Path: "/bin/sh", Args: []string{"sh", "-c", ":"}})
	}
	for _, c := range r.Commands {
		s.PIDs = append(s.PIDs, start(c))
	}
	return s
}

// killAll kills descendants until the reaper exits. It gives up if the remaining children belong to other users.
func killAll() {
	mayKill := func(pid int) bool { return syscall.Kill(pid, 0) != syscall.EPERM }
	for {
		proctree.Kill(os.Getpid())
		time.Sleep(2 * time.Millisecond)
		if left := proctree.Children(os.Getpid()); len(left) > 0 && !slices.ContainsFunc(left, mayKill) {
			syscall.Exit(1)
		}
	}
}
