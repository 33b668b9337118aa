//go:build darwin || freebsd || linux

package control

import (
	"time"

	"golang.org/x/sys/unix"
)

// Now returns the time in nanoseconds on a clock that all processes of this machine share.
func Now() int64 {
	var t unix.Timespec
	if unix.ClockGettime(runtimeClock, &t) != nil {
		return time.Now().UnixNano() + Skew
	}
	return t.Nano() + Skew
}
