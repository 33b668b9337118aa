//go:build long && unix

package program_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

// Each command copies a file from {dir}, so the start fails if one of them gets another path.
func TestIntegrationDirectoryStaysOneWord(t *testing.T) {
	const start = `files: {a: "{dir}", json: "{dir:json}"}
start: |
  set -e
  sh -c 'cp {dir}/a {dir}/nested'
  cp "{dir}/a" '{dir}/quoted'
  cat >{dir}/here <<END
  {dir}
  END
  test "$(cat {dir}/here)" = "$(cat {dir}/a)"
  test {dir:json} = "$(cat {dir}/json)"
  test '"{dir}"' = "$(cat {dir}/json)"
  # It's a comment.
  cp {dir}/a {dir}/commented
  SERVER`
	temporary, err := os.MkdirTemp("/tmp", "") // The link would avoid a long path.
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(temporary) })
	dir := filepath.Join(t.TempDir(), `my data&'"$x*é`)
	t.Setenv("TMPDIR", temporary)
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	r := runServers(t, describe(t, "", "start: SERVER", start), "CORRECT", "keep=true", "dir="+dir)
	for _, name := range []string{"nested", "quoted", "here", "commented"} {
		if _, err := os.Stat(filepath.Join(r.DataDir, "n2", name)); err != nil || filepath.Dir(r.DataDir) != dir {
			t.Errorf("the data is in %s: %v", r.DataDir, err)
		}
	}
	if left, _ := os.ReadDir(temporary); len(left) > 0 {
		t.Errorf("the run left %v in the temporary directory", left)
	}
}

// watchStart runs a description, and calls onProgress with each text about its start. It returns the warnings.
func watchStart(ctx context.Context, t *testing.T, exec string, onProgress func(string)) (warnings []string, _ error) {
	known := []smr.Protocol{smr.Exec(exec)}
	settings := []string{"exec", exec, "dir", t.TempDir(), "rate", "100/s", "warmup", "0s", "duration", "300ms"}
	cfg, err := config.NewInput(config.RunSettings).With(settings...).Config(known)
	if err != nil {
		t.Fatal(err)
	}
	o := bench.Options{Notify: func(text string) { warnings = append(warnings, text) }}
	_, err = o.Run(ctx, cfg, known, func(u bench.Update) { onProgress(u.Start) })
	return warnings, err
}

func TestIntegrationSuccessfulStartHasNoWarning(t *testing.T) {
	t.Parallel()
	proceed := filepath.Join(t.TempDir(), "proceed")
	exec := describe(t, "", "start:", "start: until [ {id} != 1 -o -e "+proceed+" ]; do sleep 0.1; done;")
	warnings, err := watchStart(t.Context(), t, exec, func(text string) {
		if strings.HasPrefix(text, "started: n2, n3; not started yet: n1\nwaiting: n1 does not listen") {
			os.WriteFile(proceed, nil, 0o600)
		}
	})
	if err != nil || len(warnings) > 0 {
		t.Errorf("got the error %v and the warnings %q", err, warnings)
	}
}

func TestIntegrationInterruptedStartSaysWhy(t *testing.T) {
	const password = "hunter2x"
	for name, c := range map[string]struct{ old, with, key, want string }{
		"request": {"leader: $.leader, id: $.self,", "leads: $.missing,", "status", "n1 is in a cluster in which 0 nodes"},
		"command": {"start:", "setup: {command: sleep 600 || login --password " + password + "}\nstart:", "setup", "n1 has not finished"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			warnings, err := watchStart(ctx, t, describe(t, "", c.old, c.with), func(text string) {
				if strings.Contains(text, "\nwaiting: "+c.want) {
					wantText(t, text, "\nlast attempt ("+c.key+"): ")
					cancel()
				}
			})
			if ctx.Err() == nil || len(warnings) != 1 {
				t.Fatalf("the run ended with %v and the warnings %q", err, warnings)
			}
			wantText(t, warnings[0], "server.yaml:", c.key+": "+c.want, "\nRequest: ", "\nReply:   ")
			if strings.Contains(warnings[0], password) {
				t.Errorf("the warning has the password: %s", warnings[0])
			}
		})
	}
}
