package swarm

import (
	"context"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/wal"
)

// Shrunk is a smaller case that fails in the same way as the original.
type Shrunk struct {
	Case          *Case
	Outcome       *Outcome
	Before        uint64 // events in the original case
	Runs          int    // cases tried
	Took          time.Duration
	WithinTheTime bool // shrinking finished within the time limit
}

// shrinker looks for smaller cases.
type shrinker struct {
	ctx      context.Context
	runner   *Runner
	protocol smr.Protocol
	want     invariant.Kind
	start    time.Time
	limit    time.Duration
	rng      *rand.Rand
	limiter  *parallel.Limiter
	best     Shrunk
	score    uint64 // of best
}

// Shrink removes the nodes, faults, operations, commands and non-default options that a failing case does not
// need, until nothing more can be removed or limit has passed. A smaller case is accepted if its
// violation has the same [invariant.Kind].
//
// Removing a fault changes the rest of the run, so the failure rarely recurs with the same seed.
// Shrink therefore tries each candidate with several seeds, and abandons a run once it is longer
// than the shortest known failure, which leaves time for thousands of runs. It first makes several
// random changes at a time, and then removes the remaining parts one by one.
func (rn *Runner) Shrink(ctx context.Context, p smr.Protocol, c *Case, limit time.Duration) (*Shrunk, error) {
	start := time.Now()
	out, err := rn.Run(ctx, p, c)
	if err != nil || out.Violation == nil {
		return nil, err
	}
	s := &shrinker{ctx: ctx, runner: rn, protocol: p, want: out.Violation.Kind(), start: start, limit: limit}
	s.rng = rand.New(rand.NewPCG(c.Seed, streamShrink))
	s.limiter = parallel.NewLimiter(runtime.GOMAXPROCS(0))
	s.best = Shrunk{Before: out.Events, WithinTheTime: true}
	s.keep(c, out)
	if out.Violation.Invariant == invariant.Recovery {
		// The case has a single period of faults already. With fewer sessions or smaller
		// windows, even a correct core would miss the bound.
		s.best.Took = time.Since(start)
		return &s.best, nil
	}
	s.shortenPatience()
	s.searchRandomly(s.limit / 2)
	for again := true; again && s.hasTime(); {
		again = false
		for _, pass := range []func() bool{s.shortenPatience, s.operations, s.faults, s.lasting, s.trials, s.nodes, s.resetOptions, s.resetLimits, s.commands} {
			if s.hasTime() {
				again = pass() || again
			}
		}
		if s.hasTime() {
			again = s.searchRandomly(s.limit) || again
		}
	}
	s.best.Took = time.Since(start)
	return &s.best, ctx.Err()
}

// hasTime reports whether there is time left.
func (s *shrinker) hasTime() bool { return s.until(s.limit) }

func (s *shrinker) until(limit time.Duration) bool {
	if time.Since(s.start) < limit && s.ctx.Err() == nil {
		return true
	}
	s.best.WithinTheTime = s.best.WithinTheTime && limit < s.limit
	return false
}

// The weights say how many more events a case may take if it has one fault or one node or group fewer.
const (
	faultWeight = 3
	nodeWeight  = 10
)

func weight(c *Case) uint64 {
	return uint64(faultWeight*(len(c.Faults)+len(c.Lasting)+len(c.Operations)+len(c.Trials)) + nodeWeight*(c.Nodes+c.Groups))
}

// keep makes c the best case, without the faults and operations that follow its violation.
func (s *shrinker) keep(c *Case, out *Outcome) {
	s.best.Case, s.best.Outcome = c, out
	c, at := s.copy(), Time(out.Violation.At)
	c.Faults = slices.DeleteFunc(c.Faults, func(f Fault) bool { return f.At > at })
	c.Operations = slices.DeleteFunc(c.Operations, func(o Operation) bool { return o.At > at })
	if s.best.Case.operates() { // A later loss of a log can be the reason why a change was not requested.
		if again, err := s.runner.perform(s.ctx, s.protocol, c, nil, 0); err != nil || again.Trace != out.Trace {
			c = s.best.Case
		}
	}
	s.best.Case, s.score = c, out.Events+weight(c)
}

// copy returns a copy of the best case so far.
func (s *shrinker) copy() *Case {
	c := *s.best.Case
	c.Faults, c.Lasting, c.Operations = slices.Clone(c.Faults), slices.Clone(c.Lasting), slices.Clone(c.Operations)
	c.Trials = slices.Clone(c.Trials)
	return &c
}

// tries is the number of cases in one round. It does not depend on the machine, so the result depends
// only on the time limit.
const tries = 8

// try runs cases, and keeps the best one that fails in the same way and whose score does not exceed
// most.
func (s *shrinker) try(most uint64, cases ...*Case) bool {
	outs := make([]*Outcome, len(cases))
	var jobs sync.WaitGroup
	for i, c := range cases {
		w := weight(c)
		if w >= most {
			continue
		}
		release := s.limiter.Acquire(parallel.NodeMemory(&s.protocol))
		jobs.Go(func() {
			defer release()
			if out, err := s.runner.perform(s.ctx, s.protocol, c, nil, most-w); err == nil {
				outs[i] = out
			}
		})
	}
	jobs.Wait()
	s.best.Runs += len(cases)
	chosen := -1
	for i, out := range outs {
		if out == nil || out.Violation == nil || out.Violation.Kind() != s.want {
			continue
		}
		if score := out.Events + weight(cases[i]); score <= most && out.Events <= s.best.Before && s.confirmed(cases[i]) {
			chosen, most = i, score-1
		}
	}
	if chosen >= 0 {
		s.keep(cases[chosen], outs[chosen])
	}
	return chosen >= 0
}

// confirmed reports whether a case with a shortened time limit for progress also fails with the full
// limit.
func (s *shrinker) confirmed(c *Case) bool {
	if c.Patience == 0 {
		return true
	}
	patient := *c
	patient.Patience = 0
	s.best.Runs++
	out, err := s.runner.perform(s.ctx, s.protocol, &patient, nil, 0)
	return err == nil && out.Violation != nil && out.Violation.Kind() == s.want
}

// reseed returns c and copies of it with other seeds.
func (s *shrinker) reseed(c *Case) []*Case {
	cases := []*Case{c}
	for range tries - 1 {
		again := *c
		again.Seed = s.seed()
		cases = append(cases, &again)
	}
	return cases
}

// seed draws a seed that is easy to read.
func (s *shrinker) seed() uint64 { return 1 + s.rng.Uint64N(9999) }

// faults removes ranges of faults, the longest first (Zeller and Hildebrandt, "Simplifying and
// isolating failure-inducing input", 2002).
func (s *shrinker) faults() (better bool) {
	for size := max(1, len(s.best.Case.Faults)/2); size >= 1; size /= 2 {
		for from := 0; from < len(s.best.Case.Faults) && s.hasTime(); {
			c := s.copy()
			c.Faults = slices.Delete(c.Faults, from, min(from+size, len(c.Faults)))
			if s.try(s.score, s.reseed(c)...) {
				better = true
			} else {
				from += size
			}
		}
	}
	return better
}

// lasting removes lasting faults one at a time.
func (s *shrinker) lasting() (better bool) {
	for i := len(s.best.Case.Lasting) - 1; i >= 0 && s.hasTime(); i-- {
		c := s.copy()
		c.Lasting = slices.Delete(c.Lasting, i, i+1)
		better = s.try(s.score, s.reseed(c)...) || better
	}
	return better
}

// trials removes trials one at a time, or else their disturbances.
func (s *shrinker) trials() (better bool) {
	for i := len(s.best.Case.Trials) - 1; i >= 0 && s.hasTime(); i-- {
		c := s.copy()
		c.Trials = slices.Delete(c.Trials, i, i+1)
		simpler := []func(*Case){
			func(c *Case) { c.Trials[i] = Trial{} },
			func(c *Case) { c.Trials[i].Drain = false },
			func(c *Case) { c.Trials[i].Serve = false },
		}
		better = s.try(s.score, s.reseed(c)...) || s.tryEach(0, simpler) || better
	}
	return better
}

// resetLimits resets the limits of the hosts one at a time.
func (s *shrinker) resetLimits() bool {
	var resets []func(*Case)
	for i := range s.best.Case.hostLimits() {
		resets = append(resets, func(c *Case) { *c.hostLimits()[i].value = 0 })
	}
	return s.tryEach(0, resets)
}

// nodes removes replicas one at a time, together with their faults.
func (s *shrinker) nodes() (better bool) {
	for n := s.best.Case.Nodes; n > 0 && s.hasTime(); n-- {
		c := s.copy()
		without(c, n)
		if c.Validate() == nil && s.try(s.score, s.reseed(c)...) {
			better, n = true, s.best.Case.Nodes+1
		}
	}
	return better
}

// without takes node n out of a case.
func without(c *Case, n int) {
	if n > c.voters() {
		c.Spares--
	}
	c.Nodes--
	c.Q1, c.Q2 = min(c.Q1, c.voters()), min(c.Q2, c.voters())
	operationsWithout(c, n)
	for i := range c.Trials {
		if t := &c.Trials[i]; t.Node >= max(n, 2) {
			t.Node--
		}
	}
	for _, faults := range []*[]Fault{&c.Faults, &c.Lasting} {
		*faults = slices.DeleteFunc(*faults, func(f Fault) bool { return f.Node == n || f.Peer == n || f.Side == 1<<(n-1) })
		for i := range *faults {
			f := &(*faults)[i]
			if f.Node > n {
				f.Node--
			}
			if f.Peer > n {
				f.Peer--
			}
			f.Side = dropBit(f.Side, n)
		}
	}
	c.Faults = slices.DeleteFunc(c.Faults, func(f Fault) bool {
		return f.Kind == Partition && f.Group == "" && (f.Side == 0 || f.Side == 1<<c.Nodes-1)
	})
}

// options lists functions that each reset one option to its simplest value.
var options = []func(*Case){
	func(c *Case) { c.setGroups(1) },
	func(c *Case) { c.setGroups(c.Groups / 2) },
	func(c *Case) { c.setGroups(c.Groups - 1) },
	func(c *Case) { c.IdleGroups = 0 },
	func(c *Case) { c.Sleep = false },
	func(c *Case) { c.Storage = Storage{} },
	func(c *Case) { c.Storage.Separate = false },
	func(c *Case) { c.Storage.SyncEach, c.Storage.Jitter, c.Storage.Uneven = false, false, false },
	func(c *Case) { c.Storage.Blocking = false },
	func(c *Case) { c.Storage.Database = 0 },
	func(c *Case) { c.Storage.Segment = 0 },
	func(c *Case) { c.Storage.Limits = wal.Limits{} },
	func(c *Case) { c.Storage.Crashes = wal.Crashes{} },
	func(c *Case) { c.Limits = replica.Limits{} },
	func(c *Case) { c.Connections, c.FewResults = false, false },
	func(c *Case) { c.Workers = 0 },
	func(c *Case) { c.Throttle = 0 },
	func(c *Case) { c.Loss = 0 },
	func(c *Case) { c.Duplicate = 0 },
	func(c *Case) { c.Reorder = 0 },
	func(c *Case) { c.Q1, c.Q2 = 0, 0 },
	func(c *Case) { c.PreVote = false },
	func(c *Case) { c.CheckQuorum = false },
	func(c *Case) { c.OutOfOrder = false },
	func(c *Case) { c.BatchWait = 0 },
	func(c *Case) { c.Pipeline = 0 },
	func(c *Case) { c.Forward = false },
	func(c *Case) { c.Batch = 1 },
	func(c *Case) { c.Spread = false },
	func(c *Case) { c.DelayMin = c.DelayMax },
	func(c *Case) { c.Sync = 0 },
	func(c *Case) { c.Keys, c.KeyValue = 0, KeyValue{} },
	func(c *Case) { c.Keys = min(c.Keys, 1) },
	func(c *Case) { c.KeyValue.Mix = "" },
	func(c *Case) { c.KeyValue.ApplyLatency = 0 },
	func(c *Case) { c.KeyValue.Sticky = false },
	func(c *Case) { c.ExtraReads = 0 },
	func(c *Case) { c.ExtraSnapshots = 0 },
	func(c *Case) { c.EveryVoter = false },
	func(c *Case) { c.Sizes = "" },
	func(c *Case) { c.Size, c.Sizes = 8, "" },
	func(c *Case) { c.Compact, c.Retain = 1<<20, 64<<10 },
	func(c *Case) { c.Inflight = c.MaxFrame },
	func(c *Case) { c.Heartbeat = c.ElectionMin / 2 },
	func(c *Case) { c.Retry = 2 * c.ElectionMax },
	func(c *Case) { c.Sessions, c.Open = 1, 1 },
	func(c *Case) { c.RateTrace = nil },
	func(c *Case) { c.Rate, c.RateTrace = 0, nil },
	func(c *Case) {
		if !slices.ContainsFunc(c.Faults, func(f Fault) bool { return f.Kind == DiskTear || f.Kind == DiskCorrupt }) {
			c.Files = false
		}
	},
}

// resetOptions resets the options one at a time.
func (s *shrinker) resetOptions() bool { return s.tryEach(0, options) }

// tryEach applies the changes one at a time, and keeps those that lower the score by at least gain.
func (s *shrinker) tryEach(gain uint64, changes []func(*Case)) (better bool) {
	for _, change := range changes {
		c := s.copy()
		if change(c); s.hasTime() && !same(c, s.best.Case) && c.Validate() == nil && s.try(s.score-gain, s.reseed(c)...) {
			better = true
		}
	}
	return better
}

func same(a, b *Case) bool { return string(a.JSON()) == string(b.JSON()) }

// commands makes the clients send less, and the run shorter.
func (s *shrinker) commands() bool {
	at := Time(s.best.Outcome.Violation.At)
	return s.tryEach(1, []func(*Case){
		func(c *Case) { c.Sessions = max(1, c.Sessions/2) },
		func(c *Case) { c.Open = max(1, c.Open/2) },
		func(c *Case) { c.Rate = 2e9 / float64(c.ElectionMax) },
		func(c *Case) { c.Rate /= 2 },
		func(c *Case) { c.Load = 0 },
		func(c *Case) { c.Load = min(c.Load, at/4) },
		func(c *Case) { c.Load = min(c.Load, at/2) },
		func(c *Case) { c.Load = min(c.Load, at*3/4) },
		func(c *Case) { c.Span = min(c.Span, at) / 2; c.Load = min(c.Load, c.Span) },
	})
}

// shortenPatience repeatedly halves the time limit for progress, down to a time that is still ample
// for a correct cluster.
func (s *shrinker) shortenPatience() (better bool) {
	for s.best.Outcome.Violation.Invariant == invariant.Progress && s.hasTime() {
		c := s.copy()
		if c.Patience == 0 {
			c.Patience = Time((&run{Case: c, protocol: s.protocol}).patience())
		}
		c.Patience = max(c.Patience/2, 20*(c.ElectionMax+8*(c.DelayMax+c.Sync))+10*c.Retry)
		if c.Patience == s.best.Case.Patience || !s.try(s.score-1, c) {
			break
		}
		better = true
	}
	return better
}
