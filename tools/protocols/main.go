// Command protocols generates results/protocols.md, and the tables and plots of results/packets.md, results/disk.md and
// results/groups.md. "make figures" runs it for the simulated figures, and "make disk" and "make groups" for the live ones.
//
// Every figure comes from a command of the consbench binary, which the page lists.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
)

func main() {
	program := flag.String("program", "", "`path` of the consbench binary (required)")
	root := flag.String("root", ".", "`directory` that has results/")
	target := flag.String("target", simulated, "the make `target` whose figures are regenerated: figures, disk or groups")
	commit := flag.String("commit", "", "`name` of the commit that the binary was built from (required for live figures)")
	only := new(regexp.Regexp)
	flag.TextVar(only, "only", regexp.MustCompile(""), "regenerate only the figures whose names match this `expression`")
	flag.Parse()
	if flag.NArg() > 0 || *program == "" {
		fmt.Fprintln(os.Stderr, "protocols: -program PATH is required, and positional arguments are not accepted")
		os.Exit(2)
	}
	if err := generate(*program, *root, *target, *commit, only); err != nil {
		fmt.Fprintln(os.Stderr, "protocols:", err)
		os.Exit(1)
	}
}

// generate works in root, so that the commands on the page can be run there as they are shown.
func generate(program, root, target, commit string, only *regexp.Regexp) error {
	program, err := filepath.Abs(program)
	if err != nil {
		return err
	}
	if err := os.Chdir(root); err != nil {
		return err
	}
	return writeParts(binary(program), target, only, commit)
}
