//go:build linux

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/cmd"
)

// TestFullDiskDuringRun checks that the outputs which a run writes while it lasts reach the fallback whole, and that the
// report and the result do not depend on them.
func TestFullDiskDuringRun(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	dir := t.TempDir()
	run := []string{"run", "--quiet", "-d", "1s", "--warmup", "0s", "--rate", "100/s"}
	for flag, status := range map[string]int{"--transcript": 1, "--live": 0} {
		whole, saved := filepath.Join(dir, "whole"+flag), filepath.Join(dir, "saved"+flag)
		succeeds(t, append(run, flag, whole)...)
		var stdout, stderr bytes.Buffer
		if got := cmd.Main(protocols(), append(run, flag, "/dev/full", "-o", saved), &stdout, &stderr); got != status {
			t.Errorf("%s: got the status %d, want %d", flag, got, status)
		}
		if _, err := result.Load(saved); err != nil || !strings.Contains(stdout.String(), "CORRECT") {
			t.Errorf("%s: the result gives %v, and the report is\n%s", flag, err, &stdout)
		}
		got, err := os.ReadFile(regexp.MustCompile(`\S+/consbench-result-\S+`).FindString(stderr.String()))
		if want, _ := os.ReadFile(whole); err != nil || len(want) == 0 || !bytes.Equal(got, want) {
			t.Errorf("%s: the fallback has %d of %d bytes (%v):\n%s", flag, len(got), len(want), err, &stderr)
		}
	}
}
