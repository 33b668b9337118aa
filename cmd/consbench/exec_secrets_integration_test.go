//go:build long && unix

package main

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/cmd"
)

// TestIntegrationProgramSecrets searches the outputs of each command that starts a program for the secrets of that
// program, which all begin with "hush". Its nodes print them.
func TestIntegrationProgramSecrets(t *testing.T) {
	script, err := filepath.Abs("../../examples/python/raft.py")
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("INHERITED_TOKEN", "hush1")
	const secrets = `API_TOKEN=hush2 DSN=postgres://u:hush3@h/db PASSWORD='hush$4' `
	const echo = `echo "$INHERITED_TOKEN $API_TOKEN $DSN $PASSWORD"`
	node := secrets + "sh -c " + config.Quote(echo+" >&2; exec python3 "+script)
	broken := secrets + "sh -c " + config.Quote(echo+" >&2; "+echo)
	short := []string{"--network", "sim", "--rate", "100/s", "-d", "300ms", "--warmup", "0s"}
	outputs := []string{"-o", "r.json", "--html", "r.html", "--store", "store"}
	for _, c := range []struct {
		args []string
		want string // proves that the output in question was produced
	}{
		{slices.Concat([]string{"run", "--exec", node, "--transcript", "t.txt", "--live", "l.jsonl"}, short, outputs), config.MaskNote},
		{slices.Concat([]string{"run", "--exec", node, "--upgrade-to", "TOKEN=hush5 " + node, "--fault", "restart follower at 50ms"},
			short, outputs), "--upgrade-to"},
		{slices.Concat([]string{"run", "--exec", broken}, short, outputs), "*** ***"},
		{slices.Concat([]string{"compare", "exec=" + node, "raft", "--pairs", "1"}, short, outputs), config.MaskNote},
		{slices.Concat([]string{"sweep", "--exec", node, "--over", "keys=1,2", "--repeat", "1"}, short, outputs), config.MaskNote},
		{slices.Concat([]string{"elections", "--exec", node, "--trials", "1", "-n", "3"}, outputs), config.MaskNote},
		{[]string{"check", "--exec", broken, "--seed", "1", "--network", "sim"}, "*** ***"},
		{slices.Concat([]string{"gate", "--save", "base", "s.yaml", "--exec", node, "--seeds", "6"}, short), config.MaskNote},
		{[]string{"gate", "--save", "base", "--exec", node, "--build", "TOKEN=hush6; echo $TOKEN; exit 1"}, "does not build"},
		{[]string{"run", "--exec", "API_TOKEN=hush7", "./node", "PASSWORD=hush8"}, "use quotes"},
		{[]string{"run", "--exec", "API_TOKEN=*** ./node"}, "was not saved"},
	} {
		t.Run(c.args[0], func(t *testing.T) {
			t.Chdir(t.TempDir())
			if err := os.WriteFile("s.yaml", []byte("cluster: {nodes: 3}"), 0o666); err != nil {
				t.Fatal(err)
			}
			if printed := outputsOf(t, c.args); !strings.Contains(printed, c.want) {
				t.Errorf("%q did not print %q:\n%.3000s", c.args, c.want, printed)
			}
			if _, err := os.Stat("base/s.json"); err == nil {
				if printed := outputsOf(t, []string{"gate", "--baseline", "base"}); !strings.Contains(printed, config.MaskNote) {
					t.Errorf("a baseline without its program gives:\n%s", printed)
				}
				succeeds(t, "gate", "--baseline", "base", "--exec", node, "--seeds", "6")
			}
		})
	}
	t.Run("saved by an earlier release", func(t *testing.T) {
		old := filepath.Join(t.TempDir(), "old.json")
		succeeds(t, slices.Concat([]string{"run", "--exec", node, "-o", old}, short)...)
		data, err := os.ReadFile(old)
		data = bytes.ReplaceAll(data, []byte("API_TOKEN=***"), []byte("API_TOKEN=hush9"))
		if err := errors.Join(err, os.WriteFile(old, data, 0o666)); err != nil || !bytes.Contains(data, []byte("hush9")) {
			t.Fatalf("the file has no secret: %v", err)
		}
		t.Chdir(t.TempDir())
		for _, args := range [][]string{{"report", old}, {"history", "add", old, "--store", "store"}, {"scenario", "show", old}} {
			if printed := outputsOf(t, args); !strings.Contains(printed, "API_TOKEN=***") {
				t.Errorf("%q printed:\n%.3000s", args, printed)
			}
		}
	})
}

// outputsOf runs a command, and exports r.json in every format. It returns all that was printed, or written in the
// working directory, and checks it for secrets.
func outputsOf(t *testing.T, args []string) string {
	t.Helper()
	var out bytes.Buffer
	cmd.Main(protocols(), args, &out, &out)
	if _, err := os.Stat("r.json"); err == nil {
		for _, format := range export.Formats() {
			cmd.Main(protocols(), []string{"export", "r.json", "--to", format}, &out, &out) // Some formats refuse some results.
		}
	}
	err := filepath.WalkDir(".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		fmt.Fprintf(&out, "\n%s\n%s", path, data)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(out.String()) {
		if i := strings.Index(line, "hush"); i >= 0 {
			t.Errorf("%s revealed a secret: %.200s", args[0], line[max(0, i-100):])
		}
	}
	return out.String()
}
