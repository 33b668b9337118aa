package servers

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/disks"
	"github.com/consbench/consbench/bench/cluster/internal/usage"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
)

// Local is a set of servers that a run started on this machine's loopback interface.
type Local struct {
	dir     string
	guard   *guard // kills all servers and removes dir
	all     []*server
	network *Network // nil if the servers connect directly
	ports   cluster.Reservation
	began   time.Time
	disks   *disks.Set
	killed  usage.Meter // the usage of the processes that have been killed

	diskWarning string
}

// server is one server across its restarts.
type server struct {
	smr.Server
	log  *nodelog.Log
	cmd  *exec.Cmd       // nil while it is down
	gone <-chan struct{} // closed when cmd has ended

	terminated <-chan struct{} // nil unless it has been asked to shut down; closed when all its processes have ended
}

// Options configure the servers that [Start] starts.
type Options struct {
	Nodes                  int
	Dir                    string // parent of their data directory; empty uses the temporary directory
	ElectionMin, Heartbeat smr.Time
	PreVote                bool
	Disks                  cluster.DiskControl
	Explore                bool            // see [smr.ServerConfig]
	Network                *NetworkOptions // nil lets the servers connect directly
}

// Start starts servers that keep their data in a new directory.
func Start(command func(smr.ServerConfig) smr.Server, o Options) (*Local, error) {
	parent, err := filepath.Abs(cmp.Or(o.Dir, os.TempDir())) // The servers run in another directory.
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp(parent, "consbench-servers-")
	if err != nil {
		return nil, err
	}
	l := &Local{began: time.Now(), dir: dir}
	if l.guard, err = newGuard(endAll(dir)); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	if err := l.start(command, o); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// endAll returns a shell command that kills the process groups of all servers and removes their directory. A
// server that is being killed may still create a file, so a failed removal is repeated.
func endAll(dir string) string {
	const script = `for pid in $(cat %[1]s/pid.* 2>/dev/null); do
	kill -s KILL -- "-$pid" 2>/dev/null || kill -s KILL "$pid" 2>/dev/null
done
rm -rf %[1]s 2>/dev/null || { sleep 1; rm -rf %[1]s; }`
	return fmt.Sprintf(script, Quote(dir))
}

func (l *Local) start(command func(smr.ServerConfig) smr.Server, o Options) error {
	reserved, err := cluster.ReserveAddresses(3 * o.Nodes)
	if err != nil {
		return err
	}
	l.ports = reserved
	ports := reserved.Addresses
	peers := ports[o.Nodes : 2*o.Nodes]
	var advertised []string
	if o.Network != nil {
		if l.network, err = newNetwork(peers, o.Network); err != nil {
			return err
		}
		advertised = l.network.advertised
	}
	var dirs []string
	for i := range o.Nodes {
		c := smr.ServerConfig{
			ID: smr.NodeID(i + 1), Clients: ports[:o.Nodes], Peers: peers, Advertised: advertised, Votes: ports[2*o.Nodes:],
			Dir:         filepath.Join(l.dir, fmt.Sprint("n", i+1)),
			ElectionMin: o.ElectionMin, Heartbeat: o.Heartbeat, PreVote: o.PreVote, Explore: o.Explore,
		}
		if err := os.Mkdir(c.Dir, 0o700); err != nil {
			return err
		}
		s := &server{Server: command(c), log: nodelog.New(c.Dir+".log", l.Now)}
		if _, err := exec.LookPath(s.Program); err != nil {
			return fmt.Errorf("%s is not on PATH: install it, or use --endpoints to connect to a running cluster", s.Program)
		}
		for name, text := range s.Files {
			if err := os.WriteFile(filepath.Join(c.Dir, name), []byte(text), 0o600); err != nil {
				return err
			}
		}
		l.all, dirs = append(l.all, s), append(dirs, c.Dir)
	}
	l.diskWarning = disks.LatencyWarning(o.Disks)
	if l.disks, err = disks.New(o.Disks, dirs); err != nil {
		return err
	}
	for i := range l.all {
		if err := l.launch(smr.NodeID(i + 1)); err != nil {
			return err
		}
	}
	return nil
}

// Endpoints returns the servers' client endpoints.
func (l *Local) Endpoints() []string {
	return lists.Map(l.all, func(s *server) string { return s.Endpoint })
}

// Network returns the network between the servers, or nil if they connect directly.
func (l *Local) Network() *Network { return l.network }

// Disks returns the disks of the servers, or nil if the run does not control them.
func (l *Local) Disks() *disks.Set { return l.disks }

// DiskWarning returns why the servers lack the sync latency of the run, or "".
func (l *Local) DiskWarning() string { return l.diskWarning }

// Usage returns what all processes of the servers have used so far, or nil if that is unknown.
func (l *Local) Usage() *cluster.NodeUsage {
	meter := l.killed
	for _, s := range l.all {
		if s.cmd != nil && s.terminated == nil {
			meter.Add(s.cmd.Process.Pid)
		}
	}
	return meter.Total()
}

// Setup returns the description of the servers for reports.
func (l *Local) Setup() string { return l.all[0].Setup }

// launch starts a server in its own process group. All signals go to that group, because the program may be a
// script that runs the server as its child.
func (l *Local) launch(id smr.NodeID) error {
	s := l.all[id-1]
	s.log.Restarted()
	cmd := exec.Command(s.Program, s.Args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = l.dir, s.log, s.log
	cmd.Env, _ = environment(&s.Server, cmd.Environ())
	cmd.WaitDelay = time.Second // A child of the server may keep its output open.
	gone, err := l.disks.Start(id, cmd)
	if err != nil {
		return fmt.Errorf("%v: %w", id, err)
	}
	s.cmd, s.gone = cmd, gone
	if l.network != nil {
		l.network.callers.SetProcess(id, cmd.Process.Pid)
	}
	return os.WriteFile(l.pidFile(id), fmt.Appendln(nil, cmd.Process.Pid), 0o600)
}

func (l *Local) pidFile(id smr.NodeID) string { return filepath.Join(l.dir, fmt.Sprint("pid.", id)) }

// kill kills a server and waits until it has exited.
func (l *Local) kill(id smr.NodeID) {
	if s := l.all[id-1]; s.cmd != nil {
		_ = child.KillGroup(s.cmd.Process) // an error means that it has already exited
		<-s.gone
		l.disks.Killed(id)
		s.cmd, s.terminated = nil, nil
		_ = os.Remove(l.pidFile(id)) // the PID may be reused
		if l.network != nil {
			l.network.callers.SetProcess(id, 0)
			l.network.proxy.Crashed(id)
		}
	}
}

// Err implements [service.Servers].
func (l *Local) Err() error {
	for i, s := range l.all {
		if s.cmd != nil && s.terminated == nil && async.IsClosed(s.gone) {
			failure := fmt.Errorf("%s of n%d exited unexpectedly (%v); its last output was:\n%s", s.Program, i+1, s.cmd.ProcessState, s.log.LastLines(5))
			return l.disks.Blame(smr.NodeID(i+1), failure)
		}
	}
	if l.network != nil {
		return cmp.Or(l.disks.Err(), l.network.err())
	}
	return l.disks.Err()
}

// Logs returns the output of each server.
func (l *Local) Logs() []*nodelog.Log {
	return lists.Map(l.all, func(s *server) *nodelog.Log { return s.log })
}

// Now returns the time by the clock of the logs.
func (l *Local) Now() smr.Time { return smr.Time(time.Since(l.began)) }

// Supports implements [service.Servers].
func (l *Local) Supports(kind cluster.FaultKind) bool {
	return kind == cluster.ReplicaCrash || kind == cluster.ReplicaPause && child.HasJobControl
}

// Strike implements [service.Servers].
func (l *Local) Strike(kind cluster.FaultKind, id smr.NodeID, _ string) error {
	if kind == cluster.ReplicaPause {
		return child.SignalGroup(l.all[id-1].cmd.Process, child.Pause)
	}
	if s := l.all[id-1]; s.cmd != nil && s.terminated == nil {
		l.killed.Add(s.cmd.Process.Pid)
	}
	l.kill(id)
	return nil
}

// Terminate implements [cluster.Terminator]. It takes the usage first, because that ends with the process.
func (l *Local) Terminate(id smr.NodeID) {
	s := l.all[id-1]
	if s.cmd == nil {
		return
	}
	process, gone, terminated := s.cmd.Process, s.gone, make(chan struct{})
	l.killed.Add(process.Pid)
	s.terminated = terminated
	_ = child.TerminateGroup(process) // an error means that it has just exited
	go func() {
		defer close(terminated)
		<-gone
		child.AwaitGroup(process)
	}()
}

// Terminating implements [cluster.Terminator].
func (l *Local) Terminating(id smr.NodeID) bool {
	terminated := l.all[id-1].terminated
	return terminated != nil && !async.IsClosed(terminated)
}

// Restore implements [service.Servers].
func (l *Local) Restore(kind cluster.FaultKind, id smr.NodeID) error {
	if kind == cluster.ReplicaPause {
		return child.SignalGroup(l.all[id-1].cmd.Process, child.Resume)
	}
	return l.launch(id)
}

// Close implements [service.Servers].
func (l *Local) Close() error {
	async.Each(l.all, func(i int, s *server) {
		l.kill(smr.NodeID(i + 1))
		s.log.Close()
	})
	if l.network != nil {
		l.network.close()
	}
	l.disks.Wait()
	l.ports.Release()
	return l.guard.release()
}
