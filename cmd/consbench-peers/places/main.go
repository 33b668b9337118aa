// Command places measures failover in each setup that consbench supports, and writes
// results/failover.md. Run it with "make failover".
//
// It kills the leader repeatedly in one process, in separate processes, on nodes and in a real etcd
// cluster, and compares the times with those of a simulation.
package main

import (
	"bufio"
	"cmp"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/cmd/consbench-peers/program"
)

// place is one setup in which failover is measured.
type place struct {
	name, about string
	args        []string
	nodes       bool   // whether to start "consbench node" processes
	needs       string // a program that must be on PATH
}

// simulation is the reference for all other setups. It uses the sync latency and delay measured in them.
var simulation = place{name: "simulation", about: "the simulator, with the sync latency and message delay measured in the other setups", args: []string{"--network", "sim", "--jitter", "0s"}}

var places = []place{
	{name: "one process", about: "replicas are goroutines that exchange messages in memory", args: []string{"--network", "inproc"}},
	{name: "one process, TCP", about: "replicas are goroutines that exchange messages over TCP", args: []string{"--network", "tcp"}},
	{name: "processes", about: "each replica is a process (--processes) that is killed with SIGKILL; clients also use TCP", args: []string{"--network", "tcp", "--processes"}},
	{name: "nodes", about: "three instances of consbench node on one machine", nodes: true},
	{name: "etcd", about: "three etcd servers that are killed with SIGKILL", args: []string{"--start", "etcd:3"}, needs: "etcd"},
}

// outcome is the result of one setup.
type outcome struct {
	*place
	run     *result.Run
	env     result.Environment
	skipped string // why it was not measured
}

func main() {
	path := flag.String("program", "", "`path` of the consbench-peers binary (required)")
	out := flag.String("o", "failover.md", "output `file`")
	dir := flag.String("dir", "", "`directory` for on-disk logs; its device determines the sync latency")
	elections := flag.Int("elections", 200, "number of leaders to kill in each setup, one per second")
	only := flag.String("only", "", "measure only the simulation and the setups whose names contain this `text`")
	flag.Parse()
	if flag.NArg() > 0 || *path == "" || *elections < 1 {
		fmt.Fprintln(os.Stderr, "places: -program PATH is required, -elections must be at least 1, and positional arguments are not accepted")
		os.Exit(2)
	}
	all, err := measureAll(*path, *dir, *only, *elections)
	if err == nil {
		err = program.Write(*out, "Elections", page(all))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "places:", err)
		os.Exit(1)
	}
}

// measureAll measures consbench's own setups concurrently, because they use little CPU. It then measures
// the external cluster, and finally the simulation.
func measureAll(path, dir, only string, elections int) (all []outcome, err error) {
	temporary, err := os.MkdirTemp(dir, "places-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temporary)
	chosen := slices.DeleteFunc(slices.Clone(places), func(p place) bool { return !strings.Contains(p.name, only) })
	all = make([]outcome, len(chosen)+1)
	errs := make([]error, len(all))
	var group sync.WaitGroup
	for i := range chosen {
		if chosen[i].needs != "" { // an external cluster uses more CPU, and its ports must stay free
			group.Wait()
		}
		group.Go(func() { all[i+1], errs[i+1] = chosen[i].measure(path, temporary, elections) })
	}
	group.Wait()
	sim := simulation
	sync, trip := floors(all[1:])
	sim.args = append(sim.args, "--delay", (trip / 2).String(), "--sync-latency", sync.String())
	all[0], errs[0] = sim.measure(path, temporary, elections)
	return all, errors.Join(errs...)
}

// floors returns the median log sync latency and the loopback round-trip time of the live setups.
func floors(all []outcome) (sync, trip time.Duration) {
	var syncs []time.Duration
	for _, o := range all {
		if o.run == nil {
			continue
		}
		if s := o.run.Storage; s != nil && s.Sync.P50 != nil {
			syncs = append(syncs, time.Duration(*s.Sync.P50))
		}
		if l := o.env.Floors.Loopback; l != nil {
			trip = time.Duration(*l)
		}
	}
	if len(syncs) > 0 {
		sync = time.Duration(stat.Summarize(syncs).Median)
	}
	return sync, trip
}

func (p *place) measure(path, dir string, elections int) (o outcome, err error) {
	o.place = p
	if p.needs != "" {
		if _, err := exec.LookPath(p.needs); err != nil {
			o.skipped = p.needs + " is not on PATH"
			return o, nil
		}
	}
	// etcd requires the minimum election timeout to be at least five heartbeat intervals.
	args := append([]string{"run", "--storage", "disk", "--heartbeat", "30ms", "--election-timeout", "150ms-300ms",
		"--rate", "200/s", "--arrival", "constant", "--warmup", "1s", "-d", fmt.Sprintf("%ds", elections+1),
		"--fault", "crash leader every 1s for 400ms"}, p.args...)
	if p.nodes {
		addrs, stop, err := startNodes(path, dir)
		defer stop()
		if err != nil {
			return o, fmt.Errorf("%s: %w", p.name, err)
		}
		args = append(args, "--cluster", strings.Join(addrs, ","))
	} else if p.name != simulation.name {
		args = append(args, "--dir", ".")
	}
	var f result.File
	if err := program.Result(path, dir, &f, args...); err != nil {
		return o, fmt.Errorf("%s: %w", p.name, err)
	}
	o.run, o.env = &f.Runs[0], f.Environment
	return o, nil
}

var orders = regexp.MustCompile(`orders=(\S+)`)

// startNodes starts three nodes on free ports.
func startNodes(path, dir string) (addrs []string, stop func(), err error) {
	var nodes []*exec.Cmd
	stop = func() {
		for _, c := range nodes {
			_ = c.Process.Signal(os.Interrupt)
			_ = c.Wait()
		}
	}
	for range 3 {
		c := exec.Command(path, "node", "--listen", "127.0.0.1:0", "--http", "none", "--dir", dir)
		stderr, err := c.StderrPipe()
		if err == nil {
			err = c.Start()
		}
		if err != nil {
			return nil, stop, err
		}
		nodes = append(nodes, c)
		lines := bufio.NewScanner(stderr)
		lines.Scan()
		ready := orders.FindStringSubmatch(lines.Text())
		if ready == nil {
			return nil, stop, fmt.Errorf("a node did not report its address: %s", cmp.Or(lines.Text(), "it printed nothing"))
		}
		addrs = append(addrs, ready[1])
		go func() { // drain the log, so that the node does not block
			for lines.Scan() {
			}
		}()
	}
	return addrs, stop, nil
}
