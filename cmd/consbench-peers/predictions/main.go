// Command predictions measures real etcd servers beside the simulation, and replaces the tables in results/etcd.md.
// Run it with "make etcd".
package main

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/cmd/consbench-peers/program"
)

// placement is a choice of regions in wan5. The first one has the leader.
type placement struct {
	regions   []string
	heartbeat time.Duration // as consbench advise would choose it
}

var placements = []placement{
	{[]string{"us-west-1", "us-west-2", "us-east-1"}, 100 * time.Millisecond},
	{[]string{"eu-west-1", "us-east-1", "us-west-2"}, 150 * time.Millisecond},
	{[]string{"us-east-1", "us-west-1", "us-west-2", "ap-northeast-1", "eu-west-1"}, 250 * time.Millisecond},
}

// command returns the arguments of a command in this placement.
func (p placement) command(name string, flags ...string) []string {
	return append([]string{
		name, "--topology", "wan5", "--replica-regions", strings.Join(p.regions, ","), "--leader", p.regions[0],
		"--heartbeat", p.heartbeat.String(), "--election-timeout", fmt.Sprintf("%v-%v", 10*p.heartbeat, 20*p.heartbeat),
	}, flags...)
}

func (p placement) start() string { return fmt.Sprintf("--start=etcd:%d", len(p.regions)) }

// clusters is the number of etcd clusters that are measured side by side.
const clusters = 3

// measurements are the results that the page shows.
type measurements struct {
	predicted, actual  []result.File    // by placement
	predictedFailovers result.Elections // of our Raft and of etcd's library
	actualFailovers    [clusters]result.Elections
}

func main() {
	path := flag.String("program", "", "`path` of the consbench-peers binary (required)")
	out := flag.String("o", "etcd.md", "the `page` whose tables are replaced")
	duration := flag.Duration("d", 15*time.Second, "length of the run in each placement")
	trials := flag.Int("trials", 34, "number of failovers in each of three clusters")
	only := flag.String("only", "", "the `part` to measure: disks, prefer, quorums, regions or restarts (default all)")
	flag.Parse()
	if flag.NArg() > 0 || *path == "" {
		fmt.Fprintln(os.Stderr, "predictions: -program PATH is required, and positional arguments are not accepted")
		os.Exit(2)
	}
	parts := map[string]func() ([]doc.Section, error){
		"disks":    func() ([]doc.Section, error) { return measureDisks(*path) },
		"prefer":   func() ([]doc.Section, error) { return measurePreference(*path) },
		"quorums":  func() ([]doc.Section, error) { return measureQuorums(*path) },
		"regions":  func() ([]doc.Section, error) { return measureRegions(*path, *duration, *trials) },
		"restarts": func() ([]doc.Section, error) { return measureRestarts(*path) },
	}
	if *only != "" && parts[*only] == nil {
		fmt.Fprintf(os.Stderr, "predictions: -only %q is not disks, prefer, quorums, regions or restarts\n", *only)
		os.Exit(2)
	}
	for name, measure := range parts {
		if *only != "" && *only != name {
			continue
		}
		if err := updatePage(*out, name, measure); err != nil {
			fmt.Fprintln(os.Stderr, "predictions:", err)
			os.Exit(1)
		}
	}
}

// measureRegions runs the placements. Only the machine's fsync latency passes from a real run to its prediction.
func measureRegions(path string, duration time.Duration, trials int) ([]doc.Section, error) {
	m := &measurements{predicted: make([]result.File, len(placements)), actual: make([]result.File, len(placements))}
	run := func(into any, args []string, more ...string) error {
		return program.Result(path, "", into, slices.Concat(args, more)...)
	}
	disk := "--sync-latency=0s"
	for i, p := range placements {
		args := p.command("run", "--client-regions", "all", "--rate", "100/s", "--duration", duration.String())
		if err := run(&m.actual[i], args, p.start()); err != nil {
			return nil, err
		}
		if floor := m.actual[i].Environment.Floors.Fdatasync; floor != nil {
			disk = "--sync-latency=" + time.Duration(*floor).String()
		}
		if err := run(&m.predicted[i], args, "--protocol=raft", disk); err != nil {
			return nil, err
		}
	}
	args := placements[0].command("elections", "--samples")
	if err := run(&m.predictedFailovers, args, "--protocol=raft,etcd", disk); err != nil {
		return nil, err
	}
	errs := make([]error, clusters)
	async.Each(errs, func(i int, _ error) {
		errs[i] = run(&m.actualFailovers[i], args, placements[0].start(), "--trials", strconv.Itoa(trials), "--seed", strconv.Itoa(i+1))
	})
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	return m.sections(), nil
}
