package machine

import (
	"runtime"
	"strconv"
	"strings"
	"time"
)

// Processors is what this program may use of the machine's processors. Go itself, since
// version 1.25, takes GOMAXPROCS from the processors that a program may run on and the
// quota of its own control group, rounded up and 2 at least: a program with a quota of 1
// never fills GOMAXPROCS processors, and may be stopped long before.
type Processors struct {
	Online  int     // that the machine has
	Allowed int     // that the program may run on: see sched_setaffinity(2), taskset, cpusets
	Quota   float64 // how many of them its control groups pay for; 0 = all
}

// Usable is how many processors' time the program can spend.
func (p Processors) Usable() float64 {
	if p.Quota > 0 {
		return min(p.Quota, float64(p.Allowed))
	}
	return float64(p.Allowed)
}

// Available returns what this program may use now.
func Available() Processors { return available("/", affinity()) }

// AtOnce is how many goroutines can run all the time without keeping each other waiting, at least 1.
func AtOnce() int { return max(1, min(runtime.GOMAXPROCS(0), int(Available().Usable()))) }

// available has the files of the system below root, and runs on some of the processors.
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

// Load is what has gone on on the processors that this program may use, up to now: two of
// them show what did between them.
type Load struct {
	Busy      time.Duration // of all programs, in steps of 10 ms; negative if that is not known
	Periods   uint64        // of the quota, in which the program wanted to run; usually 100 ms each
	Throttled uint64        // those in which it had spent its quota and was stopped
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
	l.Periods, l.Throttled = tightest(root).throttled()
	return l
}

// Since is what has been added to an earlier load. Busy is 0 if that is not known.
func (l Load) Since(before Load) Load {
	if l.Busy < 0 || before.Busy < 0 {
		l.Busy, before.Busy = 0, 0
	}
	return Load{l.Busy - before.Busy, l.Periods - before.Periods, l.Throttled - before.Throttled}
}

// busy reads in /proc/stat for how long each processor has been. A line has its name, then
// ticks of user, nice, system, idle, iowait, irq, softirq and steal (proc(5)). Guests count
// as user.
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
