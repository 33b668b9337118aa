package revision

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr/invariant"
)

// violationMessage matches the error with which consbench check ends after a violation. That command has no JSON
// output, but every release has printed this message.
var violationMessage = regexp.MustCompile(`INCORRECT: ([^;]+); replay: .* --seed (\d+)`)

// FirstViolation runs consbench check on the seeds from first to last. It returns the first seed with a violation, and
// the invariant that it violates. The invariant is empty if all seeds pass.
func (b *Binary) FirstViolation(
	ctx context.Context, protocol string, first, last uint64,
) (_ invariant.Invariant, seed uint64, _ error) {
	c := exec.CommandContext(ctx, b.Path, "check", "--protocol="+protocol, "--shrink=false",
		fmt.Sprint("--first=", first), fmt.Sprint("--seeds=", last-first+1))
	c.Dir = filepath.Dir(b.Path)
	c.Env = slices.DeleteFunc(os.Environ(), config.IsVariable)
	_, stderr, err := capture(c)
	if err == nil {
		return "", 0, nil
	}
	if ctx.Err() != nil {
		return "", 0, bench.ErrInterrupted
	}
	exit, exited := errors.AsType[*exec.ExitError](err)
	match := violationMessage.FindStringSubmatch(stderr)
	if !exited || exit.ExitCode() != exitIncorrect || match == nil {
		return "", 0, fmt.Errorf("its check failed with %w: %s", err, stderr)
	}
	seed, err = strconv.ParseUint(match[2], 10, 64)
	return invariant.Invariant(match[1]), seed, err
}
