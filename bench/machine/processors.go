package machine

import (
	"runtime"
	"time"
)

// Processors describes the CPU capacity that this process may use. Since Go 1.25, GOMAXPROCS follows
// the CPU affinity and the quota of the process's own cgroup, but it is rounded up and is at least 2.
// A process with a quota of 1 can therefore be throttled long before it uses GOMAXPROCS processors.
type Processors struct {
	Online  int     // processors in the machine
	Allowed int     // processors that the process may run on: see sched_setaffinity(2), taskset, cpusets
	Quota   float64 // the cgroup CPU quota, in processors; 0 means no limit
}

// Usable returns the usable CPU capacity, in processors.
func (p Processors) Usable() float64 {
	if p.Quota > 0 {
		return min(p.Quota, float64(p.Allowed))
	}
	return float64(p.Allowed)
}

// Available returns the current CPU capacity of this process.
func Available() Processors { return available("/", affinity()) }

// AtStartup returns the value that GOMAXPROCS had before any run changed it.
func AtStartup() int { return atStartup }

var atStartup = runtime.GOMAXPROCS(0)

// AtOnce returns how many goroutines can run continuously without competing for a processor. It is at
// least 1.
func AtOnce() int { return max(1, min(runtime.GOMAXPROCS(0), int(Available().Usable()))) }

// available reads the system files below root. runsOn reports whether the process may run on a
// processor.
func available(root string, runsOn func(id int) bool) Processors {
	all := busy(root)
	p := Processors{Online: len(all), Quota: tightest(root).quota}
	for id := range all {
		if runsOn(id) {
			p.Allowed++
		}
	}
	if p.Allowed == 0 { // not Linux
		p.Online, p.Allowed = runtime.NumCPU(), runtime.NumCPU()
	}
	return p
}

// Load holds cumulative counters for the processors that this process may use. Use [Load.Since] to
// measure an interval.
type Load struct {
	Busy      time.Duration // CPU time of all processes, in steps of 10 ms; negative if unknown
	Periods   uint64        // quota periods, usually of 100 ms, in which the process was runnable
	Throttled uint64        // periods in which it used up its quota and was throttled
}

// LoadNow reads the load.
func LoadNow() Load { return loadNow("/", affinity()) }

// Busy reads only [Load.Busy], which is cheaper than [LoadNow].
func Busy() time.Duration { return totalBusy("/", affinity()) }

func totalBusy(root string, runsOn func(id int) bool) time.Duration {
	total := time.Duration(-1)
	for id, t := range busy(root) {
		if runsOn(id) {
			total = max(total, 0) + t
		}
	}
	return total
}

func loadNow(root string, runsOn func(id int) bool) Load {
	l := Load{Busy: totalBusy(root, runsOn)}
	if g := tightest(root); g.dir != "" {
		stat := counters(read(g.dir, "cpu.stat"))
		l.Periods, l.Throttled = uint64(stat["nr_periods"]), uint64(stat["nr_throttled"])
	}
	return l
}

// Since returns the difference from an earlier reading. Busy is 0 if it is unknown.
func (l Load) Since(before Load) Load {
	if l.Busy < 0 || before.Busy < 0 {
		l.Busy, before.Busy = 0, 0
	}
	return Load{l.Busy - before.Busy, l.Periods - before.Periods, l.Throttled - before.Throttled}
}
