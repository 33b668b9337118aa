package trend

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
)

// Scope says which results a trend includes. The zero value follows the first parents of HEAD.
type Scope struct {
	Branch string // a branch, tag or commit to follow instead of HEAD
	All    bool   // include every branch
	Dirty  bool   // see [OnBranch]
}

// Selection holds the results that a trend includes, and their order.
type Selection struct {
	Results   []Result
	Place     map[string]int // the position of each revision; nil orders the results by time
	WhyByTime string         // the reason why Place is nil
	Branch    string         // the branch that is followed; empty if all results are included
	LeftOut   LeftOut
	Shallow   bool // Branch belongs to a shallow clone
}

// The errors of a [Scope] whose Branch cannot be followed.
var (
	ErrNoRepository  = errors.New("needs a git repository in the current directory")
	ErrUnknownBranch = errors.New("not a branch, tag or commit of this repository")
)

// Select applies the scope to results, using the git repository of the current directory. If there is
// no history to follow, it includes all results.
func (s Scope) Select(results []Result) (Selection, error) {
	byTime := func(why string) (Selection, error) {
		return Selection{Results: results, WhyByTime: why}, nil
	}
	out, err := readGit("rev-parse", "--is-shallow-repository")
	switch {
	case err != nil && s.Branch != "":
		return Selection{}, fmt.Errorf("%w (%w)", ErrNoRepository, err)
	case err != nil:
		return byTime(fmt.Sprintf("there is no git history here (%v)", err))
	}
	shallow := out == "true"
	tip, err := readGit("rev-parse", "--verify", "--quiet", "--end-of-options", cmp.Or(s.Branch, "HEAD")+"^{commit}")
	switch {
	case s.Branch != "" && (err != nil || strings.HasPrefix(tip, "^")):
		return Selection{}, fmt.Errorf("%q is %w", s.Branch, ErrUnknownBranch)
	case err != nil:
		return byTime("the current branch has no commits")
	}
	all, err := listCommits("--topo-order", "--all", "--reflog", tip)
	if err != nil {
		return Selection{}, err
	}
	known := all.Expand(results)
	// If git knows none of the revisions, the results are from another project, such as an installed
	// binary. A shallow clone cannot show that.
	hasRevisions := slices.ContainsFunc(results, func(r Result) bool { return r.Revision != "" })
	unrelated := known == 0 && (!shallow || !hasRevisions)
	switch {
	case s.All && known < len(results), s.Branch == "" && unrelated:
		unknown := len(results) - known
		return byTime(fmt.Sprintf("%d of %d runs have a revision that is not in this git repository", unknown, len(results)))
	case s.All:
		return Selection{Results: results, Place: all.Place()}, nil
	}
	branch, err := listCommits("--first-parent", tip)
	if err != nil {
		return Selection{}, err
	}
	chosen := Selection{Place: branch.Place(), Branch: s.Branch, Shallow: shallow}
	if chosen.Branch == "" {
		if chosen.Branch, err = readGit("symbolic-ref", "--quiet", "--short", "HEAD"); err != nil {
			chosen.Branch = "HEAD" // detached
		}
	}
	chosen.Results, chosen.LeftOut = OnBranch(results, branch, all, s.Dirty)
	return chosen, nil
}

// listCommits runs git rev-list.
func listCommits(args ...string) (Commits, error) {
	out, err := readGit(slices.Concat([]string{"rev-list", "--reverse"}, args, []string{"--"})...)
	if err != nil {
		return nil, fmt.Errorf("cannot read the git history: %w", err)
	}
	return strings.Fields(out), nil
}

// readGit runs git in the current directory and returns its output. An error holds the first line of
// git's own message.
func readGit(args ...string) (string, error) {
	out, err := exec.Command("git", args...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && len(exit.Stderr) > 0 {
		line, _, _ := strings.Cut(string(exit.Stderr), "\n")
		err = errors.New("git: " + strings.TrimPrefix(line, "fatal: "))
	} else if errors.Is(err, exec.ErrNotFound) {
		err = errors.New("git is not installed")
	}
	return strings.TrimSpace(string(out)), err
}
