package gate_test

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func TestFilesWithLostWrites(t *testing.T) {
	simulated := simulatedFile(t)
	// losing returns runs of a program, of which the last one loses some writes.
	losing := func(name string, runs int, lost uint64) *gate.Source {
		s := liveFile(simulated, name, 1)
		s.Config.Protocols, s.Config.Exec, s.Config.AllowLostWrites = []string{smr.ExecName}, "node", true
		s.Config.Repeat, s.File.Runs = runs, s.File.Runs[:runs]
		for i := range s.File.Runs {
			r := &s.File.Runs[i]
			r.Protocol, r.LostWrites = smr.ExecName, &result.LostWrites{Acknowledged: 100, Isolated: 1, Leaders: []result.LostAt{{Node: 2}}}
		}
		s.File.Runs[runs-1].LostWrites.Leaders[0].Lost = lost
		return s
	}
	t.Run("no takeover", func(t *testing.T) {
		for lost, want := range []string{result.GateInconclusive, result.GateFail} {
			o := gate.FileOptions{Old: losing("old.json", 10, 0), New: losing("new.json", 10, uint64(lost))}
			r := &o.New.File.Runs[0]
			r.Faults, r.LostWrites.FirstWriter = []result.Fault{{Action: "isolate", HitLeader: new(true)}}, 2
			if g, err := gate.CheckFiles(o); err != nil || g.Verdict != want {
				t.Errorf("with %d lost writes, the verdict is %s and the error is %v", lost, g.Verdict, err)
			}
		}
	})
	t.Run("a drill without a failover", func(t *testing.T) {
		o := gate.FileOptions{Old: losing("old.json", 10, 5), New: losing("new.json", 10, 0)}
		r := &o.New.File.Runs[0]
		r.Running, r.LostWrites.FirstWriter = &result.Running{}, 2
		for _, isExpected := range []bool{true, false} {
			r.Running.NoFailoverExpected = !isExpected
			g, err := gate.CheckFiles(o)
			isDoubted := func(row result.GateRow) bool { return row.Metric == "lost.writes" && row.Doubted }
			if err != nil || slices.ContainsFunc(g.Rows, isDoubted) != isExpected {
				t.Errorf("a failover is expected: %t, the rows are %+v, and the error is %v", isExpected, g.Rows, err)
			}
		}
	})
	t.Run("the old runs lost writes too", func(t *testing.T) {
		withLosses := func(name string, losses []uint64) *gate.Source {
			s := losing(name, len(losses), 0)
			for i, lost := range losses {
				s.File.Runs[i].LostWrites.Leaders[0].Lost = lost
			}
			return s
		}
		usual := []uint64{12, 20, 17, 25, 11, 17}
		for name, test := range map[string]struct {
			old, now []uint64
			want     string
		}{
			"a significant rise":     {usual, []uint64{290, 310, 280, 305, 300, 297}, result.GateFail},
			"a rise below the limit": {usual, []uint64{22, 24, 23, 25, 24, 26}, result.GatePass},
			"a rise in a single run": {usual, []uint64{12, 20, 17, 25, 11, 297}, result.GateInconclusive},
			"too few runs":           {[]uint64{17}, []uint64{297}, result.GateInconclusive},
			"few runs, and no rise":  {[]uint64{17}, []uint64{17}, result.GatePass},
		} {
			o := gate.FileOptions{Old: withLosses("old.json", test.old), New: withLosses("new.json", test.now)}
			o.Thresholds = parse(t, "p50<=1s")
			if g := expectVerdict(t, name, o, test.want); g.HasUndecidedChange() != (test.want == result.GateInconclusive) {
				t.Errorf("%s: the rows are %+v", name, g.Rows)
			}
		}
	})
	for name, test := range map[string]struct {
		runs      int
		old, now  uint64
		threshold string
		fails     bool
	}{
		"no loss":                        {runs: 10},
		"one of ten new runs":            {runs: 10, now: 1, fails: true},
		"a single run":                   {runs: 1, now: 1, fails: true},
		"another threshold":              {runs: 1, now: 1, threshold: "p50<=1s", fails: true},
		"a threshold that allows it":     {runs: 10, now: 5, threshold: "lost.writes<=5"},
		"a threshold holds for each run": {runs: 10, old: 1, now: 6, threshold: "lost.writes<=5", fails: true},
		"a limit of the window only":     {runs: 1, now: 9, threshold: "lost.window<=1s", fails: true},
	} {
		o := gate.FileOptions{Old: losing("old.json", test.runs, test.old), New: losing("new.json", test.runs, test.now)}
		if test.threshold != "" {
			limit, err := stat.ParseThreshold(test.threshold)
			if err != nil {
				t.Fatal(err)
			}
			o.Thresholds = []stat.Threshold{limit}
		}
		g, errs := gate.CheckFiles(o)
		failsForLoss := slices.ContainsFunc(g.Rows, func(r result.GateRow) bool { return r.Metric == "lost.writes" && r.Outcome != "pass" })
		if errs != nil || failsForLoss != test.fails || (g.Verdict == result.GateFail) != test.fails {
			t.Errorf("%s: the verdict is %s, with the errors %v and the rows %+v", name, g.Verdict, errs, g.Rows)
		}
	}
}
