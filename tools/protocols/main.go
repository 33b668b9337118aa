// Command protocols compares Raft, Multi-Paxos, Mencius and EPaxos in simulation, and writes
// results/protocols.md with its plots. Run it with "make protocols". With -groups or -disk, it
// instead regenerates the figures of results/groups.md or results/disk.md.
//
// Every figure comes from a command of the consbench binary, which the page lists.
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/consbench/consbench/bench/support/lists"
)

func main() {
	program := flag.String("program", "", "`path` of the consbench binary (required)")
	root := flag.String("root", ".", "`directory` that has results/")
	commit := flag.String("commit", "", "`name` of the commit that the binary was built from (required)")
	groups := flag.Bool("groups", false, "regenerate the figures of "+groupsPage+" instead")
	disk := flag.Bool("disk", false, "regenerate the figures of "+diskPage+" instead")
	only := new(regexp.Regexp)
	flag.TextVar(only, "only", regexp.MustCompile(""), "with -groups or -disk, regenerate only the figures whose names match this `expression`")
	flag.Parse()
	if flag.NArg() > 0 || *program == "" {
		fmt.Fprintln(os.Stderr, "protocols: -program PATH is required, and positional arguments are not accepted")
		os.Exit(2)
	}
	if err := generate(*program, *root, *commit, *groups, *disk, only); err != nil {
		fmt.Fprintln(os.Stderr, "protocols:", err)
		os.Exit(1)
	}
}

// generate works in root, so that the commands on the page can be run there as they are shown.
func generate(program, root, commit string, groups, disk bool, only *regexp.Regexp) error {
	program, err := filepath.Abs(program)
	if err != nil {
		return err
	}
	if err := os.Chdir(root); err != nil {
		return err
	}
	if commit == "" {
		return errors.New("-commit is required, because the page names the commit that it measured")
	}
	if groups {
		return writeGroups(binary(program), only, commit)
	}
	if disk {
		return writeDisk(binary(program), only, commit)
	}
	if err := writeFastModel(); err != nil {
		return err
	}
	studies, err := runStudies(binary(program))
	if err != nil {
		return err
	}
	return write(studies, commit)
}

// runStudies runs all studies, in the order in which the page shows them.
func runStudies(run runner) (studies []*study, err error) {
	l := newLab(run)
	sections := []func(*lab) *study{
		decision, placement, regions, commitOrder, load, conflicts, reads, throughput,
		differences, againstModel, menciusExperiment, epaxosExperiment,
	}
	for _, f := range sections {
		s := f(l)
		s.commands, l.commands = lists.Unique(l.commands), nil
		studies = append(studies, s)
	}
	return studies, l.err
}
