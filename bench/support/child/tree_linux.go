package child

import (
	"os"
	"slices"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/support/proctree"
)

// Tree returns leader, the other members of its process group and their descendants. The group
// includes orphans, and the descendants include processes that have started a group of their own.
func Tree(leader int) []int {
	pids := []int{leader}
	for _, pid := range proctree.All() {
		group, err := unix.Getpgid(pid)
		if err == nil && group == leader && pid != leader {
			pids = append(pids, pid)
		}
	}
	for i := 0; i < len(pids); i++ {
		for _, pid := range proctree.Children(pids[i]) {
			if !slices.Contains(pids, pid) {
				pids = append(pids, pid)
			}
		}
	}
	return pids
}

// groupRuns reports whether the group that p led still has a process. Zombies do not count, because the first process
// of a container may never reap them. Without a usable /proc, only those that this process can reap are recognized.
func groupRuns(p *os.Process) bool {
	if !proctree.Usable() {
		_, _ = unix.Wait4(-p.Pid, nil, unix.WNOHANG, nil) // The first process of a PID namespace inherits its orphans.
		return SignalGroup(p, 0) == nil
	}
	if SignalGroup(p, 0) != nil {
		return false
	}
	return slices.ContainsFunc(Tree(p.Pid), func(pid int) bool {
		process, err := procfs.NewProc(pid)
		if err != nil {
			return false
		}
		stat, err := process.Stat()
		isZombie := stat.State == "Z" && stat.NumThreads == 1
		return err == nil && !isZombie
	})
}
