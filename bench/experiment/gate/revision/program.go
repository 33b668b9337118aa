package revision

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/support/shellword"
)

// BuildProgram runs the shell command of --build in dir. An empty command does nothing. name says
// whose source is there.
func BuildProgram(ctx context.Context, name, dir, command string) error {
	if command == "" {
		return nil
	}
	// Some compilers print their errors to standard output.
	if _, err := output(ctx, dir, "/bin/sh", "-c", "exec >&2\n"+command); err != nil {
		return fmt.Errorf("--build: %s does not build: %w", name, secret.OfPrograms(command).Error(err))
	}
	return nil
}

// Prepared is the program of --exec in the checkout of a revision.
type Prepared struct {
	Command string // a shell command that starts a node in the checkout

	original string // the command as the user gave it, without its secrets
	revision string
	// namesOwnFile is set if a word of the command is a relative path in the checkout, and none is an
	// absolute path in the working tree.
	namesOwnFile bool
	// describedAnew is set if the revision has another description of a server than the working tree.
	describedAnew bool
}

// PrepareProgram builds the program of a revision from [CheckOut]. The result runs command in the directory
// of the checkout that corresponds to the current one.
func (b *Binary) PrepareProgram(ctx context.Context, build, command string) (*Prepared, error) {
	paths, err := output(ctx, "", "git", "rev-parse", "--show-toplevel", "--show-prefix")
	if err != nil {
		return nil, err
	}
	top, prefix, _ := strings.Cut(paths, "\n")
	dir := filepath.Join(b.tree, prefix)
	if err := BuildProgram(ctx, b.name, dir, build); err != nil {
		return nil, err
	}
	if path, ok := config.DescriptionOf(command); ok {
		return b.prepareDescription(top, prefix, path)
	}
	inCheckout := slices.ContainsFunc(words(command), func(word string) bool {
		return !filepath.IsAbs(word) && filepath.IsLocal(filepath.Join(prefix, word)) && resolve(dir, word) != ""
	})
	inWorkingTree := slices.ContainsFunc(words(command), func(word string) bool {
		return within(top, word) || filepath.IsAbs(word) && within(top, resolve(top, word))
	})
	script, _ := child.ShellScript(command)
	return &Prepared{
		Command:  "/bin/sh -c " + shellword.QuotePOSIX("cd "+shellword.QuotePOSIX(dir)+" || exit; "+script),
		original: secret.Program(command), revision: b.name, namesOwnFile: inCheckout && !inWorkingTree,
	}, nil
}

// prepareDescription returns the revision's version of a description. Its commands then run in the checkout. top is the
// root of the working tree, and prefix the path from there to the current directory.
func (b *Binary) prepareDescription(top, prefix, path string) (*Prepared, error) {
	relative := filepath.Join(prefix, path)
	if filepath.IsAbs(path) {
		relative, _ = filepath.Rel(top, resolve(top, path)) // After an error, it is not local.
	}
	own := filepath.Join(b.tree, relative)
	old, err := os.ReadFile(own)
	if err != nil || !filepath.IsLocal(relative) {
		return nil, &bench.FieldError{Flag: "server", Msg: fmt.Sprintf("%s is not in %s; commit the server config there first", path, b.name)}
	}
	now, err := os.ReadFile(path)
	return &Prepared{
		Command: config.Described(own), original: path, revision: b.name, namesOwnFile: true, describedAnew: !bytes.Equal(old, now),
	}, err
}

// CheckDistinct returns a [bench.FieldError] unless each side ran code that the other did not run, because a
// gate that compares a program with itself always passes. If the code of a side is unknown, it checks the
// words of the command instead.
func (p *Prepared) CheckDistinct(old, now Code) error {
	const advice = "use a relative path, such as ./my-node, to a file that is committed or that --build creates"
	known := len(old) > 0 && len(now) > 0
	var msg string
	isSame := known && (old.without(now) == nil || now.without(old) == nil)
	_, isDescribed := config.DescriptionOf(p.Command)
	switch {
	case isDescribed && isSame && !p.describedAnew:
		return &bench.FieldError{Flag: "server", Msg: fmt.Sprintf("%s is unchanged, and starts the same program for %s and for the "+
			"working tree: %s; in the server config, %s", p.original, p.revision, strings.Join(old.without(old.without(now)), ", "), advice)}
	case isDescribed:
		return nil
	case !known && !p.namesOwnFile:
		msg = fmt.Sprintf("%q does not name a program in the checkout of %s; %s", p.original, p.revision, advice)
	case isSame:
		shared := old.without(old.without(now))
		msg = fmt.Sprintf("%q runs the same program for %s and for the working tree: %s; %s, and start a script "+
			"for an uncommon interpreter with a #! line", p.original, p.revision, strings.Join(shared, ", "), advice)
	default:
		return nil
	}
	return &bench.FieldError{Flag: "exec", Msg: msg}
}

// words returns the parts of a shell command that may be paths.
func words(command string) []string {
	return strings.FieldsFunc(command, func(r rune) bool { return strings.ContainsRune(" \t\n'\"=:;&", r) })
}
