package main

import (
	"fmt"
	"testing"
)

func TestInterfaceClosedForms(t *testing.T) {
	const (
		load      = " --interface 100Mbit/s --size 4KiB -d 1s --warmup 500ms"
		perSecond = 100e6 / 8 / 4096 // the commands that one direction carries
	)
	for _, nodes := range []int{3, 5, 7} {
		run, report := runWithReport(t, fmt.Sprint("--clients 16 -n ", nodes, load), "the leader's interface (100% busy)")
		expectFigure(t, run, "throughput", perSecond/float64(nodes-1), 0.04)
		lacks(t, report, "CPU 0%", "under --cost")

		// A replica sends only its share to its peers, but receives every command from a client or a peer.
		run, _ = runWithReport(t, fmt.Sprint("-p mencius --clients 105 -n ", nodes, load))
		expectFigure(t, run, "throughput", perSecond, 0.06)
	}
	run, _ := runWithReport(t, "--clients 16 --cost epyc"+load, "--interface 100Mbit/s")
	expectFigure(t, run, "throughput", perSecond/2, 0.04)
}

func TestInterfaceInput(t *testing.T) {
	const short = " -d 200ms --warmup 100ms --size 4KiB"
	runLine(t, 0, "compare raft:interface=200Mbit/s raft:interface=100Mbit/s --pairs 6"+short, "raft:interface=100Mbit/s did worse")
	runLine(t, 0, "sweep --over interface=50Mbit/s,100Mbit/s --repeat 1"+short, "the leader's interface")
	run, _ := runWithReport(t, "--cost epyc --interface 0"+short, "--interface 0")
	if share := run.Bottleneck().Interface; share != 0 {
		t.Errorf("an unlimited interface was busy for %g of the time", share)
	}
	runLine(t, 2, "run --interface 1B/s", "--interface", "use at least 1kB/s")
	runLine(t, 2, "run --interface 1Gbit/s --groups 2", "--interface")
	runLine(t, 2, "run --interface 1Gbit/s --network tcp", "--interface", "--network sim")
}

func TestSeparateLinksAreNamed(t *testing.T) {
	const note, load = "use --interface", " --size 4KiB -d 200ms --warmup 100ms --bandwidth "
	for command, isNamed := range map[string]bool{
		"sweep --over nodes=3,5 --repeat 1" + load + "20Mbit/s":                     true,
		"compare raft mencius --pairs 6" + load + "20Mbit/s":                        true,
		"run -p raft,mencius" + load + "20Mbit/s":                                   true,
		"sweep --over nodes=3,5 --repeat 1 --clients 1" + load + "1Gbit/s":          false,
		"sweep --over batch=8,16 --repeat 1" + load + "20Mbit/s":                    false,
		"sweep --over nodes=3,5 --repeat 1 --interface 1Gbit/s" + load + "20Mbit/s": false,
	} {
		if isNamed {
			runLine(t, 0, command, note)
		} else {
			lacks(t, runLine(t, 0, command), note)
		}
	}
}
