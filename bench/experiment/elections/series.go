package elections

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// The runs of a series.
const (
	seriesLength    = 10 * time.Minute // after which a new cluster continues the series
	seriesFruitless = 5                // runs in a row without a failover, after which the series fails
)

// IsSeries reports whether the trials of a setting are successive failovers of real processes, because a trial
// cannot control their steps.
func IsSeries(c *Config, p *smr.Protocol) bool {
	return p.Service != nil || p.Command != "" && c.Live()
}

// seriesConfig returns the configuration of the runs of a series.
func seriesConfig(c *Config, p *smr.Protocol) bench.Config {
	in := config.NewInput(config.RunSettings).With(
		"rate", workload.Rate(c.SeriesRate()).String(),
		"arrival", "constant", "size", "8B", "warmup", "0s", "fault", "crash leader at 0s")
	if p.Service != nil {
		in = in.With("start", fmt.Sprintf("%s:%d", config.SystemName(p), c.Cluster.Nodes))
	} else {
		in = in.With("exec", p.Command, "read-ratio", "0%", "keys", "100")
		if p.ServesReads(smr.ReadStale) {
			in = in.With("read-mode", string(smr.ReadStale))
		}
	}
	run, _ := in.Resolve() // Only the number of servers can be invalid, and then the run does not pass validation.
	c.Stored().ApplyTo(&run)
	run.Delay, run.Jitter = (c.shortestDelay()+run.Delay)/2, run.Jitter+c.DelaySpread/2 // A run has no range of delays.
	run.Duration = seriesLength + c.GiveUp
	if c.Crash == result.CrashRegion {
		crash := fault.Fault{Verb: fault.Crash, Target: fault.Target{Role: fault.Nodes, Nodes: c.largestCrash()}}
		run.Faults = []string{crash.String()}
	}
	if run.Regions() > 0 {
		run.ClientRegions = run.NodeRegions()[:1] // One load generator keeps the intervals equal.
	}
	return run
}

// checkSeries returns the errors of a series whose setting is otherwise valid.
func checkSeries(c *Config, p *smr.Protocol) error {
	var errs problems
	add := errs.add
	add(c.Start != result.StartCrash, "start", "in real time, every trial of %s begins with a crash; remove this flag", p.Name)
	add(c.Crash == result.CrashRegion && c.Cluster.FirstLeader() == smr.None, "crash",
		"in real time, this needs a leader that --leader can place; otherwise use consbench run --fault 'crash region NAME at 2s'")
	add(c.Down > 0, "down", "in real time, all nodes of %s run; remove this flag", p.Name)
	add(c.GiveUp > seriesLength, "give-up", "in real time, a trial of %s can take at most %s", p.Name, workload.FormatDuration(seriesLength))
	if p.Service != nil {
		add(c.Logs != result.LogsEqual, "logs", "the logs of %s cannot be arranged; use equal", p.Name)
		add(c.longestSync() > 0, "start",
			"the servers use a real disk; remove --sync-latency, --candidate-persist and --voter-persist")
		shortest, longest := ServerTimeouts(p, c.Cluster.ElectionMin, c.Cluster.ElectionMax)
		add(shortest != c.Cluster.ElectionMin || longest != c.Cluster.ElectionMax, "election-timeout", "%s cannot have the range %s; use %s",
			p.Name, workload.FormatRange(c.Cluster.ElectionMin, c.Cluster.ElectionMax), workload.FormatRange(shortest, longest))
	}
	run := seriesConfig(c, p)
	return errors.Join(append(errs, run.Validate([]smr.Protocol{*p}))...)
}

// ServerTimeouts returns the election timeouts that the servers of p use if they are asked for the given range.
func ServerTimeouts(p *smr.Protocol, shortest, longest time.Duration) (_, _ time.Duration) {
	if p.Service.ElectionTimeouts == nil {
		return shortest, longest
	}
	from, to := p.Service.ElectionTimeouts(smr.Time(shortest))
	return time.Duration(from), time.Duration(to)
}

// series collects the failovers of one setting.
type series struct {
	result.ElectionSeries
	samples  []Sample
	warnings []result.Warning
}

// runSeries is like [Run] for a setting for which [IsSeries] is true. o says how its runs are observed.
func runSeries(ctx context.Context, c Config, p smr.Protocol, progress func(done int), o bench.Options) (*series, error) {
	s := &series{ElectionSeries: result.ElectionSeries{Rate: c.SeriesRate()}}
	cfg := seriesConfig(&c, &p)
	progress(0)
	for fruitless := 0; len(s.samples) < c.Trials; cfg.Seed++ {
		before, done := len(s.samples), 0
		o.Failovers = &bench.Failovers{Count: c.Trials - before, GiveUp: c.GiveUp, Done: func() {
			done++
			progress(before + done)
		}}
		file, err := o.Run(ctx, cfg, []smr.Protocol{p}, nil)
		if file != nil && len(file.Runs) > 0 {
			err = cmp.Or(err, s.add(&file.Runs[0], done, c.GiveUp))
		}
		if err != nil {
			return s, err
		}
		fruitless++
		if len(s.samples) > before {
			fruitless = 0
		}
		if fruitless == seriesFruitless {
			return s, fmt.Errorf("%s: %d clusters in a row elected another leader than --leader; use --leader '' to crash any leader", p.Name, fruitless)
		}
	}
	return s, nil
}

// needsPromotion is the warning about an unfinished trial of servers that have no quorum.
var needsPromotion = result.Warning{
	Code: result.WarnOther,
	Text: "the server config has quorum: none, so a standby may need a command to take over, and trials run no commands; " +
		"to measure such a failover, use consbench run --fault 'crash leader at 2s; run COMMAND on node 2 at 3s'",
}

// add adds the first failovers of a run. It returns an error instead if the run violated a correctness check.
func (s *series) add(run *result.Run, count int, giveUp time.Duration) error {
	outcome := run.Outcome()
	if outcome == result.OutcomeIncorrect {
		return fmt.Errorf("%s: %w", run.Protocol, run.Err())
	}
	problem := fmt.Sprintf("a run of %s was %s: %s", run.Protocol, strings.ToUpper(string(outcome)), run.Reason())
	if outcome != result.OutcomeCorrect && outcome != result.OutcomeInterrupted {
		s.warnings = append(s.warnings, result.Warning{Code: result.WarnOther, Text: problem})
	}
	matters := func(w result.Warning) bool { return w.Code.Has(result.AffectsTrials) }
	s.warnings = append(s.warnings, lists.Filter(run.CodedWarnings(), matters)...)
	s.OwnTimers = run.Hidden.Has(result.AspectTimers) // Only the nodes of --exec list what they hide.
	s.Setup = run.Setup
	inTime := func(took *int64) smr.Time {
		if took == nil || time.Duration(*took) > giveUp {
			return smr.Never
		}
		return smr.Time(*took)
	}
	failovers := run.Failovers()
	for _, f := range failovers[:min(count, len(failovers))] {
		if inTime(f.FirstCommit) == smr.Never && run.Warned(result.WarnGuessedLeader) {
			return fmt.Errorf("%s: nothing was measured: no write succeeded within %s of a crash, and the crashed node was only "+
				"guessed to be the leader; use the extension status to name it (see docs/your-system/node-protocol.md)",
				run.Protocol, workload.FormatDuration(giveUp))
		}
		if inTime(f.FirstCommit) == smr.Never && run.QuorumRule == result.QuorumNone && !slices.Contains(s.warnings, needsPromotion) {
			s.warnings = append(s.warnings, needsPromotion)
		}
		missedPhase := f.FirstCommit != nil && (f.Detected == nil || f.Elected == nil || f.Announced == nil)
		s.OnlyFirstCommit = s.OnlyFirstCommit || missedPhase || !run.Covers(result.AspectElections)
		s.samples = append(s.samples, Sample{
			Detected: inTime(f.Detected), Elected: inTime(f.Elected), Announced: inTime(f.Announced),
			FirstCommit: inTime(f.FirstCommit), Rounds: f.Rounds, Split: f.Rounds > 1,
		})
	}
	return nil
}

// amend adds the description of the series to its summary, and removes what was not observed.
func (s *series) amend(summary *result.ElectionSetting) {
	summary.Series = &s.ElectionSeries
	if !s.OnlyFirstCommit {
		return
	}
	unknown := phase(nil, nil)
	summary.Phases.Detected, summary.Phases.Elected, summary.Phases.Announced = unknown, unknown, unknown
	summary.Rounds, summary.SplitVoteRate, summary.SplitUnknown = result.ElectionRounds{}, 0, nil
	summary.Unfinished = lists.Count(s.samples, func(v Sample) bool { return v.FirstCommit == smr.Never })
}
