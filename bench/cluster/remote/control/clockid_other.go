//go:build freebsd || linux

package control

import "golang.org/x/sys/unix"

// runtimeClock is the clock that the Go runtime reads.
const runtimeClock = unix.CLOCK_MONOTONIC
