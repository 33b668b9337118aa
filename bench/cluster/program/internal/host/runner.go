package host

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/secret"
)

// Signals are what a fault or an operation can do to the process of a node that is up.
type Signals interface {
	// Pause and Resume stop and continue the process.
	Pause()
	Resume()
	// Terminate asks it to shut down.
	Terminate()
}

// A Runner runs the processes of one node, one incarnation after the other. It provides the methods of
// [gateway.Adapter] and [Signals] that only concern a process.
type Runner struct {
	Signals  Signals          // of the node's kind, which may add to those of the Runner
	Process  *process.Process // nil unless one has been started and not stopped
	Dir      string           // its data directory
	Log      *nodelog.Log     // of all incarnations
	StepAt   atomic.Int64     // in simulation: the time of its latest step
	Upgraded bool             // it runs the new version, or will from its next start

	HasShutDown bool // the process has been asked to shut down, has ended, and all its output has been routed

	host *Host
	node *gateway.Node
}

// Prepare is called before each start. It chooses the version, and creates the data directory. A node that is added
// during an upgrade needs no upgrade of its own.
func (r *Runner) Prepare() error {
	c, n := r.host, r.node
	if c.Opts.UpgradeTo != "" && (n.Restarted() || n.Entering() && n.Life == 1 && c.upgrading) {
		r.Upgraded, c.upgrading = true, true
	}
	r.StepAt.Store(int64(c.Now()))
	r.Log.Restarted()
	return os.MkdirAll(r.Dir, 0o700)
}

// StartProcess starts the process of the next incarnation, or takes one from the pool.
func (r *Runner) StartProcess(spec processes.Spec) (err error) {
	c, id := r.host, r.node.ID
	start := func(spec processes.Spec) (*processes.Owner, error) { return c.Disks.Start(id, spec) }
	r.Process, err = c.Opts.Pool.Get(spec, r.Log, start)
	if err == nil && !c.Opts.Simulated {
		c.Callers.SetProcess(id, r.Process.PID())
	}
	return err
}

// StopProcess kills the process, or returns it to the pool. It then calls detach, which waits for the goroutines that
// use the process.
func (r *Runner) StopProcess(detach func()) {
	c, id := r.host, r.node.ID
	c.failedShutdown = cmp.Or(c.failedShutdown, r.Process.ShutdownWarning(id))
	if c.Uses(extension.Reuse) && c.Err() == nil {
		c.Opts.Pool.Put(r.Process)
	} else {
		r.Process.End()
	}
	c.Disks.Killed(id) // Only a simulation keeps processes in a pool, and it has no disks.
	detach()
	c.disconnect(id)
	r.Process, r.HasShutDown = nil, false
}

// Pause stops the process. A simulated node needs no signal.
func (r *Runner) Pause() {
	if !r.host.Opts.Simulated {
		r.Process.Pause()
	}
}

// Resume continues the process after [Runner.Pause].
func (r *Runner) Resume() {
	if !r.host.Opts.Simulated {
		r.Process.Resume()
	}
}

// Terminate sends SIGTERM to the process.
func (r *Runner) Terminate() {
	r.RecordUsage()
	r.Process.Terminate()
}

// Terminating reports whether the process has been asked to shut down.
func (r *Runner) Terminating() bool { return r.Process != nil && r.Process.Terminated() }

// Impaired reports whether the node's disk has a fault.
func (r *Runner) Impaired() bool { return r.host.Disks.Impaired(r.node.ID) }

// logTime returns the time of what the node logs now. It is safe for concurrent use.
func (r *Runner) logTime() smr.Time {
	if r.host.Opts.Simulated {
		return smr.Time(r.StepAt.Load())
	}
	return r.host.Now()
}

// reportRestarts adds the new version and a failed shutdown to o.
func (c *Host) reportRestarts(o *cluster.Outcome) {
	if c.failedShutdown != "" {
		o.Warn(result.WarnRemark, c.failedShutdown)
	}
	switch {
	case len(c.Unchanged) > 0:
		const format = "the upgrade may have changed nothing: %s restarted with the same commands and files as before; " +
			"put the new version into the key restart of %s or, if it has none, into start and join"
		o.Warn(result.WarnSameVersion, fmt.Sprintf(format, strings.Join(c.Unchanged, ", "), c.Opts.UpgradeTo))
	case c.upgrading && c.Opts.UpgradeTo == c.Opts.Replica.Protocol.Command:
		o.Warn(result.WarnSameVersion, "the upgrade may have changed nothing: --upgrade-to is the same command as --exec")
	case c.upgrading:
		o.Setup = append(o.Setup, "the restarts upgraded the nodes to "+secret.Program(c.Opts.UpgradeTo))
	}
}
