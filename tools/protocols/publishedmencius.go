package main

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/report/doc"
)

// menciusSites is the topology of section 7.1 of the Mencius paper.
const menciusSites = "A B 100ms; A C 100ms; B C 100ms"

// modelOfMenciusSites returns a model of the same topology.
func modelOfMenciusSites(rate float64, outOfOrder bool) menciusModel {
	const trip = 100 * time.Millisecond
	trips := [][]time.Duration{{0, trip, trip}, {trip, 0, trip}, {trip, trip, 0}}
	return menciusModel{roundTrips: trips, rate: rate, duration: 20 * time.Second, outOfOrder: outOfOrder}
}

// menciusExperiment reproduces section 7.5 of the Mencius paper.
func menciusExperiment(l *lab) *study {
	mean := func(protocol, flags string) cell {
		const common = " --read-ratio 50% --size 4000B --bandwidth 20Mbit/s --batch 1 -d 20s --repeat 3"
		return l.latency("response.mean", l.inTopology(protocol, menciusSites, flags+common))
	}
	model := func(outOfOrder bool) string {
		return doc.Nanoseconds.Format(modelOfMenciusSites(340, outOfOrder).cell().Median)
	}
	nagle := explanation{
		title: "Nagle's algorithm", from: -0.27, to: 0,
		text: "The paper's runs at 340/s had Nagle's algorithm on, which delays small messages. Our simulated links send at once. " +
			"The paper's own Paxos takes 167 ms without it and 195 ms in these runs, which is 28 ms more, and the rows without it agree with ours. " +
			"At 340/s, the model of the paper's rules, which has no such delay either, gives " + model(false) + " in order, and " + model(true) + " out of order without conflicts. " +
			"We infer the cause from these figures, and have not simulated Nagle's algorithm.",
	}
	rows := []reproduction{
		{name: "Multi-Paxos, 200/s, Nagle off in the paper", published: stated(167), ours: mean("multipaxos", "--rate 200/s")},
		{name: "Mencius in order, 200/s, Nagle off in the paper", published: stated(155), ours: mean("mencius", "--rate 200/s")},
		{"Multi-Paxos, 340/s", stated(195), mean("multipaxos", "--rate 340/s"), nagle},
		{"Mencius in order, 340/s", stated(195), mean("mencius", "--rate 340/s"), nagle},
	}
	for _, c := range []struct {
		registers int
		ms        float64
	}{{16, 150}, {128, 130}, {1024, 130}} {
		name := fmt.Sprintf("Mencius out of order, 340/s, %d registers", c.registers)
		ours := mean("mencius", fmt.Sprint("--rate 340/s --out-of-order --keys ", c.registers))
		rows = append(rows, reproduction{name, stated(c.ms), ours, nagle})
	}
	return &study{
		title: "The latency experiment of the Mencius paper",
		method: "Section 7.5 of the paper has three sites with round trips of 100 ms. Half of the commands read and half write a uniformly chosen register, and there is no batching. " +
			"The published values are from its text on Figure 10 (200/s) and Figure 11(a) (340/s, with 4,000 bytes per command). Ours are the median and range of three seeds.\n\n" +
			"The section gives no bandwidth, so we use the 20 Mbit/s of section 7.2. It gives no size for Figure 10, so we use 4,000 bytes there too. " +
			"Our arrivals are Poisson, whereas the paper's clients use fixed or uniformly distributed gaps. Only our writes carry the payload between replicas, which takes 1.6 ms per link.",
		notes: l.besidePublished("mean response time", rows),
	}
}
