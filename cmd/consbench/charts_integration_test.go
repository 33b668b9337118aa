//go:build long

package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// TestIntegrationPythonReadsBuckets checks that an independent CSV reader finds the p99 of the report.
func TestIntegrationPythonReadsBuckets(t *testing.T) {
	const script = `
import csv, sys
rows = csv.DictReader(sys.stdin, strict=True)
print(next(r["to_ns"] for r in rows if r["histogram"] == "commit" and float(r["cumulative_share"]) >= 0.99))`
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("needs python3")
	}
	file := filepath.Join(t.TempDir(), "one, two.json") // The comma must be quoted in each row.
	succeeds(t, append(words("run -d 1s --rate 2k/s --quiet"), "-o", file)...)
	saved, err := result.Parse(bytesOf(t, file))
	if err != nil {
		t.Fatal(err)
	}
	python := exec.Command("python3", "-c", script)
	python.Stdin = strings.NewReader(succeeds(t, "export", "--to", "csv", "--histograms", file))
	out, err := python.CombinedOutput()
	p99, _ := values.OfRun(&saved.Runs[0], "commit.p99")
	if want := fmt.Sprint(int64(p99)); err != nil || strings.TrimSpace(string(out)) != want {
		t.Errorf("python3 prints %q (%v), want %s", out, err, want)
	}
}
