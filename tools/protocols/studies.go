package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/topology"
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
	summary  []row     // its rows in the summary
}

// protocols lists the protocols that the page compares.
var protocols = []contender{{"Multi-Paxos", "multipaxos"}, {"Mencius", "mencius"}, {"EPaxos", "epaxos"}}

// The leader of Multi-Paxos is in the region of wan5 that gives the lowest mean response time.
const leaderRegion, otherRegion = "us-west-1", "eu-west-1"

// wan simulates equal load from all regions of wan5.
func (l *lab) wan(contenders []contender, rate, duration string, flags ...string) []sample {
	common := []string{"--topology", "wan5", "--rate", rate, "-d", duration, "--warmup", "2s", "--timeout", "10s", "--leader", leaderRegion, "--repeat", "10"}
	return l.samples(contenders, append(common, flags...)...)
}

// renamed returns r with another name.
func (r row) renamed(name string) row {
	r.name = name
	return r
}

// byRegion returns a table with a row for each region, and a last one for all of them together.
func (l *lab) byRegion(title, metric string, contenders []contender, samples []sample) *table {
	t := &table{metric: title, heading: "region", contenders: contenders}
	for _, region := range topology.Builtin(topology.WAN5).Regions {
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
	return append(newTables(heading, "P99 response time", "Median response time"),
		&table{metric: "Commands on the fast path", heading: heading, contenders: protocols[2:]})
}

// addLatency adds a situation to the tables from latencyTables, and returns its row of p99s.
func (l *lab) addLatency(tables []*table, name string, x float64, samples []sample) row {
	rows := []row{
		l.row(name, "response.p99", doc.Nanoseconds, samples),
		l.row(name, "response.p50", doc.Nanoseconds, samples),
		l.row(name, "fast_path", doc.Share, samples[2:]),
	}
	for i, r := range rows {
		r.x = x
		tables[i].rows = append(tables[i].rows, r)
	}
	return rows[0]
}

// regions measures latency in each region.
func regions(l *lab) *study {
	t := l.byRegion("Mean response time", "response.mean", protocols, l.wan(protocols, "1k/s", "10s", "--conflicts", "2%"))
	return &study{
		title: "Latency in each region", file: "regions", tables: []*table{t},
		method: "There is one replica in each of five regions, and the regions send equal shares of 1,000 commands per second. " +
			"The commands are [reads, writes and compare-and-swaps](../docs/running.md#conflicts), and 2% of them use one hot key. " +
			"The leader of Multi-Paxos is in " + leaderRegion + ", which gives the lowest mean of the five choices. " +
			"The other wide-area sections use the same settings, except for those that they name.",
		summary: []row{t.rows[len(t.rows)-1].renamed("Mean at 1k/s")},
	}
}

// load measures latency against the rate of commands.
func load(l *lab) *study {
	s := &study{
		title: "Latency against load", file: "load", tables: latencyTables("load"),
		method: "The share of the hot key stays at 2%. At a higher rate, more of its commands are in flight at the same time, so more of them " +
			"take the slow path of EPaxos or wait for their dependencies. No replica is overloaded, because processing takes no time in these runs.",
	}
	for _, c := range []struct{ rate, duration string }{{"100/s", "30s"}, {"1k/s", "10s"}, {"5k/s", "5s"}} {
		p99 := l.addLatency(s.tables, c.rate, 0, l.wan(protocols, c.rate, c.duration, "--conflicts", "2%"))
		s.summary = append(s.summary, p99.renamed("P99 at "+c.rate))
	}
	return s
}

// conflicts measures latency against the share of commands on the hot key.
func conflicts(l *lab) *study {
	s := &study{
		title: "Latency against the conflict rate", file: "conflicts", tables: latencyTables("hot key"),
		x:      &doc.Axis{Title: "commands on the hot key", Unit: doc.Share},
		method: "The share of the hot key varies. Multi-Paxos and Mencius order all commands, so conflicts do not affect them.",
	}
	for _, share := range []int{0, 2, 10, 25, 50, 100} {
		name := fmt.Sprint(share, "%")
		p99 := l.addLatency(s.tables, name, float64(share)/100, l.wan(protocols, "1k/s", "10s", "--conflicts", name))
		if share == 100 {
			s.summary = append(s.summary, p99.renamed("P99 at 1k/s, all commands on one key"))
		}
	}
	return s
}

// faults measures the effect of one crashed or slow replica.
func faults(l *lab) *study {
	s := &study{
		title: "One crashed or slow replica", file: "faults",
		tables: newTables("fault", "P99 response time", "Median response time", "Longest response time", "Outage"),
		method: "The fault starts after one second and lasts for the remaining nine. A crash stops the replica of a region, whose clients keep sending. A slow replica has 100 ms added to every message to or from its peers. " +
			"In Mencius and EPaxos, the clients of a crashed replica [wait before they move](../docs/architecture.md#client-retries) to another one, " +
			"whereas a new leader announces itself to the clients of Multi-Paxos. The region of that leader depends on the seed. The delays depend on the election timeout, which is 4 to 8 times the longest round trip.\n\n" +
			"The outage is the longest time in which no client in any region gets a response, so it does not show that the clients of one region wait. The p99 does, " +
			"but it depends on the length of the run: in a much longer run, a crash delays less than 1% of the commands.",
	}
	for _, c := range []struct{ name, fault, summary string }{
		{"none", "", ""},
		{leaderRegion + " (the leader's region) crashes", "crash region " + leaderRegion, "the leader's region crashes"},
		{otherRegion + " crashes", "crash region " + otherRegion, "another region crashes"},
		{leaderRegion + " (the leader's region) is slow", "delay 100ms region " + leaderRegion, ""},
		{otherRegion + " is slow", "delay 100ms region " + otherRegion, ""},
	} {
		flags := []string{"--conflicts", "2%"}
		if c.fault != "" {
			flags = append(flags, "--fault", c.fault+" at 1s")
		}
		samples := l.wan(protocols, "1k/s", "10s", flags...)
		add := func(t *table, metric string) row {
			t.rows = append(t.rows, l.row(c.name, metric, doc.Nanoseconds, samples))
			return t.rows[len(t.rows)-1]
		}
		p99 := add(s.tables[0], "response.p99")
		add(s.tables[1], "response.p50")
		if c.summary != "" {
			add(s.tables[2], "response.max")
			s.summary = append(s.summary, p99.renamed("P99 over 10 s at 1k/s, "+c.summary), add(s.tables[3], "unavailable").renamed("Outage in those runs"))
		}
	}
	return s
}

// reads compares reads through the log with reads under a lease.
func reads(l *lab) *study {
	logged := l.wan(protocols, "1k/s", "10s", "--mix", "ycsb-b")
	leased := l.wan(protocols[:1], "1k/s", "10s", "--mix", "ycsb-b", "--read-mode", "lease")
	contenders := append([]contender{{"Multi-Paxos with a lease", "multipaxos"}}, protocols...)
	return &study{
		title: "Read-heavy load and leases", file: "reads",
		tables: []*table{l.byRegion("Mean read latency", "read.mean", contenders, slices.Concat(leased, logged))},
		method: "The workload is YCSB B: 95% reads of 1,000 keys with a Zipfian distribution. All reads are linearizable. " +
			"A leader with a lease answers a read without asking its peers, but relies on bounded clock drift. In the other columns, every read is replicated. " +
			"Our Mencius and EPaxos have no leases.",
	}
}

// throughput measures modelled throughput with two speeds of the network.
func throughput(l *lab) *study {
	s := &study{
		title: "Modelled throughput", file: "throughput", tables: newTables("cluster", "Throughput", "Throughput with `--batch 1`"),
		method: "All replicas are in one data centre, and each has one CPU and one network interface. The [cost model](../docs/cost-model.md) is `" + cost.Recommended +
			"`, which assumes 10 Gbit/s, or [a copy with 100 Gbit/s](" + strings.TrimPrefix(fastModel, "results/") + "). " +
			"1,024 clients send 256-byte commands without conflicts, and each keeps eight in flight to saturate the cluster. " +
			"A single leader sends every command to all other replicas, so the gap between the protocols depends on the speed of its interface.\n\n" +
			"Each figure is in millions of commands per second, has two significant digits, and is followed by its [bottleneck](../docs/cost-model.md#the-bottleneck). " +
			"The ranges cover only the seeds. The [error of the model](../docs/cost-model.md#accuracy) is much larger. " +
			"With this many commands in flight, the model can predict up to twice the throughput of a live run that is limited by CPU, and the error is largest for Mencius and EPaxos. " +
			"Figures that are limited by CPU are therefore optimistic, and do not rank protocols that are within a factor of two.",
	}
	add := func(t *table, speed, model string, nodes int, flags ...string) row {
		var samples []sample
		for _, p := range protocols {
			duration := "60ms"
			if p.protocol == "multipaxos" && model != fastModel { // Its responses come in large bursts, and few of them.
				duration = "300ms"
			}
			common := []string{"-n", strconv.Itoa(nodes), "--cost", model, "--delay", "50us", "--jitter", "20us", "--clients", "1024", "--inflight", "8",
				"--conflicts", "0%", "-d", duration, "--warmup", "20ms", "--repeat", "3"}
			samples = append(samples, l.samples([]contender{p}, append(common, flags...)...)...)
		}
		r := l.row(fmt.Sprintf("%s, %d replicas", speed, nodes), "throughput", doc.PerSecond, samples)
		for k := range samples {
			r.cells[k].bottleneck = samples[k].bottleneck()
		}
		t.rows = append(t.rows, r)
		return r
	}
	for _, c := range []struct{ speed, model string }{{"10 Gbit/s", cost.Recommended}, {"100 Gbit/s", fastModel}} {
		for _, nodes := range []int{3, 5, 9} {
			if r := add(s.tables[0], c.speed, c.model, nodes); nodes == 5 {
				s.summary = append(s.summary, r.renamed("Modelled throughput, "+c.speed))
			}
		}
	}
	add(s.tables[1], "100 Gbit/s", fastModel, 5, "--batch", "1")
	return s
}
