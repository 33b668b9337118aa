package main

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
)

const groupsPage = "results/groups.md"

// groupSweep is a study of Raft against the number of groups.
type groupSweep struct {
	file, title string
	flags       string // of all runs
	fault       string
	counts      []int
	rounds      int
	curves      []curve
	metrics     []metric // the first two are plotted
	relative    bool     // a further table divides the first metric by its median in the first row
}

// curve is a column of a groupSweep, and the flags that distinguish it. N stands for the number of groups.
type curve struct{ name, flags string }

// metric is the subject of one table of a groupSweep.
type metric struct {
	title, name string
	unit        doc.Unit
}

var (
	activeGroups = groupSweep{
		file: "active", title: "Active groups", flags: "--clients 4096 --warmup 1s -d 500ms", counts: []int{1, 2, 16, 256, 4096}, rounds: 3,
		curves:  []curve{{"in process", "--network inproc"}, {"TCP", "--network tcp"}, {"TCP and disk", "--network tcp --storage disk"}},
		metrics: []metric{{"Throughput", "throughput", doc.PerSecond}, {"P99 response time", "response.p99", doc.Nanoseconds}},
	}
	groupCPU = groupSweep{
		file: "cpu", title: "One client per group", flags: "--network inproc --warmup 1500ms -d 500ms", counts: []int{1, 256, 4096}, rounds: 3,
		curves:   []curve{{"in process", "--clients N"}},
		metrics:  []metric{{"CPU time per command", "cpu/commit", doc.Nanoseconds}, {"Throughput", "throughput", doc.PerSecond}},
		relative: true,
	}
	idleGroups = groupSweep{
		file: "idle", title: "Idle groups", flags: "--active-groups 2 --clients 4096 --warmup 1s -d 500ms", counts: []int{2, 1000, 10000}, rounds: 3,
		curves:  []curve{{"awake", "--network tcp"}, {"sleeping", "--network tcp --sleep"}},
		metrics: []metric{{"Throughput", "throughput", doc.PerSecond}, {"P99 response time", "response.p99", doc.Nanoseconds}},
	}
	groupLogs = groupSweep{
		file: "logs", title: "Shared and separate logs", flags: "--network tcp --storage disk --clients 4096 --warmup 2s -d 800ms", counts: []int{2, 4, 16, 64, 256}, rounds: 5,
		curves:  []curve{{"shared", "--group-log shared"}, {"separate", "--group-log separate"}},
		metrics: []metric{{"Throughput", "throughput", doc.PerSecond}, {"Commands per sync", "commands/sync", doc.One}},
	}
	groupRecovery = groupSweep{
		file: "recovery", title: "Recovery", flags: "--rate 1k/s --warmup 100ms -d 2s", fault: "crash node 1 at 200ms", counts: []int{3, 30, 300, 3000}, rounds: 15,
		curves:  []curve{{"1 ms delay", "--delay 1ms"}, {"10 ms delay", "--delay 10ms"}},
		metrics: []metric{{"Recovery of the last group", "groups.recovery.last", doc.Nanoseconds}, {"Recovery of the median group", "groups.recovery.median", doc.Nanoseconds}},
	}
)

// run measures every point once in each round, so that a change in the machine's speed affects all of them.
func (g *groupSweep) run(l *lab) *study {
	s := &study{title: g.title, file: g.file, x: &doc.Axis{Title: "groups", Unit: doc.Whole, Scale: doc.Log}}
	flags := func(c curve, groups, seed any) []string {
		own := strings.ReplaceAll(c.flags, " N", fmt.Sprint(" ", groups))
		all := strings.Fields(fmt.Sprintf("--groups %v --seed %v %s %s", groups, seed, g.flags, own))
		if g.fault != "" {
			all = append(all, "--fault", g.fault)
		}
		return all
	}
	samples := make([]sample, len(g.counts)*len(g.curves)) // by count, and then by curve
	for round := range g.rounds {
		for i := range samples {
			runs := l.samples([]contender{{protocol: "raft"}}, flags(g.curves[i%len(g.curves)], g.counts[i/len(g.curves)], round+1)...)
			samples[i] = append(samples[i], runs[0]...)
		}
	}
	var columns []contender
	for _, c := range g.curves {
		columns, s.commands = append(columns, contender{name: c.name}), append(s.commands, commandLine(flags(c, "N", "S")))
	}
	for _, m := range g.metrics {
		t := &table{metric: m.title, heading: "groups", contenders: columns, unranked: true}
		for i, n := range g.counts {
			t.rows = append(t.rows, l.row(doc.Count(uint64(n)), m.name, m.unit, samples[i*len(columns):][:len(columns)]))
			t.rows[i].x = float64(n)
		}
		s.tables = append(s.tables, t)
	}
	if g.relative {
		s.tables = append(s.tables, relativeToFirstRow(s.tables[0]))
	}
	return s
}

// relativeToFirstRow returns a table with the later rows of t, divided by the medians of its first row.
func relativeToFirstRow(t *table) *table {
	ratios := &table{metric: t.metric + ", as a multiple of the median for one group", heading: t.heading, contenders: t.contenders, unranked: true}
	for _, r := range t.rows[1:] {
		scaled := row{name: r.name, unit: doc.One}
		for i, c := range r.cells {
			base := t.rows[0].cells[i].Median
			c.Min /= base
			c.Median /= base
			c.Max /= base
			scaled.cells = append(scaled.cells, c)
		}
		ratios.rows = append(ratios.rows, scaled)
	}
	return ratios
}

// measure runs the sweep, writes its plot, and returns its section of groupsPage.
func (g *groupSweep) measure(l *lab) string {
	s := g.run(l)
	if l.err != nil {
		return ""
	}
	l.fail(s.title, s.writePlot("results/groups"))
	return s.figures("groups")
}
