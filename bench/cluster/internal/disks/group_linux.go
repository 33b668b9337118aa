//go:build amd64 || arm64

package disks

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
)

// group is the processes of one incarnation of a node, and the listener of its filter.
type group struct {
	disk     *disk
	owner    *processes.Owner
	rules    []rule
	listener *os.File
	raw      syscall.RawConn // of listener
}

// startGroup starts a node with the filter, which it inherits from the thread that starts it.
func startGroup(spec processes.Spec, d *disk) (_ *group, err error) {
	g := &group{disk: d, rules: rules(d.set.control.Hold > 0)}
	spec.Prepare = func() (err error) {
		if g.listener, err = install(g.rules); err == nil {
			g.raw, err = g.listener.SyscallConn()
		}
		return err
	}
	if g.owner, err = processes.Start(spec); err != nil {
		g.close()
		return nil, err
	}
	return g, nil
}

// patience is how long the threads of a group may take to stop. They first complete their real syncs.
const patience = 10 * time.Second

// stop returns when no thread of the group can change a file. The disk must be stalled.
func (g *group) stop() error {
	for began := time.Now(); time.Since(began) < patience; time.Sleep(time.Millisecond) {
		g.owner.Pause()
		members := g.owner.Members()
		allStopped := !slices.ContainsFunc(members, g.isActive)
		if allStopped && slices.Equal(members, g.owner.Members()) { // One may have forked just before it stopped.
			return nil
		}
	}
	return fmt.Errorf("the processes of %v did not stop within %v", g.disk.id, patience)
}

// isActive reports whether a process has a thread that has neither stopped nor ended, and is not held in a sync.
func (g *group) isActive(process int) bool {
	for thread, state := range threadStates(process) { // See proc_pid_stat(5) for the letters.
		isStopped, hasEnded := state == 'T' || state == 't', state == 'Z' || state == 'X'
		if !isStopped && !hasEnded && !g.disk.holds(thread) {
			return true
		}
	}
	return false
}

// close must follow the end of the processes. A suspended sync would return an error to one that outlives the listener.
func (g *group) close() { g.listener.Close() }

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
