//go:build unix

package child

import (
	"os/exec"
	"strings"
	"testing"
)

func TestStart(t *testing.T) {
	if _, err := Start(exec.Command(t.TempDir() + "/missing")); err == nil {
		t.Error("a missing program was started")
	}
	cmd := exec.Command("sleep", "60")
	exited, err := Start(cmd)
	if err != nil {
		t.Fatal(err)
	}
	if err := KillGroup(cmd.Process); err != nil {
		t.Fatalf("the process does not lead a group: %v", err)
	}
	<-exited
	if got := cmd.ProcessState.String(); got != "signal: killed" {
		t.Errorf("the process ended with %q", got)
	}
}

func TestOutputReportsStderr(t *testing.T) {
	_, err := Output(exec.Command("sh", "-c", "echo reason >&2; exit 3"))
	if err == nil || !strings.HasSuffix(err.Error(), "exit status 3\nreason\n") {
		t.Errorf("got the error %v", err)
	}
}
