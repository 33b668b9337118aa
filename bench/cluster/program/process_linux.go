package program

import (
	"os"

	"golang.org/x/sys/unix"
)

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
