package main

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
)

// study is one section of the page.
type study struct {
	title    string
	file     string   // the name of its plot, without the extension; empty if it has none
	method   string   // what was run, and what to keep in mind
	notes    string   // the text after the tables
	commands []string // all that it ran
	tables   []*table
	x        *doc.Axis // the horizontal axis of a plot of the first two tables; if nil, the plot shows the first as bars
}

// renamed returns r with another name.
func (r row) renamed(name string) row {
	r.name = name
	return r
}

// byRegion returns a table with a row for each region, and a last one for all of them together.
func (l *lab) byRegion(title, metric string, samples []sample) *table {
	t := &table{metric: title, heading: "region", contenders: protocols}
	for _, region := range fiveRegions.regions {
		t.rows = append(t.rows, l.row(region, measure.InRegion(metric, region), doc.Nanoseconds, samples))
	}
	t.rows = append(t.rows, l.row("all regions", metric, doc.Nanoseconds, samples))
	return t
}

// newTables returns an empty table of all protocols for each metric.
func newTables(heading string, metrics ...string) (tables []*table) {
	for _, m := range metrics {
		tables = append(tables, &table{metric: m, heading: heading, contenders: protocols})
	}
	return tables
}

// latencyTables returns the empty tables that addLatency fills.
func latencyTables(heading string) []*table {
	return append(newTables(heading, "Mean response time", "P99 response time"),
		&table{metric: "Commands on the fast path", heading: heading, contenders: onlyEPaxos})
}

// addLatency measures traffic in five regions, and adds it to the tables from latencyTables.
func (l *lab) addLatency(tables []*table, name string, x float64, t traffic) {
	best, _ := fiveRegions.leaders(l)
	samples := fiveRegions.compare(l, best, t)
	rows := []row{
		l.row(name, "response.mean", doc.Nanoseconds, samples),
		l.row(name, "response.p99", doc.Nanoseconds, samples),
		l.row(name, "fast_path", doc.Share, samples[epaxosColumn:]),
	}
	for i, r := range rows {
		r.x = x
		tables[i].add(r)
	}
}

// placement measures latency with the leader in each region.
func placement(l *lab) *study {
	t := &table{metric: "Mean response time", heading: "leader", contenders: withLeader}
	for _, d := range deployments {
		best, worst := d.leaders(l)
		labels := map[string]string{best: " (best)", worst: " (worst)"}
		for _, region := range d.regions {
			samples := d.run(l, withLeader, usualTraffic.with("--leader", region))
			t.add(l.row(d.rowName(region+labels[region]), "response.mean", doc.Nanoseconds, samples))
		}
	}
	return &study{
		title: "The region of the leader", tables: []*table{t},
		method: "A command travels to the leader, and from there to the nearest majority. The best and the worst leader are those with the lowest and the highest mean below. " +
			"An election does not look for the best region, so a cluster can have any of these figures unless its operator places the leader.",
	}
}

// regions measures latency in each region.
func regions(l *lab) *study {
	best, _ := fiveRegions.leaders(l)
	return &study{
		title: "Latency in each region", file: "regions",
		tables: []*table{l.byRegion("Mean response time", "response.mean", fiveRegions.compare(l, best, usualTraffic))},
		method: "Each row has the clients of one region. The leader of Raft and Multi-Paxos is in " + best + ".",
	}
}

// commitOrder compares Mencius with and without out-of-order commit.
func commitOrder(l *lab) *study {
	t := &table{metric: "Mean response time", heading: "cluster", contenders: []contender{{"out of order", "mencius"}, {"in order", "mencius"}}}
	for _, d := range deployments {
		outOfOrder := d.run(l, onlyMencius, usualTraffic.with("--out-of-order"))
		inOrder := d.run(l, onlyMencius, usualTraffic)
		t.add(l.row(d.name, "response.mean", doc.Nanoseconds, slices.Concat(outOfOrder, inOrder)))
	}
	return &study{
		title: "Mencius with and without out-of-order commit", tables: []*table{t},
		method: "By default, a command of Mencius waits until all earlier slots are decided. With `--out-of-order`, it need not wait for the decision of a slot whose commands are known and commute with it. " +
			"Like EPaxos, this requires an application that can tell which commands conflict. For any other application, the in-order figures apply.",
	}
}

// load measures latency against the rate of commands.
func load(l *lab) *study {
	s := &study{
		title: "Latency against load", file: "load", tables: latencyTables("load"),
		method: "The share of the hot key stays at 2%. At a higher rate, more of its commands are in flight at the same time, so more of them " +
			"wait for an earlier slot in Mencius, and take the slow path or wait for their dependencies in EPaxos. No replica is overloaded, because processing takes no time in these runs.",
	}
	for _, c := range []struct{ rate, duration string }{{"100/s", "30s"}, {"1k/s", "10s"}, {"5k/s", "5s"}} {
		l.addLatency(s.tables, c.rate, 0, traffic{c.rate, c.duration, usualTraffic.flags})
	}
	return s
}

// conflicts measures latency against the share of commands on the hot key.
func conflicts(l *lab) *study {
	s := &study{
		title: "Latency against the conflict rate", file: "conflicts", tables: latencyTables("hot key"),
		x: &doc.Axis{Title: "commands on the hot key", Unit: doc.Share},
		method: "The share of the hot key varies. Raft and Multi-Paxos order all commands, so conflicts do not affect them, and their curves coincide. " +
			"Mencius loses the benefit of out-of-order commit for the commands that conflict. In EPaxos, they can need a second round, and then wait for their dependencies.",
	}
	for _, share := range []int{0, 2, 10, 25, 100} {
		name := fmt.Sprint(share, "%")
		l.addLatency(s.tables, name, float64(share)/100, hotKey(name))
	}
	return s
}

// crashIn returns the usual traffic, during which the replica of a region crashes.
func crashIn(region string) traffic {
	t := usualTraffic.with("--fault", "crash region "+region+" at 1s")
	t.duration = "6s"
	return t
}

// reads compares reads through the log with reads under a lease.
func reads(l *lab) *study {
	best, _ := fiveRegions.leaders(l)
	mix := traffic{usualTraffic.rate, usualTraffic.duration, []string{"--mix", "ycsb-b"}}
	logged := fiveRegions.compare(l, best, mix)
	leased := fiveRegions.run(l, withLeader, mix.with("--leader", best, "--read-mode", "lease"))
	withLeases := l.byRegion("Mean read latency, with leases in Raft and Multi-Paxos only", "read.mean", slices.Concat(leased, logged[menciusColumn:]))
	return &study{
		title: "Read-heavy load and leases", file: "reads",
		tables: []*table{withLeases, l.byRegion("Mean read latency without leases", "read.mean", logged)},
		method: "The workload is YCSB B: 95% reads of 1,000 keys with a Zipfian distribution. All reads are linearizable. " +
			"A leader with a lease answers a read without asking its peers, but relies on bounded clock drift. Without a lease, every read is replicated. " +
			"Our Mencius and EPaxos have no leases. The topology has no delay within a region, so a local read under a lease takes no time.",
	}
}
