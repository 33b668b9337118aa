package machine

import (
	"runtime"
	"strconv"
	"strings"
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
	all := busy(read(root, "proc/stat"))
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

func loadNow(root string, runsOn func(id int) bool) Load {
	l := Load{Busy: -1}
	for id, t := range busy(read(root, "proc/stat")) {
		if runsOn(id) {
			l.Busy = max(l.Busy, 0) + t
		}
	}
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

// busy parses /proc/stat and returns the busy time of each processor. A line has the name, then the
// ticks of user, nice, system, idle, iowait, irq, softirq and steal (proc(5)). Guest time is included
// in user.
func busy(stat string) map[int]time.Duration {
	const tick = 10 * time.Millisecond // USER_HZ is 100 on every architecture that Go runs on
	all := map[int]time.Duration{}
lines:
	for line := range strings.Lines(stat) {
		f := strings.Fields(line)
		if len(f) < 9 || !strings.HasPrefix(f[0], "cpu") {
			continue
		}
		id, err := strconv.Atoi(f[0][len("cpu"):])
		if err != nil {
			continue // the sum of all
		}
		sum := time.Duration(0)
		for i, ticks := range f[1:9] {
			n, err := strconv.ParseInt(ticks, 10, 64)
			if err != nil || n < 0 {
				continue lines
			}
			if i != 3 && i != 4 { // idle, iowait
				sum += time.Duration(n) * tick
			}
		}
		all[id] = sum
	}
	return all
}
