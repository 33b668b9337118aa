//go:build unix

package program

import (
	"os"
	"syscall"
)

const supported = true

func killGroup(p *os.Process)   { _ = syscall.Kill(-p.Pid, syscall.SIGKILL) }
func pauseGroup(p *os.Process)  { _ = syscall.Kill(-p.Pid, syscall.SIGSTOP) }
func resumeGroup(p *os.Process) { _ = syscall.Kill(-p.Pid, syscall.SIGCONT) }
