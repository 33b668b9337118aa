package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

func writeTrace(t *testing.T, rates ...int) {
	t.Helper()
	text := "time,requests per second\n"
	for second, rate := range rates {
		text += fmt.Sprintf("2026-03-14 09:30:%02d,%d\n", second, rate)
	}
	if err := os.WriteFile("load.csv", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func TestRateFile(t *testing.T) {
	t.Chdir(t.TempDir())
	writeTrace(t, 100, 0, 300, 50)
	const flags = "--rate-file load.csv --arrival constant "
	r, _ := runWithReport(t, flags+"--verbose", "commands offered")
	if r.Commands.Offered != 450 || r.Measured != 4e9 || len(r.Periods) > 0 {
		t.Errorf("got %d commands in %d ns and %d periods", r.Commands.Offered, r.Measured, len(r.Periods))
	}
	runLine(t, 0, "run "+flags+"-d 2.5s --threshold offered>=250 --threshold offered<=250 -o saved.json --html page.html")
	fileSays(t, "page.html", "the recorded load offered")
	runLine(t, 2, "run "+flags+"-d 5s", "which lasts 4s")
	runLine(t, 2, "run "+flags+"--rate 5/s", "cannot be combined")
	runLine(t, 2, "run "+flags+"-o load.csv", "would be overwritten")

	writeTrace(t, 10, 20, 30)
	runLine(t, 0, "run "+flags, "may be a counter")
	writeTrace(t, 10, -20, 30)
	runLine(t, 2, "run "+flags, "load.csv:3:1: the rate -20 is negative")

	// The result holds the trace, so the file no longer matters.
	runLine(t, 0, "gate --baseline saved.json")
	runLine(t, 0, "run saved.json --nodes 5 --threshold offered>=250 --threshold offered<=250")
	runLine(t, 0, "report saved.json", "--rate-file 'every 1s: 100 0; every 500ms: 300'")
}

func TestReportSaysWhatItRead(t *testing.T) {
	t.Chdir(t.TempDir())
	const counts = "@timestamp per minute,Count,exported\n2026-03-14 09:30,600,2026-04-01 10:00\n2026-03-14 09:31,1200,2026-04-01 10:05"
	if err := os.WriteFile("load.csv", []byte(counts), 0o600); err != nil {
		t.Fatal(err)
	}
	const flags = "run --rate-file load.csv -d 2s --arrival constant "
	offers := func(n int) string { return fmt.Sprintf(" --threshold offered>=%d --threshold offered<=%[1]d", n) }
	runLine(t, 0, flags+"--rate-scale 1/60 -o saved.json"+offers(20), `times in "@timestamp per minute"`, `column "Count"`,
		"commands per 1m", "20 of the file's 1,800 requests", "The run replays only the first 2s", "--rate-scale is not needed")
	runLine(t, 0, "run saved.json --rate-scale 2"+offers(40), "1.11% of the file's requests", "if the load varies")
	runLine(t, 0, flags+"--rate-time exported", `times in "exported"`, "step 5m")
	if text := succeeds(t, strings.Fields(flags+"--rate-from peak")...); strings.Contains(text, "only the first") {
		t.Errorf("the report doubts a part that the user chose:\n%s", text)
	}
}

func TestRateMatchSelectsLines(t *testing.T) {
	t.Chdir(t.TempDir())
	const log = "09:30:00.1 the request began\n09:30:00.2 the request ended\n09:30:01.4 the request began\n" +
		"09:30:01.7 the request ended\n"
	if err := os.WriteFile("app.log", []byte(log), 0o600); err != nil {
		t.Fatal(err)
	}
	runLine(t, 0, "run --rate-file app.log", "different words")
	runLine(t, 0, "run --rate-file app.log --rate-match began -o saved.json --threshold offered<=2", "lines that match")
	runLine(t, 0, "run saved.json --threshold offered<=2")
	runLine(t, 2, "run saved.json --rate-match ended", "add --rate-file")
}

func TestAPathOfStandardOutputGetsOnlyTheResult(t *testing.T) {
	if text := succeeds(t, "run", "--rate", "100/s", "-d", "1s", "-o", "/dev/stdout"); !json.Valid([]byte(text)) {
		t.Errorf("the output is not JSON:\n%.300s", text)
	}
}

// Another build gets the selected trace, and none of the flags that selected it.
func TestArgumentsOfSelectedTrace(t *testing.T) {
	in := config.NewInput(config.RunSettings).With("rate-file", "every 1s: 1 2 3", "rate-from", "1s", "rate-scale", "2")
	cfg, _ := in.Resolve()
	got := config.ExplicitArguments(cfg, []string{"rate-file", "rate-from", "rate-scale"})
	if want := []string{"--rate-file=every 1s: 4 6", "--seed=42"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOverloadsDivideTrace(t *testing.T) {
	const flags = "--apply-latency 2ms --arrival constant --rate-file "
	isOverload := func(p result.Period) bool { return p.Overload }

	// The capacity is 500/s. The spike leaves 400 commands, which take one second to drain.
	r, _ := runWithReport(t, flags+"'every 1s: 100 900 100 100'", "fell behind")
	p := lists.Find(r.Periods, isOverload)
	if len(r.Periods) != 3 || p == nil || !p.Limit.Is(result.ResourceApply) {
		t.Fatalf("got the periods %+v", r.Periods)
	}
	if p.From < 1e9 || p.From > 1.1e9 || p.Until < 2.9e9 || p.Until > 3.1e9 {
		t.Errorf("the overload lasted from %d to %d ns, want about 1s to 3s", p.From, p.Until)
	}

	r, _ = runWithReport(t, flags+"'every 1s: 300 350 300 300 300' --fault 'pause all at 1s for 1s'", "outage")
	if slices.ContainsFunc(r.Periods, isOverload) {
		t.Error("the backlog of an outage counts as an overload")
	}

	// A limit on the time after a fault must not miss an overload in that time.
	runLine(t, 99, "run "+flags+"'every 1s: 100 900 100 100' --fault 'crash follower at 500ms' --threshold p50@after<=50ms")
}

// The events of a run agree with its result, and do not change it.
func TestEvents(t *testing.T) {
	known := builtin.Where(func(smr.Protocol) bool { return true })
	for _, flags := range []string{"", "topology wan5", "read-mode stale read-ratio 50%", "protocol multipaxos"} {
		in := config.NewInput(config.RunSettings).Variant(strings.Fields(flags + " rate 100/s duration 8s")...)
		in.AssignFlag("fault", "crash leader at 1s for 5s")
		cfg, err := in.Config(known)
		if err != nil {
			t.Fatal(err)
		}
		run := func(events func(bench.Event)) *result.Run {
			file, err := bench.Options{Events: events}.Run(context.Background(), cfg, known, nil)
			if err != nil {
				t.Fatal(err)
			}
			return &file.Runs[0]
		}
		var got []string
		r := run(func(e bench.Event) { got = append(got, fmt.Sprint(e.At, " ", e.Text)) })
		var outage time.Duration // of the writers in all regions together
		for _, g := range r.Gaps {
			if !g.IsLocal() && g.Until == r.Periods[1].Until {
				outage = max(outage, time.Duration(g.Length()))
			}
		}
		want := []string{
			"1s FAULT: crash " + r.Faults[0].Target,
			fmt.Sprint(time.Duration(r.Periods[1].Until), " OUTAGE ends after ", outage.Round(time.Millisecond)),
			"6s FAULT ends: crash " + r.Faults[0].Target,
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", flags, got, want)
		}
		if !reflect.DeepEqual(r.Series, run(nil).Series) {
			t.Errorf("%s: the events changed the run", flags)
		}
	}
}

func TestLogOfRequestsKeepsItsBursts(t *testing.T) {
	t.Chdir(t.TempDir())
	const burst = 400
	log := "timestamp,path\n"
	for at := time.Duration(0); at < 16*time.Second; at += 20 * time.Millisecond {
		line := time.Date(2026, 3, 14, 9, 30, 0, int(at), time.UTC).Format("2006-01-02T15:04:05.000Z") + ",/kv\n"
		log += line
		if at == time.Second {
			log += strings.Repeat(line, burst-1)
		}
	}
	if err := os.WriteFile("requests.csv", []byte(log), 0o600); err != nil {
		t.Fatal(err)
	}
	// The last command of the burst waits for all the others.
	runLine(t, 0, "run --rate-file requests.csv --apply-latency 1ms --threshold 'max>=380ms' --threshold 'max<=410ms'",
		"answered all 1,199 commands")
}

func TestFailedWarmupNamesAPossibleCounter(t *testing.T) {
	t.Chdir(t.TempDir())
	writeTrace(t, 20000, 20150, 20300, 20450, 20600, 20750, 20900, 21050)
	runLine(t, 1, "run --rate-file load.csv --apply-latency 20ms", "they may be a counter")
}
