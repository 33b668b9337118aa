package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/report/doc"
)

// network is the speed of the interfaces in a data centre.
type network struct {
	speed          string
	model          string // the value of --cost
	leaderDuration string // A leader with a saturated interface responds in a few large bursts, so it needs a longer run.
}

var (
	slowNetwork = network{"10 Gbit/s", cost.Recommended, "300ms"}
	fastNetwork = network{"100 Gbit/s", fastModel, "60ms"}
)

// rowName returns the name of the row for n in the decision table.
func (n network) rowName() string {
	return "5 replicas in one data centre: modelled throughput, " + n.speed
}

// throughput saturates a cluster of each protocol.
func (n network) throughput(l *lab, replicas int, flags ...string) row {
	common := []string{"-n", fmt.Sprint(replicas), "--cost", n.model, "--delay", "50us", "--jitter", "20us", "--clients", "1024", "--inflight", "8",
		"--conflicts", "0%", "--warmup", "20ms", "--repeat", "3"}
	run := func(contenders []contender, own ...string) []sample {
		return l.samples(contenders, slices.Concat(common, flags, own)...)
	}
	samples := slices.Concat(
		run(withLeader, "-d", n.leaderDuration),
		run(onlyMencius, "-d", "60ms", "--out-of-order"),
		run(onlyEPaxos, "-d", "60ms"),
	)
	r := l.row(fmt.Sprintf("%s, %d replicas", n.speed, replicas), "throughput", doc.PerSecond, samples)
	for k := range samples {
		r.cells[k].bottleneck = samples[k].bottleneck()
	}
	return r
}

// throughput measures modelled throughput with two speeds of the network.
func throughput(l *lab) *study {
	s := &study{
		title: "Modelled throughput", file: "throughput", tables: newTables("cluster", "Throughput", "Throughput with `--batch 1`"),
		method: "All replicas are in one data centre, and each has one CPU and one network interface. The [cost model](../docs/hardware/cpu-cost.md) is `" + cost.Recommended +
			"`, which assumes 10 Gbit/s, or [a copy with 100 Gbit/s](" + strings.TrimPrefix(fastModel, "results/") + "). " +
			"1,024 clients send 256-byte commands without conflicts, and each keeps eight in flight to saturate the cluster. " +
			"A single leader sends every command to all other replicas, so the gap between the protocols depends on the speed of its interface.\n\n" +
			"Each figure is in millions of commands per second, has two significant digits, and is followed by its [bottleneck](../docs/hardware/cpu-cost.md#the-bottleneck). " +
			"The ranges cover only the seeds. The [error of the model](accuracy.md) is much larger. " +
			"With this many commands in flight, the model can predict up to twice the throughput of a live run that is limited by CPU, and the error is largest for Mencius and EPaxos. " +
			"Figures that are limited by CPU are therefore optimistic, and do not rank protocols that are within a factor of two. " +
			"Mencius commits out of order here too, which lowers its throughput with `--batch 1`. The model has no separate cost for its tracking of conflicts.",
	}
	for _, n := range []network{slowNetwork, fastNetwork} {
		s.tables[0].add(n.throughput(l, 3), n.throughput(l, 5))
	}
	s.tables[1].add(fastNetwork.throughput(l, 5, "--batch", "1"))
	return s
}
