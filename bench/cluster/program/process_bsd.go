//go:build unix && !linux

package program

import (
	"os"
	"syscall"
)

func attributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// tie does nothing. If consbench is killed, a node must exit at the end of its input.
func tie(*os.File, int) error { return nil }
