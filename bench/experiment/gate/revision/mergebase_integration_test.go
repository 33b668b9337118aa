//go:build long

package revision

import (
	"strings"
	"testing"
)

func TestIntegrationCheckOutUsesMergeBaseOfBranches(t *testing.T) {
	t.Chdir(newRepository(t))
	shell(t, `git tag fork; git branch behind; git checkout -qB trunk
		git commit -q --allow-empty -m faster; git tag tip; git update-ref refs/remotes/origin/trunk HEAD
		git checkout -qb topic fork; git commit -q --allow-empty -m reworded`)
	tip, err := commitOf(t.Context(), "tip")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		before, revision, want string
		mergeBase              bool
		warning                string
	}{
		{revision: "trunk", want: "fork", mergeBase: true},
		{revision: "origin/trunk", want: "fork", mergeBase: true},
		{revision: "behind", want: "fork"},
		{revision: "tip", want: "tip"},
		{revision: tip, want: "tip"},
		{revision: "trunk~0", want: "tip"},
		{revision: "HEAD^1", want: "fork"},
		{revision: "HEAD", want: "topic"},
		{before: "git merge -q --no-commit trunk", revision: "trunk", want: "tip"},
		{
			before:   "git merge --abort; git checkout -q behind",
			revision: "trunk", want: "fork", mergeBase: true, warning: "only uncommitted changes",
		},
		{
			before:   "git checkout -q topic; git rev-parse topic trunk >.git/shallow",
			revision: "trunk", want: "tip", warning: "git fetch --unshallow",
		},
	} {
		shell(t, c.before)
		b, err := CheckOut(t.Context(), c.revision)
		if err != nil {
			t.Fatal(err)
		}
		want, _ := commitOf(t.Context(), c.want)
		checkedOut, _ := output(t.Context(), b.tree, "git", "rev-parse", "HEAD")
		if b.Commit != want || checkedOut != want || b.MergeBase != c.mergeBase {
			t.Errorf("%s after %q: chose %+v and checked out %s, want %s", c.revision, c.before, b.Choice, checkedOut, want)
		}
		warnings := strings.Join(b.Warnings, " ")
		if !strings.Contains(warnings, c.warning) || c.warning == "" && warnings != "" {
			t.Errorf("%s after %q: the warnings are %q, want %q", c.revision, c.before, warnings, c.warning)
		}
		if err := b.Remove(); err != nil {
			t.Error(err)
		}
	}
}
