package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/consbench/consbench/bench/support/child"
)

// judge checks each change against the baselines of its area. It keeps the baselines in dir,
// and uses those that are already there.
func (o *options) judge(ctx context.Context, dir string, out, log io.Writer) error {
	var unexpected []string
	fmt.Fprintln(out, "| Change | Kind | Exit | As expected | First lines of the report |\n|---|---|--:|---|---|")
	for _, c := range o.changes {
		if err := o.record(ctx, dir, c.area); err != nil {
			return err
		}
		r, err := o.gateOf(ctx, dir, &c)
		if err != nil {
			return err
		}
		opening := firstLines(r.report, 3)
		expected := r.status == 0
		if c.harmful() {
			expected = r.status == exitFailed && regexp.MustCompile(c.harm).MatchString(opening)
		}
		if !expected {
			unexpected = append(unexpected, c.name)
		}
		if o.verbose || !expected {
			fmt.Fprintf(log, "\n--- %s\n%s%s\n", c.name, r.report, r.messages)
		}
		fmt.Fprintf(out, "| `%s`: %s | %s | %d | %t | %s |\n", c.name, c.what, c.kind, r.status, expected, opening)
	}
	if len(unexpected) > 0 {
		return fmt.Errorf("unexpected results for %s", strings.Join(unexpected, ", "))
	}
	return nil
}

// pythonCommand starts the copy of the Python example.
const pythonCommand = "python3 raft.py"

// record creates the baselines of an area as the templates do, unless they exist.
func (o *options) record(ctx context.Context, dir, area string) error {
	if _, err := os.Stat(filepath.Join(dir, area)); err == nil {
		return nil
	}
	if err := o.install(ctx, dir, &change{}); err != nil {
		return err
	}
	script := `./consbench gate --save "$0" --protocol raft`
	switch area {
	case multiPaxosArea:
		script = `./consbench gate --save "$0" --protocol multipaxos`
	case pythonArea:
		script = `./consbench gate --save "$0" --exec "$1"`
	}
	_, err := child.Output(command(ctx, dir, "sh", "-ec", script, area, pythonCommand))
	return err
}

// firstLines joins the first n lines of a report.
func firstLines(report string, n int) string {
	lines := strings.Split(report, "\n")
	text := strings.Join(lines[:min(n, len(lines))], " ")
	return strings.Join(strings.Fields(text), " ")
}

// gateOf runs the gate of a build with the change. dir is outside the source tree, so the gate checks that build.
func (o *options) gateOf(ctx context.Context, dir string, c *change) (gateResult, error) {
	if err := o.install(ctx, dir, c); err != nil {
		return gateResult{}, fmt.Errorf("%s: %w", c.name, err)
	}
	args := []string{"gate", "--quiet", "--baseline", c.area, "-o", c.name + ".json"}
	if c.area == pythonArea {
		args = append(args, "--exec", pythonCommand)
	}
	var stdout, stderr strings.Builder
	cmd := command(ctx, dir, "./consbench", args...)
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	err := cmd.Run()
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		err = ctx.Err()
	}
	return gateResult{status: cmd.ProcessState.ExitCode(), report: stdout.String(), messages: stderr.String()}, err
}

// install puts consbench and the Python example into dir, with the change applied. It leaves the source as it is.
func (o *options) install(ctx context.Context, dir string, c *change) error {
	root, err := filepath.Abs(o.root)
	if err != nil {
		return err
	}
	files, err := c.edit(root)
	if err != nil {
		return err
	}
	if files[pythonNode] == "" {
		text, err := os.ReadFile(filepath.Join(root, pythonNode))
		if err != nil {
			return err
		}
		files[pythonNode] = string(text)
	}
	replaced := map[string]string{}
	for name, text := range files {
		path := filepath.Join(dir, filepath.Base(name))
		replaced[filepath.Join(root, name)] = path
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			return err
		}
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		return err
	}
	path := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(path, overlay, 0o644); err != nil {
		return err
	}
	_, err = child.Output(command(ctx, root, "go", "build", "-ldflags=-w", "-overlay", path, "-o", dir, "./cmd/consbench"))
	return err
}
