package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/support/shellword"
)

// A system describes how the conformance suite deploys and observes one kind of server. None of it
// uses the drivers in package systems.
type system struct {
	name    string // the value of --system
	program string // the server's executable
	env     string // variable assignments for the program, in shell syntax
	scheme  string // what precedes host:port in an endpoint
	read    string // a value of --read
	keys    bool   // whether it supports --keys

	// failover is longer than the time that the system needs to replace a leader.
	failover time.Duration

	// configure writes the files of a node and returns the arguments of its program.
	configure func(d *deployment, n node) ([]string, error)
	connect   func(d *deployment) (observer, error)

	// setQuota sets a quota on a running cluster. It is nil if configure sets the quota.
	setQuota func(o observer, bytes int) error
}

// A node is one server of a deployment.
type node struct {
	id                 int
	name, dir          string
	client, peer, vote string // host:port
}

// data returns the directory that holds the node's log and database.
func (n node) data() string { return filepath.Join(n.dir, "data") }

// settings are the parts of the servers' configuration that differ between cases.
type settings struct {
	quota int // in bytes; 0 leaves the server's default

	// defaultTimers keeps the timers that the system ships with. Otherwise etcd and ZooKeeper get
	// shorter ones, so that they replace a leader sooner.
	defaultTimers bool
}

// A deployment is a cluster of three servers on loopback. Like an operator's cluster, it is
// independent of consbench, and a shell script starts, stops and pauses its servers.
type deployment struct {
	*system
	settings
	dir   string
	nodes []node

	destroy func() error // kills the servers, and removes dir unless keep was called
}

// controlScript is run as "sh control ACTION NODE". It marks the time of the first fault with the
// file "fault". The start action writes to its output and leaves the server running in the
// background, as operators' scripts do.
const controlScript = `set -eu
cd "$(dirname "$0")"
case $2 in
%s*) echo "unknown node $2" >&2; exit 1 ;;
esac
case $1 in kill | wipe | pause) [ -e ../fault ] || : >../fault ;; esac
case $1 in
start) echo "starting $2"; [ -e pid ] || { sh ./serve >>log 2>&1 </dev/null & echo $! >pid; } ;;
kill) kill -KILL "$(cat pid)"; rm pid ;;
wipe) kill -KILL "$(cat pid)"; rm pid; sleep 0.1; find data -mindepth 1 ! -name myid -delete ;;
pause) kill -STOP "$(cat pid)" ;;
resume) kill -CONT "$(cat pid)" ;;
esac
`

// deploy configures a cluster, which repair then starts. Its servers are killed by destroy, or when
// the test process ends.
func deploy(t testing.TB, s *system, with settings) *deployment {
	t.Helper()
	dir, err := os.MkdirTemp("", "consbench-conformance-")
	must(t, err)
	d := &deployment{system: s, dir: dir, settings: with}
	for id := 1; id <= 3; id++ {
		name := fmt.Sprint("n", id)
		d.nodes = append(d.nodes, node{id, name, filepath.Join(d.dir, name), freeAddress(t), freeAddress(t), freeAddress(t)})
	}
	var names strings.Builder
	for _, n := range d.nodes {
		must(t, os.MkdirAll(n.data(), 0o700))
		args, err := s.configure(d, n)
		must(t, err)
		serve := "exec env " + s.env + " " + s.program
		for _, arg := range args {
			serve += " " + shellword.QuotePOSIX(arg)
		}
		must(t, os.WriteFile(filepath.Join(n.dir, "serve"), []byte(serve+"\n"), 0o600))
		fmt.Fprintf(&names, "%s | %s) cd %[1]s ;;\n", n.name, n.client) // ZooKeeper's servers have no names
	}
	must(t, os.WriteFile(filepath.Join(d.dir, "control"), fmt.Appendf(nil, controlScript, &names), 0o600))

	watchdog := exec.Command("sh", "-c", `trap '' INT; read -r _; kill -KILL $(cat "$0"/n?/pid); sleep 0.2; [ -e "$0"/keep ] || rm -rf "$0"`, dir)
	alive, err := watchdog.StdinPipe()
	must(t, err)
	must(t, watchdog.Start())
	d.destroy = func() error { return errors.Join(alive.Close(), watchdog.Wait()) }
	return d
}

// keep makes destroy leave the configuration, the logs and the data of the servers.
func (d *deployment) keep(t testing.TB) {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(d.dir, "keep"), nil, 0o600))
	t.Log("the logs and the data of the servers are in", d.dir)
}

// edit changes the configuration file of each node. It takes effect when the node starts.
func (d *deployment) edit(t testing.TB, change func(string) string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(d.dir, "n?", "*.c*")) // zoo.cfg or nats.conf
	must(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		must(t, err)
		changed := change(string(text))
		if changed == string(text) {
			t.Fatalf("the edit did not change %s", file)
		}
		must(t, os.WriteFile(file, []byte(changed), 0o600))
	}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// reserved holds the addresses that freeAddress has returned.
var reserved sync.Map

// freeAddress returns an unused loopback address. Its port is below the ephemeral range, so that
// no outgoing connection takes it while the server is down, and below the ports of --start.
func freeAddress(t testing.TB) string {
	t.Helper()
	for range 1000 {
		address := fmt.Sprint("127.0.0.1:", 8200+rand.IntN(1800))
		if _, taken := reserved.LoadOrStore(address, true); taken {
			continue
		}
		if l, err := net.Listen("tcp", address); err == nil {
			must(t, l.Close())
			return address
		}
	}
	t.Fatal("there is no free port")
	return ""
}

// endpoints returns the client endpoints of all nodes.
func (d *deployment) endpoints() (all []string) {
	for _, n := range d.nodes {
		all = append(all, d.scheme+n.client)
	}
	return all
}

// command returns the fault command for an action of controlScript.
func (d *deployment) command(action string) string {
	return fmt.Sprintf("sh %s %s {node}", shellword.QuotePOSIX(filepath.Join(d.dir, "control")), action)
}

// control applies an action of controlScript to a node.
func (d *deployment) control(t testing.TB, action string, n node) {
	t.Helper()
	if out, err := exec.Command("sh", filepath.Join(d.dir, "control"), action, n.name).CombinedOutput(); err != nil {
		t.Fatalf("%s %s: %v\n%s", action, n.name, err, out)
	}
}

// running reports whether the node was started and has not been killed since.
func (n node) running() bool {
	_, err := os.Stat(filepath.Join(n.dir, "pid"))
	return err == nil
}

// faultTime returns when the first fault since the last call of repair was injected.
func (d *deployment) faultTime() (time.Time, error) {
	info, err := os.Stat(filepath.Join(d.dir, "fault"))
	if err != nil {
		return time.Time{}, fmt.Errorf("no fault command has run: %w", err)
	}
	return info.ModTime(), nil
}

// repair starts and resumes all servers, and returns a new observer once they all serve requests.
func (d *deployment) repair(t testing.TB) observer {
	t.Helper()
	for _, n := range d.nodes {
		d.control(t, "start", n)
		d.control(t, "resume", n)
	}
	must(t, os.RemoveAll(filepath.Join(d.dir, "fault")))
	return d.observe(t)
}

// observe returns a new observer once all running servers serve requests.
func (d *deployment) observe(t testing.TB) observer {
	t.Helper()
	o, err := d.connect(d)
	must(t, err)
	t.Cleanup(o.close)
	for i, n := range d.nodes {
		if !n.running() {
			continue
		}
		n.await(t, func(ctx context.Context) error { return o.ready(ctx, i) })
	}
	return o
}

// await waits until a request to the node succeeds. If none does, it shows the end of the node's log.
func (n node) await(t testing.TB, request func(context.Context) error) {
	t.Helper()
	if err := eventually(t.Context(), request); err != nil {
		log, _ := os.ReadFile(filepath.Join(n.dir, "log")) // it only adds detail
		t.Fatalf("%s does not serve requests: %v; its log ends with:\n%s", n.name, err, log[max(0, len(log)-2000):])
	}
}

// eventually calls try until it succeeds, for at most a minute.
func eventually(ctx context.Context, try func(context.Context) error) error {
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		attempt, cancel := context.WithTimeout(ctx, 2*time.Second)
		err := try(attempt)
		cancel()
		if err == nil || ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
	}
}
