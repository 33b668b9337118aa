// Package servers starts the servers of --start on this machine, and injects their faults with signals.
package servers

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/cluster/internal/disks"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/cluster/internal/usage"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/shellword"
)

// Local is a set of servers that a run started on this machine's loopback interface.
type Local struct {
	dir     string
	guard   *hooks.Guard // removes dir, and kills the servers that have no reaper
	all     []*server
	network *Network // nil if the servers connect directly
	ports   cluster.Reservation
	began   time.Time
	disks   *disks.Set
	killed  usage.Meter // the usage of the processes that have been killed

	diskWarning, shutdownWarning string
}

// server is one server across its restarts.
type server struct {
	smr.Server
	dir   string
	log   *nodelog.Log
	owner *processes.Owner // nil while it is down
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
	if l.guard, err = hooks.NewGuard(endAll(dir)); err != nil {
		return nil, errors.Join(err, os.RemoveAll(dir))
	}
	if err := l.start(command, o); err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// endAll returns a shell command that kills the process groups in the pid files, and removes their directory. A
// server that is being killed may still create a file, so a failed removal is repeated.
func endAll(dir string) string {
	const script = `for pid in $(cat %[1]s/pid.* 2>/dev/null); do
	kill -s KILL -- "-$pid" 2>/dev/null || kill -s KILL "$pid" 2>/dev/null
done
rm -rf %[1]s 2>/dev/null || { sleep 1; rm -rf %[1]s; }`
	return fmt.Sprintf(script, shellword.QuotePOSIX(dir))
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
		s := &server{Server: command(c), dir: c.Dir, log: nodelog.New(c.Dir+".log", l.Now)}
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

// Listens reports whether the client port of a server accepts a connection.
func (l *Local) Listens(id smr.NodeID) bool {
	const limit = 100 * time.Millisecond // Unix refuses at once, but Windows would try for seconds.
	conn, err := net.DialTimeout("tcp", l.ports.Addresses[id-1], limit)
	return err == nil && conn.Close() == nil
}

// Network returns the network between the servers, or nil if they connect directly.
func (l *Local) Network() *Network { return l.network }

// Disks returns the disks of the servers, or nil if the run does not control them.
func (l *Local) Disks() *disks.Set { return l.disks }

// Report adds the warnings about the servers to o.
func (l *Local) Report(o *cluster.Outcome) {
	o.Warn(result.WarnOther, l.diskWarning)
	o.Warn(result.WarnRemark, l.shutdownWarning)
	processes.ReportFallback(o)
	if _, removed := child.Environment(os.Environ(), l.all[0].Unset); len(removed) > 0 {
		o.Warn(result.WarnEnvironment, "the started servers did not get "+strings.Join(removed, ", ")+
			" from the environment, because consbench chooses their configuration and their files")
	}
}

// Usage returns what all processes of the servers have used so far, or nil if that is unknown.
func (l *Local) Usage() *cluster.NodeUsage {
	meter := l.killed
	for _, s := range l.all {
		if s.runs() {
			meter.Add(s.owner)
		}
	}
	return meter.Total()
}

// Setup returns the description of the servers for reports.
func (l *Local) Setup() string { return l.all[0].Setup }

// runs reports whether the server is up, and has not been asked to shut down.
func (s *server) runs() bool { return s.owner != nil && !s.owner.Terminated() }

// launch starts a server.
func (l *Local) launch(id smr.NodeID) (err error) {
	s := l.all[id-1]
	s.log.Restarted()
	env, _ := child.Environment(append(os.Environ(), "PWD="+l.dir), s.Unset)
	s.owner, err = l.disks.Start(id, processes.Spec{
		Commands: [][]string{append([]string{s.Program}, s.Args...)},
		Dir:      l.dir, Env: append(env, s.Env...), Stdout: s.log, Stderr: s.log,
	})
	if err != nil {
		return fmt.Errorf("%v: %w", id, err)
	}
	if l.network != nil {
		l.network.callers.SetProcess(id, s.owner.PID())
	}
	if processes.HasReaper() { // The guard must not kill a reaper, which ends the server itself.
		return nil
	}
	return os.WriteFile(l.pidFile(id), fmt.Appendln(nil, s.owner.PID()), 0o600)
}

func (l *Local) pidFile(id smr.NodeID) string { return filepath.Join(l.dir, fmt.Sprint("pid.", id)) }

// kill kills a server and waits until it has exited.
func (l *Local) kill(id smr.NodeID) {
	if s := l.all[id-1]; s.owner != nil {
		s.owner.Kill()
		l.disks.Killed(id)
		s.owner = nil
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
		if s.runs() && async.IsClosed(s.owner.Exited()) {
			s.owner.Kill() // That completes its log.
			failure := fmt.Errorf("%s of n%d exited unexpectedly (%v); its last output was:\n%s", s.Program, i+1, s.owner.Exit(), s.log.LastLines(5))
			return l.disks.Blame(smr.NodeID(i+1), cluster.NodeFailure{Err: failure})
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
		l.all[id-1].owner.Pause()
		return nil
	}
	if s := l.all[id-1]; s.runs() {
		l.killed.Add(s.owner)
	} else if s.owner != nil {
		l.shutdownWarning = cmp.Or(l.shutdownWarning, s.owner.ShutdownWarning(id))
	}
	l.kill(id)
	return nil
}

// Terminate implements [cluster.Terminator]. It takes the usage first, because that ends with the process.
func (l *Local) Terminate(id smr.NodeID) {
	if s := l.all[id-1]; s.runs() {
		l.killed.Add(s.owner)
		s.owner.Terminate()
	}
}

// Terminating implements [cluster.Terminator].
func (l *Local) Terminating(id smr.NodeID) bool {
	owner := l.all[id-1].owner
	return owner != nil && owner.ShuttingDown()
}

// Restore implements [service.Servers].
func (l *Local) Restore(kind cluster.FaultKind, id smr.NodeID) error {
	if kind == cluster.ReplicaPause {
		l.all[id-1].owner.Resume()
		return nil
	}
	return l.launch(id)
}

// ReleaseData implements [cluster.DataHolder].
func (l *Local) ReleaseData() []string {
	l.killAll()
	return lists.Map(l.all, func(s *server) string { return s.dir })
}

func (l *Local) killAll() {
	async.Each(l.all, func(i int, _ *server) { l.kill(smr.NodeID(i + 1)) })
}

// Close implements [service.Servers].
func (l *Local) Close() error {
	l.killAll()
	for _, s := range l.all {
		s.log.Close()
	}
	if l.network != nil {
		l.network.close()
	}
	l.disks.Wait()
	l.ports.Release()
	return l.guard.Release()
}
