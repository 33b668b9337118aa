package gate

import (
	"context"
	"fmt"
	"maps"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/lists"
)

// The workloads of the suite rarely reach the coincidences that a safety bug needs, so the gate also runs the first
// cases of consbench check. It looks only for violations in them, and compares none of their figures.

// firstCase is the seed of the first case, as in consbench check.
const firstCase = 1

// casesGOGC is the GOGC value while cases run. It can be high because their live heap is small.
const casesGOGC = 800

// omittedCases is the feature that a gate lists as not covered for a protocol without cases.
const omittedCases = "cases of check (--cases adds them)"

// defaultCases returns the number of cases that two cores run in at most about ten seconds for a built-in protocol. A
// case takes up to twice as long without a leader.
func defaultCases(p *smr.Protocol) int {
	if p.Routing().HasLeader() {
		return 1500
	}
	return 750
}

// supportsCases reports whether the gate can run cases of the named protocol. Those of a program would take minutes.
func (o *Options) supportsCases(protocol string) bool {
	p := config.Find(o.Protocols, protocol)
	return p != nil && p.Command == "" && capability.CanSimulate(p)
}

// caseCounts returns the number of cases for each of the protocols that gets any. --cases takes precedence over the
// numbers in usual.
func (o *Options) caseCounts(protocols []string, usual map[string]int) map[string]int {
	counts := map[string]int{}
	for _, protocol := range lists.Filter(protocols, o.supportsCases) {
		count := usual[protocol]
		if o.Cases != nil {
			count = *o.Cases
		}
		if count > 0 {
			counts[protocol] = count
		}
	}
	return counts
}

// defaultCaseCounts returns the default number of cases for every protocol.
func (o *Options) defaultCaseCounts() map[string]int {
	counts := map[string]int{}
	for _, p := range lists.Pointers(o.Protocols) {
		counts[p.Name] = defaultCases(p)
	}
	return counts
}

// casesOfBaselines returns the cases that run with the baselines. With --against, they are only those that were saved,
// because the revision may excuse a violation of the other protocols.
func (o *Options) casesOfBaselines(baselines []Baseline) map[string]int {
	saved := map[string]int{}
	for _, s := range sourcesOf(baselines) {
		for protocol, count := range s.File.Cases {
			saved[protocol] = max(saved[protocol], count)
		}
	}
	protocols := lists.FlatMap(baselines, func(b Baseline) []string { return b.protocols })
	if o.Against != "" {
		protocols = lists.Filter(protocols, func(protocol string) bool { return saved[protocol] > 0 })
	}
	return o.caseCounts(protocols, saved)
}

// casesToSave returns the cases of the baselines that --save writes. A suite keeps the numbers that it already has in
// the file at steadyPath. Scenarios get cases only from --cases.
func (o *Options) casesToSave(runs []suiteRun, steadyPath string) map[string]int {
	protocols := lists.FlatMap(runs, func(run suiteRun) []string { return run.config.Protocols })
	if len(o.Scenarios) > 0 {
		return o.caseCounts(protocols, nil)
	}
	usual := o.defaultCaseCounts()
	if old, err := result.LoadLeniently(steadyPath); err == nil {
		maps.Copy(usual, old.Cases)
	}
	return o.caseCounts(protocols, usual)
}

// chooseCaseFiles marks the baselines in which --update stores the number of --cases: the steady workload of a suite,
// and any file that already has cases. If there is no such file, it marks all.
func chooseCaseFiles(sources []*Source) {
	chosen := lists.Filter(sources, func(s *Source) bool { return s.workloadName() == steady || len(s.File.Cases) > 0 })
	if len(chosen) == 0 {
		chosen = sources
	}
	for _, s := range chosen {
		s.storesCases = true
	}
}

// searcher returns the first violation in the cases from first to last, as [revision.Binary.FirstViolation] does.
type searcher func(ctx context.Context, protocol string, first, last uint64) (invariant.Invariant, uint64, error)

// caseRunner runs the cases of this build.
type caseRunner struct {
	*Options
	old searcher // searches the revision of --against; if it is nil, every violation fails the gate
}

// run runs the given number of cases for each protocol that has had none yet. It stops at the first violation that
// fails the gate, and records that in g. The error then wraps [ErrIncorrect].
func (r caseRunner) run(ctx context.Context, g *ledger, counts map[string]int) error {
	defer debug.SetGCPercent(debug.SetGCPercent(casesGOGC))
	for _, p := range r.Protocols {
		if counts[p.Name] == 0 || g.Coverage.Cases[p.Name] > 0 {
			continue
		}
		r.Progress.Stage("running the cases of check for " + p.Name)
		if err := r.runProtocol(ctx, g, p, uint64(counts[p.Name])); err != nil {
			return err
		}
	}
	return nil
}

// runProtocol runs the cases of p up to the seed last. It continues after a violation that the revision has too, so
// that an old bug does not hide a new one.
func (r caseRunner) runProtocol(ctx context.Context, g *ledger, p smr.Protocol, last uint64) error {
	shared := map[invariant.Invariant][]uint64{} // the seeds that violate each invariant that the revision also violates
	for first := uint64(firstCase); first <= last; {
		tally, err := r.search(ctx, p, first, last)
		g.noteCases(p.Name, int(tally.Seeds))
		if tally.Failed == nil && err != nil {
			return err
		}
		if tally.Failed == nil {
			break
		}
		violated := tally.Violation.Invariant
		if shared[violated] == nil && !r.revisionViolates(ctx, g, p.Name, violated, last) {
			return r.fail(ctx, g, p, tally)
		}
		shared[violated] = append(shared[violated], tally.Failed.Seed)
		first = tally.Failed.Seed + 1
	}
	for _, violated := range slices.Sorted(maps.Keys(shared)) {
		seeds := shared[violated]
		g.warnf(
			"%s violates the invariant %q in %s of check. %s violates it too, so this does not fail the gate. To see it, run %s.",
			p.Name, violated, doc.Plural(len(seeds), "case"), r.Against, strings.Join(replaySeed(p.Name, seeds[0]), " "))
	}
	return nil
}

// search runs the cases from first to last, up to the first violation.
func (r caseRunner) search(ctx context.Context, p smr.Protocol, first, last uint64) (*swarm.Tally, error) {
	search := swarm.Search{Protocol: p, First: first, Seeds: last - first + 1, Jobs: runtime.GOMAXPROCS(0)}
	search.Progress = func(t *swarm.Tally) { r.Progress.Step(fmt.Sprintf("case %d of %d", first-firstCase+t.Seeds, last)) }
	tally, err := search.Run(ctx)
	switch {
	case err == nil:
		return tally, nil
	case ctx.Err() != nil:
		return tally, bench.ErrInterrupted
	}
	return tally, brokenRun(p.Name+" (cases of check)", fmt.Errorf("%w; --cases 0 leaves the cases out", err))
}

// revisionViolates reports whether the revision violates an invariant in any case up to the seed last. It need not be
// the same case, because a harmless change can move a bug to other seeds.
func (r caseRunner) revisionViolates(
	ctx context.Context, g *ledger, protocol string, wanted invariant.Invariant, last uint64,
) bool {
	if r.old == nil {
		return false
	}
	r.Progress.Step("looking for the same violation in " + r.Against)
	for first := uint64(firstCase); first <= last; {
		violated, seed, err := r.old(ctx, protocol, first, last)
		if err != nil {
			g.warnf("It is unknown whether %s has this violation too: %v.", r.Against, err)
			return false
		}
		if violated == "" || violated == wanted {
			return violated == wanted
		}
		first = max(first, seed) + 1
	}
	return false
}

// fail records the violation of a search in g, and returns its error.
func (r caseRunner) fail(ctx context.Context, g *ledger, p smr.Protocol, tally *swarm.Tally) error {
	v := &result.GateViolation{
		Protocol: p.Name, Seed: tally.Failed.Seed, Invariant: string(tally.Violation.Invariant),
		Class: string(tally.Violation.Invariant.Class()), Detail: tally.Violation.Error(),
		Replay: replaySeed(p.Name, tally.Failed.Seed),
	}
	g.Violation = v
	r.Progress.Stage(fmt.Sprintf("shrinking case %d of %s", v.Seed, p.Name))
	if err := r.SaveCase(ctx, p, tally.Failed, v); err != nil && ctx.Err() == nil { // The violation stands in any case.
		r.Progress.Warn(err.Error())
	}
	return fmt.Errorf("%s: %w: case %d of check violates %q; replay: %s",
		p.Name, ErrIncorrect, v.Seed, v.Invariant, strings.Join(v.Replay, " "))
}

// replaySeed returns the command that repeats the case of a seed.
func replaySeed(protocol string, seed uint64) []string {
	return append(config.Command("check"), "-p "+config.Quote(protocol), "--seed "+strconv.FormatUint(seed, 10))
}

// noteCases records that further cases of a protocol have run.
func (g *ledger) noteCases(protocol string, count int) {
	if g.Coverage.Cases == nil {
		g.Coverage.Cases = map[string]int{}
	}
	g.Coverage.Cases[protocol] += count
}

// withoutCases returns the feature of the covered protocols that could have had cases, but had none.
func (g *ledger) withoutCases(o *Options) []result.GateFeature {
	missing := lists.Filter(g.Coverage.Protocols, func(protocol string) bool {
		return o.supportsCases(protocol) && g.Coverage.Cases[protocol] == 0
	})
	if len(missing) == 0 {
		return nil
	}
	return []result.GateFeature{{Name: omittedCases, Protocols: missing}}
}
