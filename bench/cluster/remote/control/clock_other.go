//go:build !darwin && !freebsd && !linux && !windows

package control

import "time"

// Now returns the time in nanoseconds on a clock that all processes of this machine share. On this
// system it is the wall clock, so a clock adjustment shifts the times that processes report.
func Now() int64 { return time.Now().UnixNano() + Skew }
