package main

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
)

// runner executes "consbench run" with the given flags and returns its runs.
type runner func(flags []string) ([]result.Run, error)

// binary returns a runner that starts the program at the absolute path.
func binary(path string) runner {
	return func(flags []string) ([]result.Run, error) {
		fmt.Fprintln(os.Stderr, commandLine(flags))
		out, err := child.Output(exec.Command(path, append([]string{"run", "--quiet", "--format", "json"}, flags...)...))
		if err != nil {
			return nil, err
		}
		file, err := result.Parse(out)
		if err != nil {
			return nil, err
		}
		return file.Runs, nil
	}
}

// commandLine returns the shell command for a run.
func commandLine(flags []string) string { return "consbench run " + shellWords(flags) }

// shellWords joins flags, and quotes those with spaces. No flag of a study contains a quote.
func shellWords(flags []string) string {
	var words []string
	for _, f := range flags {
		if strings.Contains(f, " ") {
			f = "'" + f + "'"
		}
		words = append(words, f)
	}
	return strings.Join(words, " ")
}

// sample holds the runs of one protocol with the same settings, one for each seed.
type sample []*result.Run

// lab runs benchmarks and reads their figures. After the first error it runs nothing and returns
// empty samples, so that a study needs no error handling of its own.
type lab struct {
	run      runner
	done     map[string][]result.Run // by command line
	commands []string                // the command lines of the current study
	err      error
}

func newLab(run runner) *lab { return &lab{run: run, done: map[string][]result.Run{}} }

// samples returns a sample for each contender, from one command. Each run must be CORRECT.
func (l *lab) samples(contenders []contender, flags ...string) []sample {
	names := lists.Map(contenders, func(c contender) string { return c.protocol })
	flags = append([]string{"-p", strings.Join(names, ",")}, flags...)
	command := commandLine(flags)
	l.commands = append(l.commands, command)
	if l.done[command] == nil && l.err == nil {
		runs, err := l.run(flags)
		l.done[command] = runs
		l.fail(command, err)
	}
	samples := make([]sample, len(names))
	for i := range l.done[command] {
		r := &l.done[command][i]
		l.fail(command, r.Err())
		if k := slices.Index(names, r.Protocol); k >= 0 {
			samples[k] = append(samples[k], r)
		}
	}
	return samples
}

// fail records err, unless it is nil or an earlier error is recorded.
func (l *lab) fail(context string, err error) {
	if err != nil {
		l.err = cmp.Or(l.err, fmt.Errorf("%s: %w", context, err))
	}
}

// row summarizes a metric over the seeds of each sample. A missing figure or a lower bound is an
// error, because the page would rank it like a measured value.
func (l *lab) row(name, metric string, unit doc.Unit, samples []sample) row {
	r := row{name: name, unit: unit}
	for _, s := range samples {
		var all []float64
		for _, run := range s {
			if f, known := values.Of(run, metric); known && !f.AtLeast {
				all = append(all, f.Value)
			}
		}
		if len(all) == 0 || len(all) < len(s) {
			l.fail(name, fmt.Errorf("%s is missing or only a lower bound; lengthen the run or reduce its load", metric))
		}
		r.cells = append(r.cells, cell{Summary: stat.Summarize(all)})
	}
	return r
}

// bottleneck names the resources that limited the runs of s, which have a cost model.
func (s sample) bottleneck() string {
	var names []string
	for _, r := range s {
		if r.Cost == nil || r.Cost.Bottleneck == nil {
			continue // The run failed.
		}
		b := r.Cost.Bottleneck
		name := strings.Replace(string(b.Resource), "cpu", "CPU", 1)
		if b.Leader {
			name = "leader's " + name
		}
		if !b.Saturated {
			name += " (not saturated)"
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " or ")
}
