package control

import "golang.org/x/sys/unix"

// runtimeClock is the clock that the Go runtime reads. On macOS, CLOCK_MONOTONIC is another one, which counts
// whole microseconds.
const runtimeClock = unix.CLOCK_UPTIME_RAW
