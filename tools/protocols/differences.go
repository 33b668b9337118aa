package main

import (
	_ "embed"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
)

// differencesText lists the differences from the papers. It refers to the rows of [differences] by their letters.
//
//go:embed differences.txt
var differencesText string

// differences measures those differences from the papers that a flag or a second metric can show.
func differences(l *lab) *study {
	t := &table{metric: "Sizes of the differences", heading: "figure, and what is changed", contenders: []contender{{name: "unchanged"}, {name: "changed"}}, unranked: true}
	common := strings.Fields("--topology wan5 --rate 1k/s -d 10s --warmup 2s --timeout 10s --repeat 3")
	run := func(protocol, conflicts string, flags ...string) sample {
		return l.samples([]contender{{protocol: protocol}}, slices.Concat(common, []string{"--conflicts", conflicts}, flags)...)[0]
	}
	compare := func(name, metric string, unchanged, changed sample) {
		t.rows = append(t.rows, l.row(name, metric, doc.Nanoseconds, []sample{unchanged, changed}))
	}
	compareWithCommit := func(name, statistic string, s sample) {
		r := l.row(name, "response."+statistic, doc.Nanoseconds, []sample{s})
		commit := l.row(name, "commit."+statistic, doc.Nanoseconds, []sample{s})
		r.cells = append(r.cells, commit.cells...)
		t.rows = append(t.rows, r)
	}

	const (
		early        = "--out-of-order"
		threeRegions = "--replica-regions=us-east-1,us-west-1,eu-west-1"
		crash        = "--fault=crash region eu-west-1 at 1s"
		survivors    = "--client-regions=us-east-1,us-west-1,us-west-2,ap-northeast-1"
		longTimeout  = "--election-timeout=2s-4s"
	)
	mencius, epaxos := run("mencius", "2%", early), run("epaxos", "2%")
	menciusCrash, epaxosCrash := run("mencius", "2%", early, crash), run("epaxos", "2%", crash)

	compare("a. Mencius, mean response: no out-of-order commit", "response.mean", mencius, run("mencius", "2%"))
	compare("b. Mencius, mean response: skips wait for up to 50 ms", "response.mean", mencius, run("mencius", "2%", early, "--heartbeat=50ms"))
	compare("c. EPaxos in three regions on one key, median commit: no conflicts", "commit.p50", run("epaxos", "100%", "--nodes=3", threeRegions), run("epaxos", "0%", "--nodes=3", threeRegions))
	compareWithCommit("d. EPaxos on one key, median response: answered at commit", "p50", run("epaxos", "100%"))
	compareWithCommit("e. EPaxos, p99 response: answered at commit", "p99", epaxos)
	compare("f. EPaxos, median response: a sync takes 1 ms", "response.p50", epaxos, run("epaxos", "2%", "--sync-latency=1ms"))
	compare("g. EPaxos, p99 response: only writes", "response.p99", epaxos, run("epaxos", "2%", "--read-ratio=0%"))
	compare("h. Mencius, longest wait after a crash: a timeout of 2 to 4 s", "response.max", menciusCrash, run("mencius", "2%", early, crash, longTimeout))
	compare("h. The same for EPaxos", "response.max", epaxosCrash, run("epaxos", "2%", crash, longTimeout))
	compare("i. Mencius, longest wait after a crash: no clients in that region", "response.max", menciusCrash, run("mencius", "2%", early, crash, survivors))
	compare("i. The same for EPaxos", "response.max", epaxosCrash, run("epaxos", "2%", crash, survivors))
	compare("j. EPaxos, p99 response: no batches", "response.p99", epaxos, run("epaxos", "2%", "--batch=1"))

	return &study{title: "How the implementations differ from the papers", method: strings.TrimSpace(differencesText), tables: []*table{t}}
}
