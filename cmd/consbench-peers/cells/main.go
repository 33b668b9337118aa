// Command cells measures protocols of ours beside those of others, live, in the cells of a table:
// networks, logs, numbers of clients and sizes. Each cell is a consbench-peers compare, whose
// runs are interleaved. make peers runs it.
//
//   - main.go: the cells, and how they are measured.
//   - page.go: what came of them, as a document.
package main

import (
	"flag"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/cmd/consbench-peers/program"
)

// cell is a row of settings.
type cell struct {
	name  string
	tcp   bool
	disk  bool
	nodes int
	size  int
	load  int // clients, each of which sends when it has its answer; 0: there is a rate
	rate  int // commands/s

	least time.Duration // of a run, where a shorter one has too few commands for a p99
}

// With many clients the heaps of libraries grow for seconds, and the faults of fresh pages would count against them.
const (
	manyClients = 1024
	longWarmup  = 4 * time.Second
)

var cells = []cell{
	{name: "in process", nodes: 3, size: 256, load: 1024},
	{name: "in process, 64 clients", nodes: 3, size: 256, load: 64},
	{name: "in process, 1 client", nodes: 3, size: 256, load: 1},
	{name: "in process, 4 KiB", nodes: 3, size: 4096, load: 1024},
	{name: "TCP", tcp: true, nodes: 3, size: 256, load: 1024},
	{name: "TCP, 64 clients", tcp: true, nodes: 3, size: 256, load: 64},
	{name: "TCP, 1 client", tcp: true, nodes: 3, size: 256, load: 1},
	{name: "TCP, 4 KiB", tcp: true, nodes: 3, size: 4096, load: 1024},
	{name: "TCP, 5 nodes", tcp: true, nodes: 5, size: 256, load: 1024},
	{name: "disk", disk: true, nodes: 3, size: 256, load: 1024},
	{name: "disk, 1 client", disk: true, nodes: 3, size: 256, load: 1},
	{name: "in process, 100,000 commands/s", nodes: 3, size: 256, rate: 100_000},
	{name: "in process, 1,000 commands/s", nodes: 3, size: 256, rate: 1000, least: 5 * time.Second},
}

func main() {
	path := flag.String("program", "", "`path` of consbench-peers")
	out := flag.String("o", "peers.md", "`file` for the tables, written anew after each cell")
	dir := flag.String("dir", "", "`directory` for logs on disk, which decides what a sync takes")
	pairs := flag.Int("pairs", 8, "runs of each protocol in a cell; fewer than 6 give no bounds")
	length := flag.Duration("d", time.Second, "how long each of them measures; less than a second has no floor")
	only := flag.String("only", "", "cells whose names contain this `text`")
	flag.Parse()
	if flag.NArg() > 0 || *path == "" {
		fmt.Fprintln(os.Stderr, "cells: say -program PATH, and flags only")
		os.Exit(2)
	}
	var done []measured
	for i := range cells {
		c := &cells[i]
		if !strings.Contains(c.name, *only) {
			continue
		}
		fmt.Fprintf(os.Stderr, "%s  %s\n", time.Now().Format(time.TimeOnly), c.name)
		comparison, err := c.measure(*path, *dir, *pairs, *length)
		if err == nil {
			done = append(done, measured{c, comparison})
			err = program.Write(*out, "Raft and Multi-Paxos", page(done))
		}
		if err != nil {
			fmt.Fprintf(os.Stderr, "cells: %s: %v\n", c.name, err)
			os.Exit(1)
		}
	}
	if done == nil {
		fmt.Fprintf(os.Stderr, "cells: no cell has %q in its name\n", *only)
		os.Exit(2)
	}
}

// measure compares all sides in a cell.
func (c *cell) measure(path, dir string, pairs int, length time.Duration) (*result.Comparison, error) {
	temporary, err := os.MkdirTemp(dir, "cells-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temporary)
	args := append([]string{"compare"}, sides...)
	args = append(args, "--pairs", fmt.Sprint(pairs), "-d", max(length, c.least).String(), "--dir", temporary,
		"--nodes", fmt.Sprint(c.nodes), "--size", fmt.Sprintf("%dB", c.size), "--network", "inproc")
	if c.tcp {
		args[len(args)-1] = "tcp"
	}
	if c.disk {
		args = append(args, "--storage", "disk")
	}
	if c.load >= manyClients {
		args = append(args, "--warmup", longWarmup.String())
	}
	if c.rate > 0 {
		args = append(args, "--rate", fmt.Sprintf("%d/s", c.rate))
	} else {
		args = append(args, "--clients", fmt.Sprint(c.load))
	}
	comparison := new(result.Comparison)
	return comparison, program.Result(path, temporary, comparison, args...)
}
