package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/atomicfile"
)

var protocols = builtin.Protocols()

// jobEnv is set for a child process that executes one job from its standard input.
const jobEnv = "CONSBENCH_TRIAL_JOB"

func main() {
	if os.Getenv(jobEnv) != "" {
		if err := serveJob(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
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

// job is one run.
type job struct {
	Config bench.Config  `json:"config"`
	Burn   time.Duration `json:"burn_ns"`
	Floors result.Floors `json:"floors"`
}

// serveJob is the child's side of process. It reads a job, runs it and writes the result.
func serveJob(in io.Reader, out io.Writer) error {
	var j job
	if err := json.NewDecoder(in).Decode(&j); err != nil {
		return err
	}
	bench.KnowFloors(j.Config.Dir, j.Floors)
	file, err := bench.Run(context.Background(), j.Config, gate.Slower(protocols, j.Burn), nil)
	if err != nil {
		return err
	}
	return json.NewEncoder(out).Encode(file)
}

// process executes a run in a child process.
func process(ctx context.Context, c bench.Config, burn time.Duration) (*result.File, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	in, err := json.Marshal(job{c, burn, bench.Floors(c.Dir)})
	if err != nil {
		return nil, err
	}
	return child(ctx, exec.CommandContext(ctx, self), in)
}
