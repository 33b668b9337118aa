package swarm

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/probe"
)

// Search runs a range of seeds for one protocol.
type Search struct {
	Runner   Runner
	Protocol smr.Protocol
	First    uint64        // the first seed
	Seeds    uint64        // the number of seeds; 0 means as many as Time allows
	Time     time.Duration // real time after which no new seed starts; 0 means no limit
	Jobs     int           // seeds to run in parallel, as far as memory allows
	Progress func(*Tally)  // called after every seed, one call at a time; may be nil

	draw func(smr.Protocol, uint64) *Case // replaces Draw if it is not nil
}

// DefaultSeeds returns the number of seeds that a search of p runs by default. A case takes up to twice
// as long without a leader.
func DefaultSeeds(p smr.Protocol) uint64 {
	if p.Command != "" {
		return programSeeds
	}
	if !p.Routing().HasLeader() {
		return 2000
	}
	return 4000
}

// Tally summarises the seeds that have finished.
type Tally struct {
	Protocol  string
	First     uint64
	Seeds     uint64
	Of        uint64 // seeds requested; 0 if only the time was limited
	Events    uint64
	Chosen    uint64
	Commands  uint64
	Changes   uint64        // membership changes committed
	Transfers uint64        // transfers whose target won the next election
	Took      time.Duration // real time
	CPU       time.Duration // CPU time of the process
	Virtual   smr.Time
	Faults    map[Kind]uint64
	Points    map[string]uint64 // crashes at crash points, by boundary
	Probes    probe.Set         // coverage probes reached
	Skipped   []invariant.Skip  // checks that could not be applied
	pairs     pairs

	Warned  []uint64 // the seeds with a warning, in ascending order
	Warning string   // that of the first of them

	Failed    *Case // the failing case of the lowest seed
	Violation *invariant.Violation
	Cut       bool // the time limit was reached before all seeds had run
}

// Run runs the search until the first violation. It counts the seeds in their order, whichever
// finishes first, so that the result does not depend on Jobs.
func (s *Search) Run(ctx context.Context) (*Tally, error) {
	t := &Tally{Protocol: s.Protocol.Name, First: s.First, Of: s.Seeds, Faults: make(map[Kind]uint64), Points: make(map[string]uint64)}
	t.pairs.protocol, t.Skipped = implemented(s.Protocol)
	start, usage := time.Now(), measure.ReadUsage()
	var (
		mu    sync.Mutex
		next  = s.First
		end   = s.First + s.Seeds
		fault error
		early = map[uint64]finished{} // seeds that have finished before a lower one
		jobs  sync.WaitGroup
	)
	if s.Seeds == 0 {
		end = math.MaxUint64
	}
	draw := Draw
	if s.draw != nil {
		draw = s.draw
	}
	take := func() (seed uint64, ok bool) {
		mu.Lock()
		defer mu.Unlock()
		if next >= end || fault != nil || ctx.Err() != nil {
			return 0, false
		}
		if s.Time > 0 && next > s.First && time.Since(start) >= s.Time { // a search must not pass without a seed
			t.Cut = s.Seeds > 0
			return 0, false
		}
		next++
		return next - 1, true
	}
	limiter := parallel.NewLimiter(s.Jobs)
	workers := limiter.Workers(parallel.NodeMemory(&s.Protocol))
	for range workers {
		jobs.Go(func() {
			for seed, ok := take(); ok; seed, ok = take() {
				c := draw(s.Protocol, seed)
				release := limiter.Acquire(0)
				out, err := s.Runner.Run(ctx, s.Protocol, c)
				release()
				mu.Lock()
				if err != nil {
					if fault == nil && ctx.Err() == nil {
						fault = fmt.Errorf("%s seed %d: %w", s.Protocol.Name, seed, err)
					}
					mu.Unlock()
					return
				}
				if early[seed] = (finished{c, out}); out.Violation != nil {
					end = min(end, seed)
				}
				for f := early[s.First+t.Seeds]; f.c != nil && t.Failed == nil; f = early[s.First+t.Seeds] {
					delete(early, f.c.Seed)
					t.add(f.c, f.out)
				}
				t.Took, t.CPU = time.Since(start), time.Duration(measure.ReadUsage().Sub(usage).CPU)
				if s.Protocol.Command != "" { // The nodes do most of the work.
					t.CPU = t.Took * time.Duration(workers)
				}
				if s.Progress != nil {
					s.Progress(t)
				}
				mu.Unlock()
			}
		})
	}
	jobs.Wait()
	t.Took = time.Since(start)
	if fault == nil {
		fault = context.Cause(ctx)
	}
	return t, fault
}

// finished is a case with its outcome.
type finished struct {
	c   *Case
	out *Outcome
}

func (t *Tally) add(c *Case, o *Outcome) {
	if t.Violation = o.Violation; o.Violation != nil {
		t.Failed = c
	}
	if o.Warning != "" {
		t.Warned = append(t.Warned, c.Seed)
		t.Warning = cmp.Or(t.Warning, o.Warning)
	}
	t.pairs.add(c, o)
	t.Seeds++
	t.Events += o.Events
	t.Chosen += o.Chosen
	t.Commands += o.Commands
	t.Changes += o.Changes
	t.Transfers += o.Transfers
	t.Virtual += o.Time
	t.Probes.Add(&o.Probes)
	t.Skipped = invariant.Merge(t.Skipped, o.Skipped...)
	for k, n := range o.Faults {
		t.Faults[k] += n
	}
	for b, n := range o.Crashes {
		if n > 0 {
			t.Points[pointName(b)] += n
		}
	}
}

// Result returns the summary that reports are made from.
func (t *Tally) Result() *result.Search {
	r := &result.Search{
		Protocol: t.Protocol, First: t.First, Seeds: t.Seeds, Planned: t.Of, TimedOut: t.Cut, Violation: t.Failed != nil,
		Events: t.Events, EventsPerSecond: t.EventsPerSecond(), Chosen: t.Chosen, Commands: t.Commands,
		Elapsed: t.Took, Simulated: time.Duration(t.Virtual), Probes: len(t.missing(new(probe.Set))),
	}
	r.Pairs, r.UnreachedPairs = t.pairs.missing()
	for _, k := range Kinds {
		if k.suits(&t.pairs.protocol) {
			r.Faults = append(r.Faults, result.SearchCount{Name: string(k), Count: t.Faults[k]})
		}
	}
	for _, c := range []result.SearchCount{{Name: "transfer", Count: t.Transfers}, {Name: "membership-change", Count: t.Changes}} {
		if c.Count > 0 { // not every protocol supports operations
			r.Faults = append(r.Faults, c)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(t.Points)) {
		r.Crashes = append(r.Crashes, result.SearchCount{Name: name, Count: t.Points[name]})
	}
	for _, s := range t.Skipped {
		r.Omissions = append(r.Omissions, result.Omission{Check: s.Check, Extent: result.OmissionSkipped, Reason: s.Reason})
	}
	for _, id := range t.Missing() {
		r.Unreached = append(r.Unreached, result.SearchProbe{Name: id.String(), Meaning: id.Info().Means})
	}
	return r
}

// Missing lists the coverage probes that no seed reached.
func (t *Tally) Missing() []probe.ID { return t.missing(&t.Probes) }

func (t *Tally) missing(reached *probe.Set) []probe.ID {
	if t.pairs.protocol.Command != "" { // A program has no probes.
		return nil
	}
	return reached.Missing(t.Protocol)
}

// EventsPerSecond returns the number of events simulated per second of CPU time.
func (t *Tally) EventsPerSecond() float64 {
	busy := cmp.Or(t.CPU, t.Took) // not every system reports CPU time
	return float64(t.Events) / max(busy.Seconds(), 1e-9)
}
