package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/proctree"
)

// These tests run clusters across real packets. Only lower bounds on times are checked, because a busy machine cannot
// violate them.

const lossyPackets = "run --packets cubic --loss 2% --rate 50/s --warmup 0s -d 3s --election-timeout 1s-2s " +
	"--heartbeat 100ms --format json --quiet "

// wantPackets checks that a command completes a correct run across the device, in which a write takes a least time.
func wantPackets(t *testing.T, command *exec.Cmd, least time.Duration) *result.Run {
	t.Helper()
	out, err := child.Output(command)
	must(t, err)
	var file result.File
	must(t, json.Unmarshal(out, &file))
	r := &file.Runs[0]
	if !slices.ContainsFunc(r.Setup, func(s string) bool { return strings.HasPrefix(s, "the packet device carried") }) {
		t.Errorf("no packets were carried: %q", r.Setup)
	}
	if fastest := time.Duration(*r.Latency.Response.Min); fastest < least {
		t.Errorf("a command took %v, want at least %v", fastest, least)
	}
	return r
}

// withoutRoot makes a command from [asProcess] run as an ordinary user.
func withoutRoot(t *testing.T, command *exec.Cmd) *exec.Cmd {
	if os.Geteuid() != 0 {
		return command
	}
	const nobody = 65534
	dir, err := os.MkdirTemp(sharedTempDir, "nobody")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(dir)) })
	must(t, os.Chown(dir, nobody, nobody))
	binary, err := os.ReadFile(command.Path)
	must(t, err)
	command.Path = filepath.Join(dir, "consbench-peers")
	must(t, os.WriteFile(command.Path, binary, 0o700))
	must(t, os.Chown(command.Path, nobody, nobody))
	command.Dir = dir
	command.Env = append(command.Env, "TMPDIR="+dir, "HOME="+dir)
	command.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	return command
}

// sharedTempDir replaces TMPDIR, which other users may not be able to enter.
const sharedTempDir = "/tmp"

func TestPacketsOfRaftWithoutRoot(t *testing.T) {
	args := arguments(lossyPackets+"-p raft --network tcp --size 4KiB", threeRegions, "--fault=isolate leader at 1s for 1s")
	r := wantPackets(t, withoutRoot(t, asProcess(args...)), 20*time.Millisecond)
	if r.TCP == nil || r.TCP.Retransmitted == 0 {
		t.Errorf("TCP sent nothing again: %+v", r.TCP)
	}
	if outage := time.Duration(r.Unavailable); outage < 500*time.Millisecond {
		t.Errorf("the isolation caused an outage of only %v", outage)
	}
}

func TestPacketsOfAProgram(t *testing.T) {
	node := filepath.Join(t.TempDir(), "node")
	_, err := child.Output(exec.Command("go", "build", "-C", "../../examples/hashicorp", "-o", node, "."))
	must(t, err)
	args := arguments(lossyPackets, "--exec="+node+" --direct", threeRegions, "--fault=crash follower at 1s for 500ms")
	wantPackets(t, asProcess(args...), 20*time.Millisecond)
}

func TestPacketsOfEtcd(t *testing.T) {
	withServers(t)
	args := arguments(lossyPackets+"--start etcd:3 --delay 10ms --leader 1", "--fault=loss 100% node 3 at 500ms for 1s")
	r := wantPackets(t, asProcess(args...), 20*time.Millisecond)
	if outage := time.Duration(r.Endpoints[2].Unavailable); outage < 500*time.Millisecond {
		t.Errorf("the member that lost all packets was unavailable for only %v", outage)
	}
}

func TestPacketsRefusals(t *testing.T) {
	for want, args := range map[string][]string{
		`no congestion control "cubik"`: arguments("compare raft raft:packets=cubik --network tcp"),
		"--packets: needs a value":      arguments("run --packets --loss 1%"),
		"use --network tcp":             arguments("run --packets cubic --network inproc"),
		"no TCP connections of its own": arguments("run --packets cubic", "--exec="+pythonNode),
		"cannot reach":                  arguments("compare raft:packets=cubic raft:processes,load=" + unusedAddress(t) + " --network tcp"),
	} {
		if out, err := asProcess(args...).CombinedOutput(); err == nil || !bytes.Contains(out, []byte(want)) {
			t.Errorf("%q: %v and %q, want a failure with %q", args, err, out, want)
		}
	}
}

func TestPacketsEndWithTheCommand(t *testing.T) {
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGTERM} {
		command := withoutRoot(t, asProcess(arguments("run --network tcp --packets cubic --rate 10/s -d 2m")...))
		command.Stderr = new(bytes.Buffer) // Wait then also waits for all processes that have inherited the pipe.
		must(t, command.Start())
		began := time.Now()
		for !slices.ContainsFunc(proctree.Children(command.Process.Pid), hasDevice) && time.Since(began) < time.Minute {
			time.Sleep(20 * time.Millisecond)
		}
		must(t, command.Process.Signal(signal))
		if err := command.Wait(); err == nil || time.Since(began) > time.Minute {
			t.Errorf("after %q, the run ended with %v in %v\n%s", signal, err, time.Since(began), command.Stderr)
		}
	}
}

// hasDevice reports whether the network of a process has the interfaces of a packet device.
func hasDevice(pid int) bool {
	interfaces, _ := os.ReadFile(fmt.Sprintf("/proc/%d/net/dev", pid))
	return bytes.Contains(interfaces, []byte("links"))
}
