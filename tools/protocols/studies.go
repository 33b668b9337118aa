package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/topology"
)

// study is one section of the page.
type study struct {
	title   string
	file    string   // the name of its plot, without the extension
	method  string   // what was run, and what to keep in mind
	example []string // the flags of one of its runs
	tables  []*table
	x       *doc.Axis // the horizontal axis of its plot; if nil, the plot shows the first table as bars
	summary string    // its line in the summary
}

// protocols lists the protocols that the page compares.
var protocols = []contender{{name: "Multi-Paxos", protocol: "multipaxos"}, {name: "Mencius", protocol: "mencius"}, {name: "EPaxos", protocol: "epaxos"}}

// wanRegions lists the regions of the topology wan5.
var wanRegions = topology.Builtin(topology.WAN5).Regions

// wan returns the flags of a run on wan5, with equal load from all regions.
func (l *lab) wan(c contender, flags ...string) []string {
	all := []string{"-p", c.protocol, "--topology", "wan5", "--rate", "1k/s", "-d", "30s", "--warmup", "5s", "--timeout", "10s"}
	if c.protocol == "multipaxos" {
		all = append(all, "--leader", l.leader)
	}
	return slices.Concat(all, c.flags, flags)
}

// byRegion adds a row for each region, and one for all of them together.
func (l *lab) byRegion(t *table, runs []*result.Run, statistic string, of func(*result.Region) *result.Latency, total string) *row {
	for i, region := range runs[0].Regions {
		t.add(row{name: region.Name, phrase: "in " + region.Name}, func(k int) float64 { return l.statistic(of(&runs[k].Regions[i]), statistic) })
	}
	t.add(row{name: "all regions", phrase: "over all regions"}, func(k int) float64 { return l.metric(runs[k], total+"."+statistic) })
	return &t.rows[len(t.rows)-1]
}

// regions measures latency in each region. It first finds the best place for the leader of
// Multi-Paxos, which the later studies use too.
func regions(l *lab) *study {
	placed := l.grid(1, len(wanRegions), func(_, k int) []string {
		return (&lab{leader: wanRegions[k]}).wan(protocols[0], "--conflicts", "2%")
	})[0]
	best := 0
	for k, r := range placed {
		if l.metric(r, "response.mean") < l.metric(placed[best], "response.mean") {
			best = k
		}
	}
	l.leader = wanRegions[best]
	flags := func(_, k int) []string { return l.wan(protocols[k], "--conflicts", "2%") }
	runs := l.grid(1, len(protocols), flags)[0]
	if l.err != nil {
		return nil
	}
	t := &table{metric: "mean response time", unit: doc.Nanoseconds, heading: "region", contenders: protocols}
	all := l.byRegion(t, runs, "mean", func(r *result.Region) *result.Latency { return &r.Response }, "response")
	return &study{
		title: "Latency in each region", file: "regions", example: flags(0, 2), tables: []*table{t},
		method: "There is one replica in each of five regions, and the regions send equal shares of 1,000 writes per second. " +
			"Two percent of the writes go to one hot key. The leader of Multi-Paxos is in " + l.leader +
			", which gives the lowest mean of the five choices. It is there in all later sections too.",
		summary: "**Five regions, 2% conflicts.** The mean response time is " + t.list(all) + ".",
	}
}

// conflicts measures latency against the share of conflicting commands.
func conflicts(l *lab) *study {
	shares := []int{0, 2, 5, 10, 25, 50, 100}
	flags := func(i, k int) []string { return l.wan(protocols[k], "--conflicts", strconv.Itoa(shares[i])+"%") }
	runs := l.grid(len(shares), len(protocols), flags)
	p50 := &table{metric: "median response time", unit: doc.Nanoseconds, heading: "conflicts", contenders: protocols}
	p99 := &table{metric: "p99 response time", unit: doc.Nanoseconds, heading: "conflicts", contenders: protocols}
	var fast []string
	for i, share := range shares {
		r := row{name: fmt.Sprint(share, "%"), phrase: fmt.Sprintf("with %d%% conflicts", share), x: float64(share) / 100}
		p50.add(r, func(k int) float64 { return l.metric(runs[i][k], "response.p50") })
		p99.add(r, func(k int) float64 { return l.metric(runs[i][k], "response.p99") })
		fast = append(fast, doc.Share.Format(l.metric(runs[i][2], "fast_path"))+" at "+r.name)
	}
	return &study{
		title: "Latency against the conflict rate", file: "conflicts", example: flags(1, 2), tables: []*table{p50, p99},
		x: &doc.Axis{Title: "commands on the hot key", Unit: doc.Share},
		method: "The load is the same, but the share of the hot key varies. Multi-Paxos and Mencius order all commands, so conflicts do not affect them. " +
			"The share of commands that EPaxos commits on its fast path is " + doc.And(fast) + ".",
		summary: "**Every command conflicts.** The p99 is " + p99.list(&p99.rows[len(shares)-1]) + ".",
	}
}

// sizes measures throughput against the number of replicas.
func sizes(l *lab) *study {
	nodes := []int{3, 5, 7, 9, 15}
	s := &study{
		title: "Throughput against cluster size", file: "sizes", x: &doc.Axis{Title: "replicas", Unit: doc.Whole},
		method: "All replicas are in one data centre, and each has one CPU and a 10 Gbit/s interface under the [cost model](../docs/cost-model.md) `epyc`. " +
			"1,024 clients send 256-byte writes without conflicts, and each keeps eight in flight to saturate the cluster. The model charges all protocols the same for a message, an entry and a command. " +
			"It does not include the time that EPaxos spends on dependencies, so its figures are an upper bound. " +
			"A single leader must send every command to all other replicas through its own interface, so bandwidth limits Multi-Paxos. The runs of Multi-Paxos last 1 s, and the others 150 ms.",
	}
	for _, batch := range []struct{ metric, size string }{{"throughput with batching", "1024"}, {"throughput without batching", "1"}} {
		flags := func(i, k int) []string {
			duration := "150ms"
			if protocols[k].protocol == "multipaxos" { // Its responses come in larger bursts, and fewer of them.
				duration = "1s"
			}
			return []string{"-p", protocols[k].protocol, "-n", strconv.Itoa(nodes[i]), "--cost", "epyc", "--delay", "50us", "--jitter", "20us",
				"--clients", "1024", "--inflight", "8", "--conflicts", "0%", "--batch", batch.size, "-d", duration, "--warmup", "50ms"}
		}
		runs := l.grid(len(nodes), len(protocols), flags)
		t := &table{metric: batch.metric, unit: doc.PerSecond, heading: "replicas", contenders: protocols}
		for i, n := range nodes {
			t.add(row{name: strconv.Itoa(n), phrase: fmt.Sprintf("with %d replicas", n), x: float64(n)}, func(k int) float64 { return l.metric(runs[i][k], "throughput") })
		}
		s.tables, s.example = append(s.tables, t), flags(1, 1)
	}
	t := s.tables[0]
	s.summary = "**Nine replicas in one data centre.** The modelled throughput is " + t.list(&t.rows[slices.Index(nodes, 9)]) + ", without the cost of dependencies."
	return s
}

// faults measures the effect of one crashed or slow replica.
func faults(l *lab) *study {
	other := wanRegions[0] // the last region that has no leader
	for _, region := range wanRegions {
		if region != l.leader {
			other = region
		}
	}
	cases := []struct{ name, phrase, fault string }{
		{"none", "without a fault", ""},
		{other + " crashes", "when the replica in " + other + " crashes", "crash region " + other},
		{l.leader + " crashes", "when the replica in " + l.leader + " crashes", "crash region " + l.leader},
		{other + " is slow", "when the replica in " + other + " is slow", "delay 100ms region " + other},
		{l.leader + " is slow", "when the replica in " + l.leader + " is slow", "delay 100ms region " + l.leader},
	}
	flags := func(i, k int) []string {
		if cases[i].fault == "" {
			return l.wan(protocols[k], "--conflicts", "2%")
		}
		return l.wan(protocols[k], "--conflicts", "2%", "--fault", cases[i].fault+" at 1s")
	}
	runs := l.grid(len(cases), len(protocols), flags)
	s := &study{
		title: "One crashed or slow replica", file: "faults", example: flags(1, 1),
		method: "The fault starts after one second and lasts for the remaining 29. A slow replica has 100 ms added to every message to or from its peers. " +
			"The clients of a crashed replica move to the next nearest one after their retry timeout, whereas a new leader announces itself to the clients of Multi-Paxos. " +
			"The outage is the longest time in which no client in any region gets a response. " +
			"Each figure comes from one seed, and an outage includes a random timeout; use `consbench compare` for confidence intervals.",
	}
	for _, m := range [][2]string{{"median response time", "response.p50"}, {"p99 response time", "response.p99"}, {"outage", "unavailable"}, {"longest response time", "response.max"}} {
		t := &table{metric: m[0], unit: doc.Nanoseconds, heading: "fault", contenders: protocols}
		for i, c := range cases {
			if strings.HasPrefix(m[1], "response.p") || strings.HasPrefix(c.fault, "crash") {
				t.add(row{name: c.name, phrase: c.phrase}, func(k int) float64 { return l.metric(runs[i][k], m[1]) })
			}
		}
		s.tables = append(s.tables, t)
	}
	p99 := s.tables[1]
	s.summary = "**A replica other than the leader crashes.** The p99 over 30 s is " + p99.list(&p99.rows[1]) + "."
	return s
}

// reads compares reads through the log with the read modes of a leader.
func reads(l *lab) *study {
	contenders := []contender{
		{"Multi-Paxos with a lease", "multipaxos", []string{"--read-mode", "lease"}},
		{"Multi-Paxos through the log", "multipaxos", []string{"--read-mode", "log"}},
		protocols[1], protocols[2],
	}
	flags := func(_, k int) []string { return l.wan(contenders[k], "--mix", "ycsb-b") }
	runs := l.grid(1, len(contenders), flags)[0]
	if l.err != nil {
		return nil
	}
	t := &table{metric: "mean read latency", unit: doc.Nanoseconds, heading: "region", contenders: contenders}
	all := l.byRegion(t, runs, "mean", func(r *result.Region) *result.Latency { return r.Read }, "read")
	return &study{
		title: "Read-heavy load and leases", file: "reads", example: flags(0, 0), tables: []*table{t},
		method: "The workload is YCSB B: 95% reads of 1,000 keys with a Zipfian distribution. All reads are linearizable. " +
			"A leader with a lease answers a read without asking its peers, but relies on bounded clock drift. Mencius and EPaxos have no leases and replicate every read.",
		summary: "**95% reads.** The mean read latency is " + t.list(all) + ".",
	}
}
