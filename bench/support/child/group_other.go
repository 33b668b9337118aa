//go:build !unix

package child

import (
	"os"
	"syscall"
)

// HasJobControl reports whether this system has process groups and can pause a process.
const HasJobControl = false

// Pause and Resume are placeholders, because this system has no such signals.
const (
	Pause  = syscall.Signal(0)
	Resume = syscall.Signal(0)
)

// OwnSession has no effect on this system.
func OwnSession() *syscall.SysProcAttr { return nil }

// OwnGroup has no effect on this system.
func OwnGroup() *syscall.SysProcAttr { return nil }

// SignalGroup sends a signal to p alone on this system.
func SignalGroup(p *os.Process, s syscall.Signal) error { return p.Signal(s) }
