package main

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/cmd"
)

// A wrapper is a script on the PATH that runs a server in a new session, and records the arguments and the process IDs.
type wrapper struct{ dir string }

func wrap(t *testing.T, program string) wrapper {
	t.Helper()
	needProgram(t, program)
	server, err := exec.LookPath(program)
	must(t, err)
	w := wrapper{t.TempDir()}
	script := fmt.Sprintf("#!/bin/sh\necho \"$@\" >>'%[1]s/args'\nsetsid '%[2]s' \"$@\" &\necho $! >>'%[1]s/pids'\nwait\n", w.dir, server)
	must(t, os.WriteFile(filepath.Join(w.dir, program), []byte(script), 0o700))
	t.Setenv("PATH", w.dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	return w
}

// recorded returns the words of the file args or pids.
func (w wrapper) recorded(name string) []string {
	text, _ := os.ReadFile(filepath.Join(w.dir, name)) // It is missing until the first server starts.
	return strings.Fields(string(text))
}

// running returns the servers that have not exited. A zombie has no command line.
func (w wrapper) running() (pids []string) {
	for _, pid := range w.recorded("pids") {
		if command, _ := os.ReadFile("/proc/" + pid + "/cmdline"); len(command) > 0 {
			pids = append(pids, pid)
		}
	}
	return pids
}

func filesIn(t *testing.T, dir string) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	must(t, err)
	return files
}

// TestStartIsConfined runs each system through a wrapper, with variables that point outside the run's directory.
// The faults must reach the servers, and no process or file may remain.
func TestStartIsConfined(t *testing.T) {
	for system, c := range map[string]struct {
		program   string
		variables []string
		inCI      bool
	}{
		"etcd":      {"etcd", []string{"ETCD_CONFIG_FILE", "ETCD_DATA_DIR", "ETCD_LOG_OUTPUTS", "ETCD_NAME", "ETCD_WAL_DIR"}, true},
		"nats":      {"nats-server", nil, false},
		"zookeeper": {"zkServer.sh", []string{"ZOOCFGDIR", "ZOOPIDFILE", "ZOO_LOG_DIR"}, false},
	} {
		t.Run(system, func(t *testing.T) {
			if !c.inCI {
				onlyInConformance(t)
			}
			withServers(t)
			w, dir, outside := wrap(t, c.program), t.TempDir(), t.TempDir()
			for _, name := range c.variables {
				t.Setenv(name, filepath.Join(outside, name, "file"))
			}
			r := measured(t, arguments("run --rate 20/s --warmup 0s -d 4s --start "+system+":3", "--dir="+dir,
				"--fault=pause follower at 100ms for 2s", "--fault=crash follower at 2500ms for 1s")...)[0]
			for _, f := range r.Faults {
				if f.Skipped != "" {
					t.Errorf("a fault was skipped: %+v", f)
				}
			}
			warnings := strings.Join(r.Warnings, "\n")
			if r.Warned(result.WarnEnvironment) != (c.variables != nil) || !strings.Contains(warnings, strings.Join(c.variables, ", ")) {
				t.Errorf("the warnings must name %q:\n%s", c.variables, warnings)
			}
			if len(w.recorded("pids")) < 4 || len(w.running()) > 0 {
				t.Errorf("of the servers %q, which must include a restart, %q still run", w.recorded("pids"), w.running())
			}
			left := append(filesIn(t, dir), filesIn(t, outside)...)
			for _, pid := range w.recorded("pids") {
				counters, _ := filepath.Glob("/tmp/hsperfdata_*/" + pid) // A JVM ignores TMPDIR.
				left = append(left, counters...)
			}
			if len(left) > 0 {
				t.Errorf("the run left the files %q", left)
			}
		})
	}
}

// TestStartKilled checks that no server and no file outlives a run that is killed. The proxy is part of its process.
func TestStartKilled(t *testing.T) {
	withServers(t)
	w, dir := wrap(t, "etcd"), t.TempDir()
	run := exec.Command(os.Args[0], arguments("run"+fastEtcd+"--rate 10/s -d 1m", threeRegions, "--dir="+dir)...)
	run.Env = append(os.Environ(), mainEnv+"=1")
	exited, err := child.Start(run)
	must(t, err)
	await := func(what string, holds func() bool) {
		for end := time.Now().Add(time.Minute); !holds(); time.Sleep(20 * time.Millisecond) {
			if time.Now().After(end) {
				t.Fatalf("%s: not within a minute", what)
			}
		}
	}
	await("the servers create their data", func() bool {
		members, _ := filepath.Glob(dir + "/*/n?/member")
		return len(members) == 3 && len(w.running()) == 3
	})
	must(t, run.Process.Kill())
	<-exited
	await("the servers exit", func() bool { return len(w.running()) == 0 })
	await("the files are removed", func() bool { return len(filesIn(t, dir)) == 0 })
}

// TestStartPreVote checks what each command passes to etcd. The program on the PATH only records the arguments
// with which a server is started.
func TestStartPreVote(t *testing.T) {
	dir := t.TempDir()
	args := filepath.Join(dir, "args")
	script := "#!/bin/sh\n[ \"$1\" = --help ] || echo \"$@\" >>'" + args + "'\nexit 1\n"
	must(t, os.WriteFile(filepath.Join(dir, "etcd"), []byte(script), 0o700))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	t.Chdir(dir)
	for _, command := range []string{"run", "compare etcd-server etcd-server:size=8B", "sweep --over clients=1,2", "elections", "check"} {
		for flag, want := range map[string]string{"": "--pre-vote=true", "--pre-vote=false": "--pre-vote=false"} {
			must(t, os.WriteFile(args, nil, 0o600))
			var out bytes.Buffer
			cmd.Main(protocols(), arguments(command+" --start etcd:3 "+flag), &out, &out)
			got, err := os.ReadFile(args)
			must(t, err)
			if starts := bytes.Count(got, []byte("\n")); starts == 0 || bytes.Count(got, []byte(want)) != starts {
				t.Errorf("%s %s did not start every server with %s:\n%s%s", command, flag, want, got, &out)
			}
		}
	}
}

// TestStartIsolatedFollower checks that a follower that returns from a partition does not replace the leader.
// Without pre-vote, which is the default of etcd 3.4, it does.
func TestStartIsolatedFollower(t *testing.T) {
	onlyInConformance(t)
	r := measured(t, arguments("run --start etcd:3 --rate 50/s -d 12s", "--fault=isolate follower at 1s for 6s")...)[0]
	hasPreVote := slices.ContainsFunc(r.Setup, func(line string) bool { return strings.HasSuffix(line, "s, pre-vote") })
	if outage := time.Duration(r.Unavailable); outage >= time.Second || !hasPreVote {
		t.Errorf("the cluster was down for %v, with the setup %q", outage, r.Setup)
	}
}

func TestStartSurvivor(t *testing.T) {
	for _, fault := range []string{"pause", "restart"} {
		t.Run(fault, func(t *testing.T) { testSurvivor(t, fault) })
	}
}

// testSurvivor takes the place of a container engine, and starts the server that the program on the PATH asks for.
func testSurvivor(t *testing.T, fault string) {
	withServers(t)
	needProgram(t, "etcd")
	dir := t.TempDir()
	order := filepath.Join(dir, "order")
	daemon := exec.Command("sh", "-c", `until [ -s "$0" ]; do sleep 0.02; done; exec etcd $(cat "$0")`, order)
	ended, err := child.Start(daemon)
	must(t, err)
	defer func() {
		_ = child.KillGroup(daemon.Process) // It may have exited when the run removed its files.
		<-ended
	}()
	script := "#!/bin/sh\necho \"$@\" >'" + order + "'\nexec sleep 600\n"
	must(t, os.WriteFile(filepath.Join(dir, "etcd"), []byte(script), 0o700))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	var out bytes.Buffer
	args := arguments("run --start etcd:1 --rate 20/s --warmup 0s -d 1m", "--dir="+dir, "--fault="+fault+" node 1 at 0s")
	if status := cmd.Main(protocols(), args, &out, &out); status != 1 || !strings.Contains(out.String(), "n1 still answered") {
		t.Errorf("got the status %d:\n%s", status, &out)
	}
}
