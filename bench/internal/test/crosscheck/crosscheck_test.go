package crosscheck

import (
	"cmp"
	"flag"
	"fmt"
	"maps"
	"math"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	seeds "github.com/consbench/consbench/bench/support/sample"
)

var maxFailures = flag.Int64("crosscheck.failures", 10, "stop after this many configurations have failed")

// usualConfigs is the number of random configurations, unless -sample.seeds sets it.
const usualConfigs = 40

// coveringSeeds reach the situations that the usual configurations lack.
var coveringSeeds = []uint64{
	43,  // needlessElection
	44,  // neverExecuted
	59,  // undecided
	72,  // unsentCommands
	219, // noResult
	258, // readOnlyFailover
}

// rareSituations occur in about one of a thousand configurations, so the seeds of a soak may miss them by chance. The
// test's own seeds must still reach them.
var rareSituations = []string{noResult, unsentCommands, unansweredReads}

// TestPinnedMeasurements checks random runs that reach rare situations.
func TestPinnedMeasurements(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	const lostInCoolDown = 97251600302   // The leader was paused long before the healing makes it lose its office.
	const lateAnnouncement = 97251600388 // An interface delivers an announcement just after a response.
	const missedAnnouncement = 93        // The first commit of a term is for clients that were cut off during its election.
	const servingMinority = 64240900236  // The leader's region is isolated, but the leader keeps its small quorum.
	const totalLoss = 64240901397        // A paused replica also loses all of its messages.
	for _, seed := range []uint64{lostInCoolDown, lateAnnouncement, missedAnnouncement, servingMinority, totalLoss} {
		flags := draw(seed)
		if c := check(t, flags, false); len(c.problems) > 0 {
			t.Errorf("%s\nThe run:\n  consbench run %s", strings.Join(c.problems, "\n"), commandLine(flags))
		}
	}
}

// TestMeasurements checks the figures of random runs against the reference.
func TestMeasurements(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	drawn := seeds.Seeds(usualConfigs)
	if seeds.OwnSeeds() {
		drawn = append(drawn, coveringSeeds...)
	}
	n := len(drawn)
	// Each run starts with a garbage collection. This unused memory prevents further ones.
	defer runtime.KeepAlive(make([]byte, 128<<20))
	var next, failures atomic.Int64
	var mu sync.Mutex
	seen := map[string]int{}
	var workers sync.WaitGroup
	for range 2 * runtime.GOMAXPROCS(0) { // a worker is idle while it waits for a garbage collection
		workers.Go(func() {
			for i := next.Add(1) - 1; i < int64(n) && failures.Load() < *maxFailures; i = next.Add(1) - 1 {
				seed := drawn[i]
				flags := draw(seed)
				c := check(t, flags, seed%commandsEvery == 0)
				if len(c.problems) > 0 {
					failures.Add(1)
					t.Errorf("seed %d:\n  %s\nThe run:\n  consbench run %s\nTo replay the check:\n  go test ./bench/internal/test/crosscheck -run TestMeasurements -sample.first %d -sample.seeds 1",
						seed, strings.Join(c.problems, "\n  "), commandLine(flags), seed)
				}
				mu.Lock()
				for situation := range c.seen {
					seen[situation]++
				}
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	var unreached []string
	for _, situation := range situations {
		t.Logf("%6d of %d runs had %s", seen[situation], n, situation)
		isLeftToOwnSeeds := !seeds.OwnSeeds() && slices.Contains(rareSituations, situation)
		if seen[situation] == 0 && !isLeftToOwnSeeds {
			unreached = append(unreached, situation)
		}
	}
	seeds.Cover(t, unreached)
	if seen[noResult] > 5+n/10 {
		t.Errorf("%d of %d runs had no result to check", seen[noResult], n)
	}
}

// The situations that the drawn configurations must reach.
const (
	noResult                = "no result"
	noResponse              = "no response in the measured period"
	unansweredCommands      = "unanswered commands"
	unsentCommands          = "commands that were never sent"
	finishedFailover        = "a failover"
	unfinishedFailover      = "a failover that did not finish"
	harmlessFault           = "a fault that the leader survived"
	needlessElection        = "a needless election"
	undecided               = "the verdict UNDECIDED"
	unansweredReads         = "unanswered reads"
	readOnlyFailover        = "a failover in a run without writes"
	weightedRegions         = "regions with weights"
	weightedSizes           = "sizes with weights"
	exactCommits            = "commit latencies that the reference knows exactly"
	lateExecution           = "commands that waited between commit and execution"
	neverExecuted           = "a decided command that its replica did not execute"
	bothPaths               = "commits on both the fast and the slow path"
	regionalOutage          = "a region with a longer outage than the cluster"
	cutOffClients           = "clients that were cut off with their region"
	exactDowntime           = "a downtime that the reference knows exactly"
	shortInterruption       = "an outage below its limit"
	partialDowntime         = "a downtime of only some clients"
	downtimeOfReplica       = "a downtime of the clients of one replica"
	overloadWithoutDowntime = "an overload without downtime"
	outagePeriod            = "a period that ends with an outage"
	pooledPeriod            = "pooled periods"
	combinedPeriod          = "a name for several periods"
)

var situations = []string{
	noResult, noResponse, unansweredCommands, unsentCommands, finishedFailover, unfinishedFailover, harmlessFault, needlessElection, undecided,
	unansweredReads, readOnlyFailover, weightedRegions, weightedSizes,
	exactCommits, lateExecution, neverExecuted, bothPaths, regionalOutage, cutOffClients,
	exactDowntime, shortInterruption, partialDowntime, downtimeOfReplica, overloadWithoutDowntime,
	outagePeriod, pooledPeriod, combinedPeriod,
	string(newEntry), string(repeatedEntry), string(missedEntry),
	readsIn(smr.ReadLog), readsIn(smr.ReadIndex), readsIn(smr.ReadLease), readsIn(smr.ReadFollower), readsIn(smr.ReadStale),
}

func readsIn(mode smr.ReadMode) string { return "reads in " + string(mode) + " mode" }

// checker collects the findings for one configuration.
type checker struct {
	*recording
	problems []string
	seen     map[string]bool // situations
}

func (c *checker) errorf(format string, args ...any) {
	c.problems = append(c.problems, fmt.Sprintf(format, args...))
}

// saw notes that the run reached a situation, if it did.
func (c *checker) saw(situation string, did bool) {
	if did {
		c.seen[situation] = true
	}
}

// check simulates the run with the given flags and applies all checks to it. withCommands adds the
// comparison of the commands, which repeats the run several times. Each of the changes is
// applied to the configuration, for settings that have no flag.
func check(t *testing.T, flags []string, withCommands bool, changes ...func(*config.Config)) (c *checker) {
	c = &checker{seen: map[string]bool{}}
	defer func() {
		if p := recover(); p != nil {
			c.errorf("panic: %v\n%s", p, debug.Stack())
		}
	}()
	cfg, err := configure(flags)
	if err != nil {
		c.errorf("the configuration is invalid: %v", err)
		return c
	}
	for _, change := range changes {
		change(&cfg)
	}
	c.recording, err = record(cfg)
	c.saw(noResult, err != nil)
	if err == nil {
		c.compare(c.counts())
		c.compare(c.rates())
		c.compare(c.latencies(c.offered(), c.endsInOutage(true, false)))
		c.compare(figures{"unavailable": c.unavailable(everybody)})
		c.checkDowntime()
		c.compare(c.kindFigures())
		c.checkSizes()
		c.checkProposals()
		c.checkTraffic()
		c.checkRegionOutages()
		c.checkFaults()
		c.checkArrivals()
		c.checkPeriods()
		c.checkElections()
		c.checkRelations()
	}
	if withCommands || len(changes) == 0 && c.seen[undecided] && cfg.Seed%undecidedEvery == 0 {
		c.checkCommands(t, flags)
	}
	return c
}

// compare checks the figures that consbench reports against those of the reference.
func (c *checker) compare(reference figures) {
	for _, name := range slices.Sorted(maps.Keys(reference)) {
		want := reference[name]
		got, known := values.OfRun(c.run, name)
		switch {
		case known != want.known:
			c.errorf("%s: has a value: %v (%.9g), but in the reference: %v (%.9g)", name, known, got, want.known, want.value)
		case !known:
		case math.Abs(got-want.value) > want.tolerance*want.value:
			c.errorf("%s is %.10g, but the reference has %.10g", name, got, want.value)
		case want.mustBeBound && c.meetsUpperLimit(name):
			c.errorf("%s meets an upper limit, but %.10g is only a lower bound", name, got)
		case !want.mayBeBound && !c.meetsUpperLimit(name):
			c.errorf("%s meets no upper limit, but %.10g is not a lower bound", name, got)
		}
	}
}

// checkDowntime checks the downtime and the availability.
func (c *checker) checkDowntime() {
	c.compare(figures{"availability": c.availability(c.offered(), c.endsInOutage(true, false))})
	got := c.run.Downtime
	if (got != nil) != (len(c.offered()) > 0) {
		c.errorf("the downtime is %+v, with %d offered commands", got, len(c.offered()))
	}
	if got == nil {
		return
	}
	least, most := c.checkDowntimeOf(everybody, got)
	if least == most && least > 0 {
		c.saw(exactDowntime, true)
		c.saw(shortInterruption, got.BelowLimit > 0)
		c.saw(partialDowntime, *got.Clients != result.Clients{})
		c.saw(downtimeOfReplica, got.Clients.Replica != 0)
	}
	c.saw(overloadWithoutDowntime, c.run.State == result.StateOverloaded && most == 0)
}

// checkDowntimeOf checks the downtime of an audience, and returns the range that the reference allows.
func (c *checker) checkDowntimeOf(whole audience, got *result.Downtime) (least, most int64) {
	least, most, mustBeBound, mayBeBound := c.downtime(whole)
	if got.Total < least || got.Total > most || mustBeBound && !got.AtLeast || got.AtLeast && !mayBeBound {
		c.errorf("the downtime of %+v is %+v, but the reference has %s to %s (lower bound: %v)",
			whole, *got, ns(least), ns(most), mustBeBound)
	}
	return least, most
}

// isOutage reports whether a gap of the writes, or of all commands if they are of one kind, is an outage and not only the
// start of slow service. It takes the word of the result for a stall under a possible interruption.
func (r *recording) isOutage(g gap) bool {
	committing := audience{worker: everyWorker, reads: !r.hasReads || !r.hasWrites, writes: true}
	hasPeriod := slices.ContainsFunc(r.run.Periods, func(p result.Period) bool { return p.Outage && g.overlaps(span{p.From, p.Until}) })
	isOnlyStall := slices.ContainsFunc(r.verdicts(), func(v verdict) bool {
		mayBeInterrupted, isStall := v.stalls[g]
		return v.audience == committing && isStall && !(mayBeInterrupted && hasPeriod)
	})
	return !isOnlyStall && slices.Contains(r.outagesOf(committing), g)
}

// outagesOf returns the outages of an audience in all groups. It takes the word of the result for a gap under a possible
// interruption.
func (r *recording) outagesOf(a audience) (all []gap) {
	for _, v := range r.verdicts() {
		if v.audience != a {
			continue
		}
		all = append(all, v.outages...)
		for _, g := range v.doubtful {
			isStored := func(stored result.Gap) bool {
				return stored.Clients() == r.clientsOf(a) && stored.Kind.Interrupts() && stored.From == g.from && stored.Until == g.to
			}
			if slices.ContainsFunc(r.run.Gaps, isStored) {
				all = append(all, g)
			}
		}
	}
	return all
}

// clientsOf returns the name that results have for an audience.
func (r *recording) clientsOf(a audience) result.Clients {
	c := result.Clients{Replica: uint32(a.replica)}
	if !a.writes {
		c.Of = "reads"
	} else if !a.reads {
		c.Of = "writes"
	}
	if a.worker != everyWorker {
		c.Region = r.run.Regions[a.worker].Name
	}
	return c
}

// checkFaults checks the unavailability that is charged to each fault.
func (c *checker) checkFaults() {
	for i, f := range c.faults {
		if got, want := c.run.Faults[f.index].Unavailable, c.unavailableAfter(i).value; got != want {
			c.errorf("the %s at %s is charged an unavailability of %s, but the reference has %s", f.action, ns(f.from), ns(got), ns(want))
		}
		// The reference knows neither the quorum of a commit nor when a failed disk stops its replica.
		isKnown := c.cfg.Q1 == 0 && !slices.ContainsFunc(c.faults, func(f fault) bool { return strings.HasPrefix(f.action, "disk f") })
		if got, want := c.run.Faults[f.index].CutOff, c.cutOffBy(f); isKnown && !slices.Equal(got, want) {
			c.errorf("the %s at %s has cut off %v, but the reference has %v", f.action, ns(f.from), got, want)
		}
		c.saw(cutOffClients, isKnown && c.cutOffBy(f) != nil)
	}
}

// checkElections checks the list of elections, and then the metrics that summarize it.
func (c *checker) checkElections() {
	var got []election
	for _, e := range c.run.Elections {
		got = append(got, election{
			from: orNever(e.Crash), detected: orNever(e.Detected), elected: orNever(e.Elected), announced: orNever(e.Announced),
			firstCommit: orNever(e.FirstCommit), rounds: e.Rounds, leader: smr.NodeID(e.Leader),
			began: orNever(e.Began), provokedBy: *cmp.Or(e.ProvokedBy, new(noFault)),
		})
	}
	want := c.elections()
	if slices.ContainsFunc(c.faults, func(f fault) bool { return f.action == "clock drift" }) {
		for i := range min(len(got), len(want)) {
			want[i].adoptRounding(got[i])
		}
	}
	for _, e := range want {
		c.saw(needlessElection, e.cause == noFault && !e.initial)
		c.saw(finishedFailover, e.cause != noFault && e.firstCommit != never)
		c.saw(readOnlyFailover, e.cause != noFault && e.firstCommit != never && c.bypass && !c.hasWrites)
		c.saw(unfinishedFailover, e.cause != noFault && e.elected == never)
	}
	for i, f := range c.faults {
		c.saw(harmlessFault, f.action == "pause" && c.run.Faults[f.index].Role == "leader" && !c.run.Leaderless &&
			!slices.ContainsFunc(want, func(e election) bool { return e.cause == i }))
	}
	if a, b := fmt.Sprint(got), fmt.Sprint(want); a != b {
		c.errorf("the elections differ:\n    reported:  %s\n    reference: %s", a, b)
	} else if !c.run.Leaderless {
		c.compare(c.electionFigures(want))
		c.checkListedTimes()
		c.checkLeaderHit(want)
	}
}

// checkListedTimes checks that a report lists each needless election at its first sign.
func (c *checker) checkListedTimes() {
	for _, change := range values.Changes(c.run) {
		if e := change.Election; e != nil && e.Began != nil && change.At() != *e.Began {
			c.errorf("the election that began at %s is listed at %s", ns(*e.Began), ns(change.At()))
		}
	}
}

// checkLeaderHit checks whether a comparison counts the run under LEADER HIT.
func (c *checker) checkLeaderHit(elections []election) {
	certain, possible := c.targetedLeader()
	deposed := slices.ContainsFunc(elections, func(e election) bool { return e.cause != noFault })
	switch hit := compare.SampleOf(c.run, &c.cfg, 0).HitLeader; {
	case hit == nil:
	case *hit && !possible && !deposed:
		c.errorf("a fault is said to have hit the leader, but none did")
	case !*hit && (certain || deposed):
		c.errorf("no fault is said to have hit the leader, but one did")
	}
}

// adoptRounding takes over the reported times that differ only by rounding. Replicas time their steps
// on their own clocks, and converting from a drifting clock can lose a nanosecond.
func (e *election) adoptRounding(reported election) {
	for own, t := range map[*int64]int64{&e.from: reported.from, &e.began: reported.began, &e.detected: reported.detected, &e.elected: reported.elected, &e.announced: reported.announced} {
		if max(*own-t, t-*own) <= 1 {
			*own = t
		}
	}
}

func (e election) String() string {
	return fmt.Sprintf("{began %s, provoked by %d, fault %s, detected %s, n%d elected %s in %d rounds, announced %s, first commit %s}",
		ns(e.began), e.provokedBy, ns(e.from), ns(e.detected), e.leader, ns(e.elected), e.rounds, ns(e.announced), ns(e.firstCommit))
}

// meetsUpperLimit reports whether a metric meets an upper limit that is far above any value.
func (c *checker) meetsUpperLimit(metric string) bool {
	m, err := measure.Find(metric)
	if err != nil {
		panic(err)
	}
	highest := map[string]string{measure.Nanoseconds: "1000000000ms", measure.PerSecond: "1000000000/s", measure.Fraction: "1"}
	limit, err := stat.ParseLimit(metric + "<=" + cmp.Or(highest[m.Unit], "1000000000"))
	if err != nil {
		panic(err)
	}
	f, known := values.Of(c.run, limit.Metric.Name)
	return known && f.Meets(limit)
}

// arguments turns names and values into command-line arguments.
func arguments(flags []string) (args []string) {
	for i := 0; i < len(flags); i += 2 {
		args = append(args, "--"+flags[i]+"="+flags[i+1])
	}
	_, pins := pinnedInput(flags)
	for _, pin := range pins {
		args = append(args, "--"+pin.Setting.Name+"="+pin.Value)
	}
	return args
}

// commandLine returns the flags as they are typed in a shell.
func commandLine(flags []string) string {
	args := arguments(flags)
	for i, arg := range args {
		if name, value, _ := strings.Cut(arg, "="); strings.Contains(value, " ") {
			args[i] = name + "='" + value + "'"
		}
	}
	return strings.Join(args, " ")
}

// ns formats a time of a recording.
func ns(t int64) string {
	if t == never {
		return "never"
	}
	return time.Duration(t).String()
}
