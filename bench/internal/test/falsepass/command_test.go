package falsepass

import (
	"bytes"
	"errors"
	"flag"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/cmd"
)

var binary = flag.String("falsepass.binary", "", "the absolute path of the consbench to test (default: this source)")

// Exit statuses of consbench run.
const (
	passed       = 0
	refused      = 2
	inconclusive = 4
	missed       = 99
)

// command holds the flags of consbench run.
type command []string

func (c command) with(flags ...string) command { return slices.Concat(c, flags) }

func (c command) has(flag string) bool { return slices.Contains(c, flag) }

func (c command) String() string {
	return "consbench run " + strings.Join(lists.Map(c, config.Quote), " ")
}

// execute returns the exit status of c, and its run unless c was refused.
func (c command) execute(t *testing.T) (status int, _ *result.Run) {
	t.Helper()
	args := slices.Concat([]string{"run", "--quiet", "--format", "json"}, c)
	var stdout, stderr bytes.Buffer
	if *binary == "" {
		status = cmd.Main(builtin.Protocols(), args, &stdout, &stderr)
	} else {
		process := exec.CommandContext(t.Context(), *binary, args...)
		process.Stdout, process.Stderr = &stdout, &stderr
		if err := process.Run(); err != nil && !errors.As(err, new(*exec.ExitError)) {
			t.Fatal(err)
		}
		status = process.ProcessState.ExitCode()
	}
	if status == refused {
		t.Logf("%s was refused: %s", c, &stderr)
		return status, nil
	}
	file, err := result.Parse(stdout.Bytes())
	if err != nil || !slices.Contains([]int{passed, inconclusive, missed}, status) {
		t.Fatalf("%s: status %d, error %v\n%s", c, status, err, &stderr)
	}
	return status, &file.Runs[0]
}

// run returns the run of a command without limits, which must not be refused.
func (c command) run(t *testing.T) *result.Run {
	t.Helper()
	_, run := c.execute(t)
	if run == nil {
		t.FailNow()
	}
	return run
}
