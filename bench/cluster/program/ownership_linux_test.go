//go:build long

package program_test

import (
	"bytes"
	"errors"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/child"
)

// witness observes a run from outside, without any code of consbench. Each node leaves its address in dir, and has
// dir in its environment.
type witness struct {
	t     *testing.T
	dir   string
	run   *exec.Cmd
	ended <-chan struct{}
}

// watch starts a run in another process. Its nodes start with a script that gets the server's command as arguments.
func watch(t *testing.T, script string, settings ...string) *witness {
	w := &witness{t: t, dir: t.TempDir()}
	start := "start: echo {peer} >DIR/{name}.address && WITNESS=DIR/{name} sh DIR/script SERVER"
	servers := describe(t, "file="+w.dir+"/{name}.saved", "start: SERVER", strings.ReplaceAll(start, "DIR", w.dir))
	err := os.WriteFile(w.dir+"/script", []byte("shift\n"+script), 0o600) // The first word of SERVER is exec.
	if err != nil {
		t.Fatal(err)
	}
	w.run = exec.Command(os.Args[0], append([]string{"run", servers, "rate=50/s", "keys=3"}, settings...)...)
	w.run.Env = append(os.Environ(), "TMPDIR="+w.dir)
	w.run.Stdout = new(strings.Builder)
	if w.ended, err = child.Start(w.run); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = w.run.Process.Kill() // It may have ended.
		eventually(t, "no process outlives consbench", func() bool { return len(w.processes("n")) == 0 })
	})
	return w
}

func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("not within a minute: %s", what)
		}
	}
}

// await waits for a condition, which must hold while the run continues and its leader answers.
func (w *witness) await(what string, holds func() bool) {
	w.t.Helper()
	eventually(w.t, what, func() bool {
		if async.IsClosed(w.ended) {
			w.t.Fatalf("the run has ended: %v", w.run.Stdout)
		}
		return w.has("n3.saved.opened") && holds() && w.answers("n2")
	})
}

// processes says for each process of the nodes whose names have a prefix whether it is stopped.
func (w *witness) processes(prefix string) map[string]bool {
	stopped := map[string]bool{}
	dirs, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range dirs {
		environment, _ := os.ReadFile(dir + "/environ")
		if bytes.Contains(environment, []byte("WITNESS="+w.dir+"/"+prefix)) {
			status, _ := os.ReadFile(dir + "/status")
			stopped[dir] = bytes.Contains(status, []byte("State:\tT"))
		}
	}
	return stopped
}

func (w *witness) isStopped(node string) bool {
	all := w.processes(node)
	count := len(all)
	maps.DeleteFunc(all, func(_ string, stopped bool) bool { return stopped })
	return count > 0 && len(all) == 0
}

func (w *witness) has(file string) bool {
	_, err := os.Stat(filepath.Join(w.dir, file))
	return err == nil
}

func (w *witness) answers(node string) bool {
	address, err := os.ReadFile(filepath.Join(w.dir, node+".address"))
	if err != nil || len(address) == 0 {
		return false
	}
	client := http.Client{Timeout: 300 * time.Millisecond, Transport: &http.Transport{DisableKeepAlives: true}}
	reply, err := client.Get("http://" + strings.TrimSpace(string(address)) + "/status")
	return err == nil && reply.Body.Close() == nil
}

func TestIntegrationFaultsReachAllProcesses(t *testing.T) {
	ways := map[string]string{
		"directly":      `exec "$@"`,
		"by a script":   `"$@"; :`,
		"in a pipe":     `"$@" | cat`,
		"under timeout": `timeout 600 "$@"; :`,
		"under setsid":  `setsid "$@"; :`,
		"as an orphan":  `(setsid "$@" &); exec sleep 600`,
	}
	events := map[string]func(t *testing.T, script string){
		"crash": func(t *testing.T, script string) {
			w := watch(t, script, "fault=crash node 3 at 0s")
			w.await("n3 ends", func() bool { return len(w.processes("n3")) == 0 && !w.answers("n3") })
			if w.has("n3.saved") {
				t.Error("the server had the time to shut down")
			}
		},
		"pause": func(t *testing.T, script string) {
			w := watch(t, script, "fault=pause node 3 at 0s for 30m")
			w.await("n3 stops", func() bool { return w.isStopped("n3") && !w.answers("n3") })
		},
		"restart": func(t *testing.T, script string) {
			w := watch(t, script, "fault=restart node 3 at 0s", "timeout=10m") // A shutdown that hangs is not cut short.
			w.await("n3 shuts down and returns", func() bool {
				starts, _ := os.ReadFile(w.dir + "/n3.saved.opened")
				return string(starts) == "again" && w.answers("n3") && len(w.processes("n3")) == len(w.processes("n1"))
			})
		},
		"end of the run": func(t *testing.T, script string) {
			w := watch(t, script, "duration=200ms", "fault=pause leader at 0s for 50ms; crash node 3 at 0s for 50ms")
			<-w.ended
			if left := w.processes("n"); len(left) > 0 || w.answers("n2") || !w.run.ProcessState.Success() {
				t.Errorf("the run left %v, and printed %v", left, w.run.Stdout)
			}
		},
		"death of consbench": func(t *testing.T, script string) {
			w := watch(t, script)
			w.await("n3 starts", func() bool { return w.answers("n3") })
			if err := child.KillGroup(w.run.Process); err != nil {
				t.Fatal(err)
			}
			eventually(t, "the servers end", func() bool { return len(w.processes("n")) == 0 && !w.answers("n3") })
		},
	}
	for way, script := range ways {
		for event, test := range events {
			t.Run(way+"/"+event, func(t *testing.T) { test(t, script) })
		}
	}
}

// The test takes the place of a container engine, and starts the server that the node's command asks for.
func TestIntegrationSurvivorEndsTheRun(t *testing.T) {
	for _, c := range []struct{ fault, status string }{
		{"crash", "status:"}, {"pause", "status:"}, {"restart", "status:"}, {"crash", "#"},
	} {
		order := filepath.Join(t.TempDir(), "order")
		daemon := exec.Command("sh", "-c", `until [ -s "$0" ]; do sleep 0.02; done; . "$0"`, order)
		ended, err := child.Start(daemon)
		if err != nil {
			t.Fatal(err)
		}
		start := "start: test {id} = 3 || SERVER; echo \"SERVER\" >" + order + "; sleep 600"
		servers := describe(t, "", "start: SERVER", start, "status:", c.status)
		_, err = run(servers, "rate=50/s", "duration=1m", "fault="+c.fault+" node 3 at 0s")
		if !errors.Is(err, cluster.ErrSurvivor) || !strings.Contains(err.Error(), "n3 still answered during its "+c.fault) {
			t.Errorf("%+v: got the error %v", c, err)
		}
		if async.IsClosed(ended) {
			t.Error("the run has ended a process that it did not start")
		}
		_ = child.KillGroup(daemon.Process)
		<-ended
	}
}
