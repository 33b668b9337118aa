//go:build !linux

package servers

import "syscall"

// boundToThread is not available on this platform, so the guard kills the servers.
func boundToThread() *syscall.SysProcAttr { return ownSession() }
