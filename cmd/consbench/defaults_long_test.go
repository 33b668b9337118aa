//go:build long

package main

import (
	"math"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongASettingForCapacityIsComparedAtTheCapacity(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	const compare = "compare raft:bandwidth=1Gbit/s raft:bandwidth=2Gbit/s --size 64B -d 100ms --warmup 50ms --pairs 2 -o c.json"
	gain := func() float64 {
		sides := savedTable(t, "c.json").Sides
		return sides[1].Samples[0].Values["throughput"] / sides[0].Samples[0].Values["throughput"]
	}
	if runLine(t, 0, compare, "--clients max"); math.Abs(gain()-2) > 0.1 {
		t.Errorf("twice the bandwidth gives %g times the throughput", gain())
	}
	if runLine(t, 0, compare+" --clients 64"); math.Abs(gain()-1) > 0.05 {
		t.Errorf("with the user's clients, twice the bandwidth gives %g times the throughput", gain())
	}
	runLine(t, 0, "sweep --over bandwidth=1Gbit/s,2Gbit/s --size 64B -d 100ms --warmup 50ms --repeat 1", "AT THE PEAK")

	const sweep = "sweep --over window=128KiB,1MiB -d 100ms --warmup 50ms"
	runLine(t, 2, sweep, "--window", "--cost epyc")
	runLine(t, 2, "compare raft raft:window=65KiB --topology wan5 --pairs 1", "--window", "--cost epyc")
	runLine(t, 0, sweep+" --clients 64", "--clients 64")
}

func TestLongALuckyFailoverMeetsNoLimit(t *testing.T) {
	const run = "run --rate 200/s -d 3s --election-timeout 500ms-1s --fault 'crash leader at 100ms' --seed 1 --threshold "
	runLine(t, 4, run+"'unavailable<=700ms'", "--repeat 20")
	runLine(t, 99, run+"'unavailable<=700ms' --repeat 20")
	runLine(t, 0, run+"'unavailable<=1200ms'")

	const short = "run --rate 200/s -d 1s --warmup 100ms "
	runLine(t, 4, short+"--fault 'crash node 1 at 100ms' --threshold 'unavailable<=100ms'") // It is a follower.
	runLine(t, 4, short+"--groups 2 --fault 'crash leader at 100ms' --threshold 'unavailable<=230ms'")
}
