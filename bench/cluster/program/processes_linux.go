package program

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/proctree"
)

// NodeProcesses returns the processes of each node that is running, or nil if /proc does not show them. It
// takes every child of this process for a node. Wrappers are left out: a wrapper is a process that has passed
// its standard input on to a child.
func NodeProcesses() (nodes [][]Process) {
	for _, leader := range proctree.Children(os.Getpid()) {
		if inputOf(leader) == os.DevNull { // It asks a server for its status.
			continue
		}
		pids := slices.DeleteFunc(child.Tree(leader), processes.IsReaper)
		var node []Process
		for _, pid := range slices.DeleteFunc(pids, isWrapper) {
			process, err := describe(pid)
			if err == nil { // It may just have exited.
				node = append(node, process)
			}
		}
		if node != nil {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// inputOf returns the name of the standard input of a process.
func inputOf(pid int) string {
	name, _ := os.Readlink(fmt.Sprintf("/proc/%d/fd/0", pid))
	return name
}

// isWrapper reports whether a process shares its standard input with a child.
func isWrapper(pid int) bool {
	own := inputOf(pid)
	sharesInput := func(other int) bool { return inputOf(other) == own }
	return strings.HasPrefix(own, "pipe:") && slices.ContainsFunc(proctree.Children(pid), sharesInput)
}

// describe reads the files of a process that proc_pid(5) describes.
func describe(pid int) (p Process, err error) {
	dir := fmt.Sprintf("/proc/%d/", pid)
	p.Executable, err = os.Readlink(dir + "exe")
	if err != nil {
		return p, err
	}
	p.Dir, err = os.Readlink(dir + "cwd")
	if err != nil {
		return p, err
	}
	words, err := os.ReadFile(dir + "cmdline")
	if err != nil {
		return p, err
	}
	p.Args = strings.Split(strings.TrimSuffix(string(words), "\x00"), "\x00")[1:]
	mappings, err := os.ReadFile(dir + "maps")
	for line := range strings.Lines(string(mappings)) {
		// A line has an address range, permissions, an offset, a device, an inode and a path.
		numbers, path, isFile := strings.Cut(strings.TrimSuffix(line, "\n"), " /")
		if isFile && strings.Contains(numbers, " r-x") {
			p.Libraries = append(p.Libraries, "/"+path)
		}
	}
	return p, err
}
