//go:build long && unix

package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/repotest"
)

// tableCommand matches the command in a row of the manual's table of common tasks.
var tableCommand = regexp.MustCompile("\\| `(consbench [^`]+)` \\|$")

// copyCheckout copies the source into the current directory, and commits it on the branch main.
const copyCheckout = `
for name in go.mod go.sum .gitignore bench cmd docs examples netsim paxos raft; do cp -R "$CHECKOUT/$name" .; done
git init --quiet --initial-branch=main
git add --all
git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit --quiet --message=source
`

// TestReadmeCommands runs the table of commands in the manual's README as written, in a new repository.
func TestReadmeCommands(t *testing.T) {
	installAsUser(t)
	browser := t.TempDir()
	for _, opener := range []string{"open", "xdg-open"} {
		if err := os.WriteFile(filepath.Join(browser, opener), []byte("#!/bin/sh\ntest -s \"$1\"\n"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	t.Setenv("PATH", browser+":"+os.Getenv("PATH"))
	t.Setenv("TMPDIR", t.TempDir()) // The page of --open outlives the command.
	dir := t.TempDir()
	runGuideCommands(t, dir, copyCheckout)

	_, table, found := strings.Cut(repotest.ReadPage(t, "docs/README.md"), "| To | Run |\n|---|---|\n")
	if !found {
		t.Fatal("docs/README.md has no table of commands")
	}
	table, _, _ = strings.Cut(table, "\n\n")
	for row := range strings.SplitSeq(table, "\n") {
		match := tableCommand.FindStringSubmatch(row)
		if match == nil {
			t.Fatalf("this row does not end with a command: %s", row)
		}
		command := match[1]
		t.Run(command, func(t *testing.T) {
			output := runGuideCommands(t, dir, command+"\n")
			if strings.HasPrefix(command, "consbench run ") && !strings.Contains(output, "\nCORRECT ") {
				t.Errorf("the run is not CORRECT:\n%s", output)
			}
		})
	}
	runGuideCommands(t, dir, "test -s report.html\n")
}
