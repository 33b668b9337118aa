package gate

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// saveWorkloads records a baseline of Raft for each set of flags, under the names a, b and so on.
func saveWorkloads(t *testing.T, b *fakeBuild, flags ...string) (dir string) {
	dir = t.TempDir()
	for i, text := range flags {
		file, _ := b.run(t.Context(), plainRun([]string{"raft"}, splitFlags(text)...))
		if err := writeResult(filepath.Join(dir, string(rune('a'+i))+".json"), file); err != nil {
			t.Fatal(err)
		}
	}
	b.update(t, dir)
	return dir
}

func TestStoppedRenewal(t *testing.T) {
	for verdict, want := range map[string]string{result.GateInterrupted: "a", result.GateIncorrect: ""} {
		dir := saveWorkloads(t, new(fakeBuild), "--nodes 3", "--nodes 5", "--nodes 7")
		changed := &fakeBuild{messages: 1, alter: func(_ *bench.Config, r *result.Run) { r.Wall = int64(time.Second) }}
		o := changed.options()
		o.Update = true
		var said []string
		o.Progress.Warn = func(text string) { said = append(said, text) }
		o.Progress.Stage = o.Progress.Warn
		o.Run = func(ctx context.Context, c bench.Config, _ []smr.Protocol, _ bench.Progress) (*result.File, error) {
			file, err := changed.run(ctx, c)
			switch {
			case c.Nodes != 5 || c.Seed != bench.Defaults().Seed+3:
			case verdict == result.GateInterrupted:
				err = bench.ErrInterrupted
			default:
				file.Runs[0].Verdict = result.Verdict{Checks: []result.Check{{Name: "agreement"}}}
			}
			return file, err
		}
		g := checkFile(t, o, dir)
		renewed := ""
		for _, name := range []string{"a", "b", "c"} {
			if checkFile(t, changed.options(), filepath.Join(dir, name+".json")).Verdict == result.GatePass {
				renewed += name
			}
		}
		if g.Verdict != verdict || renewed != want {
			t.Errorf("%s and renewed %q, want %s and %q", g.Verdict, renewed, verdict, want)
		}
		for _, want := range []string{
			"saving may take 1m30s, to record more seeds of 3 runs with changed metrics. --seeds 6 shortens that to 20s",
			"2 left: recording seeds of raft b",
		} {
			if !strings.Contains(strings.Join(said, "\n"), want) {
				t.Errorf("%q is not among %q", want, said)
			}
		}
	}
}

func TestRenewalKeepsSeedsUnlessTheyAreRedefined(t *testing.T) {
	// Version 6 redefined only the metrics of periods, and version 4 the messages per commit.
	for definitions, keeps := range map[int]bool{5: true, 3: false} {
		path := filepath.Join(saveWorkloads(t, new(fakeBuild), "--nodes 3"), "a.json")
		want, _ := os.ReadFile(path)
		file, err := result.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		file.Environment.Definitions = definitions
		if err := writeResult(path, file); err != nil {
			t.Fatal(err)
		}
		b := new(fakeBuild)
		b.update(t, path)
		if got, _ := os.ReadFile(path); !slices.Equal(got, want) || (b.runs == 1) != keeps {
			t.Errorf("definitions %d: %d runs; the file is current: %t", definitions, b.runs, slices.Equal(got, want))
		}
	}
}

// The estimate must come before the seeds that it is about, and the flag that it names must have the promised effect.
func TestSavingBeginsWithAnEstimate(t *testing.T) {
	const runTime = 4 * time.Second
	for seeds, want := range map[int]string{
		0: "saving may take 2m, to record more seeds of 1 run without a baseline. --seeds 6 shortens that to 20s, " +
			"but leaves more changes inconclusive.",
		6: "saving may take 20s, to record more seeds of 1 run without a baseline.",
	} {
		slow := &fakeBuild{alter: func(_ *bench.Config, r *result.Run) { r.Wall = int64(runTime) }}
		o := slow.options()
		o.Seeds = seeds
		o.Scenarios = []Scenario{{Name: "mine", Workload: "mine", Config: crashRun,
			Expect: func(*result.File) []result.Expectation { return nil }}}
		said, runsBefore := "", 0
		o.Progress.Warn = func(text string) { said, runsBefore = text, slow.runs }
		if _, err := Save(t.Context(), o, t.TempDir()); err != nil {
			t.Fatal(err)
		}
		if said != want || runsBefore != 1 || slow.runs != cmp.Or(seeds, DefaultSeeds) {
			t.Errorf("--seeds %d: after %d of %d runs, it said %q", seeds, runsBefore, slow.runs, said)
		}
	}
}

func TestUpdateSaysWhatItAcceptedAndWrote(t *testing.T) {
	dir := saveWorkloads(t, new(fakeBuild), "--nodes 3", "--nodes 5", "--nodes 7")
	slower := &fakeBuild{alter: func(c *bench.Config, r *result.Run) {
		if c.Nodes == 5 {
			r.Unavailable *= 2
		}
	}}
	for _, want := range [][]string{
		{
			"The gate accepted the change and updated 1 of 3 baselines. The longest outage of raft rose by 100%",
			"Commit " + filepath.Join(dir, "b.json") + " with your change.",
		},
		{"Nothing changed, so no baseline was written."},
	} {
		text := plainReport(t, slower.update(t, dir))
		if !strings.HasPrefix(text, want[0]) || !strings.Contains(text, want[len(want)-1]) {
			t.Errorf("want %q in: %s", want, text)
		}
	}
}
