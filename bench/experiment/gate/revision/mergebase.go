package revision

import (
	"context"
	"fmt"
	"strings"
)

// Choice is the commit that stands for a revision in a gate.
type Choice struct {
	Commit    string   // the hash; empty for the working tree
	MergeBase bool     // the revision is a branch that has moved on, and Commit is its merge base with HEAD
	Warnings  []string // complete sentences about the choice
}

// choose returns the commit to compare with, given a revision and the commit that it names.
//
// A branch may have commits that the working tree lacks, and their effects would be attributed to the
// change under test. A local or remote-tracking branch therefore stands for its merge base with HEAD.
// Any other revision, such as a hash, a tag or HEAD^1, stands for exactly the commit that it names.
func choose(ctx context.Context, revision, tip string) Choice {
	if !isBranch(ctx, revision) {
		return Choice{Commit: tip}
	}
	heads := []string{"HEAD"}
	if _, err := commitOf(ctx, "MERGE_HEAD"); err == nil { // The working tree holds an uncommitted merge.
		heads = append(heads, "MERGE_HEAD")
	}
	base, err := output(ctx, "", "git", append([]string{"merge-base", tip}, heads...)...)
	if err != nil {
		warning := fmt.Sprintf("%s has no merge base with HEAD, so the gate compares with its tip, which may have "+
			"changes that the working tree lacks. In a shallow clone, run git fetch --unshallow first.", revision)
		return Choice{Commit: tip, Warnings: []string{warning}}
	}
	choice := Choice{Commit: base, MergeBase: base != tip}
	head, _ := commitOf(ctx, "HEAD") // It exists, because it has a merge base.
	if choice.MergeBase && base == head {
		choice.Warnings = []string{fmt.Sprintf("%s already contains HEAD, so the gate checks only uncommitted "+
			"changes. To compare with the tip of the branch, use --against %s~0.", revision, revision)}
	}
	return choice
}

// isBranch reports whether a revision names a local or remote-tracking branch.
func isBranch(ctx context.Context, revision string) bool {
	ref, _ := output(ctx, "", "git", "rev-parse", "--verify", "--symbolic-full-name", "--end-of-options", revision)
	return strings.HasPrefix(ref, "refs/heads/") || strings.HasPrefix(ref, "refs/remotes/")
}

// commitOf returns the hash of the commit that a revision names.
func commitOf(ctx context.Context, revision string) (string, error) {
	return output(ctx, "", "git", "rev-parse", "--verify", "--quiet", "--end-of-options", revision+"^{commit}")
}
