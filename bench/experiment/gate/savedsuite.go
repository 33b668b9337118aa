package gate

import (
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// workloadName returns the name that s has if it is a part of a suite. --save names each file after its workload.
func (s *Source) workloadName() string {
	if s.revision {
		return s.workload
	}
	return strings.TrimSuffix(filepath.Base(s.Name), ".json")
}

// sourcesOf returns the baselines that hold runs.
func sourcesOf(baselines []Baseline) (sources []*Source) {
	for _, b := range baselines {
		if b.source != nil {
			sources = append(sources, b.source)
		}
	}
	return sources
}

// savedSuiteOf returns the suite that --save ran, given its baseline of the steady workload.
func savedSuiteOf(o *Options, first *Source) suite {
	saved := &Options{Protocols: o.Protocols, Config: first.Config}
	saved.Named = lists.Filter(config.NamedIn(first.File.Rerun), KeepsSuite)
	if first.Config.RunsProgram() {
		saved.Exec = o.Exec
	}
	return suite{saved}
}

// warnOfMissingWorkloads names the workloads of today's suite that a saved suite lacks.
func warnOfMissingWorkloads(o *Options, g *ledger, baselines []Baseline) {
	const maxNamed = 2
	for _, b := range baselines {
		if !b.inDirectory || b.source == nil || b.source.workloadName() != steady || b.source.File.Scenario != "" {
			continue
		}
		dir, saved := filepath.Dir(b.name), savedSuiteOf(o, b.source)
		var missing []string
		for _, run := range saved.runs() {
			path := filepath.Join(dir, run.workload+".json")
			exists := slices.ContainsFunc(baselines, func(other Baseline) bool { return other.name == path })
			unsaved := slices.ContainsFunc(b.source.File.Unsaved, func(f result.GateFeature) bool {
				return f.Name == unrunName(run.workload)
			})
			if !exists && !unsaved {
				missing = append(missing, run.workload)
			}
		}
		if missing == nil {
			continue
		}
		count := doc.Plural(len(missing), "workload")
		if len(missing) > maxNamed+1 {
			missing = append(missing[:maxNamed], strconv.Itoa(len(missing)-maxNamed)+" more")
		}
		g.warnf("%s lacks %s of the standard suite: %s. To add them, run %s on the unchanged code.",
			dir, count, doc.And(missing), saved.saveCommand(dir, o))
	}
}

// saveCommand returns the command that renews the saved suite s in dir. o are the options of the running gate.
func (s suite) saveCommand(dir string, o *Options) string {
	flags := []string{"save", dir}
	if s.Exec != "" {
		flags = append(flags, "exec", s.Exec)
	} else if o.Only == nil { // Otherwise s has only the selected protocols, and the others would be dropped.
		flags = append(flags, "protocol", strings.Join(s.Config.Protocols, ","))
	}
	if o.Build != "" {
		flags = append(flags, "build", o.Build)
	}
	if slices.Contains(s.Named, "storage") {
		flags = append(flags, "storage", s.Config.Storage)
	}
	if s.Config.Seed != bench.Defaults().Seed {
		flags = append(flags, "seed", strconv.FormatUint(s.Config.Seed, 10))
	}
	command := config.Program() + " gate"
	for flag := range slices.Chunk(append(flags, s.timerFlags()...), 2) {
		command += " --" + flag[0] + " " + config.Quote(flag[1])
	}
	return command + " --update"
}

// noteOutdated lists the baselines from which this build differs.
func (g *ledger) noteOutdated() {
	for _, s := range g.Scenarios {
		if s.Followed {
			g.Outdated = append(g.Outdated, s.Baseline)
		}
	}
	for _, c := range g.checks {
		differs := c.meaning != "" || c.fell || c.hasDefaultLimit() && c.failed()
		if differs && slices.Contains(g.Baselines, c.run.source) && !slices.Contains(g.Outdated, c.run.source) {
			g.Outdated = append(g.Outdated, c.run.source)
		}
	}
}
