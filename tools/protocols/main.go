// Command protocols compares Multi-Paxos, Mencius and EPaxos in simulation, and writes
// results/protocols.md with its plots. It also updates the summary in the README. Run it with
// "make protocols". With -groups, it instead regenerates the figures of docs/groups.md.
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
	root := flag.String("root", ".", "`directory` that has README.md and results/")
	groups := flag.Bool("groups", false, "regenerate the figures of "+groupsPage+" instead")
	only := new(regexp.Regexp)
	flag.TextVar(only, "only", regexp.MustCompile(""), "with -groups, regenerate only the figures whose names match this `expression`")
	flag.Parse()
	if flag.NArg() > 0 || *program == "" {
		fmt.Fprintln(os.Stderr, "protocols: -program PATH is required, and positional arguments are not accepted")
		os.Exit(2)
	}
	if err := generate(*program, *root, *groups, only); err != nil {
		fmt.Fprintln(os.Stderr, "protocols:", err)
		os.Exit(1)
	}
}

// generate works in root, so that the commands on the page can be run there as they are shown.
func generate(program, root string, groups bool, only *regexp.Regexp) error {
	program, err := filepath.Abs(program)
	if err != nil {
		return err
	}
	if err := os.Chdir(root); err != nil {
		return err
	}
	if groups {
		return writeGroups(binary(program), only)
	}
	if err := writeFastModel(); err != nil {
		return err
	}
	studies, err := runStudies(binary(program))
	if err != nil {
		return err
	}
	return write(studies)
}

// runStudies runs all studies, in the order in which the page shows them.
func runStudies(run runner) (studies []*study, err error) {
	l := newLab(run)
	for _, f := range []func(*lab) *study{regions, load, conflicts, faults, reads, throughput, differences, againstModel, menciusExperiment, epaxosExperiment} {
		s := f(l)
		s.commands, l.commands = l.commands, nil
		studies = append(studies, s)
	}
	return studies, l.err
}
