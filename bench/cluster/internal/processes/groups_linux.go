package processes

import (
	"errors"
	"os"
	"os/exec"

	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/proctree"
)

// startTied starts cmd like [child.Start]. The kernel kills its group when lifeline is closed.
func startTied(cmd *exec.Cmd) (exited <-chan struct{}, lifeline *os.File, err error) {
	inherited, lifeline, err := os.Pipe()
	if err != nil {
		return nil, nil, err
	}
	defer inherited.Close()
	cmd.ExtraFiles = []*os.File{inherited}
	if exited, err = child.Start(cmd); err != nil {
		return nil, nil, errors.Join(err, lifeline.Close())
	}
	if err := tie(inherited, cmd.Process.Pid); err != nil {
		killTree(cmd.Process)
		return nil, nil, errors.Join(err, lifeline.Close())
	}
	return exited, lifeline, nil
}

// tie makes the kernel kill a process group when this process ends, however it ends. The parent-death
// signal alone would miss the children of a wrapper script. lifeline is the read end of a pipe that the
// group has inherited. Its only event is the closing of the write end, and with O_ASYNC, the owner of a
// file gets a signal for each event (see fcntl(2) and pipe(7)).
func tie(lifeline *os.File, group int) error {
	for _, step := range [][2]int{{unix.F_SETOWN, -group}, {unix.F_SETSIG, int(unix.SIGKILL)}, {unix.F_SETFL, unix.O_ASYNC}} {
		if _, err := unix.FcntlInt(lifeline.Fd(), step[0], step[1]); err != nil && err != unix.ESRCH { // The group may have ended.
			return os.NewSyscallError("fcntl", err)
		}
	}
	return nil
}

// killTree kills the group and the descendants of a leader that is still running.
func killTree(leader *os.Process) {
	descendants := proctree.Descendants(leader.Pid)
	_ = child.KillGroup(leader) // It may just have ended.
	for _, pid := range descendants {
		proctree.Signal(pid, unix.SIGKILL)
	}
}
