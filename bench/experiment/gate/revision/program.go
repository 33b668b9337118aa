package revision

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/consbench/consbench/bench"
)

// BuildProgram runs the shell command of --build in dir. An empty command does nothing. name says
// whose source is there.
func BuildProgram(ctx context.Context, name, dir, command string) error {
	if command == "" {
		return nil
	}
	// Some compilers print their errors to standard output.
	if _, err := output(ctx, dir, "/bin/sh", "-c", "exec >&2\n"+command); err != nil {
		return fmt.Errorf("--build: %s does not build: %w", name, err)
	}
	return nil
}

// PrepareProgram builds the program of a revision from [CheckOut]. It returns a shell command that
// runs command in the directory of the checkout that corresponds to the current one.
//
// A command that starts the same program from both directories would always pass the gate. The error
// is therefore a [bench.FieldError] unless a word of the command is a relative path in the checkout.
func (b *Binary) PrepareProgram(ctx context.Context, build, command string) (string, error) {
	paths, err := output(ctx, "", "git", "rev-parse", "--show-toplevel", "--show-prefix")
	if err != nil {
		return "", err
	}
	top, prefix, _ := strings.Cut(paths, "\n")
	dir := filepath.Join(b.tree, prefix)
	if err := BuildProgram(ctx, b.name, dir, build); err != nil {
		return "", err
	}
	inCheckout, inWorkingTree := false, false
	for word := range strings.FieldsFuncSeq(command, func(r rune) bool { return strings.ContainsRune(" \t\n'\"=:;&", r) }) {
		_, err := os.Stat(filepath.Join(dir, word))
		inCheckout = inCheckout || err == nil && !filepath.IsAbs(word) && filepath.IsLocal(filepath.Join(prefix, word))
		inWorkingTree = inWorkingTree || strings.HasPrefix(word+"/", top+"/")
	}
	if !inCheckout || inWorkingTree {
		return "", &bench.FieldError{Flag: "exec", Msg: fmt.Sprintf(
			"%q does not name a program in the checkout of %s; use a relative path, such as ./my-node, to a file that is committed or that --build creates", command, b.name)}
	}
	return "/bin/sh -c " + quote("cd "+quote(dir)+" && exec "+command), nil
}

// quote quotes a word for any POSIX shell.
func quote(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }
