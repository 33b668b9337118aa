//go:build long

package hooks

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"

	"github.com/consbench/consbench/bench/support/testterm"
)

// TestIntegrationControllingTerminal checks that a fault command has the terminal of the run, which sudo needs
// for a cached password, and that the fault is still undone when that terminal ends the run.
func TestIntegrationControllingTerminal(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for name, end := range map[string]func(emulator *os.File) error{
		"Ctrl-C":  func(emulator *os.File) error { _, err := emulator.WriteString("\x03"); return err },
		"hang-up": (*os.File).Close,
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			emulator, device := testterm.Open(t)
			run := exec.Command(self)
			run.Stdin, run.SysProcAttr = device, &syscall.SysProcAttr{Setsid: true, Setctty: true}
			run.Env = append(os.Environ(), victimHook+"=true </dev/tty && touch terminal; touch down\necho a && mv down up")
			if err := startWithDefaultSignals(run); err != nil {
				t.Fatal(err)
			}
			defer func() { _, _ = run.Process.Kill(), run.Wait() }()
			eventually(t, "the fault is injected", func() bool { return exists("down") })
			if !exists("terminal") {
				t.Error("the command has no controlling terminal")
			}
			if err := end(emulator); err != nil {
				t.Fatal(err)
			}
			eventually(t, "the fault is undone", func() bool { return exists("up") })
		})
	}
}

// startWithDefaultSignals starts a process that the terminal's signals end, even if this one ignores them, as it does
// under nohup. A new program inherits an ignored signal, but has the default action for one that was caught.
func startWithDefaultSignals(cmd *exec.Cmd) error {
	caught := make(chan os.Signal, 1)
	signal.Notify(caught, syscall.SIGHUP, syscall.SIGINT)
	defer signal.Stop(caught)
	return cmd.Start()
}
