//go:build unix

package measure

import (
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// ProcessorTimeStep is the resolution of [ProcessorTime].
const ProcessorTimeStep = smr.Time(time.Microsecond)

// ProcessorTime returns the CPU time that the process has used so far, summed over all CPUs.
func ProcessorTime() smr.Time {
	var r syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &r) != nil {
		return 0
	}
	return smr.Time(r.Utime.Nano() + r.Stime.Nano())
}
