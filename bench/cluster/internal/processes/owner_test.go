//go:build long && unix

package processes

import (
	"bufio"
	"io"
	"os"
	"strings"
	"testing"
)

// startScripts returns when each script has printed a line. rest returns their further output once all have ended.
func startScripts(t *testing.T, simulated bool, scripts ...string) (o *Owner, rest func() string) {
	output, stdout, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { output.Close() })
	spec := Spec{Stdout: stdout, Simulated: simulated}
	for _, script := range scripts {
		spec.Commands = append(spec.Commands, []string{"sh", "-c", script})
	}
	o, err = Start(spec)
	stdout.Close()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(o.Kill)
	lines := bufio.NewReader(output)
	for range scripts {
		if _, err := lines.ReadString('\n'); err != nil {
			t.Fatal(err)
		}
	}
	return o, func() string {
		text, _ := io.ReadAll(lines)
		return string(text)
	}
}

const idle = "while :; do sleep 0.02; done"

// Without a reaper, Linux runs the code of the other systems.
func TestIntegrationEachExitStatusCounts(t *testing.T) {
	for _, simulated := range []bool{false, true} {
		o, _ := startScripts(t, simulated, "echo; "+idle, "trap 'sleep 0.1; exit 7' TERM; echo; "+idle)
		o.Pause()
		o.Resume()
		o.Terminate()
		o.AwaitShutdown()
		if got := o.ShutdownWarning(2); !strings.Contains(got, "n2 exited with status 7") {
			t.Errorf("simulated=%v: got the warning %q", simulated, got)
		}
		o, _ = startScripts(t, simulated, "echo; "+idle, "echo; exit 3")
		if exit := o.Exit(); exit.Command != 1 || exit.String() != "exit status 3" {
			t.Errorf("simulated=%v: command %d ended with %v", simulated, exit.Command, exit)
		}
	}
}

func TestRaceSupervisorShutsDownFirst(t *testing.T) {
	if !HasReaper() {
		t.Skip("only a reaper knows orphans")
	}
	t.Setenv("SERVER", "trap 'echo server; exit 7' TERM; echo; "+idle)
	o, rest := startScripts(t, false, `trap 'sleep 0.1; echo supervisor; exit 0' TERM; (setsid sh -c "$SERVER" &); `+idle)
	o.Terminate()
	o.AwaitShutdown()
	if order := rest(); order != "supervisor\nserver\n" || !strings.Contains(o.ShutdownWarning(1), "status 7") {
		t.Errorf("they ended in the order %q, with the warning %q", order, o.ShutdownWarning(1))
	}
}

// BenchmarkStart measures what a reaper adds to the start and the end of a node.
func BenchmarkStart(b *testing.B) {
	for name, simulated := range map[string]bool{"live": false, "simulated": true} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				o, err := Start(Spec{Commands: [][]string{{"true"}}, Simulated: simulated})
				if err != nil {
					b.Fatal(err)
				}
				o.Exit()
				o.Kill()
			}
		})
	}
}
