//go:build long

package main

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/nightly"
	"github.com/consbench/consbench/bench/support/sample"
)

// drawHealthyRun returns the flags of a run without faults, loss or overload.
func drawHealthyRun(seed uint64) string {
	rng := rand.New(rand.NewPCG(seed, 4))
	pick := func(options ...string) string { return options[rng.IntN(len(options))] }
	all := builtin.Protocols()
	protocol := all[seed%uint64(len(all))]
	flags := fmt.Sprintf("-p %s --seed %d -d %s --rate %s ", protocol.Name, seed, pick("5s", "20s"), pick("2/s", "10/s", "30/s", "100/s"))
	flags += pick("--topology wan5", "--topology wan5", "--topology 'fra dub 24ms; fra iad 88ms; dub iad 68ms'",
		"--topology 'a b 2ms; a c 200ms; b c 200ms'", "-n 3", "-n 5 --delay 20ms --jitter 5ms")
	flags += pick("", "", " --sync-latency 2ms", " --sync-latency 5ms-15ms")
	switch {
	case protocol.PartialOrder != nil:
		flags += " --conflicts " + pick("0%", "2%", "10%", "50%", "100%")
	case protocol.ServesReads(smr.ReadIndex):
		flags += pick("", " --read-ratio 50% --read-mode "+pick("index", "lease", "stale"))
	}
	return flags
}

// TestLongOutageLimitSeparatesStallsFromHealthyRuns checks that healthy runs rarely have downtime, and that a stall of twice
// their limit always counts.
func TestLongOutageLimitSeparatesStallsFromHealthyRuns(t *testing.T) {
	nightly.Only(t)
	falseAlarms := sample.Share{Name: "healthy runs with downtime", Limit: 0.01}
	unseen := sample.Share{Name: "stalls that met no command", Limit: 0.2}
	for _, seed := range sample.Seeds(20) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			flags := drawHealthyRun(seed)
			t.Logf("consbench run %s\nreplay with -sample.first %d -sample.seeds 1", flags, seed)
			healthy, _ := runWithReport(t, flags)
			falseAlarms.Cases++
			if d := healthy.Downtime; d.Total > 0 || d.AtLeast {
				falseAlarms.Misses++
				t.Logf("the downtime is %+v, and the longest outage %dns", *d, healthy.LongestOutage)
			}
			unseen.Cases++
			if wasSeen := checkStall(t, flags, healthy); !wasSeen {
				unseen.Misses++
			}
		})
	}
	sample.Judge(t, falseAlarms)
	sample.Judge(t, unseen)
}

// checkStall repeats a healthy run with one slow sync on each replica. That stops neither a leader nor a quorum, so only
// the limit can make it an outage. checkStall reports whether the clients saw a gap of twice the limit.
func checkStall(t *testing.T, flags string, healthy *result.Run) (wasSeen bool) {
	limit := time.Duration(healthy.Downtime.HighestLimit)
	stall := (2*limit + limit/4).Round(time.Millisecond) // Responses that are on their way shorten the gap.
	fault := fmt.Sprintf(" --fault 'disk slow %v all at 1s for %v'", stall, stall)
	run, _ := runWithReport(t, flags+fault)
	for _, g := range run.Gaps {
		isStall := g.Length() >= int64(2*limit) && g.From < int64(time.Second+stall)
		if isStall && (!g.Kind.Interrupts() || run.Downtime.Total < g.Length()) {
			t.Errorf("with%s, the gap %+v does not count in the downtime %+v", fault, g, *run.Downtime)
		}
		wasSeen = wasSeen || isStall
	}
	return wasSeen
}
