package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/cmd"
)

var protocols = builtin.Protocols()

// delayEnv is set for a child process, which acts as consbench with that delay in every proposal.
const delayEnv = "GATE_TRIAL_DELAY"

func main() {
	if burn, err := time.ParseDuration(os.Getenv(delayEnv)); err == nil {
		os.Exit(cmd.Main(gate.Slower(protocols, burn), os.Args[1:], os.Stdout, os.Stderr))
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	defer stop()
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// run executes the command and returns its exit status.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	fail := func(status int, err error) int {
		fmt.Fprintln(stderr, "trial:", err)
		return status
	}
	s := defaults()
	flags := flag.NewFlagSet("trial", flag.ContinueOnError)
	flags.SetOutput(stderr)
	dir := flags.String("o", ".", "directory for trial.json and trial.md")
	resume := flags.Bool("resume", false, "continue the trial saved in trial.json")
	quick := flags.Bool("quick", false, "run a short smoke test, which is too short to validate the gate")
	flags.StringVar(&s.Protocol, "protocol", s.Protocol, "protocol to run: raft, multipaxos or paxos")
	flags.StringVar(&s.Network, "network", s.Network, "network to use: inproc or tcp")
	flags.IntVar(&s.Clients, "clients", s.Clients, "number of closed-loop clients")
	flags.IntVar(&s.Pairs, "pairs", s.Pairs, "pairs of runs per batch")
	flags.IntVar(&s.Comparisons, "comparisons", s.Comparisons, "number of live comparisons of the protocol with itself")
	flags.IntVar(&s.Resamples, "resamples", s.Resamples, "number of comparisons resampled from the recorded pairs")
	flags.IntVar(&s.Injected, "injected", s.Injected, "number of pairs to record with the injected slowdown")
	flags.IntVar(&s.LiveInjected, "live-injected", s.LiveInjected, "number of live comparisons with the injected slowdown")
	flags.DurationVar(&s.Duration, "duration", s.Duration, "measured period of each run")
	flags.DurationVar(&s.Warmup, "warmup", s.Warmup, "warm-up time before the measured period")
	flags.DurationVar(&s.Budget, "budget", s.Budget, "total time limit; comparisons use fewer pairs if time is short, and -resume continues an unfinished trial")
	flags.Uint64Var(&s.Seed, "seed", s.Seed, "random seed for the runs and the resampling")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	if flags.NArg() > 0 {
		return fail(2, fmt.Errorf("unexpected argument %q", flags.Arg(0)))
	}
	if *quick {
		s = s.quick()
	}
	if err := s.check(); err != nil {
		return fail(2, err)
	}
	e := &experiment{run: process, log: stderr, save: func(t *Trial) error { return save(*dir, t) }}
	if *resume {
		if err := load(filepath.Join(*dir, "trial.json"), &e.Trial); err != nil {
			return fail(2, err)
		}
		was := e.Settings
		if was.Budget = s.Budget; was != s {
			return fail(2, errors.New("-resume: trial.json was recorded with different settings; use the same flags (only -budget may differ)"))
		}
		e.Settings = s
	} else {
		e.Trial = newTrial(s)
	}
	if err := e.all(ctx); err != nil {
		return fail(1, err)
	}
	fmt.Fprint(stdout, summary(&e.Trial))
	if e.Verdict == "failed" {
		return 99
	}
	return 0
}

// load reads a trial.
func load(path string, t *Trial) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(data, t); err != nil {
		return fmt.Errorf("%s is not a trial file: %w", path, err)
	}
	if t.Schema != schema {
		return fmt.Errorf("%s is not a trial file: its schema is %q instead of %q", path, t.Schema, schema)
	}
	return nil
}

// save atomically replaces each of trial.json and trial.md.
func save(dir string, t *Trial) error {
	data, err := json.MarshalIndent(t, "", " ")
	if err != nil {
		return err
	}
	if err := atomicfile.WriteFile(filepath.Join(dir, "trial.json"), append(compact(data), '\n')); err != nil {
		return err
	}
	return atomicfile.WriteFile(filepath.Join(dir, "trial.md"), []byte(summary(t)))
}

// process executes a run in a child process, in the same way as gate --against. Calls must not overlap.
func process(ctx context.Context, c bench.Config, burn time.Duration) (*result.File, error) {
	self, err := os.Executable()
	if err := cmp.Or(err, os.Setenv(delayEnv, burn.String())); err != nil {
		return nil, err
	}
	binary := revision.Binary{Path: self}
	return binary.Program()(ctx, c)
}

var (
	inner = regexp.MustCompile(`\[[^\[\]{}"]*\]`)
	blank = regexp.MustCompile(`\s+`)
)

// compact puts each JSON array of numbers on one line.
func compact(data []byte) []byte {
	return inner.ReplaceAllFunc(data, func(list []byte) []byte { return blank.ReplaceAll(list, nil) })
}
