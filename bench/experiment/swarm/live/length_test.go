package live

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// serverSearch returns a search of correct described servers that take the given times.
func serverSearch(t *testing.T, start, failover time.Duration) *session {
	path := filepath.Join(t.TempDir(), "s.yaml")
	const text = `{start: s, write: {redis: "SET {key} {value}"}, read: {redis: "GET {key}"}}`
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	exec := config.Described(path)
	base, _ := config.NewInput(config.RunSettings).With("exec", exec, "election-timeout", "500ms-1s").Resolve()
	s := &session{Search: &Search{Base: base, Protocol: smr.Exec(exec), First: 1, Jobs: 2}}
	s.Base.Dir, s.Path = t.TempDir(), filepath.Join(t.TempDir(), "case.json")
	s.execute = func(_ context.Context, c *Case, o bench.Options) (*result.Run, error) {
		run := &result.Run{Verdict: result.Verdict{Correct: true}, Hidden: result.Aspects{result.AspectTimers}}
		o.Explore.Extensions = []string{string(program.DataDir)}
		run.Faults = injected(c)
		length := c.duration()
		if o.EndWhenHealed && failover < length {
			length, o.Explore.LeaderChanges = failover+time.Second, 1
			run.Faults = []result.Fault{{Action: "pause", Until: new(int64(failover))}}
		}
		time.Sleep(start + length)
		return run, nil
	}
	return s
}

func TestSearchFitsSlowServers(t *testing.T) {
	const s, m = time.Second, time.Minute
	for _, c := range []struct {
		start, failover, limit time.Duration
		election, longest      time.Duration
		estimate               string
	}{
		{s, s / 2, 2 * m, s, 2*m + overrun, "the search will take about 2m"},
		{s, 15 * s, 2 * m, 20 * s, 2 * m, "and 15s to fail over, so a whole case takes about 6m56s; cases are shortened to fit --time 2m"},
		{s, 15 * s, 30 * m, 20 * s, 30*m + overrun, "the search will take about 30m"},
		{s, 15 * s, m, 20 * s, 80 * s, "makes the search take about 1m16s, although --time is 1m"},
		{40 * s, 2 * s, m, 20 * s, 3 * m, "a cluster takes 40s to start and stop, so the search needs more than 2m"},
	} {
		synctest.Test(t, func(t *testing.T) {
			search := serverSearch(t, c.start, c.failover)
			search.Time = c.limit
			var estimates []string
			search.Estimate = func(text string) { estimates = append(estimates, text) }
			began := time.Now()
			got, err := search.run(t.Context())
			if err != nil || got.Passed == 0 || got.Election != c.election || got.LeaderChanges == 0 {
				t.Fatalf("%+v: got %+v, %v", c, got, err)
			}
			if took := time.Since(began); took > c.longest || len(estimates) == 0 || !strings.Contains(estimates[0], c.estimate) {
				t.Errorf("%+v: the search took %v, with the estimates %q", c, took, estimates)
			}
		})
	}
}

// On a busy machine, each start is slow, and a case with crashes takes much longer than the first run.
func TestSearchKeepsToItsTimeOnABusyMachine(t *testing.T) {
	for _, start := range []time.Duration{2 * time.Second, 4 * time.Second, 6 * time.Second, 10 * time.Second} {
		synctest.Test(t, func(t *testing.T) {
			s := serverSearch(t, start, 3*time.Second)
			s.Time = time.Minute
			idle := s.execute
			s.execute = func(ctx context.Context, c *Case, o bench.Options) (*result.Run, error) {
				if strings.Contains(strings.Join(c.Faults, ";"), "crash") {
					time.Sleep(2 * start)
				}
				return idle(ctx, c, o)
			}
			began := time.Now()
			got, err := s.run(t.Context())
			if took := time.Since(began); err != nil || took > s.Time+overrun || !slices.Contains(got.Covered, result.Crashes) {
				t.Errorf("with starts of %v, the search took %v: %+v, %v", start, took, got, err)
			}
		})
	}
}

func TestSearchSaysAtOnceThatAFailoverOutlastedItsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		search := serverSearch(t, 0, 25*time.Second)
		search.Time = 40 * time.Second
		var estimates []string
		search.Estimate = func(text string) { estimates = append(estimates, text) }
		_, err := search.run(t.Context())
		if err != nil || len(estimates) == 0 || !strings.Contains(estimates[0], "no node replaced a paused leader within 20s") {
			t.Errorf("got the estimates %q and the error %v", estimates, err)
		}
	})
}

func TestShortCasesReplaceTheLeader(t *testing.T) {
	s := newSearch()
	for seed := range uint64(60) {
		a := &abilities{verbs: fault.Basic, operations: fault.Operations, heavy: true, election: 20 * time.Second}
		a.disks = runtime.GOOS == "linux"
		a.length = swarm.ShortestSchedule(a.election) * time.Duration(1+seed%4)
		c := s.draw(a, seed)
		cfg, err := c.config(s.Base)
		if err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		faults, _ := cfg.Schedule()
		isLate := func(f fault.Fault) bool { return time.Duration(f.At) >= a.length }
		if cfg.Duration != a.length || !strings.Contains(c.Faults[0], "leader") || slices.ContainsFunc(faults, isLate) {
			t.Errorf("seed %d lasts %v, with the faults %q", seed, cfg.Duration, c.Faults)
		}
	}
}

func TestOldDataEndsTheSearchWithoutAVerdict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := serverSearch(t, 0, time.Second)
		first, oldData := s.execute, &described.Failure{Final: true}
		s.execute = func(ctx context.Context, c *Case, o bench.Options) (*result.Run, error) {
			if s.attempts.Load() > 1 {
				return nil, oldData
			}
			return first(ctx, c, o)
		}
		if got, err := s.run(t.Context()); !errors.Is(err, oldData) || got != nil {
			t.Errorf("got %+v, %v", got, err)
		}
	})
}
