package main

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestBottleneckOfTheWorstPeriod(t *testing.T) {
	const slowApply = "--apply-latency 200us --warmup 100ms "
	for _, test := range []struct {
		flags, want string
		periods     []result.Resource
	}{
		{
			slowApply + "--phase 'steady 1k/s for 2s; steady 10k/s for 1s; steady 1k/s for 4s'",
			"busy) from 2.", []result.Resource{"rate", "apply", "apply"},
		},
		{slowApply + "--phase 'ramp 0/s to 7k/s for 3s'", "to 3.00s; lower --apply-latency", []result.Resource{"apply"}},
		{slowApply + "--phase 'burst 1000 every 1s for 2s'", "in all between 0.00s and 1.20s", []result.Resource{"apply"}},
		{
			"--rate 500/s -d 4s --fault 'crash majority at 1s'",
			"BOTTLENECK none apart from the outage", []result.Resource{"rate", "outage"},
		},
		{
			"--rate 500/s -d 4s --fault 'crash majority at 1s; delay 1ms all at 2s'",
			"BOTTLENECK none apart from the outage", []result.Resource{"rate", "outage", "outage"},
		},
		{
			"--size 4KiB -d 1s --warmup 100ms --fault 'slow 4MB/s leader at 600ms'",
			"BOTTLENECK the leader's link (", []result.Resource{"clients", "link"},
		},
		{
			"--bandwidth 2Mbit/s -d 6s --fault 'crash leader at 1s'",
			"BOTTLENECK the leader's link of 2Mbit/s (", []result.Resource{"link", "outage", "link"},
		},
		{
			"--rate 500/s -d 2s --fault 'disk slow 20ms all at 1s'",
			"syncs made up most of the response time of writes from 1.00s to 2.00s", []result.Resource{"rate", "rate"},
		},
	} {
		r, report := runWithReport(t, test.flags, test.want)
		lacks(t, report, "kept up with the offered rate UNAVAILABLE", "kept up with the offered rate;", "kept up with the offered rate (")
		got := lists.Map(r.Periods, func(p result.Period) result.Resource { return p.Limit.Resource })
		if !slices.Equal(got, test.periods) {
			t.Errorf("run %s: the periods are limited by %v, want %v", test.flags, got, test.periods)
		}
	}
	for _, harmless := range []string{"crash follower at 1s", "disk slow 20ms follower at 1s", "delay 40ms all at 1s"} {
		runLine(t, 0, "run --rate 500/s -d 2s --fault '"+harmless+"'", "BOTTLENECK the run kept up with the offered rate")
	}
}

func TestFaultsLeaveTheTimeBeforeThemAlone(t *testing.T) {
	const load = "--rate 500/s --topology wan5 "
	healthy, _ := runWithReport(t, load+"-d 5s")
	for _, fault := range []string{"crash leader", "delay 200ms all", "disk stall all"} {
		r, _ := runWithReport(t, load+"-d 8s --fault '"+fault+" at 5s'")
		checkPeriodsAddUp(t, r)
		got, want := r.NamedPeriod("before").Latencies(), healthy.Latency
		sameP99 := math.Abs(float64(*got.Response.P99)/float64(*want.Response.P99)-1) < 0.02
		if !sameP99 || *got.Response.Max > *want.Response.Max || *got.Commit.Max > *want.Commit.Max {
			t.Errorf("before %q, the p99 is %dns and the maximum %dns, but a healthy run has %dns and %dns",
				fault, *got.Response.P99, *got.Response.Max, *want.Response.P99, *want.Response.Max)
		}
	}
}

func TestDuringCoversFaultsThatEnd(t *testing.T) {
	const load = "--rate 500/s -d 2s "
	r, _ := runWithReport(t, load+"--fault 'delay 5ms all at 200ms every 1s for 300ms; crash follower at 1s' "+
		"--threshold p50@during>=10ms --threshold p50@after<=3ms")
	if p := r.NamedPeriod("during"); p.From != 200e6 || p.Until != 1500e6 || p.Length != 600e6 {
		t.Errorf("the period is %+v", p)
	}
	runLine(t, 99, "run "+load+"--fault 'crash leader at 1s until healed' --threshold response.max@during<=50ms", "MISSED")
	runLine(t, 2, "run "+load+"--fault 'crash leader at 1s' --threshold p50@during<=5ms", "needs a fault that ends")
}

func TestBusyCPUThatBatchesHasRoom(t *testing.T) {
	report := runLine(t, 0, "run --cost epyc --batch 1 --delay 100us --clients 32 -d 100ms --warmup 30ms",
		"more load may still raise the throughput", "--clients max")
	lacks(t, report, "faster CPU")
	report = runLine(t, 0, "run --cost epyc --rate 500k/s -d 200ms --warmup 50ms", "kept up with the offered rate", "--clients max")
	lacks(t, report, "no room", "saturates")
	runLine(t, 0, "run --apply-latency 1ms --rate 970/s --arrival constant -d 1s", "little or no room")
}

func TestBottleneckNamesTheDisk(t *testing.T) {
	const run, syncs = "run -d 1s --warmup 100ms ", "syncs made up most of the response time"
	runLine(t, 0, run+"--disk-bandwidth 2MB/s --sync-latency 1ms --size 4KiB --rate 1k/s", "BOTTLENECK the disks of ", "raise --disk-bandwidth")
	runLine(t, 0, run+"--sync-latency 10ms", syncs)
	runLine(t, 0, run+"--rate 200/s --blocking-sync --sync-latency 100us --fault 'disk slow 20ms leader at 0s'", syncs)
	lacks(t, runLine(t, 0, run+"--rate 200/s --blocking-sync --sync-latency 500us"), syncs)
}

// TestDistantGroupsHaveNoOutage has so few commands that each response of a group ends a gap.
func TestDistantGroupsHaveNoOutage(t *testing.T) {
	const load = "run -p multipaxos --groups 20 --topology wan5 --rate 17/s -d 4s --warmup 0s "
	report := runLine(t, 0, load+"--fault 'delay 1ms node 2 at 1s for 300ms'", "BOTTLENECK the run kept up with the offered rate")
	lacks(t, strings.Replace(report, "which is no outage", "", 1), "outage")
	runLine(t, 0, load+"--fault 'crash node 2 at 1s'", "BOTTLENECK none apart from")
}
