package gate

import (
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Scenario is a workload of the user's own.
type Scenario struct {
	Name     string // as it was typed
	Workload string // the name of its baseline, without the extension
	Config   bench.Config
	Flags    []config.Flag // given beside it
	Expect   func(*result.File) []result.Expectation

	Overriding []config.Flag // those of Flags for which its files have another value
	Pins       []config.Flag // the former defaults that Config has because its baseline was saved with them
}

// command returns the command line that runs s with the given flags.
func (s *Scenario) command(flags []config.Flag) []string {
	return slices.Insert(config.Command("run", flags), 2, config.Quote(s.Name))
}

// partsFrom returns the [result.File.Follows] of a baseline in dir.
func (s *Scenario) partsFrom(dir string) ([]string, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	parts := scenario.Split(s.Name)
	for i, part := range parts {
		if scenario.Builtin(part) != nil {
			continue
		}
		path, err := filepath.Abs(part)
		if err != nil {
			return nil, err
		}
		if relative, err := filepath.Rel(dir, path); err == nil { // On Windows, no relative path leads to another drive.
			path = relative
		}
		parts[i] = filepath.ToSlash(asFile(path))
	}
	return parts, nil
}

// asFile keeps a path from being read as the name of a built-in scenario.
func asFile(path string) string {
	if scenario.Builtin(path) != nil {
		return "./" + path
	}
	return path
}

// readScenario returns the scenario of a baseline as it is now, with the flags that the baseline was recorded with.
func (s *Source) readScenario(o *Options, name string) (Scenario, error) {
	saved := s.Config
	saved.Exec = o.Exec // A file must not choose what is started.
	return o.ReadScenario(name, &saved, config.NamedIn(s.File.Rerun))
}

// followedScenario returns the name of the scenario that s follows, as a command line would have it.
func (s *Source) followedScenario() string {
	parts := lists.Map(s.File.Follows, func(part string) string {
		path := filepath.FromSlash(part)
		if scenario.Builtin(part) != nil || filepath.IsAbs(path) {
			return path
		}
		return asFile(filepath.Join(filepath.Dir(s.Name), path))
	})
	return strings.Join(parts, scenario.Separator)
}

// followScenario gives s the current settings and expectations of its scenario.
func (s *Source) followScenario(o *Options) error {
	name := s.followedScenario()
	now, err := s.readScenario(o, name)
	if err != nil {
		return fmt.Errorf("%s needs its scenario %s; restore or correct that, or delete the baseline:\n%w", s.Name, name, err)
	}
	s.noteEdits(&now)
	s.unedited = s.Config
	s.scenario, s.Config, s.followsDefaults = &now, now.Config, true
	return nil
}

// compareScenario notes the edits of a scenario that s does not follow.
func (s *Source) compareScenario(o *Options) {
	if s.File.Scenario == "" || len(s.File.Rerun) == 0 || s.Virtual() == 0 {
		return
	}
	now, err := s.readScenario(o, s.File.Scenario)
	if err != nil {
		s.edits = &result.GateScenario{Baseline: s.Name, Scenario: s.File.Scenario, Unusable: true}
		return
	}
	s.noteEdits(&now)
}

// noteEdits records how a scenario differs from the configuration and the expectations of s.
func (s *Source) noteEdits(now *Scenario) {
	e := &result.GateScenario{Baseline: s.Name, Scenario: now.Name, Followed: len(s.File.Follows) > 0}
	old := s.Config
	// The path of a file depends on the working directory, so only its name and its content count.
	sameFile := func(a, b string) bool { return filepath.Base(a) == filepath.Base(b) }
	if sameFile(old.Topology, now.Config.Topology) && sameFile(old.Cost, now.Config.Cost) {
		old.Topology, old.Cost = now.Config.Topology, now.Config.Cost
		e.Inputs = !sameInputs(&old, &now.Config)
	}
	for _, d := range config.Differences(old, now.Config) {
		e.Settings = append(e.Settings, result.GateDefault{Setting: d.Name, Old: d.Old, New: d.New})
	}

	expected := now.Expect(s.File)
	flags := config.NamedIn(s.File.Rerun)
	if !slices.Contains(flags, "no-expect") {
		e.Added = limitsOnlyIn(expected, s.File.Expectations)
	}
	if !slices.Contains(flags, "threshold") { // The file stores those among the expectations.
		e.Removed = limitsOnlyIn(s.File.Expectations, expected)
	}
	if e.Inputs || len(e.Settings)+len(e.Added)+len(e.Removed) > 0 {
		s.edits = e
	}
}

// sameInputs compares the contents of the files that [config.Differences] knows only by name.
func sameInputs(a, b *bench.Config) bool {
	return reflect.DeepEqual(a.Matrix, b.Matrix) && reflect.DeepEqual(a.CostModel, b.CostModel)
}

// limitsOnlyIn returns the thresholds that a has for a protocol, and b has not.
func limitsOnlyIn(a, b []result.Expectation) (limits []string) {
	for _, x := range a {
		if !slices.ContainsFunc(b, func(y result.Expectation) bool { return sameLimit(x, y) }) {
			limits = append(limits, x.Threshold)
		}
	}
	return lists.Unique(limits)
}

func sameLimit(a, b result.Expectation) bool {
	return a.Protocol == b.Protocol && a.Threshold == b.Threshold
}

// noteScenario adds to g the edits of the scenario of s, and warns of the keys whose edits would have no effect.
func (g *ledger) noteScenario(s *Source) {
	if s.edits != nil {
		g.Scenarios = append(g.Scenarios, *s.edits)
	}
	if s.scenario != nil && len(s.scenario.Pins) > 0 {
		flags := strings.Join(lists.Map(s.scenario.Pins, config.Flag.String), " ")
		g.warnf("%s keeps the %s that it was saved with. "+
			"To use the current defaults, save %s again with --save and --update.", s.Name, flags, s.scenario.Name)
	}
	if s.scenario != nil && len(s.scenario.Overriding) > 0 {
		flags := strings.Join(lists.Map(s.scenario.Overriding, config.Flag.String), " ")
		g.warnf("%s was saved with %s, which overrides %s.", s.Name, flags, s.scenario.Name)
	}
}

// editChecks returns a check for each edit of the scenario that its figures cannot judge: a weaker guarantee, which is
// usually faster, and a setting that the runs do not exercise.
func (s *Source) editChecks(fresh *result.File) (checks []*check) {
	if s.scenario == nil || s.edits == nil {
		return nil
	}
	for _, old := range lists.GroupBy(s.simulated(), func(r *result.Run) string { return r.Protocol }) {
		id := s.runID(old.Values[0])
		runs := lists.Filter(lists.Pointers(fresh.Runs), func(r *result.Run) bool { return r.Protocol == old.Key })
		if len(runs) == 0 {
			continue
		}
		before, now := finding.GuaranteesOfRuns(&s.unedited, old.Values), finding.GuaranteesOfRuns(&s.Config, runs)
		for _, w := range now.WeakerThan(before) {
			checks = append(checks, weakenedGuarantee(id, w.Name, w.Change))
		}
		checks = append(checks, unexercisedSettings(id, &s.unedited, &s.Config, runs, func(flags string, e rareEvent) string {
			return s.scenario.Name + " has changed " + flags + ", but its runs have no " + e.name +
				"; judge the edit in a scenario with a fault such as '" + e.fault + "', and accept it with --update"
		})...)
	}
	return checks
}

// addedRuns lists the runs of fresh that an edit of the scenario has added.
func (s *Source) addedRuns(fresh *result.File) (skipped []result.GateSkip) {
	const why = "only its thresholds were checked, because the baseline lacks this run; --update adds it"
	for _, r := range lists.Pointers(fresh.Runs) {
		if s.scenario != nil && indexOfRun(s.File, r) < 0 {
			skipped = append(skipped, result.GateSkip{Source: s.Name, Run: s.title(r), Why: why})
		}
	}
	return skipped
}
