//go:build unix

package child

import (
	"os"
	"syscall"
)

// HasJobControl reports whether this system has process groups and can pause a process.
const HasJobControl = true

// The signals that pause and resume a process.
const (
	Pause  = syscall.SIGSTOP
	Resume = syscall.SIGCONT
)

// OwnSession puts a process in its own session and process group, without a controlling terminal.
func OwnSession() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setsid: true} }

// OwnGroup puts a process in its own process group. It keeps the controlling terminal, but does not
// receive the terminal's signals.
func OwnGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// SignalGroup sends a signal to the process group that p leads.
func SignalGroup(p *os.Process, s syscall.Signal) error { return syscall.Kill(-p.Pid, s) }
