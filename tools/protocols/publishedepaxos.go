package main

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
)

// epaxosSites is the topology of Figure 4 of the EPaxos paper.
const epaxosSites = "results/protocols/epaxos-sites.csv"

// The sites of the two graphs of that figure, in the order of their bars.
var (
	epaxosThree = []string{"CA", "VA", "EU"}
	epaxosFive  = []string{"VA", "CA", "OR", "JP", "EU"}
)

// atEPaxosSites runs the workload of section 7.2 of the EPaxos paper.
func (l *lab) atEPaxosSites(protocol string, replicas, clients []string, flags string) sample {
	placement := fmt.Sprintf("--replica-regions %s --client-regions %s --clients %d ", strings.Join(replicas, ","), strings.Join(clients, ","), 10*len(clients))
	return l.inTopology(protocol, epaxosSites, placement+flags+" --read-ratio 0% --size 16B --batch 1 --think-time 0s -d 10s --warmup 2s --repeat 3")
}

// epaxosBars returns a row for each site, from the heights of its bars in milliseconds.
func (l *lab) epaxosBars(name string, sites []string, s sample, heights ...float64) (rows []reproduction) {
	for i, site := range sites {
		ours := l.latency(measure.InRegion("response.p50", site), s)
		rows = append(rows, reproduction{name: name + ", " + site, published: plotted(heights[i]), ours: ours})
	}
	return rows
}

// epaxosExperiment reproduces the right graph of Figure 4 of the EPaxos paper, and the execution
// latencies in the text about that figure.
func epaxosExperiment(l *lab) *study {
	var rows []reproduction
	for _, c := range []struct {
		name, protocol, flags string
		heights               []float64
	}{
		{name: "EPaxos 0%", protocol: "epaxos", flags: "--conflicts 0%", heights: []float64{80, 80, 80, 135, 150}},
		{name: "EPaxos 2%", protocol: "epaxos", flags: "--conflicts 2%", heights: []float64{80, 75, 80, 135, 150}},
		{name: "Multi-Paxos", protocol: "multipaxos", flags: "--leader CA", heights: []float64{170, 85, 110, 210, 250}},
		{name: "Mencius best", protocol: "mencius", flags: "--conflicts 0% --out-of-order", heights: []float64{130, 130, 130, 130, 175}},
	} {
		s := l.atEPaxosSites(c.protocol, epaxosFive, epaxosFive, c.flags)
		rows = append(rows, l.epaxosBars(c.name, epaxosFive, s, c.heights...)...)
	}
	for i, height := range []float64{205, 175, 175, 280, 285} {
		site := epaxosFive[i : i+1]
		s := l.atEPaxosSites("mencius", epaxosFive, site, "--conflicts 0% --out-of-order")
		rows = append(rows, l.epaxosBars("Mencius worst", site, s, height)...)
	}
	return &study{
		title: "The latency experiment of the EPaxos paper",
		method: "The right graph of Figure 4 has replicas in Virginia, California, Oregon, Japan and Ireland, each with ten clients that send writes. The leader of Multi-Paxos is in CA. " +
			"A percentage is the share of commands on one key. In \"Mencius best\" all sites send, and in \"Mencius worst\" only one does. " +
			"We assume a closed loop without pauses, 16-byte values, no batching, and out-of-order commit in Mencius. Our values are the median and range of three seeds. We compare the bars, which are medians, and not the 99th percentiles.\n\n" +
			"Values marked \"plot\" were read off the figure by a language model, to the nearest 5 ms. They are commit latencies. Our clients wait for execution, which the paper says differs only at high conflict rates. " +
			"The rows for 100% therefore use the execution latencies in the text of section 7.2. Those are ranges over the sites, and our median of all sites is compared with the nearer end.\n\n" +
			"The figure labels seven of the ten [round trips](" + strings.TrimPrefix(epaxosSites, "results/") + "). We took VA-JP and OR-EU from the bars of \"Mencius worst\" at VA and OR, " +
			"and VA-OR from the bar of \"EPaxos 0%\" at OR, so agreement with those bars is not evidence.",
		notes: l.besidePublished("median latency", append(rows, l.epaxosOnOneKey()...)),
	}
}

// epaxosOnOneKey returns the rows in which all commands conflict.
func (l *lab) epaxosOnOneKey() []reproduction {
	mencius := l.atEPaxosSites("mencius", epaxosFive, epaxosFive, "--conflicts 100% --out-of-order")
	five := l.atEPaxosSites("epaxos", epaxosFive, epaxosFive, "--conflicts 100%")
	three := l.atEPaxosSites("epaxos", epaxosThree, epaxosThree, "--conflicts 100%")
	commit := func(s sample) string { return doc.Nanoseconds.Format(l.latency("commit.p50", s).Median) }
	fastPath := l.row("EPaxos with three replicas", "fast_path", doc.Share, []sample{three}).cells[0]
	distantVotes := explanation{
		title: "Distant votes", from: 0, to: 0.6,
		text: "The paper's EPaxos is thrifty: it asks only the two nearest peers, and starts the second round when they have answered. " +
			"Ours asks all peers, and waits for distant votes while they could still complete the fast path. " +
			"In CA, the two rounds then take 118 + 85 or 156 + 85 ms instead of 85 + 85 ms. Our median commit latency is " + commit(five) +
			", whereas the figure shows 155 to 165 ms at the three American sites. Execution also waits for the commits of dependencies, which are delayed in the same way. " +
			"Starting the second round as soon as a majority has answered would shorten these commits, but can raise the p99 " +
			"([see the differences](#how-the-implementations-differ-from-the-papers)).",
	}
	secondRound := explanation{
		title: "Second round", from: 0, to: 1.5,
		text: "With three replicas (CA, VA and EU), the paper's EPaxos asks one peer and always commits in one round trip, which its left graph shows as 90 to 95 ms. " +
			"Ours asks both peers, and needs a second round if both add a dependency. In these runs, " + doc.Share.Format(fastPath.Median) +
			" of the commands take the fast path, and the median commit latency is " + commit(three) + ". " +
			"Distant votes account for part of the difference.",
	}
	return []reproduction{
		{name: "Mencius 100%", published: span{low: 274, high: 296}, ours: l.latency("response.p50", mencius)},
		{"EPaxos 100%", span{low: 304, high: 319}, l.latency("response.p50", five), distantVotes},
		{"EPaxos 100%, three replicas", span{low: 125, high: 139}, l.latency("response.p50", three), secondRound},
	}
}
