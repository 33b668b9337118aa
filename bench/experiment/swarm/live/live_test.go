package live

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

func newSearch() *Search {
	base, _ := config.NewInput(config.RunSettings).With("exec", "./node").Resolve()
	return &Search{Base: base, Protocol: smr.Exec("./node"), VaryNodes: true, First: 1, Seeds: 6, Jobs: 3}
}

func encode(c *Case) []byte {
	var b bytes.Buffer
	_ = c.Write(&b)
	return b.Bytes()
}

func TestCasesAreValid(t *testing.T) {
	s := newSearch()
	sets := [][]fault.Verb{{fault.Crash, fault.Pause}, fault.Basic, fault.Basic[1:], {fault.Pause}}
	elections := []time.Duration{
		10 * time.Millisecond, 400 * time.Millisecond, maxFailover, 2 * maxServerFailover, 10 * time.Minute,
	}
	for seed := range uint64(200) {
		a := &abilities{verbs: sets[seed%4], election: elections[seed%5], disks: seed%4 < 2 && runtime.GOOS == "linux"}
		a.heavy = true
		c := s.draw(a, seed)
		cfg, err := c.config(s.Base)
		if err := errors.Join(err, cfg.Validate([]smr.Protocol{s.Protocol})); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		faults, _ := cfg.Schedule()
		unsupported := func(f fault.Fault) bool {
			return !slices.Contains(a.verbs, f.Verb) && !(a.disks && slices.Contains(swarm.LiveDiskVerbs, f.Verb))
		}
		if len(faults) == 0 || slices.ContainsFunc(faults, unsupported) {
			t.Fatalf("seed %d has the faults %q, want some of %v", seed, c.Faults, a.verbs)
		}
		if read, err := parse(encode(c)); err != nil || !reflect.DeepEqual(read, s.draw(a, seed)) {
			t.Fatalf("seed %d is read as %v, %v", seed, read, err)
		}
	}
}

// A seed must keep the faults that it had before cases had operations.
func TestOperationsOnlyExtendACase(t *testing.T) {
	s := newSearch()
	s.Base.Exec = config.Described("old.yaml")
	s.Protocol = smr.Exec(s.Base.Exec)
	s.Protocol.Upgrade = "new.yaml"
	plain := &abilities{verbs: fault.Basic, election: time.Second, heavy: true}
	operated := *plain
	operated.operations = fault.Operations
	drawn := map[fault.Verb]bool{}
	for seed := range uint64(200) {
		s.Base.UpgradeTo = map[bool]string{true: "new.yaml"}[seed >= 150]
		without, with := s.draw(plain, seed), s.draw(&operated, seed)
		cfg, err := with.config(s.Base)
		if err := errors.Join(err, cfg.Validate([]smr.Protocol{s.Protocol})); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
		length, _ := time.ParseDuration(without.Settings["duration"])
		faults, _ := cfg.Schedule()
		var early []string
		for _, f := range faults {
			drawn[f.Verb] = true
			if f.At < smr.Time(length) && !(with.Upgrades && f.Verb.Restarts()) {
				early = append(early, f.String())
			}
		}
		if !slices.Equal(early, without.Faults) || cfg.UpgradeTo != s.Base.UpgradeTo {
			t.Fatalf("seed %d has the faults %q with operations, and %q without", seed, with.Faults, without.Faults)
		}
	}
	for _, v := range []fault.Verb{fault.Restart, fault.Transfer, fault.Drain, fault.Add, fault.Remove, fault.Replace} {
		if !drawn[v] {
			t.Errorf("no case has %v", v)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(encode(newSearch().draw(&abilities{verbs: fault.Basic, election: time.Second}, 1)))
	for _, setting := range []string{"exec", "dir", "endpoints", "unknown", "nodes"} {
		f.Add(encode(&Case{Schema: Schema, Settings: map[string]string{setting: "-1"}}))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := parse(data)
		if err != nil {
			return
		}
		if cfg, _ := c.config(config.Defaults()); cfg.Exec != "" || cfg.Dir != "" || cfg.Elsewhere() {
			t.Errorf("the file chose what runs, or where: %s", data)
		}
	})
}

// An ending is what a run returns.
type ending func() (*result.Run, error)

func verdict(check result.Check) ending {
	return func() (*result.Run, error) {
		return &result.Run{Verdict: result.Verdict{Correct: check.OK, Checks: []result.Check{check}}}, nil
	}
}

func TestVerdictOfSearch(t *testing.T) {
	correct, incorrect := verdict(result.Check{OK: true}), verdict(result.Check{})
	undecided := verdict(result.Check{Undecided: true})
	hangs := func() (*result.Run, error) { return nil, &program.NodeError{Starved: true} }
	exits := func() (*result.Run, error) { return nil, &program.NodeError{ExitStatus: 1} }
	for _, tc := range []struct {
		name                string
		endings             []ending // of the first runs of seed 2; all other runs are correct
		failure             result.Outcome
		undecided, recurred int
	}{
		{"correct", nil, "", 0, 0},
		{"slow", []ending{undecided}, "", 1, 0},
		{"starved", []ending{hangs}, "", 1, 0},
		{"stuck", []ending{undecided, hangs}, result.OutcomeUndecided, 1, 0},
		{"incorrect alone", []ending{undecided, incorrect}, result.OutcomeIncorrect, 1, 0},
		{"incorrect", []ending{incorrect, incorrect, undecided, incorrect}, result.OutcomeIncorrect, 0, 2},
		{"exit", []ending{exits, exits}, result.OutcomeIncorrect, 0, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &session{Search: newSearch()}
			s.Base.Dir, s.Path = t.TempDir(), filepath.Join(t.TempDir(), "case.json")
			var mu sync.Mutex
			var running, attempts int
			s.execute = func(_ context.Context, c *Case, o bench.Options) (*result.Run, error) {
				mu.Lock()
				running++
				mu.Unlock()
				time.Sleep(time.Duration(c.Seed) * time.Second)
				mu.Lock()
				defer mu.Unlock()
				running--
				if c.Seed != 2 {
					return correct()
				}
				attempts++
				if attempts == 2 && tc.undecided > 0 && running > 0 {
					t.Errorf("%s: the undecided case was not repeated alone", tc.name)
				}
				if attempts > len(tc.endings) {
					return correct()
				}
				_ = os.Mkdir(o.EvidenceDir, 0o700)
				_ = os.Mkdir(o.DataDir, 0o700)
				return tc.endings[attempts-1]()
			}
			got, err := s.run(t.Context())
			var kept []string
			if err == nil && got.Failure != nil {
				kept = []string{got.Failure.Data}
			}
			if left, _ := filepath.Glob(filepath.Join(s.Base.Dir, "*")); err != nil || !slices.Equal(left, kept) {
				t.Fatalf("%s: got the error %v and the temporary files %v", tc.name, err, left)
			}
			switch f := got.Failure; {
			case got.Undecided != tc.undecided, (f == nil) != (tc.failure == ""), f == nil && got.Passed != 6-tc.undecided:
				t.Errorf("%s: got %+v", tc.name, got)
			case f != nil && (f.Outcome != tc.failure || f.Recurred != tc.recurred || f.Evidence == "" || !IsCase(f.Case)):
				t.Errorf("%s: got %+v", tc.name, f)
			}
		})
	}
}

func TestFaultsFollowOwnTimers(t *testing.T) {
	const ms = time.Millisecond
	for _, tc := range []struct {
		name      string
		failovers [failoverSamples]time.Duration
		want      time.Duration
		warnings  int
	}{
		{"faster than configured", [...]time.Duration{150 * ms, 200 * ms, 250 * ms}, 600 * ms, 0},
		{"less than twice as slow", [...]time.Duration{800 * ms, 900 * ms, 1100 * ms}, 1200 * ms, 0},
		{"one early timeout", [...]time.Duration{500 * ms, 1500 * ms, 1600 * ms}, 2000 * ms, 0},
		{"one split vote", [...]time.Duration{5000 * ms, 1100 * ms, 1200 * ms}, 1600 * ms, 0},
		{"much slower", [...]time.Duration{2000 * ms, 6000 * ms, 7000 * ms}, 8000 * ms, 0},
		{"no failover", [...]time.Duration{time.Hour, time.Hour, time.Hour}, 600 * ms, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &session{Search: newSearch()}
			s.Base.Dir, s.Base.ElectionMax = t.TempDir(), 600*ms
			var runs atomic.Int32
			s.execute = func(_ context.Context, c *Case, _ bench.Options) (*result.Run, error) {
				run := &result.Run{Verdict: result.Verdict{Correct: true}, Hidden: result.Aspects{result.AspectTimers}}
				cfg, err := c.config(s.Base)
				if failover := tc.failovers[runs.Add(1)%failoverSamples]; cfg.Duration > failover {
					run.Faults = []result.Fault{{Until: new(int64(failover))}}
				}
				return run, err
			}
			if got, err := s.run(t.Context()); err != nil || got.Election != tc.want || len(got.Warnings) != tc.warnings {
				t.Errorf("%s: got %+v, %v; want a timeout of %v", tc.name, got, err, tc.want)
			}
		})
	}
}

func TestHeavyLoad(t *testing.T) {
	for _, tc := range []struct {
		name              string
		underLoad         result.Check // the cases with a low rate are correct
		bursts, mixed     int32        // the runs with heavy load, without faults and with them
		passed            int
		fails, overloaded bool
	}{
		{name: "correct", underLoad: result.Check{OK: true}, bursts: 2, mixed: 1, passed: 6},
		{name: "race", bursts: 1 + Replays, fails: true},
		{name: "slow", underLoad: result.Check{Undecided: true}, bursts: 2, passed: 6, overloaded: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &session{Search: newSearch()}
			s.Base.Dir, s.Path = t.TempDir(), filepath.Join(t.TempDir(), "case.json")
			var bursts, mixed atomic.Int32
			s.execute = func(_ context.Context, c *Case, _ bench.Options) (*result.Run, error) {
				switch cfg, _ := c.config(s.Base); {
				case cfg.Rate > 0 || cfg.Clients < 8:
					return verdict(result.Check{OK: true})()
				case len(cfg.Faults) == 0:
					bursts.Add(1)
				default:
					mixed.Add(1)
				}
				return verdict(tc.underLoad)()
			}
			got, err := s.run(t.Context())
			if err != nil || got.Passed != tc.passed || (got.Failure != nil) != tc.fails || got.Overloaded != tc.overloaded {
				t.Errorf("%s: got %+v, %v", tc.name, got, err)
			}
			if bursts.Load() != tc.bursts || mixed.Load() != tc.mixed {
				t.Errorf("%s: got %d bursts, and %d runs with heavy load and faults", tc.name, bursts.Load(), mixed.Load())
			}
		})
	}
}

// A race need not recur, so one exit is a violation, even when an overloaded case is repeated.
func TestExitUnderHeavyLoadIsAViolation(t *testing.T) {
	correct, undecided := verdict(result.Check{OK: true}), verdict(result.Check{Undecided: true})
	exits := func() (*result.Run, error) { return nil, &program.NodeError{ExitStatus: 2} }
	for name, endings := range map[string][]ending{
		"in a burst": {exits}, "in the repeat": {undecided, exits}, "with faults": {correct, correct, exits},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := &session{Search: newSearch()}
			s.Base.Dir, s.Path = t.TempDir(), filepath.Join(t.TempDir(), "case.json")
			var runs atomic.Int32
			s.execute = func(_ context.Context, c *Case, _ bench.Options) (*result.Run, error) {
				if c.hasHeavyLoad() && int(runs.Load()) < len(endings) {
					return endings[runs.Add(1)-1]()
				}
				return correct()
			}
			got, err := s.run(t.Context())
			if err != nil || got.Failure == nil || got.Failure.Outcome != result.OutcomeIncorrect || got.Overloaded {
				t.Errorf("%s: got %+v, %v", name, got, err)
			}
		})
	}
}

func TestSearchReportsFaultsWithoutTarget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &session{Search: newSearch()}
		s.Base.Dir, s.Replay = t.TempDir(), s.newCase(1)
		s.execute = func(context.Context, *Case, bench.Options) (*result.Run, error) {
			return &result.Run{Verdict: result.Verdict{Correct: true}, Faults: []result.Fault{{}, {Skipped: "no leader"}}}, nil
		}
		got, err := s.run(t.Context())
		if err != nil || len(got.Omissions) != 1 || !strings.HasPrefix(got.Omissions[0].Reason, "5 of 10 had no target") {
			t.Errorf("got %+v, %v", got, err)
		}
	})
}

// slowSearch returns a search whose cases are undecided while more than limit of them run at once.
func slowSearch(t *testing.T, limit int32) *session {
	s := &session{Search: newSearch()}
	s.Base.Dir, s.Jobs = t.TempDir(), 8
	var running atomic.Int32
	s.execute = func(context.Context, *Case, bench.Options) (*result.Run, error) {
		running.Add(1)
		defer running.Add(-1)
		time.Sleep(5 * time.Second)
		crowded := running.Load() > limit
		time.Sleep(5 * time.Second)
		return verdict(result.Check{OK: !crowded, Undecided: crowded})()
	}
	return s
}

func TestSearchStartsWithFewCases(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		if got, err := slowSearch(t, firstJobs).run(t.Context()); err != nil || got.Passed < firstJobs {
			t.Errorf("got %+v, %v", got, err)
		}
	})
}

func TestSearchThatPassesNothingFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := slowSearch(t, 1)
		s.Seeds = 2
		if got, err := s.run(t.Context()); !errors.Is(err, errNothingPassed) {
			t.Errorf("got %+v, %v", got, err)
		}
	})
}

func TestSearchContinuesWithoutRefusedDiskFaults(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("a search has disk faults only on Linux")
	}
	for _, firstRefused := range []uint64{0, 1} {
		synctest.Test(t, func(t *testing.T) {
			s := &session{Search: newSearch()}
			s.Base.Dir, s.Seeds = t.TempDir(), 20
			s.execute = func(_ context.Context, c *Case, o bench.Options) (*result.Run, error) {
				o.Explore.Extensions = []string{string(program.DataDir)}
				if c.Seed >= firstRefused && strings.Contains(strings.Join(c.Faults, ";"), "power-loss") {
					return nil, fmt.Errorf("--fault: %w: n1 uses io_uring", cluster.ErrDiskControl)
				}
				return &result.Run{Verdict: result.Verdict{Correct: true}, Faults: injected(c)}, nil
			}
			got, err := s.run(t.Context())
			explains := func(o result.Omission) bool { return o.Check == diskChecks && o.Reason == "n1 uses io_uring" }
			if err != nil || got.Failure != nil || !slices.ContainsFunc(got.Omissions, explains) {
				t.Errorf("got %+v, %v", got, err)
			}
		})
	}
}
