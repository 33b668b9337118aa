package revision

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/consbench/consbench/bench"
)

// CheckOut checks out a revision of the current git repository into a temporary directory. For a
// branch, that is its merge base with HEAD. The caller must call Remove on the result. The error is a
// [bench.FieldError] if there is no repository or no such revision.
func CheckOut(ctx context.Context, revision string) (_ *Binary, err error) {
	if _, err := exec.LookPath("git"); err != nil {
		return nil, errors.New("--against: git is not on the PATH; it is needed to find the revision")
	}
	if _, err := output(ctx, "", "git", "rev-parse", "--show-toplevel"); err != nil && ctx.Err() == nil {
		msg := "git: " + err.Error()
		if strings.Contains(msg, "not a git repository") {
			msg += "; run the gate inside a git checkout of the source"
		}
		return nil, &bench.FieldError{Flag: "against", Msg: msg}
	}
	commit, err := commitOf(ctx, revision)
	if exit := (*exec.ExitError)(nil); errors.As(err, &exit) { // git failed without a message
		err = fmt.Errorf("%q is not a revision of this repository; check its name with git branch --all, "+
			"or in a shallow clone, run git fetch --unshallow first", revision)
	}
	if ctx.Err() != nil {
		return nil, bench.ErrInterrupted
	}
	if err != nil {
		return nil, &bench.FieldError{Flag: "against", Msg: err.Error()}
	}
	b, err := newBinary(revision)
	if err != nil {
		return nil, err
	}
	tree, remove := filepath.Join(filepath.Dir(b.Path), "tree"), b.Remove
	b.tree = tree
	b.Choice = choose(ctx, revision, commit)
	b.Remove = func() error {
		// This must also work after Ctrl-C, when the worktree may be missing or still locked.
		_, _ = output(context.Background(), "", "git", "worktree", "unlock", tree)
		_, _ = output(context.Background(), "", "git", "worktree", "remove", "--force", tree)
		return remove()
	}
	if _, err := output(ctx, "", "git", "worktree", "add", "--detach", tree, b.Commit); err != nil {
		return nil, errors.Join(fmt.Errorf("--against: git worktree add: %w", err), b.Remove())
	}
	return b, nil
}
