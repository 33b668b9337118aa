//go:build long

package main

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongDowntimeOfKnownCases has the runs that the rule for an outage must get right.
func TestLongDowntimeOfKnownCases(t *testing.T) {
	nightly.Only(t)
	const (
		ms       = time.Millisecond
		slow     = " --election-timeout 1s-2s --heartbeat 100ms"
		busyLink = "--bandwidth 10Mbit/s --size 1KiB -d 20s"
		lopsided = "--topology 'a b 2ms; a c 200ms; b c 200ms'"
	)
	type downtime struct {
		least, most time.Duration
		outages     int // 0 if any number is right
	}
	none := downtime{}
	for _, c := range []struct {
		name, flags string
		want        downtime
	}{
		{"a busy link", busyLink + " --rate 1150/s", none},
		{"an overloaded link", busyLink + " --rate 1520/s", none},
		{"a closed loop on a slow link", "--bandwidth 10Mbit/s --size 4KiB --clients 256", none},
		{"a light load across regions", "--topology wan5 --rate 2/s -d 2m", none},
		{"a slow disk", "--sync-latency 80ms --rate 200/s" + slow, none},
		{"a timeout that was never met", "--topology wan5 --rate 2/s -d 2m --timeout 100ms", none},
		{"a few distant clients", lopsided + " --leader 1 --client-regions a=4,c=1 --rate 5/s -d 60s" + slow, none},
		{"fast reads and slow writes", "--read-ratio 90% --read-mode stale --sync-latency 150ms --rate 10/s -d 20s" + slow, none},
		{"groups with two commands", "--topology wan5 --groups 500 --rate 200/s", none},
		{"groups with distant leaders", lopsided + " --client-regions a --groups 500 --rate 200/s", none},
		{"overloaded groups", "--groups 24 --retain 1MiB --bandwidth 20Mbit/s --clients 256 --size 4KiB -d 2s --warmup 200ms", none},
		{"the slow path across regions", "-p epaxos --topology wan5 --conflicts 10% --rate 100/s -d 60s", none},
		{"a transfer", "--rate 1k/s --fault 'transfer to follower at 2s'", none},
		{"stale reads without a quorum", "--read-ratio 100% --read-mode stale --client-delay 1ms --leader 1 --rate 1k/s " +
			"--fault 'pause {2,3} at 2s for 100ms'", none},

		{"the start of a lasting delay", "--clients 64 --fault 'delay 100ms all at 2s' -d 10s" + slow, downtime{95 * ms, 205 * ms, 1}},
		{"rare slow syncs", "--like etcd --rate 200/s -d 5m --sync-latency 'p0=1ms p50=2ms p99=10ms p99.9=100ms p100=800ms'",
			downtime{20 * time.Second, 60 * time.Second, 0}},
		{"syncs above the timeout", "--like etcd --rate 200/s -d 12s --fault 'disk slow 500ms all at 2s for 8s'",
			downtime{7 * time.Second, 8200 * ms, 7}},
		{"batches above the timeout in an overload", "--disk-bandwidth 2MB/s --sync-latency 2ms --size 1KiB --rate 2500/s -d 20s",
			downtime{4 * time.Second, 25 * time.Second, 0}},
		{"a failover", "--rate 1k/s --fault 'crash leader at 2s for 1s'", downtime{100 * ms, 400 * ms, 1}},
		{"repeated failovers", "--rate 1k/s -d 10s --fault 'crash leader every 500ms for 100ms'", downtime{19 * 100 * ms, 19 * 300 * ms, 19}},
		{"a failover across regions", "--topology wan5 --rate 100/s -d 15s --fault 'crash leader at 5s'" + slow,
			downtime{time.Second, 2500 * ms, 1}},
		{"a paused quorum", "--leader 1 --rate 1k/s --fault 'pause {2,3} at 2s for 120ms'", downtime{118 * ms, 124 * ms, 1}},
		{"repeated pauses of a quorum", "--leader 1 --rate 1k/s --fault 'pause {2,3} every 200ms for 100ms'",
			downtime{24 * 99 * ms, 24 * 103 * ms, 24}},
		{"a lost quorum in an overload", busyLink + " --leader 1 --rate 1520/s --fault 'crash {2,3} at 10s for 600ms'" + slow,
			downtime{600 * ms, 900 * ms, 1}},
		{"short pauses of the leader", "--leader 1 --rate 1k/s --fault 'pause leader every 100ms for 45ms'",
			downtime{49 * 45 * ms, 49 * 47 * ms, 49}},
		{"short pauses of the leaders of some groups", "--groups 12 --rate 12k/s --fault 'pause node 1 every 200ms for 30ms'",
			downtime{24 * 29 * ms, 24 * 33 * ms, 24}},
		{"a group for each paused node", "--groups 3 --rate 3k/s --fault 'pause node 1 at 1s for 80ms; pause node 2 at 2s for 60ms'",
			downtime{80 * ms, 85 * ms, 1}},
	} {
		t.Run(c.name, func(t *testing.T) {
			run, _ := runWithReport(t, c.flags)
			got, total := run.Downtime, time.Duration(run.Downtime.Total)
			hasOtherCount := c.want.outages > 0 && got.Outages != c.want.outages
			if total < c.want.least || total > c.want.most || hasOtherCount || got.AtLeast {
				t.Errorf("consbench run %s: the downtime is %+v, want %+v", c.flags, *got, c.want)
			}
		})
	}
}

func TestLongOutageOfOneRegionIsCompared(t *testing.T) {
	nightly.Only(t)
	const load = "--topology 'fra dub 24ms; fra iad 88ms; dub iad 68ms' --rate 300/s --conflicts 2% "
	const crash = load + "-d 15s --fault 'crash node 1 at 5s for 5s'"
	run, _ := runWithReport(t, "-p epaxos "+crash, "the clients in fra got no response for")
	if d := run.Downtime; *d.Clients != (result.Clients{Region: "fra"}) || d.Total < 500e6 || d.Total > 700e6 {
		t.Errorf("the downtime is %+v, want about 570ms in fra", *d)
	}

	// After a failover, a region waits longer for a distant leader, but the other regions have waited too.
	const failover = "--topology 'a b 300ms; a c 300ms; b c 2ms' --leader a --rate 300/s -d 10s --fault 'crash leader at 2s'"
	if run, _ := runWithReport(t, failover); len(outage.Regional(run)) > 0 || run.Downtime.Clients.Region != "a" {
		t.Errorf("a failover has the downtime %+v, and the regional outages %+v", *run.Downtime, outage.Regional(run))
	}

	downtimeOf := func(flags string) (*result.Line, string) {
		path := filepath.Join(t.TempDir(), "comparison.json")
		report := runLine(t, 0, "compare raft epaxos --pairs 12 "+flags+" -o '"+path+"'")
		lines := savedResult[result.Comparison](t, path).Against[0].Lines
		return lists.Find(lines, func(l result.Line) bool { return l.Metric == "downtime" }), report
	}
	line, report := downtimeOf(crash)
	if line.Verdict != "better" || *line.Ratio < 0.4 || *line.Ratio > 0.8 {
		t.Errorf("the downtimes compare as %+v", *line)
	}
	mustMatch(t, report, `^Compared with raft in simulation, epaxos did better in downtime`)
	lacks(t, report, "unavailable")

	line, report = downtimeOf(load + "-d 3s --fault 'crash node 1 at 2700ms'")
	if !line.A.AtLeast || !line.B.AtLeast || line.Ranked() {
		t.Errorf("unfinished downtimes compare as %+v", *line)
	}
	lacks(t, report, "unavailable")
}

func TestLongDowntimesWithDifferentLimitsHaveACaveat(t *testing.T) {
	const flags, caveat = " --rate 200/s -d 5s --packets none --metrics downtime", "set one limit with --outage-limit"
	const sweep = "sweep --over loss=30%,50% --repeat 6" + flags
	runLine(t, 0, sweep, caveat)
	runLine(t, 0, "compare raft:loss=30% raft:loss=50% --pairs 6"+flags, caveat)
	lacks(t, runLine(t, 0, sweep+" --outage-limit 50ms"), caveat)
	lacks(t, runLine(t, 0, "sweep --over delay=1ms,100ms --repeat 2"+flags), caveat)
}
