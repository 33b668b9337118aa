package gate

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// The gate of two files runs nothing. Its saved runs form a batch, which gets the limits of the other modes:
// filesim.go has those of simulations, filelive.go those of live runs, and filefew.go those of too few runs. filechecks.go
// decides whether the files can be compared at all.

// FileOptions describe a gate of two files. The fields have the meaning of the flags of consbench gate.
type FileOptions struct {
	Old, New       *Source
	Thresholds     []stat.Threshold
	KeepDefaults   bool // --threshold default
	Allow          []stat.Threshold
	AllowWeaker    []string // the guarantees that --allow names, from [result.GuaranteeNames]
	Only           []string // the protocols to compare; nil means all
	UnlikeMachines bool
}

// CheckFiles judges a saved result of consbench run against an older one. It returns the verdict and the errors that
// occurred. The verdict is [result.GateMisused] if the files cannot be compared.
func CheckFiles(o FileOptions) (*result.Gate, []error) {
	g := newLedger()
	g.Baselines = []string{o.Old.Name}
	g.Files = []string{o.Old.Name, o.New.Name}
	g.Coverage = nil
	if o.New.Config.RunsProgram() {
		g.Program = config.NameOfProgram(o.New.Config.Exec)
	}
	if err := o.judge(g); err != nil {
		Blame(g.Gate, err)
		return g.finish(), []error{err}
	}
	g.RunWarnings = g.runWarnings.Counts()
	g.Warnings = append(g.Warnings, thresholdWarnings(o.Thresholds)...)
	g.Coverage = o.coverage(g.checks)
	return g.finish(), nil
}

// isReplaced reports whether a threshold replaces the default limit of a metric.
func (o *FileOptions) isReplaced(m measure.Metric) bool {
	return limitsMetric(o.Thresholds, m) && !o.KeepDefaults
}

// inEachRegion returns m for each region that has clients in both files, because a gain in most regions can hide a harm
// in one. It returns nil if there is only one region, or if a threshold has replaced the limit of m.
func (p *filePair) inEachRegion(m measure.Metric) []measure.Metric {
	if p.isReplaced(m) {
		return nil
	}
	before, now := inRegionsOf(p.Runs[0][0], m), inRegionsOf(p.Runs[1][0], m)
	return lists.Filter(before, func(regional measure.Metric) bool { return slices.Contains(now, regional) })
}

// judge adds the checks of all protocols to g.
func (o *FileOptions) judge(g *ledger) error {
	if err := o.New.checkFinished(); err != nil {
		return err
	}
	if err := o.checkOld(); err != nil {
		return usageError{err}
	}
	if stalls := o.stallChecks(); stalls != nil {
		g.add(stalls...)
		return nil
	}
	if err := o.checkComparable(g); err != nil {
		return usageError{err}
	}
	for _, protocol := range o.selected(o.Old) {
		p := o.pairOf(protocol)
		if len(p.Runs[1]) == 0 {
			note := o.New.Name + " has no run of this protocol"
			g.add(&check{run: p.id, metric: missingRun, outcome: outcomeFail, note: note})
			continue
		}
		if err := p.judge(g); err != nil {
			return usageError{err}
		}
	}
	for _, protocol := range o.selected(o.New) {
		if len(o.Old.runsOf(protocol)) == 0 {
			why := o.Old.Name + " has no run of this protocol"
			g.skipRun(o.New.Name, protocol, why)
		}
	}
	return o.checkThresholdsApply(g.checks)
}

// selected returns the protocols of s that the gate compares.
func (o *FileOptions) selected(s *Source) []string {
	all := lists.Distinct(s.File.Runs, func(r result.Run) string { return r.Protocol })
	return lists.Filter(all, func(p string) bool { return o.Only == nil || slices.Contains(o.Only, p) })
}

// runsOf returns the runs of a protocol.
func (s *Source) runsOf(protocol string) []*result.Run {
	return lists.Filter(lists.Pointers(s.File.Runs), func(r *result.Run) bool { return r.Protocol == protocol })
}

// configOf returns the configuration of the runs of a protocol.
func (s *Source) configOf(protocol string) *bench.Config {
	c := s.Config.Without(s.File.SkippedBy(protocol)).WithClientsOf(protocol)
	c.Protocols = []string{protocol}
	return &c
}

func (s *Source) isLive() bool { return s.Config.Network != bench.NetworkSim }

// idOf identifies the runs that are like r, which is a run of s.
func (o *FileOptions) idOf(s *Source, r *result.Run) runID {
	id := runID{
		layer: result.LayerExact, source: o.Old.Name, protocol: r.Protocol,
		title: r.Name(), name: s.File.ConfigName(r),
	}
	if s.isLive() {
		id.layer = result.LayerMeasured
	}
	return id
}

// coverage says what the checks have decided. Unlike the other modes, it lists no omissions, because the user
// chose the runs.
func (o *FileOptions) coverage(checks []*check) *result.GateCoverage {
	decided := lists.Filter(checks, func(c *check) bool { return c.outcome != outcomeInconclusive && c.metric != missingRun })
	if decided == nil {
		return nil
	}
	timed := lists.Filter(decided, func(c *check) bool {
		limitedByCPU := o.New.Config.LongestTrip() == 0 && showsCPUTime(c.metric)
		return o.New.isLive() && (limitedByCPU || c.metric.Name == "node_cpu/op" || c.metric.Kind == measure.ProcessCPU)
	})
	protocolOf := func(c *check) string { return c.run.protocol }
	c := &result.GateCoverage{
		Protocols: lists.Distinct(decided, protocolOf), OmittedProtocols: []string{},
		Networks: []string{o.New.Config.Network}, OmittedNetworks: []string{},
		CPUTimeProtocols: append([]string{}, lists.Distinct(timed, protocolOf)...),
	}
	if o.New.Config.ProgramHas(capability.Drills) { // A running cluster has its own network.
		c.Networks = []string{}
	}
	c.CPUTime = len(c.CPUTimeProtocols) == len(c.Protocols)
	return c
}

// filePair holds the runs of one protocol in the old (0) and the new (1) file.
type filePair struct {
	*FileOptions
	id      runID
	configs [2]*bench.Config
	paired.Batch
}

// pairOf returns the runs of a protocol of the old file.
func (o *FileOptions) pairOf(protocol string) *filePair {
	p := &filePair{FileOptions: o}
	for side, s := range o.sides() {
		p.configs[side] = s.configOf(protocol)
		p.Runs[side], p.Definitions[side] = s.runsOf(protocol), s.File.Environment.Definitions
	}
	p.id = o.idOf(o.Old, p.Runs[0][0])
	return p
}

func (o *FileOptions) sides() [2]*Source { return [2]*Source{o.Old, o.New} }

// judge adds the checks of the protocol to g. An error is one of usage.
func (p *filePair) judge(g *ledger) error {
	if err := p.checkSameLoad(g); err != nil {
		return err
	}
	if err := p.checkAllow(g); err != nil {
		return err
	}
	if err := p.checkFailoverThresholds(); err != nil {
		return err
	}
	p.countWarnings(g)
	g.add(p.missedExpectations()...)
	g.add(p.unexercisedSettings()...)
	p.judgeGuarantees(g)
	p.judgeLosses(g)
	p.judgeUnmeasuredFailovers(g)
	g.AdvisedRepeat = max(g.AdvisedRepeat, p.advisedRepeat())
	hasStatistics := p.Pairs() >= stat.MinPairs
	switch {
	case p.New.isLive() && hasStatistics:
		p.judgeLive(g)
	case !p.New.isLive() && (hasStatistics || p.simulations().Decide()):
		p.judgeSimulated(g)
	default:
		p.judgeFewRuns(g)
	}
	return nil
}

// countWarnings counts the warnings of the runs of both files.
func (p *filePair) countWarnings(g *ledger) {
	for side, s := range p.sides() {
		for _, run := range p.Runs[side] {
			g.runWarnings.Add(s.Name, finding.Warnings(p.configs[side], run))
		}
	}
}

// missedExpectations returns a check for each expectation of its scenario that the new file has not met.
func (p *filePair) missedExpectations() (missed []*check) {
	for _, c := range p.New.expectationChecks(p.New.File) {
		isListed := slices.ContainsFunc(missed, func(other *check) bool { return other.limit == c.limit && other.outcome == c.outcome })
		if c.run.protocol != p.id.protocol || c.outcome == outcomePass || isListed {
			continue
		}
		c.run, c.change = p.id, nil
		c.setFigures(figures{old: p.figures(c.metric).old, new: c.new})
		missed = append(missed, c)
	}
	return missed
}

// checkThresholds checks the user's thresholds without a statistical test. A relative one limits [filePair.figures],
// and an absolute one each run.
func (p *filePair) checkThresholds(g *ledger) {
	for _, t := range p.Thresholds {
		if c := p.thresholdCheck(t); c.old == nil && c.new == nil {
			g.skipCheck(c, "", inNeitherFile)
		} else {
			g.add(c)
		}
	}
}

// thresholdCheck checks one threshold in that way. The check has no figures if neither file has the metric.
func (p *filePair) thresholdCheck(t stat.Threshold) *check {
	c := p.newCheck(t.Metric)
	if !t.Relative {
		missed := lists.Find(p.Series(t.Metric).All[1], func(f values.Figure) bool { return !f.Meets(t) })
		if missed != nil {
			c.change = nil
			c.setFigures(figures{old: c.old, new: missed, redefined: c.redefined})
		}
	}
	if c.old == nil && c.new == nil {
		return c
	}
	c.note = c.valueNote()
	c = judgeThreshold(*c, t)
	if gap := p.missingValues(t.Metric, t.Relative); gap != "" {
		c.withholdPass(gap)
	}
	if limitsLoss(t) {
		p.requireTakeovers(c, t)
	}
	c.withholdIfDoubted(lists.FlatMap(p.Runs[1], func(r *result.Run) []string { return doubtsOf(p.configs[1], r, t) }))
	return c
}

// Why a metric was not compared.
const (
	inNeitherFile = "not compared, because neither file has a value"
	otherFiles    = "not compared, because the two files define the metric differently"
)

// newCheck returns a check with the figures of a metric, and without a limit or an outcome.
func (p *filePair) newCheck(m measure.Metric) *check {
	c := &check{run: p.id, metric: m, ordinaryGap: p.Series(m).OrdinaryGap}
	if p.New.isLive() {
		c.pairs, c.batches = p.Pairs(), 1
	}
	c.setFigures(p.figures(m))
	return c
}

// figures returns the means of a metric in simulations, and its medians in live runs.
func (p *filePair) figures(m measure.Metric) figures {
	middle := func(all []values.Figure) *values.Figure {
		if all == nil {
			return nil
		}
		if p.New.isLive() {
			return new(values.Median(all))
		}
		return &values.Figure{Value: stat.Mean(values.Numbers(all)), AtLeast: values.AnyAtLeast(all), Precision: all[0].Precision}
	}
	all := p.Series(m).All
	f := figures{old: middle(all[0]), new: middle(all[1]), redefined: p.IsRedefined(0, m)}
	f.allowForAge(&p.Old.File.Environment, m.Name)
	return f
}

// missingValues explains why the values of a metric cannot support a pass, or returns "". The runs that lack a value
// may be the worst ones, so the new file must have it as often as the old one.
func (p *filePair) missingValues(m measure.Metric, needsOld bool) string {
	all := p.Series(m).All
	before, now := len(all[0]), len(all[1])
	switch {
	case now == 0:
		return p.New.Name + " has no value for this metric"
	case before == 0 && needsOld:
		return p.Old.Name + " has no value for this metric"
	case now*len(p.Runs[0]) < before*len(p.Runs[1]):
		return fmt.Sprintf("only %d of %s in %s have a value", now, doc.Plural(len(p.Runs[1]), "run"), p.New.Name)
	}
	return ""
}

// setUndecided makes c inconclusive for a reason other than noise, which --inconclusive warn does not excuse.
func (c *check) setUndecided(note string) {
	c.outcome, c.meaning, c.note = outcomeInconclusive, result.JudgedInconclusive, note
}

// withholdPass is like setUndecided, but keeps a failure.
func (c *check) withholdPass(note string) {
	if !c.failed() {
		c.setUndecided(note)
	}
}

// failureChecks returns the check of the commands that failed, if their share may have risen. Errors can make a
// system look fast, so this does not depend on the thresholds.
func (p *filePair) failureChecks() []*check {
	test := failureTest{afterFault: len(p.configs[0].Faults) > 0 || p.areFailoverTests()}
	for i := range p.Pairs() {
		for side, runs := range p.Runs {
			test.outage[side] = outageShare(runs[i])
			test.add(side, failuresOf(runs[i]))
		}
	}
	checks := lostSwaps(p.id, test.total[0], test.total[1])
	if test.outcome() == stat.Pass {
		return checks
	}
	metric := failedShare
	if test.afterFault {
		metric = failedAfterFault
	}
	c := failureCheck(p.id, metric, test.total[0], test.total[1], outcomeOf(test.outcome()))
	c.withholdPass(c.note)
	c.pairs, c.batches = test.pairs, 1
	return append(checks, c)
}

// checkThresholdsApply returns an error for each threshold whose metric neither file has.
func (o *FileOptions) checkThresholdsApply(checks []*check) error {
	var errs []error
	for _, t := range o.Thresholds {
		if slices.ContainsFunc(checks, func(c *check) bool { return c.metric.Name == t.Metric.Name }) {
			continue
		}
		why := finding.WhyMissing(&o.New.File.Runs[0], t.Metric.Name).Text()
		errs = append(errs, fmt.Errorf("threshold %q %w: neither file has a value for %s, because %s",
			t, ErrNothing, t.Metric.Name, why))
	}
	return errors.Join(errs...)
}

// checkAllow returns an error if --allow names a metric without a default limit.
func (p *filePair) checkAllow(g *ledger) error {
	if len(p.Allow) > 0 && !p.New.isLive() {
		return errors.New("--allow: applies only to live results; in a simulation, use --threshold")
	}
	defaults := g.defaultLimits(p.configs[0], p.driftLimits(), nil)
	limited := lists.Map(defaults, func(t stat.Threshold) string { return t.Metric.Name })
	for _, t := range p.Allow {
		if !slices.Contains(limited, t.Metric.Name) {
			return fmt.Errorf("--allow: %s has no default threshold in these files; use one of %s",
				t.Metric.Name, strings.Join(limited, ", "))
		}
	}
	return nil
}
