//go:build unix

package main

import (
	"bufio"
	"context"
	"testing"
)

func TestCancelInterruptsTheProgramOfAScript(t *testing.T) {
	// The program ends by itself if no signal reaches it. The last command keeps the outer shell from becoming the program.
	const program = `trap 'echo interrupted; exit' INT; echo ready; for i in 1 2 3 4 5; do sleep 1; done; echo finished`
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cmd := command(ctx, t.TempDir(), "sh", "-c", `sh -c "$0"; true`, program)
	stdout, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewScanner(stdout)
	lines.Scan()
	cancel()
	lines.Scan()
	if lines.Text() != "interrupted" {
		t.Errorf("the program printed %q after the trial was cancelled", lines.Text())
	}
	if err := cmd.Wait(); err == nil {
		t.Error("the cancelled script succeeded")
	}
}
