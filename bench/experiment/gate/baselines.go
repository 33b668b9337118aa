package gate

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate/workers"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Baseline is a result file of consbench run or consbench elections to check against.
type Baseline struct {
	name        string
	source      *Source // nil if the file holds elections
	recordedIn  *result.Environment
	inDirectory bool              // the user named its directory
	simulated   int               // number of simulated runs or settings; only these can be repeated
	protocols   []string          // of each of those
	skipped     []result.GateSkip // the live runs or settings

	// compare adds the comparisons of the baseline to the gate. With --update, it returns the renewal of the file.
	// fresh is the result of [Baseline.simulate].
	compare func(_ context.Context, _ *exactLayer, _ *ledger, fresh *result.File) (*renewal, error)
}

// simulate repeats the simulated runs of b. It returns nil if there are none, or if b holds elections. Their trials use
// all cores by themselves.
func (b *Baseline) simulate(ctx context.Context, o *Options) (*result.File, error) {
	if b.source == nil || b.simulated == 0 {
		return nil, nil
	}
	return Repeat(ctx, b.source, o.Run, o.Protocols, o.Progress.Run)
}

func runsBaseline(s *Source) Baseline {
	b := Baseline{name: s.Name, source: s, recordedIn: &s.File.Environment, simulated: s.Virtual(), skipped: s.Skipped()}
	b.protocols = lists.Map(s.simulated(), func(r *result.Run) string { return r.Protocol })
	b.compare = func(ctx context.Context, x *exactLayer, g *ledger, fresh *result.File) (*renewal, error) {
		g.unrun = append(g.unrun, s.File.Unsaved...)
		if !x.Update {
			return nil, x.compareRuns(ctx, g, s, fresh, x.Thresholds)
		}
		next := s.Replacement(fresh)
		if s.storesCases {
			next.Cases = x.caseCounts(s.Config.Protocols, s.File.Cases)
		}
		return recorder{x.Options}.plan(ctx, s, next), nil
	}
	return b
}

func electionsBaseline(t *Trials) Baseline {
	b := Baseline{name: t.Name, recordedIn: &t.File.Environment, simulated: t.Virtual(), skipped: t.Skipped()}
	b.protocols = lists.Map(t.simulated(), func(s *result.ElectionSetting) string { return s.Config.Protocol })
	b.compare = func(ctx context.Context, x *exactLayer, g *ledger, _ *result.File) (*renewal, error) {
		fresh, err := t.Repeat(ctx, x.Protocols, x.Progress.Trials)
		switch {
		case err != nil:
			return nil, err
		case x.Update:
			checks := t.changes(fresh)
			g.add(checks...)
			current := t.Usable() == nil && t.File.Environment.Definitions == fresh.Environment.Definitions &&
				!upgraded(ctx, x.Options, &t.File.Environment, &fresh.Environment)
			changed := slices.ContainsFunc(checks, func(c *check) bool { return c.outcome == outcomeChanged })
			return &renewal{path: t.Name, content: t.Replacement(fresh), outdated: changed || !current}, nil
		}
		for i, old := range t.simulated() {
			now := &fresh.Settings[i]
			checks, skipped := x.compareWithin(x.Thresholds, func(limits []stat.Threshold) ([]*check, []result.GateSkip) {
				return t.compare(old, now, limits)
			})
			x.judgeTrials(g, checks, old, now)
			x.comparedTrials = append(x.comparedTrials, comparedTrials{now.Config, checks})
			g.add(checks...)
			g.Skipped = append(g.Skipped, skipped...)
		}
		return nil, nil
	}
	return b
}

// ReadBaselines reads and validates the named files and directories. The error lists the problems
// of all files.
func ReadBaselines(o *Options, names []string) (all []Baseline, _ error) {
	var paths []string
	var errs []error
	for _, path := range names {
		files, err := resultFiles(path)
		paths, errs = append(paths, files...), append(errs, err)
	}
	var sources []Source
	var trials []Trials
	for _, path := range lists.Unique(paths) {
		s, err := readRuns(o, path)
		if err != nil && result.HoldsElections(path) {
			t, err := readElections(o, path)
			trials, errs = append(trials, t), append(errs, err)
		} else {
			sources, errs = append(sources, s), append(errs, err)
		}
	}
	if err := errors.Join(errs...); err != nil || len(paths) == 0 {
		return nil, err
	}
	if err := selectProtocols(o, sources, trials); err != nil {
		return nil, err
	}
	hasProgram := false
	for i := range sources {
		all = append(all, runsBaseline(&sources[i]))
		hasProgram = hasProgram || sources[i].Config.RunsProgram() && sources[i].Virtual() > 0
	}
	for i := range trials {
		all = append(all, electionsBaseline(&trials[i]))
		hasProgram = hasProgram || slices.ContainsFunc(trials[i].simulated(), func(s *result.ElectionSetting) bool { return s.Config.Protocol == smr.ExecName })
	}
	for i := range all {
		all[i].inDirectory = !slices.Contains(names, all[i].name)
	}
	switch {
	case o.Exec != "" && !hasProgram:
		return nil, fmt.Errorf("--exec: no baseline has a simulated run of a program; create one with consbench run --exec %s --network sim -o FILE", config.QuoteProgram(o.Exec))
	case slices.ContainsFunc(all, func(b Baseline) bool { return b.simulated > 0 }):
	case len(sources) == 0:
		return nil, fmt.Errorf("%s: the file has no simulated trials, and live trials cannot be repeated exactly; create a baseline with consbench elections --network sim -o FILE", paths[0])
	default:
		return nil, fmt.Errorf("%s: the file has no simulated runs, and live runs cannot be repeated exactly; create a baseline with consbench run --network sim -o FILE, or use --against REV", paths[0])
	}
	if o.Against == "" {
		errs = Matches(sources, o.Thresholds, trials...)
	}
	return all, errors.Join(errs...)
}

// selectProtocols removes from the baselines the runs of all protocols but o.Only, unless that is nil.
func selectProtocols(o *Options, sources []Source, trials []Trials) error {
	if o.Only == nil {
		return nil
	}
	var stored []string
	other := func(protocol string) bool {
		stored = append(stored, protocol)
		return !slices.Contains(o.Only, protocol)
	}
	for _, s := range lists.Pointers(sources) {
		s.File.Runs = slices.DeleteFunc(s.File.Runs, func(r result.Run) bool { return other(r.Protocol) })
		s.Config.Protocols = slices.DeleteFunc(s.Config.Protocols, other)
		if len(s.Config.Protocols) == 1 {
			s.Config = s.Config.Only(o.Protocols, s.Config.Protocols[0])
		}
	}
	for _, t := range trials {
		t.File.Settings = slices.DeleteFunc(t.File.Settings, func(s result.ElectionSetting) bool { return other(s.Config.Protocol) })
	}
	for _, protocol := range o.Only {
		if !slices.Contains(stored, protocol) {
			return fmt.Errorf("--protocol: no baseline has a run of %s; they have %s", protocol, doc.And(lists.Unique(stored)))
		}
	}
	return nil
}

// readRuns reads a result file of consbench run. With --update, the file only needs a valid
// configuration, because its results are about to be replaced.
func readRuns(o *Options, path string) (Source, error) {
	load, stored := result.Load, bench.Stored
	if o.Update {
		load = result.LoadLeniently
		stored = func(f *result.File, known []smr.Protocol) (bench.Config, error) {
			return bench.StoredLeniently(f.Config, known)
		}
	}
	file, err := load(path)
	if err != nil {
		return Source{}, err
	}
	overload.Upgrade(file)
	s := Source{Name: path, File: file}
	if s.Config, err = stored(file, o.Protocols); err != nil {
		return s, fmt.Errorf("%s: %w", path, err)
	}
	if !o.Update {
		err = s.Usable()
	}
	switch {
	case err != nil:
	case len(file.Follows) > 0:
		err = s.followScenario(o)
	default:
		err = s.followDefaults()
		s.compareScenario(o)
	}
	return s, err
}

// readElections reads a result file of consbench elections.
func readElections(o *Options, path string) (Trials, error) {
	file, err := result.LoadElections(path)
	if err != nil {
		return Trials{}, err
	}
	t := Trials{Name: path, File: file}
	if err = t.Check(o.Protocols); err == nil && !o.Update {
		err = t.Usable()
	}
	return t, err
}

// resultFiles returns the JSON files in path if it is a directory, and otherwise path itself.
func resultFiles(path string) ([]string, error) {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) && filepath.Ext(path) == "" {
		return nil, fmt.Errorf("%s: no such file or directory; create it with consbench gate --save %s", path, config.Quote(path))
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: no such file; create it with consbench run -o %s", path, config.Quote(path))
	}
	if err != nil || !info.IsDir() {
		return []string{path}, nil // loading the file reports any error
	}
	files, err := filepath.Glob(filepath.Join(path, "*.json"))
	if err == nil && len(files) == 0 {
		err = fmt.Errorf("%s: the directory contains no result files (*.json)", path)
	}
	return files, err
}

// checkBaselines runs the cases of the baselines. Unless those fail, it then repeats the baselines themselves.
func (x *exactLayer) checkBaselines(ctx context.Context, g *ledger, baselines []Baseline) []error {
	err := caseRunner{Options: x.Options}.run(ctx, g, x.casesOfBaselines(baselines))
	if err == nil {
		return x.repeat(ctx, g, baselines)
	}
	Blame(g.Gate, err)
	g.Baselines = lists.Map(baselines, func(b Baseline) string { return b.name })
	g.Unjudged = []string{"the metrics of the baselines"}
	if x.Update {
		return []error{err, fmt.Errorf("--update: %w", errNotReplaced)}
	}
	return []error{err}
}

// repeat runs the baselines again and adds the comparisons to g. With --update it renews the
// files, but only if all of them were repeated successfully.
func (x *exactLayer) repeat(ctx context.Context, g *ledger, baselines []Baseline) []error {
	chooseCaseFiles(sourcesOf(baselines))
	for _, b := range baselines {
		if b.source == nil {
			x.trialSettings += b.simulated
		}
	}
	var errs []error
	var renewals []*renewal
	await, stop := parallel.Ahead(ctx, x.jobs(), len(baselines), func(ctx context.Context, i int) (*result.File, error) {
		return baselines[i].simulate(ctx, x.Options)
	})
	aborted := false
	for i, b := range baselines {
		g.Baselines = append(g.Baselines, b.name)
		if !x.Update {
			g.Skipped = append(g.Skipped, b.skipped...)
		}
		if b.simulated == 0 {
			if x.Update {
				g.Unchanged = append(g.Unchanged, b.name)
			}
			continue
		}
		if b.source != nil {
			noteDefaults(g, b.source.changedDefaults)
			g.noteScenario(b.source)
		}
		if followsDefaults := b.source != nil && b.source.followsDefaults; !followsDefaults && !x.Update && x.Against == "" {
			g.Coverage.OmittedDefaults = append(g.Coverage.OmittedDefaults, b.name)
		}
		if x.Update {
			if _, err := x.Open(b.name); err != nil {
				errs = append(errs, fmt.Errorf("--update: %w", err))
				Blame(g.Gate, ErrReplace)
				continue
			}
		}
		x.Progress.Stage(stageOf("repeating", filepath.Base(b.name), len(baselines)-i))
		var r *renewal
		fresh, err := await(i)
		if err == nil || onlyStuck(fresh, err) && !x.Update {
			r, err = b.compare(ctx, x, g, fresh)
		}
		if err != nil {
			errs = append(errs, err)
			Blame(g.Gate, err)
			aborted = g.Interrupted || errors.Is(err, workers.ErrLost)
			if aborted {
				g.Unjudged = lists.Map(baselines[i:], func(b Baseline) string { return filepath.Base(b.name) })
				break
			}
			continue
		}
		renewals = append(renewals, r)
	}
	stop()
	var err error
	switch {
	case x.Update && len(errs) > 0:
		return append(errs, fmt.Errorf("--update: %w", errNotReplaced))
	case x.Update:
		err = x.renew(ctx, g, "--update", renewals)
	case !aborted:
		if err = x.judgeChanges(ctx, g); err == nil {
			err = x.explain(ctx, g)
		}
	}
	if err != nil {
		errs = append(errs, err)
		Blame(g.Gate, err)
	}
	return errs
}
