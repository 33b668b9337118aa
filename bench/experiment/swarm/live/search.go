// Package live implements "consbench check" for systems that run only in real time.
//
// A case is an ordinary run of package bench, with random settings and with faults from [swarm.DrawSchedule]. Cases
// mostly wait, so several run at once. A case that is undecided is repeated alone, because the others may have
// slowed it down.
package live

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
)

// Replays is how often a failing or saved case is run again.
const Replays = 5

// DefaultTime is the length of a search that has no other limit.
const DefaultTime = 2 * time.Minute

// DefaultJobs returns the number of cases that run at once by default.
func DefaultJobs() int { return min(4*runtime.GOMAXPROCS(0), 16) }

// firstJobs is the number of cases that run at once until some have finished in time.
const firstJobs = 2

// caseElections is the usual length of a case, in election timeouts.
const caseElections = 20

// errNothingPassed is the error of a search that has no violation, but no evidence of correctness either.
var errNothingPassed = errors.New("no case passed at its first attempt, so nothing was shown to be correct; " +
	"this machine may be too slow or too busy, so try --jobs 1 or a longer --election-timeout")

// errNoCrash is the error of a search that has no violation, but has not shown that the nodes survive a crash.
var errNoCrash = errors.New("no crash took effect in a correct case, so the search does not pass; " +
	"the nodes may have had no leader at those times, so try a longer --time or --election-timeout")

// Search runs random cases of one system until the first violation.
type Search struct {
	Base      config.Config // names the system and its timers; a case replaces the workload and the faults
	Protocol  smr.Protocol
	VaryNodes bool  // cases have 3 to 5 nodes instead of Base.Nodes
	Replay    *Case // if it is not nil, it runs [Replays] times instead of the seeds

	First uint64        // the first seed
	Seeds uint64        // the number of seeds; 0 means as many as Time allows
	Time  time.Duration // after which only the first case starts, and to which long cases are shortened; 0 means no limit
	Jobs  int           // cases to run at once, as far as memory allows

	Path     string                   // where a failing case is saved; empty means PROTOCOL-SEED.json
	Progress func(*result.LiveSearch) // called after every case; may be nil
	Phase    func(string)             // is told what the search does while no case finishes; may be nil
	Estimate func(string)             // is told how long the search will take; may be nil
	Notify   func(string)             // see [bench.Options.Notify]
	Waiting  func(string)             // see [bench.Options.Waiting]
}

// Name returns what reports call the system.
func (s *Search) Name() string { return s.Base.NameOf(s.Protocol.Name) }

// session is the state of a running search.
type session struct {
	*Search
	execute    func(context.Context, *Case, bench.Options) (*result.Run, error)
	abort      context.CancelCauseFunc // ends the search with an error
	dir        string                  // holds the evidence of the attempts
	attempts   atomic.Int64
	began      time.Time
	overhead   time.Duration // the time that the first run took to start and to stop
	failover   time.Duration // the median that was measured; 0 if there is none
	unmeasured time.Duration // how long the search waited in vain for the failover of a described server
	excess     time.Duration // the most that a correct case took in addition to its duration
	jobs       int           // the cases that may run at once now; see [session.adapt]
	summary    result.LiveSearch
	failure    *attempt // the one that ended the search
	noLinks    bool     // link faults were refused

	covered map[result.FaultKind]bool // the kinds of the faults that took effect in correct runs

	scheduledFaults, skippedFaults      int
	scheduledOperations, doneOperations int
}

// Run runs the search, and saves a failing case with its evidence. If any case has finished, it returns the summary
// even with an error.
func (s *Search) Run(ctx context.Context) (*result.LiveSearch, error) {
	defer debug.SetGCPercent(debug.SetGCPercent(s.Base.GOGC)) // Overlapping runs restore each other's values.
	return (&session{Search: s, execute: s.runCase}).run(ctx)
}

func (s *session) run(ctx context.Context) (*result.LiveSearch, error) {
	dir, remove, err := wal.MakeTemporary(s.Base.Dir, "check-")
	if err != nil {
		return nil, err
	}
	defer remove()
	ctx, s.abort = context.WithCancelCause(ctx)
	defer s.abort(nil)
	s.dir, s.began = dir, time.Now()
	s.covered = map[result.FaultKind]bool{}
	s.summary = result.LiveSearch{Protocol: s.Name(), Faults: map[string]uint64{}}
	s.summary.Jobs = parallel.NewLimiter(s.Jobs).Workers(parallel.Unmeasured)
	s.jobs = s.initialJobs()
	if s.Replay != nil {
		err = s.replay(ctx)
	} else {
		err = s.search(ctx)
	}
	s.reportCoverage()
	if s.Replay == nil && s.failure == nil {
		s.reportMissingKinds()
	}
	s.reportSkippedFaults()
	s.reportIncompleteOperations()
	err = cmp.Or(context.Cause(ctx), err)
	if s.failure == nil && s.summary.Passed == 0 && (err == nil || errors.Is(err, errNoCrash)) {
		err = errNothingPassed
	}
	if s.summary.Cases == 0 {
		return nil, err
	}
	return &s.summary, err
}

func (s *Search) announce(phase string) {
	if s.Phase != nil {
		s.Phase(phase)
	}
}

// search runs the cases, and replays that of a violation.
func (s *session) search(ctx context.Context) error {
	abilities, err := s.discover(ctx)
	if err != nil {
		return err
	}
	if s.failure == nil {
		s.jobs = s.initialJobs()
		s.runCases(ctx, abilities)
	}
	if s.failure == nil {
		if abilities.crashes() && !s.covered[result.Crashes] {
			return errNoCrash
		}
		return nil
	}
	err = s.saveFailure()
	if s.failure.outcome == result.OutcomeIncorrect {
		s.announce("replaying the case with the violation")
		s.countRecurrences(s.repeat(ctx, s.failure.c, s.replaysOf(s.failure)))
	}
	return err
}

// runCases runs the cases of a search until one fails. An undecided case waits until the others have finished.
func (s *session) runCases(ctx context.Context, abilities *abilities) {
	cases := &sequence{session: s, abilities: abilities}
	for s.failure == nil && ctx.Err() == nil && cases.hasMore() {
		var undecided []*attempt
		next := func() *Case {
			if len(undecided) > 0 {
				return nil
			}
			return cases.next()
		}
		for a := range s.concurrently(ctx, next) {
			if errors.Is(a.err, cluster.ErrDiskControl) { // A node may use a call such as O_SYNC only now and then.
				abilities.disks = false
				s.omit(result.Omission{Check: diskChecks, Extent: result.OmissionSampled, Reason: a.diskRefusal()})
				continue
			}
			if reason := a.linkRefusal(); reason != "" { // A node may bypass the proxy only after a failover.
				abilities.verbs = s.withoutLinkFaults(abilities.verbs, reason)
				continue
			}
			if a.outcome == result.OutcomeUndecided {
				undecided = append(undecided, a)
				continue
			}
			s.settle(ctx, a)
			if s.failure != nil {
				break
			}
		}
		for _, a := range undecided {
			s.settle(ctx, a)
		}
	}
	if s.failure == nil && ctx.Err() == nil && abilities.crashes() && !s.covered[result.Crashes] {
		s.announce("no crash has taken effect yet, so a further case crashes any node")
		c := s.crashCase(abilities)
		c.Faults[0] = strings.Replace(c.Faults[0], "leader", "any", 1)
		s.settle(ctx, s.attempt(ctx, c))
	}
}

// replay runs the saved case, after checking that the nodes work without faults.
func (s *session) replay(ctx context.Context) error {
	cfg, err := s.Replay.config(s.Base)
	if err := cmp.Or(err, cfg.Validate([]smr.Protocol{s.Protocol})); err != nil {
		return err
	}
	s.Base.Nodes, s.Base.Heartbeat = cfg.Nodes, cfg.Heartbeat
	s.Base.ElectionMin, s.Base.ElectionMax = cfg.ElectionMin, cfg.ElectionMax
	if first := s.attempt(ctx, s.newCase(0)); first.err != nil {
		return first.err
	}
	attempts := s.repeat(ctx, s.Replay, Replays)
	if refused := lists.Find(attempts, func(a *attempt) bool { return errors.Is(a.err, cluster.ErrDiskControl) }); refused != nil {
		return (*refused).err
	}
	if i := slices.IndexFunc(attempts, func(a *attempt) bool { return a.outcome == result.OutcomeIncorrect }); i >= 0 {
		s.failure = attempts[i]
	}
	for _, a := range attempts {
		s.settle(ctx, a)
	}
	if s.failure == nil {
		return nil
	}
	err = s.saveFailure()
	s.countRecurrences(attempts)
	return err
}

// repeat runs a case several times.
func (s *session) repeat(ctx context.Context, c *Case, times int) []*attempt {
	started := 0
	return slices.Collect(s.concurrently(ctx, func() *Case {
		started++
		if started > times {
			return nil
		}
		return c
	}))
}

// stagger is the time between the starts of cases, because starting their processes takes the most CPU time.
const stagger = 400 * time.Millisecond

// concurrently runs cases until next returns nil, and yields the attempts that were not interrupted. If the caller
// stops early, it interrupts the other attempts and waits for them.
func (s *session) concurrently(ctx context.Context, next func() *Case) iter.Seq[*attempt] {
	return func(yield func(*attempt) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		finished := make(chan *attempt)
		for running := 0; ; running-- {
			for wait := time.Duration(0); running < s.jobs && ctx.Err() == nil; wait += stagger {
				c := next()
				if c == nil {
					break
				}
				running++
				go func() {
					async.Sleep(ctx, wait)
					finished <- s.attempt(ctx, c)
				}()
			}
			if running == 0 {
				return
			}
			a := <-finished
			s.adapt(a)
			s.learnMargin(a)
			if ctx.Err() == nil && !yield(a) {
				cancel()
			}
		}
	}
}

// initialJobs returns the number of cases that run at once at first. If the nodes' timers are longer than configured,
// cases wait more and finish later, so more of them start.
func (s *session) initialJobs() int {
	scaled := int(firstJobs * s.summary.Election / s.Base.ElectionMax)
	return min(max(scaled, firstJobs), s.summary.Jobs)
}

// adapt runs fewer cases at once if the machine was too slow for an attempt, and otherwise more. Overloaded clusters
// only hold elections, which tests little.
func (s *session) adapt(a *attempt) {
	switch {
	case a.outcome == result.OutcomeInterrupted:
	case a.outcome == result.OutcomeUndecided, a.wasLate(s.Base.ElectionMin / 4):
		s.jobs = max(s.jobs-1, 1)
	default:
		s.jobs = min(s.jobs+1, s.summary.Jobs)
	}
}

// settle counts an attempt, and decides whether it ends the search. If it is undecided, no other may be running.
func (s *session) settle(ctx context.Context, a *attempt) {
	if a.outcome == result.OutcomeInterrupted {
		return
	}
	s.count(a)
	switch {
	case s.failure != nil:
	case a.outcome == result.OutcomeIncorrect:
		s.failure = a
	case a.outcome == result.OutcomeUndecided:
		s.estimateRepeat(a)
		s.announce("repeating an undecided case alone")
		alone := s.attempt(ctx, a.c)
		s.countWork(alone)
		switch alone.outcome {
		case result.OutcomeCorrect:
			s.summary.CorrectAlone++
			s.warn("undecided", a.c.Seed, "the case was UNDECIDED, but CORRECT when repeated alone: "+a.headline())
		case result.OutcomeIncorrect:
			s.failure = alone
		case result.OutcomeUndecided:
			if a.c.hasHeavyLoad() && s.Replay == nil {
				s.stopHeavyLoad(alone)
			} else {
				s.failure = alone
			}
		}
	}
	s.summary.Elapsed = time.Since(s.began)
	if s.Progress != nil {
		s.Progress(&s.summary)
	}
}
