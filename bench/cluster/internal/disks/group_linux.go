//go:build amd64 || arm64

package disks

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/consbench/consbench/bench/support/child"
)

// group is the process group of one incarnation of a node, and the listener of its filter.
type group struct {
	disk     *disk
	leader   int
	rules    []rule
	listener *os.File
	raw      syscall.RawConn // of listener
}

// startGroup starts cmd with the filter, which it inherits from the thread that starts it.
func startGroup(cmd *exec.Cmd, d *disk) (*group, <-chan struct{}, error) {
	g := &group{disk: d, rules: rules(d.set.control.Hold > 0)}
	exited, err := child.StartFrom(cmd, func() (err error) {
		if g.listener, err = install(g.rules); err == nil {
			g.raw, err = g.listener.SyscallConn()
		}
		return err
	})
	if err != nil {
		g.listener.Close()
		return nil, nil, err
	}
	g.leader = cmd.Process.Pid
	return g, exited, nil
}

// patience is how long the threads of a group may take to stop or to end. They first complete their real syncs.
const patience = 10 * time.Second

// stop returns when no thread of the group can change a file. The disk must be stalled.
func (g *group) stop() error {
	_ = unix.Kill(-g.leader, unix.SIGSTOP) // The node's backend reports a group that has ended.
	return g.await("stop", func(process, thread int, state byte) bool {
		if state == 'T' || state == 't' || g.disk.holds(thread) {
			return true
		}
		// The kernel may have left the signal to a suspended thread, which cannot act on it.
		_ = unix.Tgkill(process, thread, unix.SIGSTOP)
		return false
	})
}

// resume ends the effect of stop, and discards its pending signals.
func (g *group) resume() { _ = unix.Kill(-g.leader, unix.SIGCONT) }

// close waits for the end of a group that has been killed. A suspended sync would return an error to a process that
// outlives the listener.
func (g *group) close() error {
	defer g.listener.Close()
	return g.await("end", func(_, _ int, _ byte) bool { return false })
}

// await waits until every thread of the group has ended or is done. state is the letter of proc_pid_stat(5).
func (g *group) await(goal string, isDone func(process, thread int, state byte) bool) error {
	for began := time.Now(); time.Since(began) < patience; time.Sleep(time.Millisecond) {
		processes, err := child.Tree(g.leader)
		if err != nil {
			return err
		}
		allDone := true
		for _, process := range processes {
			if group, err := unix.Getpgid(process); err != nil || group != g.leader {
				continue // A process outside the group is reported if it creates or syncs a file.
			}
			for thread, state := range threadStates(process) {
				hasEnded := state == 'Z' || state == 'X'
				if !hasEnded && !isDone(process, thread, state) {
					allDone = false
				}
			}
		}
		if allDone {
			return nil
		}
	}
	return fmt.Errorf("the processes of %v did not %s within %v", g.disk.id, goal, patience)
}

// threadStates returns the state of each thread of a process. It leaves out those that end meanwhile.
func threadStates(process int) map[int]byte {
	dir := fmt.Sprintf("/proc/%d/task/", process)
	entries, _ := os.ReadDir(dir)
	states := map[int]byte{}
	for _, entry := range entries {
		thread, _ := strconv.Atoi(entry.Name())
		stat, _ := os.ReadFile(dir + entry.Name() + "/stat")
		if end := bytes.LastIndex(stat, []byte(") ")); end >= 0 { // The state follows the name, which may contain anything.
			states[thread] = stat[end+2]
		}
	}
	return states
}
