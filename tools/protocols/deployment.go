package main

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/topology"
)

// The columns of the comparison.
const (
	raftColumn = iota
	multiPaxosColumn
	menciusColumn
	epaxosColumn
)

// The columns of the protocols in which one replica proposes, and of those in which all do.
var (
	singleLeader = []int{raftColumn, multiPaxosColumn}
	multiLeader  = []int{menciusColumn, epaxosColumn}
)

// protocols lists the protocols that the page compares, by column.
var protocols = []contender{{"Raft", "raft"}, {"Multi-Paxos", "multipaxos"}, {"Mencius", "mencius"}, {"EPaxos", "epaxos"}}

// Parts of protocols that need their own flags.
var (
	withLeader  = protocols[:menciusColumn]
	onlyMencius = protocols[menciusColumn:epaxosColumn]
	onlyEPaxos  = protocols[epaxosColumn:]
)

// deployment is a set of regions of wan5, with one replica in each.
type deployment struct {
	name    string
	regions []string
}

var (
	threeRegions = deployment{"3 regions", []string{"us-east-1", "us-west-1", "eu-west-1"}}
	fiveRegions  = deployment{"5 regions", topology.Builtin(topology.WAN5).Regions}
	deployments  = []deployment{threeRegions, fiveRegions}
)

// traffic is the load of a wide-area run.
type traffic struct {
	rate, duration string
	flags          []string
}

// usualTraffic is the load of every wide-area run that does not name another.
var usualTraffic = hotKey("2%")

// hotKey returns traffic with the given share of its commands on one key.
func hotKey(share string) traffic { return traffic{"1k/s", "10s", []string{"--conflicts", share}} }

// with returns t with further flags.
func (t traffic) with(flags ...string) traffic {
	t.flags = slices.Concat(t.flags, flags)
	return t
}

// wan simulates equal load from all regions of wan5 that have a replica.
func (l *lab) wan(contenders []contender, rate, duration string, flags ...string) []sample {
	common := []string{"--topology", "wan5", "--rate", rate, "-d", duration, "--warmup", "2s", "--timeout", "10s", "--repeat", "10"}
	return l.samples(contenders, append(common, flags...)...)
}

// run returns a sample for each contender.
func (d deployment) run(l *lab, contenders []contender, t traffic) []sample {
	if !slices.Equal(d.regions, fiveRegions.regions) {
		t = t.with("--replica-regions", strings.Join(d.regions, ","))
	}
	return l.wan(contenders, t.rate, t.duration, t.flags...)
}

// compare returns a sample for each of protocols. Those that have a leader start with it in the given region.
func (d deployment) compare(l *lab, leader string, t traffic) []sample {
	return slices.Concat(
		d.run(l, withLeader, t.with("--leader", leader)),
		d.run(l, onlyMencius, t.with("--out-of-order")),
		d.run(l, onlyEPaxos, t),
	)
}

// rowName returns the name of the row for a situation in d.
func (d deployment) rowName(situation string) string { return d.name + ": " + situation }

// row summarizes a time in the samples from compare, whose traffic has conflicts.
func (d deployment) row(l *lab, name, metric string, samples []sample) row {
	r := l.row(d.rowName(name), metric, doc.Nanoseconds, samples)
	r.cells[epaxosColumn].notThrifty = len(d.regions) == 3
	return r
}

// leaders returns the regions whose leaders give the lowest and the highest mean response time with
// the usual traffic. Raft and Multi-Paxos must agree on them.
func (d deployment) leaders(l *lab) (best, worst string) {
	listed := l.commands
	means := map[string][]cell{}
	for _, region := range d.regions {
		samples := d.run(l, withLeader, usualTraffic.with("--leader", region))
		means[region] = l.row(region, "response.mean", doc.Nanoseconds, samples).cells
	}
	l.commands = listed // Only the section on leaders lists these runs.

	extremes := func(column int) (lowest, highest string) {
		byMean := func(a, b string) int { return cmp.Compare(means[a][column].Median, means[b][column].Median) }
		return slices.MinFunc(d.regions, byMean), slices.MaxFunc(d.regions, byMean)
	}
	best, worst = extremes(raftColumn)
	if lowest, highest := extremes(multiPaxosColumn); lowest != best || highest != worst {
		l.fail(d.name, errors.New("the best or the worst leader differs between Raft and Multi-Paxos"))
	}
	return best, worst
}
