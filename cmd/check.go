//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/capability"
	nodes "github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/experiment/swarm/live"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

const checkAbout = `Find bugs by deterministic simulation testing. Each seed generates a test case:
a cluster with random options, a workload and faults, and with leadership
transfers and membership changes if the protocol supports them. Safety
invariants are checked at every step. After the faults are healed, the cluster
must commit commands, and in half of the cases every voter must do so in turn.
Up to a quarter of the cases also have lasting faults, which leave a quorum of
replicas healthy. The cluster must commit commands while those are active.
A slow recovery from a fault is a warning, with exit status 0.

A failing case is reduced to a smaller one and saved. Its transcript lists the
messages that led to the violation. An HTML page, saved next to the case, replays
those messages step by step.

Nodes of --exec that do not support simulated time are checked in real time,
for two minutes by default. A failing case is then saved with an evidence
folder, and replayed five times.`

const checkExamples = `  consbench check
  consbench check -p raft --seeds 100000 --jobs 4
  consbench check --time 10m --first 1000001
  consbench check -p multipaxos --seed 123 --transcript run.txt
  consbench check --replay raft-123.json
  consbench check --exec ./my-node --time 5m`

const checkEnding = `
Exit status: 0 no violation, 3 violation, 1 error or UNDECIDED, 2 usage error,
130 interrupted.
`

// checking holds the options of the check command.
type checking struct {
	*invocation
	names      []string
	exec       string
	start      string
	network    string
	seeds      int
	first      uint64
	seed       uint64
	time       time.Duration
	jobs       int
	shrink     bool
	replay     string
	transcript string
	save       string
	reach      bool
	verbose    bool

	runner   swarm.Runner
	realTime bool      // the program of --exec is not simulated
	omitted  []string  // protocols that the default leaves out
	began    time.Time // when --time started to count
	waiting  int       // the number of protocols after the current one

	summary doc.Section // the answers and caveats so far, for --format markdown
}

func (p program) checkCommand() command {
	k := &checking{first: 1, jobs: runtime.GOMAXPROCS(0), shrink: true}
	out := &output{isText: true}
	return command{
		use: "check [flags]", short: "find bugs by simulating random clusters and faults",
		about: checkAbout, examples: checkExamples, ending: checkEnding,
		settings: slices.Concat(k.settings(), k.liveSettings(), config.Settings{out.textFormatSetting()}, out.settings()),
		output:   out,
		prepare: func(c *invocation) (action, error) {
			k.invocation = c
			chosen, err := k.validate()
			return func(ctx context.Context, ex *execution) (*outcome, error) {
				var err error
				if out.format == "markdown" {
					err = k.inMarkdown(func() error { return k.run(ctx, ex, chosen) })
				} else {
					err = k.run(ctx, ex, chosen)
				}
				if err != nil && ex.came() {
					err = &failure{ex.status(), errors.New("interrupted")}
				}
				return nil, err
			}, err
		},
	}
}

func (k *checking) settings() config.Settings {
	return config.Settings{
		{
			Name: "protocol", Short: "p",
			Help: "comma-separated list of protocols to check, or 'all' for every protocol that can be simulated",
			Kind: "names", Example: "raft,multipaxos", DefaultHelp: "all",
			Var: &k.names,
		},
		describedSetting(""),
		execSetting(&k.exec, ""),
		staleSetting(""),
		{
			Name: "seeds", Replaces: []string{"seed"},
			Help:    "number of seeds per protocol; if you give --time without --seeds, there is no limit",
			Example: "100000", DefaultHelp: "4000, or 2000 without a leader; 300 with --exec, or as many as start in 2m of real time",
			Var: &k.seeds,
		},
		{
			Name: "first", FlagOnly: true,
			Help:    "first seed to run",
			Example: "1000001", DefaultHelp: "1",
			Var: &k.first,
		},
		{
			Name: "seed", Replaces: []string{"seeds"},
			Help:    "run only this seed",
			Example: "123",
			Var:     &k.seed,
		},
		{
			Name:    "time",
			Help:    "time limit for all protocols together, including shrinking; once it is reached, no new seed starts except the first of each protocol, and a failing case is saved as it is. In real time, long cases are shortened to fit",
			Example: "10m",
			Var:     &k.time,
		},
		{
			Name:    "jobs",
			Help:    "number of seeds to run in parallel, as far as memory allows",
			Example: "2", DefaultHelp: "number of CPUs; in real time, 4 per CPU and at most 16",
			Var: &k.jobs,
		},
		{
			Name:    "shrink",
			Help:    "spend up to a minute reducing a failing case to a smaller one",
			Example: "false", DefaultHelp: "true",
			Var: &k.shrink,
		},
		{
			Name: "replay", FlagOnly: true, Replaces: []string{"seed", "seeds"},
			Help: "run a saved case instead of generating cases from seeds",
			Kind: "file", Example: "raft-123.json",
			Var: &k.replay,
		},
		fileSetting(&k.transcript, "transcript", "run.txt",
			"write a transcript of the run to this file; '-' means standard output"),
		fileSetting(&k.save, "save", "case.json", "save the failing case to this file instead of PROTOCOL-SEED.json"),
		verboseSetting(&k.verbose, "also show the speed of a simulated search, and how many commands, faults and crashes it had"),
		switchSetting(&k.reach, "reach",
			"list the pairs of features and faults that no case combined, and fail unless the runs reach every code path that the protocol's author marked as one that tests must run"),
	}
}

// chosen returns the protocols selected with --protocol. The default is all that can be simulated.
func (k *checking) chosen() ([]smr.Protocol, error) {
	if k.IsSet("start") {
		return k.chosenServers()
	}
	if k.names = k.withExec(k.names); len(k.names) == 0 || k.meansAll(k.names) {
		if chosen := lists.Filter(k.protocols, func(p smr.Protocol) bool { return capability.CanSimulate(&p) }); len(chosen) > 0 {
			k.omitted = config.ProtocolNames(lists.Filter(k.protocols, func(p smr.Protocol) bool { return !capability.CanSimulate(&p) }))
			return chosen, nil
		}
		return k.protocols, nil // each reports that it cannot be simulated
	}
	var chosen []smr.Protocol
	for _, name := range k.names {
		p, err := k.protocol(name)
		if err != nil {
			return nil, err
		}
		chosen = append(chosen, *p)
	}
	return chosen, nil
}

// validate returns the protocols to check, or all errors in the command line.
func (k *checking) validate() ([]smr.Protocol, error) {
	staleErr := k.allowStaleReads()
	chosen, err := k.chosen()
	errs := append(flagErrors{err, staleErr}, k.liveErrors()...)
	errs.addIf(k.seeds < 1 && k.IsSet("seeds"), "seeds", "must be positive, such as 1000")
	errs.addIf(k.jobs < 1 || k.jobs > 1024, "jobs", "must be between 1 and 1024")
	errs.addIf(k.time < 0 || k.time == 0 && k.IsSet("time"), "time", "must be positive, such as 10m")
	errs.addIf(k.IsSet("seed") && k.IsSet("seeds"), "seed", "cannot be combined with --seeds; use one of the two")
	errs.addIf(k.IsSet("replay") && k.replay == "", "replay", "needs a file, such as raft-123.json")
	one := k.IsSet("seed") || k.IsSet("replay")
	errs.addIf(k.IsSet("replay") && (k.IsSet("seed") || k.IsSet("seeds")), "replay", "cannot be combined with --seed or --seeds, because the file defines the case")
	errs.addIf(one && k.IsSet("first"), "first", "cannot be combined with --seed or --replay; use it with --seeds or --time")
	errs.addIf(k.first > maxFirst, "first", "must be at most 2^63, to leave room for the following seeds")
	errs.addIf(k.transcript != "" && !one, "transcript", "needs --seed or --replay to select one run")
	return chosen, k.Check(errs...)
}

// maxFirst is the largest first seed. It keeps the following seeds from overflowing.
const maxFirst = 1 << 63

// run replays a case or runs seeds, depending on the flags.
func (k *checking) run(ctx context.Context, ex *execution, chosen []smr.Protocol) error {
	k.began = time.Now()
	if k.replay != "" && live.IsCase(k.replay) {
		return k.replayLive(ctx, ex.progress)
	}
	k.runner.Pool = nodes.NewPool()
	defer k.runner.Pool.Close()
	for i, p := range chosen {
		var err error
		if p.Command == "" {
			continue
		}
		if chosen[i], err = k.prepareProgram(ctx, p); err != nil {
			return failed(err)
		}
	}
	if k.replay != "" {
		return k.replayed(ctx, slices.Concat(chosen, k.protocols))
	}
	if len(k.omitted) > 0 {
		say(k.stderr, "not checked, because they cannot be simulated: "+strings.Join(k.omitted, ", "))
	}
	defer debug.SetGCPercent(debug.SetGCPercent(searchGOGC))
	return k.search(ctx, chosen, ex.progress)
}

// prepareProgram decides whether the program of p runs in real time, and returns the protocol to check.
func (k *checking) prepareProgram(ctx context.Context, p smr.Protocol) (smr.Protocol, error) {
	mustSimulate := k.network == config.NetworkSim || k.replay != ""
	if k.wantsRealTime() && !mustSimulate {
		k.realTime = true
		return p, nil
	}
	prepared, err := swarm.Prepare(ctx, p)
	if _, ok := errors.AsType[swarm.NotSimulatedError](err); ok && !mustSimulate && ctx.Err() == nil {
		say(k.stderr, "checking in real time; --network sim shows why the node cannot be simulated")
		k.realTime = true
		return p, nil
	}
	return prepared, err
}

// isLive reports whether p is checked in real time.
func (k *checking) isLive(p smr.Protocol) bool { return k.start != "" || k.realTime && p.Command != "" }

// searchGOGC is the GOGC value while searching and shrinking. It can be high because the live heap is small.
const searchGOGC = 800

// search runs the seeds of each protocol.
func (k *checking) search(ctx context.Context, chosen []smr.Protocol, progress *progress) error {
	var errs []error
	for i, p := range chosen {
		k.waiting = len(chosen) - i - 1
		if k.isLive(p) {
			if i > 0 {
				fmt.Fprintln(k.stdout)
			}
			errs = append(errs, k.searchLive(ctx, p, progress))
			continue
		}
		if k.IsSet("seed") {
			errs = append(errs, k.one(ctx, p, swarm.Draw(p, k.seed), replayLine(p, k.seed), k.shrink))
			continue
		}
		s := swarm.Search{Runner: k.runner, Protocol: p, First: k.first, Seeds: uint64(k.seeds), Jobs: k.jobs}
		if k.time == 0 && !k.IsSet("seeds") {
			s.Seeds = swarm.DefaultSeeds(p)
		}
		s.Time = k.timeShare()
		s.Progress = func(t *swarm.Tally) { progress.search(nameOf(p), t) }
		tally, err := s.Run(ctx)
		progress.done()
		if err != nil {
			return errors.Join(append(errs, failed(err))...)
		}
		if i > 0 {
			fmt.Fprintln(k.stdout)
		}
		summary := tally.Result()
		summary.Protocol = nameOf(p)
		detail := content.CheckDetail{Counters: k.verbose, Probes: k.verbose || k.reach, Pairs: k.reach}
		if err := k.printSearch(content.Check(summary, detail)); err != nil {
			return err
		}
		if n := len(tally.Warned); n > 0 {
			fmt.Fprintln(k.stdout)
			k.printLabelled("WARNING", fmt.Sprintf("in %s, first in seed %d: %s", doc.Plural(n, "seed"), tally.Warned[0], tally.Warning))
			fmt.Fprintf(k.stdout, "REPLAY      %s\n", replayLine(p, tally.Warned[0]))
		}
		if missing := tally.Missing(); k.reach && len(missing) > 0 && tally.Failed == nil {
			errs = append(errs, failed(fmt.Errorf("%s: %d marked code paths were not reached in %s seeds, so that code is untested; run more seeds", nameOf(p), len(missing), workload.Count(tally.Seeds))))
		}
		if tally.Failed != nil {
			saver := k.saver(p, tally.Failed, replayLine(p, tally.Failed.Seed), k.shrink)
			errs = append(errs, k.reportViolation(ctx, tally.Violation, saver))
		}
	}
	return worst(errs)
}

// timeShare divides the rest of --time among the remaining protocols. It returns 0 only if there is no limit.
func (k *checking) timeShare() time.Duration {
	if k.time == 0 {
		return 0
	}
	return max(1, (k.time-time.Since(k.began))/time.Duration(k.waiting+1))
}

// worst joins errors under the highest exit status among them.
func worst(errs []error) error {
	joined := errors.Join(errs...)
	if joined == nil {
		return nil
	}
	status := 0
	for _, err := range errs {
		if f, ok := errors.AsType[*failure](err); ok {
			status = max(status, f.status)
		} else if err != nil {
			status = max(status, exitFailed)
		}
	}
	return &failure{status, joined}
}

// search shows the progress of a search.
func (p *progress) search(protocol string, t *swarm.Tally) {
	count := workload.Count(t.Seeds)
	if t.Of > 0 {
		count += " of " + workload.Count(t.Of)
	}
	p.tell(fmt.Sprintf("%s  seed %s  %.0f seeds/s  %s events/s per core", protocol, count,
		float64(t.Seeds)/max(t.Took.Seconds(), 1e-9), workload.Count(uint64(t.EventsPerSecond()))))
}
