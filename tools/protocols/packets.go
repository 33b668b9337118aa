package main

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
)

// packetAim is the largest error of simulated TCP that is not shown in bold, in percent.
const packetAim = 30

// packetCase is a workload that was measured with the kernel's TCP. results/packets.md gives the method, the machine
// and the commit, and refers to the cases by their numbers.
type packetCase struct {
	protocol, flags, fault string
	bufferLimited          bool // the socket buffer limits the throughput

	// These are the kernel's figures, in commands per second and in milliseconds. Zero means not recorded.
	throughput, median, p99, outage float64
}

var packetCases = []packetCase{
	{protocol: "raft", flags: "--delay 20ms --loss 0.1% --clients 256 --size 4KiB", throughput: 344, median: 703, p99: 1420},
	{protocol: "raft", flags: "--delay 20ms --loss 1% --rate 200/s", median: 43, p99: 79},
	{protocol: "raft", flags: "--delay 1ms --loss 5% --rate 100/s", median: 2.4, p99: 40},
	{protocol: "raft", flags: "--delay 35ms --rate 100/s --size 100B=98%,512KiB=2%", median: 70, p99: 78},
	{protocol: "epaxos", flags: "--delay 20ms --loss 2% --clients 64 --size 2KiB", throughput: 242, median: 229, p99: 772},
	{
		protocol: "raft", flags: "--delay 1ms --rate 50/s", fault: "cut all <-> all at 2s for 15s",
		median: 2.4, p99: 12200, outage: 15200,
	},
	{protocol: "raft", flags: "--delay 1ms --loss 2% --clients 64 --size 1KiB", throughput: 2670, median: 18, p99: 107},
	{protocol: "raft", flags: "--topology wan5 --loss 0.5% --clients 128 --size 4KiB", throughput: 75, median: 1680, p99: 2770},
	{protocol: "raft", flags: "--delay 10ms --bandwidth 10Mbit/s --clients 64 --size 4KiB", throughput: 292, median: 219, p99: 261},
	{protocol: "mencius", flags: "--delay 20ms --loss 1% --rate 200/s", median: 67, p99: 129},
	{protocol: "epaxos", flags: "--topology wan5 --loss 5% --rate 100/s", median: 143, p99: 349},
	{ // A few seeds have a second election later, which doubles their outage, so three are too few for a median.
		protocol: "raft", flags: "--delay 20ms --loss 5% --rate 100/s --repeat 15", fault: "crash leader at 5s",
		median: 65, p99: 409, outage: 1500,
	},
	{
		protocol: "raft", flags: "--delay 200ms --size 16KiB --clients 400", bufferLimited: true,
		throughput: 519, median: 808, p99: 1180,
	},
}

// kernelFigure is one recorded figure of a packetCase.
type kernelFigure struct {
	metric
	value float64
	text  string // has only the digits that were recorded
}

// figures returns the recorded figures of c.
func (c packetCase) figures() []kernelFigure {
	duration := func(title, name string, ms float64) kernelFigure {
		text := fmt.Sprintf("%gms", ms)
		if ms >= 1000 {
			text = fmt.Sprintf("%gs", ms/1000)
		}
		return kernelFigure{metric{title, name, doc.Nanoseconds}, ms * 1e6, text}
	}
	all := []kernelFigure{
		{metric{"throughput", "throughput", doc.PerSecond}, c.throughput, doc.Count(uint64(c.throughput)) + "/s"},
		duration("median", "response.p50", c.median),
		duration("p99", "response.p99", c.p99),
		duration("outage", "unavailable", c.outage),
	}
	return slices.DeleteFunc(all, func(f kernelFigure) bool { return f.value == 0 })
}

// packetAccuracy simulates each of packetCases, and compares it with the kernel's figures.
func packetAccuracy(l *lab) string { return comparePackets(l, packetCases) }

func comparePackets(l *lab, cases []packetCase) string {
	const (
		common     = "--heartbeat 100ms --election-timeout 1s-2s --warmup 5s -d 300s --seed 1"
		modelFlags = "--packets cubic --repeat 3"
	)
	var rows strings.Builder
	var figures, misses, worst, worstLimited int
	for i, c := range cases {
		own := strings.Fields(c.flags)
		if c.fault != "" {
			own = append(own, "--fault", c.fault)
		}
		contenders := []contender{{protocol: c.protocol}}
		model := l.samples(contenders, slices.Concat(strings.Fields(common+" "+modelFlags), own)...)
		messages := l.samples(contenders, slices.Concat(strings.Fields(common+" --packets none"), own)...)
		label := fmt.Sprintf("%d | `-p %s %s`", i+1, c.protocol, shellWords(own))
		for _, f := range c.figures() {
			cells := l.row(c.flags, f.name, f.unit, slices.Concat(model, messages)).cells
			percent := int(math.Round(100 * (cells[0].Median/f.value - 1)))
			size := max(percent, -percent)
			difference := fmt.Sprintf("%+d%%", percent)
			figures++
			if size > packetAim {
				misses++
				difference = "**" + difference + "**"
			}
			if c.bufferLimited {
				worstLimited = max(worstLimited, size)
			} else if f.title != "outage" {
				worst = max(worst, size)
			}
			fmt.Fprintf(&rows, "| %s | %s | %s | %s | %s | %s |\n", label, f.title, f.text,
				cells[0].formatted(f.unit.Format, f.unit.Between), difference, f.unit.Format(cells[1].Median))
			label = "|"
		}
	}

	var text strings.Builder
	fmt.Fprintf(&text, "\n[Simulated TCP](../docs/hardware/packet-loss.md#simulated-tcp) is within %d%% of the kernel in throughput, "+
		"medians and p99, unless the\nsocket buffer is the limit. **It is then off by up to %d%%.** ", worst, worstLimited)
	fmt.Fprintf(&text, "Bold marks an error above the aim of %d%%, which applies to %d of these %d figures.\n", packetAim, misses, figures)
	fmt.Fprintf(&text, "\n    consbench run %s %s FLAGS\n", common, modelFlags)
	text.WriteString("\n| | Flags | Figure | Kernel | Model | Error | Messages |\n|--:|---|---|--:|--:|--:|--:|\n")
	return text.String() + rows.String()
}
