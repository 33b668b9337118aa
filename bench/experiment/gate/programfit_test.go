package gate

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// A trait changes a run of a fake node, or makes it fail.
type trait func(c *bench.Config, r *result.Run) error

// nodeWith returns a program with an outage of 200ms and further traits. Its runs take their duration, and it answers
// the commands that a rate offers.
func nodeWith(traits ...trait) Program {
	return func(ctx context.Context, c bench.Config) (*result.File, error) {
		time.Sleep(c.Duration)
		file, _ := fakeNode{outage: 200 * time.Millisecond, cpu: 1, memory: 1}.run(ctx, c)
		r := &file.Runs[0]
		r.Latency.Response.Count = uint64(c.Rate * c.Duration.Seconds())
		if !measure.Enough(r.Latency.Response.Count, 0.5) {
			r.Latency.Response.P50 = nil
		}
		if !measure.Enough(r.Latency.Response.Count, 0.99) {
			r.Latency.Response.P99 = nil
		}
		for _, change := range traits {
			if err := change(&c, r); err != nil {
				return nil, err
			}
		}
		r.WriteOutage.Unavailable = r.Unavailable
		if r.Writes != nil { // A key-value workload has the outage there.
			r.WriteOutage = nil
		}
		return file, nil
	}
}

func tripledOutage(_ *bench.Config, r *result.Run) error {
	r.Unavailable *= 3
	return nil
}

// erraticOutage is half as long in some runs, and four times as long in the others.
func erraticOutage(c *bench.Config, r *result.Run) error {
	r.Unavailable = r.Unavailable / 2 << (c.Seed % 2 * 3)
	return nil
}

// doubledReads stay below [readFloor].
func doubledReads(_ *bench.Config, r *result.Run) error {
	*r.Latency.Read.P50 *= 2
	return nil
}

func slowStart(*bench.Config, *result.Run) error {
	time.Sleep(20 * time.Second)
	return nil
}

func lagOf(lag time.Duration) trait {
	return func(_ *bench.Config, r *result.Run) error {
		r.Lag.Max = new(int64(lag))
		return nil
	}
}

func withoutLag(_ *bench.Config, r *result.Run) error {
	r.Lag = nil
	return nil
}

func isolates(c *bench.Config) bool {
	return len(c.Faults) > 0 && strings.HasPrefix(c.Faults[0], "isolate")
}

func ownTransport(c *bench.Config, r *result.Run) error {
	r.Opaque = true
	r.Router = &result.Router{Proxied: c.Packets != ""}
	if c.Packets == "" && (c.Delay > 0 || isolates(c)) {
		return &program.LinksError{Reason: "the nodes use their own transport", Fix: "add --packets cubic", Flags: []string{"--delay"}}
	}
	return nil
}

// unknownCallers ends some of the runs with a partition, but not the first.
func unknownCallers(c *bench.Config, _ *result.Run) error {
	if isolates(c) && c.Seed%5 == 0 {
		return &program.LinksError{Reason: "the proxy cannot tell which node opened most of the connections"}
	}
	return nil
}

func exitsInPartition(c *bench.Config, _ *result.Run) error {
	if isolates(c) {
		return fmt.Errorf("n1 ended by itself")
	}
	return nil
}

// ordinaryGaps gives the runs without a fault a longest gap, as real runs have.
func ordinaryGaps(_ *bench.Config, r *result.Run) error {
	r.Unavailable = max(r.Unavailable, int64(time.Millisecond))
	return nil
}

// longWriteOutage is the outage of a node that serves stale reads meanwhile.
func longWriteOutage(length time.Duration) trait {
	return func(_ *bench.Config, r *result.Run) error {
		r.Unavailable = int64(time.Millisecond)
		r.Writes = &result.Kind{Offered: 1, Unavailable: int64(length)}
		return nil
	}
}

// gateWith runs the live gate on a simulated clock. The flags are alternating names and values. It returns the result, and
// its report followed by the error.
func gateWith(t *testing.T, old, now Program, flags ...string) (g *result.Gate, text string) {
	o := programOptions()
	o.Budget, o.FitsBudget = DefaultBudget, true
	settings := []string{"exec", o.Exec}
	for flag := range slices.Chunk(flags, 2) {
		switch flag[0] {
		case "budget":
			o.Budget, _ = time.ParseDuration(flag[1])
			o.FitsBudget = false
		case "threshold":
			if flag[1] == "default" {
				o.KeepDefaults = true
			} else {
				o.Thresholds = mustParse(flag[1])
			}
		default:
			settings = append(settings, flag...)
			o.Named = append(o.Named, flag[0])
			o.Replacing = append(o.Replacing, "--"+flag[0])
			o.Suite = false
		}
	}
	for name, value := range map[string]string{"rate": "200/s", "delay": "25ms", "duration": "500ms"} {
		if !slices.Contains(o.Named, name) {
			settings = append(settings, name, value)
		}
	}
	o.Config = plainRun([]string{smr.ExecName}, settings...)
	ledger := newLedger()
	ledger.Against = o.Against
	var err error
	synctest.Test(t, func(t *testing.T) { err = liveLayer{&o}.compareProgramsLive(t.Context(), ledger, programs{old, now}) })
	if err != nil {
		Blame(ledger.Gate, err)
	}
	g = ledger.conclude(&o)
	var report strings.Builder
	if err := term.Write(&report, gatereport.Gate(g), term.Options{Width: 120, Verbose: true}); err != nil {
		t.Fatal(err)
	}
	return g, strings.Join(strings.Fields(fmt.Sprint(&report, err)), " ")
}

func TestGateFitsTheNodes(t *testing.T) {
	const pass, fail, undecided = result.GatePass, result.GateFail, result.GateInconclusive
	withGaps, tripledWithGaps := nodeWith(ordinaryGaps), nodeWith(tripledOutage, ordinaryGaps)
	const outage = "unavailable write.unavailable"
	usual, tripled := nodeWith(), nodeWith(tripledOutage)
	direct, slow := nodeWith(ownTransport), nodeWith(slowStart)
	crash := []string{"fault", "crash leader at 1s", "duration", "5s"}
	for _, c := range []struct {
		name        string
		old, now    Program
		flags       []string
		verdict     string
		fails       string // the metric that fails
		noFailover  bool   // the first sentence must say that failover was not judged
		says, omits string
	}{
		{name: "own transport", old: direct, now: direct, verdict: pass, says: "used undelayed links", omits: "--delay"},
		{name: "own transport, longer outage", old: direct, now: nodeWith(ownTransport, tripledOutage), verdict: fail, fails: outage},
		{name: "only the change avoids the links", old: usual, now: direct, verdict: result.GateBroken, says: "add --delay 0s", omits: "remove"},
		{name: "own transport and a delay", old: direct, now: direct, flags: []string{"delay", "5ms"}, verdict: result.GateBroken, says: "remove --delay"},
		{
			name: "--packets keeps the faults", old: direct, now: nodeWith(ownTransport, tripledOutage),
			flags: []string{"packets", "cubic"}, verdict: fail, fails: outage, says: "wire_bytes/commit",
		},
		{name: "messages replace bytes", old: usual, now: usual, verdict: pass, says: "messages/commit", omits: "wire_bytes"},
		{name: "the user's fault", old: usual, now: tripled, flags: crash, verdict: fail, fails: outage, says: "node_cpu/op"},
		{name: "the user's harmless fault", old: usual, now: usual, flags: crash, verdict: pass, omits: "failover"},
		{
			name: "a threshold on the outage", old: usual, now: usual, flags: append(crash, "threshold", "unavailable<=+10%"),
			verdict: pass, says: "node_cpu/op", omits: "failover",
		},
		{
			name: "a threshold beside a fault", old: usual, now: tripled, flags: append(crash, "threshold", "p50<=+10%"),
			verdict: fail, fails: outage,
		},
		{name: "a threshold alone", old: usual, now: tripled, flags: []string{"threshold", "p50<=+10%"}, verdict: fail, fails: outage},
		{
			name: "a wider limit on the outage", old: withGaps, now: tripledWithGaps,
			flags: []string{"threshold", "unavailable<=+400%"}, verdict: fail, fails: "write.unavailable",
		},
		{
			name: "a maximum for the outage", old: tripledWithGaps, now: tripledWithGaps,
			flags: []string{"threshold", "unavailable<=300ms"}, verdict: fail, fails: "unavailable",
		},
		{
			name: "a threshold and the default threshold", old: withGaps, now: tripledWithGaps,
			flags: []string{"threshold", "unavailable<=+400%", "threshold", "default"}, verdict: fail, fails: outage,
		},
		{
			name: "a threshold has no floor", old: usual, now: nodeWith(doubledReads),
			flags: []string{"threshold", "read.p50<=+60%", "threshold", "default", "fault", "none"}, verdict: fail, fails: "read.p50",
			noFailover: true,
		},
		{name: "no faults", old: usual, now: tripled, flags: []string{"fault", "none"}, verdict: pass, noFailover: true},
		{name: "health checks", old: usual, now: nodeWith(unknownCallers), verdict: pass, says: `"isolate leader" is not possible`},
		{
			name: "a node exits in the last trial", old: usual, now: nodeWith(exitsInPartition),
			verdict: result.GateBroken, says: "could not finish its comparisons", omits: "compare anything",
		},
		{name: "a low rate", old: usual, now: tripled, flags: []string{"rate", "30/s"}, verdict: fail, fails: outage, says: "response.p50"},
		{name: "a very low rate", old: usual, now: tripled, flags: []string{"rate", "5/s"}, verdict: pass, noFailover: true, says: "--rate 10/s"},
		{
			name: "a low rate and short runs", old: usual, now: usual, flags: []string{"rate", "30/s", "duration", "500ms"},
			verdict: result.GateMisused, says: "use --duration 1.3s", omits: "threshold",
		},
		{name: "slow nodes", old: slow, now: slow, verdict: pass, says: `"isolate leader" would take too long`},
		{name: "slow nodes, longer outage", old: slow, now: nodeWith(slowStart, tripledOutage), verdict: fail, fails: outage},
		{name: "a short budget", old: slow, now: slow, flags: []string{"budget", "2m"}, verdict: undecided, noFailover: true, says: fitBudget},
		{name: "an undecided outage", old: usual, now: nodeWith(erraticOutage, slowStart), verdict: undecided, noFailover: true, says: "add --budget"},
		{
			name: "added faults are undecided", old: usual, now: nodeWith(erraticOutage, slowStart), flags: []string{"delay", "5ms"},
			verdict: pass, noFailover: true, says: "could not show whether unavailable",
		},
		{
			name: "added faults have no time", old: usual, now: tripled, flags: []string{"delay", "5ms", "budget", "20s"},
			verdict: pass, noFailover: true, says: "--budget left no time",
		},
		{name: "lag", old: nodeWith(lagOf(50 * time.Millisecond)), now: nodeWith(lagOf(400 * time.Millisecond)), verdict: fail, fails: "lag.max", noFailover: true, says: "50.0ms 400ms +700%"},
		{name: "lag within the resolution", old: usual, now: nodeWith(lagOf(150 * time.Millisecond)), verdict: pass, says: "treats values below 200ms"},
		{name: "lag of one side", old: usual, now: nodeWith(withoutLag), verdict: pass, says: "SKIPPED lag.max"},
		{
			name: "stale reads", old: nodeWith(longWriteOutage(time.Second / 5)), now: nodeWith(longWriteOutage(time.Second / 2)),
			flags: []string{"read-mode", "stale"}, verdict: fail, fails: "write.unavailable",
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			g, text := gateWith(t, c.old, c.now, c.flags...)
			failed := lists.Filter(g.Rows, func(r result.GateRow) bool { return r.Outcome == "fail" })
			fails := strings.Join(lists.Map(failed, func(r result.GateRow) string { return r.Metric }), " ")
			if g.Verdict != c.verdict || fails != c.fails {
				t.Errorf("the verdict is %s and %q failed, want %s and %q: %s", g.Verdict, fails, c.verdict, c.fails, text)
			}
			firstSentence, _, _ := strings.Cut(text, ". ")
			if strings.Contains(firstSentence, "failover was not judged") != c.noFailover {
				t.Errorf("the first sentence is wrong about failover: %s", text)
			}
			if !strings.Contains(text, c.says) || c.omits != "" && strings.Contains(text, c.omits) {
				t.Errorf("want %q and no %q: %s", c.says, c.omits, text)
			}
		})
	}
}

// The budget that the gate suggests for a build of consbench must suffice.
func TestSuggestedBudgetSuffices(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := programOptions()
		o.Exec, o.Budget = "", 2*time.Minute
		measureWithin := func() error {
			l := liveLayer{&o}
			slow := nodeWith(slowStart)
			_, err := l.measure(t.Context(), newLedger(), l.timed(l.trial(slow, slow, mustParse("p50<=+5%")), o.Budget))
			return err
		}
		_, suggestion, _ := strings.Cut(fmt.Sprint(measureWithin()), "for example to --budget ")
		var err error
		if o.Budget, err = time.ParseDuration(suggestion); err != nil {
			t.Fatal(err)
		}
		if err := measureWithin(); err != nil {
			t.Errorf("with the suggested budget: %v", err)
		}
	})
}
