package smrtest

import (
	"flag"
	"fmt"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
)

var (
	flagSeed     = flag.Uint64("smrtest.seed", 0, "run only this seed of the random schedules")
	flagSeeds    = flag.Int("smrtest.seeds", 0, "how many random schedules to run (default 150, with -short 8)")
	flagFirst    = flag.Uint64("smrtest.first", 0, "the first seed of the random schedules (default 1)")
	flagProtocol = flag.String("smrtest.protocol", "", "run the suite for this protocol only")
)

// scheduledFaults are the fault types that random schedules inject.
const scheduledFaults = smr.Crashes | smr.LeaderCrashes | smr.Losses | smr.Duplicates | smr.Reorders | smr.Cuts |
	smr.Pauses

// Random runs one random schedule for each seed from first to first+n-1. The flags
// -smrtest.seed, -smrtest.first and -smrtest.seeds override these arguments.
//
// The seed determines the cluster's configuration, the proposals and the faults. All
// invariants are checked after every step. At the end, the faults are healed, and the
// cluster must make progress and converge. Each check that cannot be applied to p is
// reported as a skipped subtest.
func Random(t *testing.T, p smr.Protocol, first uint64, n int, opts ...Option) {
	t.Helper()
	s := settingsOf(p, opts)
	if *flagFirst != 0 {
		first = *flagFirst
	}
	if *flagSeed != 0 {
		first, n = *flagSeed, 1
	} else if *flagSeeds > 0 {
		n = *flagSeeds
	}
	var events, chosen uint64
	var skipped []invariant.Skip
	for seed := first; seed < first+uint64(n); seed++ {
		w, err := Schedule(p, seed, opts...)
		if err != nil {
			t.Fatalf("%s seed %d: %v\nreplay: go test . -run '%s' -smrtest.seed=%d -smrtest.protocol=%s", s.describe(seed), seed, err, t.Name(), seed, p.Name)
		}
		events += w.Events
		chosen += w.Chosen()
		skipped = invariant.Merge(skipped, w.Skipped()...)
	}
	for _, s := range skipped {
		t.Run(s.Check, func(t *testing.T) { t.Skip(s.Reason) })
	}
	t.Logf("%d schedules, %d events, %d entries chosen", n, events, chosen)
}

// schedule is one random run.
type schedule struct {
	*World
	settings
	faults    bool // whether faults are still being injected
	intensity smr.Time
	rate      smr.Time // mean time between proposals
}

// Schedule runs the random schedule for one seed and returns its final World.
func Schedule(p smr.Protocol, seed uint64, opts ...Option) (w *World, err error) {
	s := &schedule{settings: settingsOf(p, opts)}
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("panic: %v\n%s", v, debug.Stack())
			if s.World != nil {
				err = fmt.Errorf("at %v: %w", s.now, err)
			}
		}
	}()
	o := s.drawOptions(seed)
	o.Config.ReadMode = s.readMode
	s.World, err = NewWorld(p, o)
	if err != nil {
		return s.World, err
	}
	return s.World, s.run()
}

func (s *schedule) run() error {
	cfg := &s.opts.Config
	s.faults = true
	s.intensity = cfg.ElectionMax * smr.Time(1+s.rng.IntN(4)) / 2
	s.rate = cfg.ElectionMin / smr.Time(2+s.rng.IntN(60))
	span := 12 * cfg.ElectionMax
	hasLeader := s.Protocol.Routing().HasLeader()
	if s.stormy {
		s.storm = s.strike
		if hasLeader {
			span = 40 * cfg.ElectionMax
			s.After(s.gap(cfg.ElectionMax), s.dethrone)
		}
	}
	if s.rng.IntN(4) > 0 && hasLeader { // Otherwise faults start before the first election.
		s.RunUntil(s.now+20*cfg.ElectionMax, func() bool { return s.Leader() >= 0 })
	}
	s.After(0, s.propose)
	if s.readMode != "" {
		s.After(0, s.read)
	}
	if s.operates {
		s.After(0, s.operate)
	}
	s.After(s.gap(s.intensity), s.fault)
	s.Run(s.now + span)
	s.faults = false
	s.heal()
	return s.converge()
}

// heal ends all faults, except that a minority of replicas may stay down for now.
func (s *schedule) heal() {
	s.Heal()
	s.storm = nil
	n := s.Nodes()
	down := 0
	spare := s.voters() - s.needed()
	for _, i := range s.rng.Perm(n) {
		r := s.replicas[i]
		r.crashAt = nowhere
		s.Resume(i)
		if !r.up && (r.config.NonVoter || down >= spare || s.rng.IntN(2) == 0) {
			s.Restart(i)
		}
		if !r.up {
			down++
		}
	}
}

// needed is how many replicas must be up for progress.
func (s *schedule) needed() int {
	if s.needsAll || s.operates { // convergeMembers stops replicas once it knows the membership.
		return s.Nodes()
	}
	q1, q2 := s.replicas[0].config.Quorums()
	return max(q1, q2)
}

// converge checks for progress, first with the running replicas and then with all of them.
func (s *schedule) converge() error {
	patience := 60 * s.opts.Config.ElectionMax
	if s.stormy {
		patience = max(50*patience, splitVotes(&s.opts)*s.opts.Config.ElectionMax)
	}
	for range 2 {
		if err := s.progress(patience, "after all faults were healed"); err != nil {
			return err
		}
	}
	if s.operates {
		if err := s.convergeMembers(patience); err != nil {
			return err
		}
	}
	if s.readMode != "" {
		if err := s.grantReads(patience); err != nil {
			return err
		}
	}
	s.rate = smr.Never // no more proposals or reads
	if err := s.await(patience, s.agreed, "the replicas did not converge"); err != nil {
		return err
	}
	return s.compareStates()
}

// await runs until done returns true. It returns a violation, or the given failure if the time runs out.
func (s *schedule) await(patience smr.Time, done func() bool, failure string) error {
	if !s.RunUntil(s.now+patience, done) && s.err == nil {
		return s.stuck("at %v: %s", s.now, failure)
	}
	return s.err
}

// progress requires the running replicas to commit proposals, and then restarts the others.
func (s *schedule) progress(patience smr.Time, when string) error {
	goal := s.acked + 10
	if err := s.await(patience, func() bool { return s.acked >= goal }, "no progress "+when); err != nil {
		return err
	}
	for i := range s.replicas {
		s.Restart(i)
	}
	return s.err
}

// splitVotes returns how many consecutive split votes are still plausible if the election timeouts
// are nearly equal. Two candidates split the vote until one starts earlier than the other by the
// time that a vote request takes. The difference between their starts is a random walk. Each step is
// the difference of two timeouts, which has the variance spread²/6. Leaving the interval takes
// 6*(request/spread)² steps on average, and 16 times as many with a probability below 1e-8.
func splitVotes(o *Options) smr.Time {
	request := o.Sync.Max + o.Link.Delay.Max + o.Lag
	ratio := request/(o.Config.ElectionMax-o.Config.ElectionMin) + 1
	return 16 * 6 * ratio * ratio
}

// agreed reports whether all members have applied every chosen entry and no proposal or
// read is pending.
func (s *schedule) agreed() bool {
	return !slices.ContainsFunc(s.replicas, func(r *replica) bool {
		return s.members.Contains(r.config.ID) && (r.applied != s.Chosen() || len(r.open) > 0 || r.readResolved < r.readTag)
	})
}

// String describes the state of each replica.
func (w *World) String() string {
	out := ""
	for i, r := range w.replicas {
		state := r.status.Role.String()
		switch {
		case !r.up:
			state = "down"
		case r.paused:
			state = "paused"
		}
		out += fmt.Sprintf("\n  n%d %s term %d leader %v log [%d, %d] commit %d durable %d, %d proposals pending",
			i+1, state, r.status.Term, r.status.Leader, r.status.First, r.status.Last, r.status.Commit, r.status.Durable, len(r.open))
		if r.up && r.config.Reconfigures {
			out += ", " + w.describeMembers(i)
		}
		if r.config.NonVoter {
			out += ", has lost its log"
		}
	}
	return out
}

// gap draws an exponential time with the given mean.
func (s *schedule) gap(mean smr.Time) smr.Time {
	return min(smr.Time(s.rng.ExpFloat64()*float64(mean)), 20*mean)
}

// propose makes some proposals and schedules the next ones.
func (s *schedule) propose() {
	if s.rate == smr.Never {
		return
	}
	s.After(s.gap(s.rate), s.propose)
	i := s.rng.IntN(s.Nodes())
	if l := s.Leader(); l >= 0 && s.rng.IntN(8) > 0 {
		i = l
	}
	burst := 1
	if s.rng.IntN(8) == 0 {
		burst += s.rng.IntN(16)
	}
	batched := s.rng.IntN(2) == 0 // one Ready for all, or one for each
	r := s.replicas[i]
	for range burst {
		if !r.up || r.paused || s.err != nil {
			return
		}
		size := 8 + s.rng.IntN(64)
		if s.rng.IntN(16) == 0 {
			size = 8 + s.rng.IntN(s.opts.Config.MaxFrame-smr.Overhead-7)
		}
		if _, err := s.offer(i, size); err != nil {
			break
		}
		if !batched {
			r.input()
		}
	}
	if r.up {
		r.input()
	}
}

// stuck returns an error for a lack of progress. It includes the violation that stopped the
// world, if any, and the state of each replica.
func (w *World) stuck(format string, args ...any) error {
	what := fmt.Sprintf(format, args...)
	if w.err != nil {
		return fmt.Errorf("%s: %w%v", what, w.err, w)
	}
	return fmt.Errorf("%s:%v", what, w)
}
