package usage

import (
	"errors"
	"os"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/smr"
)

// Read returns the usage of all processes of a running node. That of its reaper does not count.
func Read(node *processes.Owner) (sum cluster.NodeUsage, err error) {
	if !processes.HasReaper() {
		return sum, errors.New("the processes of the node are unknown")
	}
	members := node.Members()
	sum.CPU, err = childrenTime(node.PID()) // These are the orphans that have exited.
	if err != nil {
		return sum, err
	}
	for _, pid := range members {
		cpu, _ := cpuTime(pid) // It may just have exited, and then counts for its parent.
		sum.CPU += cpu
		sum.PeakRSS += peakRSS(pid)
	}
	if sum.CPU == 0 || sum.PeakRSS == 0 {
		return sum, errors.New("the system reports no usage for the processes of the node")
	}
	return sum, nil
}

// clockTick is the unit of the times in /proc/PID/stat, which is USER_HZ.
const clockTick = smr.Time(10 * time.Millisecond)

// cpuTime returns the user and system time of a process and of the children that it has waited for.
func cpuTime(pid int) (smr.Time, error) {
	// The CPU clock of the process is exact, unlike its times in /proc. This is the ID that
	// clock_getcpuclockid(3) returns.
	const schedulerClock = 2
	clock := int32(^pid<<3 | schedulerClock)
	var own unix.Timespec
	if err := unix.ClockGettime(clock, &own); err != nil {
		return 0, os.NewSyscallError("clock_gettime", err)
	}
	ofChildren, err := childrenTime(pid)
	return smr.Time(own.Nano()) + ofChildren, err
}

// childrenTime returns the user and system time of the children that a process has waited for.
func childrenTime(pid int) (smr.Time, error) {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return 0, err
	}
	stat, err := process.Stat()
	return smr.Time(stat.CUTime+stat.CSTime) * clockTick, err
}

// peakRSS returns the peak resident set size of a process in bytes, or 0 if it has exited.
func peakRSS(pid int) int64 {
	process, err := procfs.NewProc(pid)
	if err != nil {
		return 0
	}
	status, _ := process.NewStatus()
	return int64(status.VmHWM)
}
