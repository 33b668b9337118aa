package control

import "github.com/consbench/consbench/bench/support/monotonic"

// Now returns the time in nanoseconds on a clock that all processes of this machine share.
func Now() int64 { return int64(monotonic.Now()) + Skew }
