//go:build long

package main

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

func TestLongChartsShowOutages(t *testing.T) {
	const crash = "-d 2s --fault 'crash leader at 1s' "
	for name, c := range map[string]struct {
		flags, label, metric string
		complete             bool // no command at all was acknowledged
	}{
		"long run":     {"-d 5m --fault 'crash leader at 150s for 1s'", "outage of ", "unavailable", true},
		"short outage": {"-d 2s --fault 'pause leader at 1s for 40ms'", "outage of ", "unavailable", true},
		"repeated":     {"-d 9s --fault 'crash leader every 1s for 500ms'", "outage of ", "unavailable", true},
		"unfinished":   {"-d 2s --fault 'crash majority at 1s'", "outage of >", "unavailable", false},
		"one group":    {crash + "--groups 3", "outage of ", "unavailable", false},
		"some clients": {crash + "-p epaxos", ": outage of ", "downtime", false},
		"only writes": {"-d 3s --read-ratio 90% --read-mode stale --sync-latency 1ms --fault 'disk stall all at 1s for 1s'",
			"no writes for ", "write.unavailable", false},
	} {
		t.Run(name, func(t *testing.T) {
			_, texts := chartOf(t, "run --rate 200/s "+c.flags)
			saved, err := result.Parse(bytesOf(t, "result.json"))
			if err != nil {
				t.Fatal(err)
			}
			length, _ := values.OfRun(&saved.Runs[0], c.metric)
			label := c.label + doc.Duration(length)
			mustMatch(t, texts, label)
			if drops := dropToZero.Match(bytesOf(t, "chart.svg")); drops != c.complete {
				t.Errorf("the throughput drops to 0 and returns: %v, want %v", drops, c.complete)
			}
			runLine(t, 0, "report --verbose result.json", label)
			if !c.complete {
				return
			}
			mustMatch(t, texts, `n\d \(the leader\)`)
			older := savedResult[result.File](t, "result.json")
			run := &older.Runs[0]
			run.Gaps, run.Downtime, run.State, run.LongestOutage, run.OrdinaryGap = nil, nil, "", 0, 0
			var data bytes.Buffer
			if err := errors.Join(result.Write(&data, older), os.WriteFile("older.json", data.Bytes(), 0o600)); err != nil {
				t.Fatalf("cannot write a file without gaps: %v", err)
			}
			runLine(t, 0, "report --verbose older.json", label)
		})
	}
	for _, harmless := range []string{"crash follower at 1s", "delay 40ms all at 0s"} {
		_, texts := chartOf(t, "run --leader 1 --clients 1 -d 3s --fault '"+harmless+"'")
		lacks(t, texts, "outage of", "(the leader)")
	}
}
