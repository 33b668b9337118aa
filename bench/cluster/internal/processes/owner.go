// Package processes starts, pauses and ends the processes of one node, for --exec, --server and --start.
//
// On Linux, an [Owner] reaches all descendants of the node's commands, with the help of package reaper. Elsewhere,
// and where Linux allows no reaper, it reaches their process groups. It never reaches a server that a daemon starts for
// a command, as with docker run, so the backends check that a server does not answer during a fault; see [Survived].
package processes

import (
	"fmt"
	"io"
	"os/exec"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// Spec says how to start one incarnation of a node.
type Spec struct {
	Commands [][]string // the program and the arguments of each

	// These have the same meaning as in [exec.Cmd], and apply to all commands.
	Dir            string
	Env            []string
	Stdin          io.Reader
	Stdout, Stderr io.Writer

	// Redact, unless it is nil, must be applied to the lines of the output by whoever keeps them.
	Redact func(string) string

	// Simulated saves the time to start a reaper, because a search starts thousands of nodes. A simulated node acts only
	// through its pipes, so its faults do not depend on signals.
	Simulated bool

	// Prepare may give the starting thread attributes for the processes to inherit. It needs a reaper, and may be nil.
	Prepare func() error
}

// command returns a command with the directory, the environment and the streams of s.
func (s *Spec) command(words []string) *exec.Cmd {
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir, cmd.Env = s.Dir, s.Env
	cmd.Stdin, cmd.Stdout, cmd.Stderr = s.Stdin, s.Stdout, s.Stderr
	cmd.WaitDelay = time.Second // A process that is out of reach may keep the output open.
	return cmd
}

// Owner controls the processes of one incarnation of a node. It is safe for concurrent use.
type Owner struct {
	controller

	exitOnce sync.Once
	exited   chan struct{}
	exit     Exit // valid once exited is closed

	killOnce     sync.Once
	terminated   atomic.Bool
	shutDown     chan struct{} // closed when all processes have ended after Terminate
	failedStatus atomic.Int32  // see [Owner.ShutdownWarning]
}

// A controller is a way to reach the processes.
type controller interface {
	// PID returns the process of the reaper, or that of the first command if there is no reaper.
	PID() int
	// Members returns the processes of the node. They are known only with a reaper, which is not one of them.
	Members() []int
	// Pause stops the processes.
	Pause()
	// Resume ends a pause.
	Resume()

	terminate()      // sends the first signals of an orderly shutdown
	finishShutdown() // returns when all processes have ended after terminate
	kill()           // returns when the commands have ended
}

// Start starts a node. The caller must call [Owner.Kill], even if the node has exited.
func Start(s Spec) (*Owner, error) {
	o := &Owner{exited: make(chan struct{}), shutDown: make(chan struct{})}
	start := startGroups
	if HasReaper() && !s.Simulated {
		start = startReaper
	}
	var err error
	if o.controller, err = start(&s, o.recordExit); err != nil {
		return nil, err
	}
	return o, nil
}

// ReportFallback adds a warning to o if the nodes were only process groups, although this system is Linux.
func ReportFallback(o *cluster.Outcome) {
	if why := WhyNoReaper(); why != "" {
		o.Warn(result.WarnEnvironment, why+", so faults reach only the process group of each command, "+
			"and the CPU time and the memory of the nodes are unknown")
	}
}

// recordExit is called when a command or an orphan has ended.
func (o *Owner) recordExit(e Exit) {
	const terminated = 128 + int(syscall.SIGTERM) // as shells and the JVM report it
	if status := e.ExitStatus(); o.Terminated() && status > 0 && status != terminated {
		o.failedStatus.CompareAndSwap(0, int32(status))
	}
	if e.Command != orphan {
		o.exitOnce.Do(func() {
			o.exit = e
			close(o.exited)
		})
	}
}

// Exited returns a channel that is closed when any of the commands has ended.
func (o *Owner) Exited() <-chan struct{} { return o.exited }

// Exit waits until a command has ended, and returns how the first one did.
func (o *Owner) Exit() Exit {
	<-o.exited
	return o.exit
}

// Kill kills all processes, and waits for their end.
func (o *Owner) Kill() { o.killOnce.Do(o.kill) }

// Terminate begins an orderly shutdown. The process group of the commands gets SIGTERM. It may contain a supervisor
// that stops the other processes in its own way, so each of those gets SIGTERM only after the group and its own parent
// have ended.
func (o *Owner) Terminate() {
	if o.terminated.Swap(true) {
		return
	}
	o.terminate()
	go func() {
		o.finishShutdown()
		close(o.shutDown)
	}()
}

// Terminated reports whether Terminate has been called.
func (o *Owner) Terminated() bool { return o.terminated.Load() }

// ShuttingDown reports whether a process is still running after Terminate.
func (o *Owner) ShuttingDown() bool { return o.Terminated() && !async.IsClosed(o.shutDown) }

// AwaitShutdown waits for all processes if Terminate has been called. A wrapper script exits before its server does.
func (o *Owner) AwaitShutdown() {
	if o.Terminated() {
		<-o.shutDown
	}
}

// ShutdownWarning describes the first exit status after Terminate that was neither a success nor the usual result of
// SIGTERM. It returns "" if there was none.
func (o *Owner) ShutdownWarning(id smr.NodeID) string {
	status := o.failedStatus.Load()
	if status == 0 {
		return ""
	}
	const format = "a process of %v exited with status %d after SIGTERM, so its shutdown may not have been orderly"
	return fmt.Sprintf(format, id, status)
}

// Exit says how a process has ended.
type Exit struct {
	syscall.WaitStatus
	Command int // its index in [Spec.Commands], or orphan
}

// orphan stands for a process that is not one of the commands.
const orphan = -1

// exitOf returns the end of a command that has been waited for.
func exitOf(cmd *exec.Cmd, index int) Exit {
	return Exit{cmd.ProcessState.Sys().(syscall.WaitStatus), index}
}

// String returns a text such as "exit status 1" or "signal: killed".
func (e Exit) String() string {
	if e.Signaled() {
		return "signal: " + e.Signal().String()
	}
	return fmt.Sprint("exit status ", e.ExitStatus())
}

// SignalDelay is the time that a crash or a pause gets to take effect on all processors. Only the answer to a later
// request shows that a server has survived.
const SignalDelay = 10 * time.Millisecond

// Survived returns the error of a run in which a server has answered during a fault, such as a "crash".
func Survived(id smr.NodeID, fault string) error {
	advice := "Start the server itself, and not through docker run, systemctl, ssh or sudo."
	if !HasReaper() {
		advice += " On this system, it must also stay in its process group, which timeout and setsid leave."
	}
	advice += "\nThe servers of this run may still be running, because consbench cannot stop them."
	return fmt.Errorf("%v still answered during its %s, so %w\n%s", id, fault, cluster.ErrSurvivor, advice)
}
