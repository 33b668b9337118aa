//go:build !linux

package child

import "syscall"

// killWithParent does nothing, because this system has no parent-death signal.
func killWithParent(*syscall.SysProcAttr) {}
