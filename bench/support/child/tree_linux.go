package child

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// Tree returns leader, the other members of its process group and their descendants. The group
// includes orphans, and the descendants include processes that have started a group of their own.
func Tree(leader int) ([]int, error) {
	entries, err := os.ReadDir("/proc")
	if err != nil {
		return nil, err
	}
	pids := []int{leader}
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil || pid == leader {
			continue
		}
		group, err := unix.Getpgid(pid)
		if err == nil && group == leader {
			pids = append(pids, pid)
		}
	}
	for i := 0; i < len(pids); i++ {
		for _, pid := range Children(pids[i]) {
			if !slices.Contains(pids, pid) {
				pids = append(pids, pid)
			}
		}
	}
	return pids, nil
}

// groupRuns reports whether the group that p led still has a process. Zombies do not count, because the first process
// of a container may never reap them.
func groupRuns(p *os.Process) bool {
	if SignalGroup(p, 0) != nil {
		return false
	}
	pids, err := Tree(p.Pid)
	return err != nil || slices.ContainsFunc(pids, func(pid int) bool {
		status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		isZombie := bytes.Contains(status, []byte("\nState:\tZ")) && bytes.Contains(status, []byte("\nThreads:\t1\n"))
		return err == nil && !isZombie
	})
}

// Children returns the children of a process, or none if the kernel does not list them.
func Children(parent int) (pids []int) {
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", parent))
	for _, file := range files {
		text, _ := os.ReadFile(file) // The thread may have exited.
		for field := range strings.FieldsSeq(string(text)) {
			if pid, err := strconv.Atoi(field); err == nil {
				pids = append(pids, pid)
			}
		}
	}
	return pids
}
