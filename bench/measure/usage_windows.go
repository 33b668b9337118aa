package measure

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
	"golang.org/x/sys/windows"
)

// ProcessorTimeStep is the resolution of [ProcessorTime]. Windows charges a whole clock tick to the thread that
// runs when the tick occurs.
const ProcessorTimeStep = smr.Time(time.Second / 64)

// ProcessorTime returns the CPU time that the process has used so far, summed over all CPUs.
func ProcessorTime() smr.Time {
	var created, exited, kernel, user windows.Filetime
	if windows.GetProcessTimes(windows.CurrentProcess(), &created, &exited, &kernel, &user) != nil {
		return 0
	}
	return fromFiletime(kernel) + fromFiletime(user)
}

// fromFiletime converts a duration in units of 100 ns. [windows.Filetime.Nanoseconds] would treat it as a date.
func fromFiletime(t windows.Filetime) smr.Time {
	return 100 * (smr.Time(t.HighDateTime)<<32 | smr.Time(t.LowDateTime))
}
