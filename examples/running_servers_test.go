//go:build long && linux

package examples

import (
	"bytes"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// This file starts the servers that the tests of running clusters give to --endpoints. All listen on loopback.

// ownServer is a server that a test has started from a script.
type ownServer struct {
	t       *testing.T
	user    *ordinaryUser
	dir     string
	address string
	env     []string
	process *exec.Cmd
	ended   sync.Once
}

var ownServers atomic.Int32

// newServer chooses the directory and the ports of a server, which its scripts get as $DIR, $PORT and $PORT2.
func (u *ordinaryUser) newServer(t *testing.T) *ownServer {
	ports, err := cluster.ReserveAddresses(2)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(ports.Release)
	s := &ownServer{t: t, user: u, address: ports.Addresses[0]}
	s.dir = filepath.Join(u.dir, "server"+strconv.Itoa(int(ownServers.Add(1)))) // A later server may get the same port.
	s.env = []string{u.env[0], "HOME=" + s.dir, "DIR=" + s.dir, "PORT=" + portOf(s.address), "PORT2=" + portOf(ports.Addresses[1])}
	s.mustRun("mkdir $DIR")
	return s
}

func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }

func (s *ownServer) shell(script string) *exec.Cmd {
	cmd := exec.Command("/bin/sh", "-ec", script)
	cmd.Dir, cmd.Env = s.user.dir, s.env
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: s.user.credential, Setpgid: true, Pdeathsig: syscall.SIGKILL}
	return cmd
}

// start runs the script of a server, and waits until the script ready succeeds.
func (s *ownServer) start(script, ready string) *ownServer {
	s.t.Helper()
	s.process = s.shell("exec >$DIR/log 2>&1\n" + script)
	if err := s.process.Start(); err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(func() {
		s.kill()
		if s.t.Failed() {
			log := readText(s.t, filepath.Join(s.dir, "log"))
			s.t.Logf("the log of %s ends with:\n%s", s.address, log[max(len(log)-2000, 0):])
		}
	})
	s.await(ready)
	return s
}

func (s *ownServer) await(script string) {
	s.t.Helper()
	eventually(s.t, script, func() bool { return s.shell(script).Run() == nil })
}

// kill ends the processes of the server. PostgreSQL gets an immediate shutdown, which releases its shared memory.
func (s *ownServer) kill() {
	s.ended.Do(func() {
		group := -s.process.Process.Pid
		if _, err := os.Stat(filepath.Join(s.dir, "pg", "postmaster.pid")); err == nil {
			_ = s.process.Process.Signal(syscall.SIGSTOP) // A supervisor must not start it again.
			_ = s.shell("pg_ctl stop -D $DIR/pg -m immediate -t 10").Run()
		}
		_ = syscall.Kill(group, syscall.SIGKILL)
		_ = s.process.Wait()
	})
}

func (s *ownServer) mustRun(script string) string {
	s.t.Helper()
	out, err := s.shell(script).CombinedOutput()
	if err != nil {
		s.t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// keepRunning runs a script until end is called, or until the test ends.
func (s *ownServer) keepRunning(script string) (end func()) {
	s.t.Helper()
	cmd := s.shell(script)
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	end = sync.OnceFunc(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL)
		_ = cmd.Wait()
	})
	s.t.Cleanup(end)
	return end
}

// eventually waits until a condition holds.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !holds(); time.Sleep(100 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("gave up waiting for: %s", what)
		}
	}
}

// background is a run of consbench that a test disturbs.
type background struct {
	t              *testing.T
	cmd            *exec.Cmd
	live           string
	stdout, stderr bytes.Buffer
}

var backgroundRuns atomic.Int32

// launch starts consbench run, and returns when it has measured for a second.
func (u *ordinaryUser) launch(t *testing.T, flags ...string) *background {
	t.Helper()
	b := u.begin(t, flags...)
	eventually(t, "the first second of the run", func() bool {
		lines, _ := os.ReadFile(b.live)
		return bytes.Contains(lines, []byte(`"acknowledged"`))
	})
	return b
}

// begin starts consbench run.
func (u *ordinaryUser) begin(t *testing.T, flags ...string) *background {
	t.Helper()
	b := &background{t: t, live: filepath.Join(u.dir, "live"+strconv.Itoa(int(backgroundRuns.Add(1))))}
	args := append([]string{"run", "--rate=100/s", "--warmup=0s", "--format=json", "--live=" + b.live}, flags...)
	b.cmd = exec.Command(filepath.Join(u.dir, "consbench"), args...)
	b.cmd.Dir, b.cmd.Env, b.cmd.Stdout, b.cmd.Stderr = u.dir, u.env, &b.stdout, &b.stderr
	b.cmd.SysProcAttr = &syscall.SysProcAttr{Credential: u.credential, Pdeathsig: syscall.SIGKILL}
	if err := b.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = b.cmd.Process.Kill()
		_ = b.cmd.Wait()
		if t.Failed() {
			t.Logf("consbench %q printed:\n%s", args, &b.stderr)
		}
	})
	return b
}

// wait checks the exit status.
func (b *background) wait(status int) {
	b.t.Helper()
	if err := b.cmd.Wait(); b.cmd.ProcessState.ExitCode() != status {
		b.t.Fatalf("consbench ended with %v, want the status %d", err, status)
	}
}

// result waits for the run, and checks the exit status.
func (b *background) result(status int) *result.Run {
	b.t.Helper()
	b.wait(status)
	file, err := result.Parse(b.stdout.Bytes())
	if err != nil {
		b.t.Fatal(err)
	}
	return &file.Runs[0]
}

// whilePaused keeps the run from seeing a change before it is complete.
func (b *background) whilePaused(change func()) {
	_ = b.cmd.Process.Signal(syscall.SIGSTOP)
	change()
	_ = b.cmd.Process.Signal(syscall.SIGCONT)
}

// interrupt is like a user's Ctrl-C.
func (b *background) interrupt() *result.Run {
	b.t.Helper()
	if err := b.cmd.Process.Signal(os.Interrupt); err != nil {
		b.t.Fatal(err)
	}
	return b.result(130)
}

// forwarder is an address whose new connections go to another server after a failover, as those to a name in DNS do.
type forwarder struct {
	address string
	target  atomic.Pointer[ownServer]
}

func newForwarder(t *testing.T, target *ownServer) *forwarder {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	f := &forwarder{address: listener.Addr().String()}
	f.target.Store(target)
	pipe := func(to, from net.Conn) {
		defer to.Close()
		_, _ = io.Copy(to, from)
	}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			server, err := net.Dial("tcp", f.target.Load().address)
			if err != nil {
				client.Close()
				continue
			}
			go pipe(client, server)
			go pipe(server, client)
		}
	}()
	return f
}
