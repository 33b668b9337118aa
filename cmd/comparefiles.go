//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/report/content/sweepreport"
	"github.com/consbench/consbench/bench/result"
)

// notASide returns an error that names the command that reads a saved file, if the file is of a
// kind that cannot be compared with runs. Otherwise it returns nil.
func notASide(path string) error {
	file, schema := config.Quote(path), result.SchemaOf(path)
	if result.IsCaseSchema(schema) {
		schema = swarm.Schema
	}
	what, known := map[string]string{
		result.SweepSchema:      "a sweep, which can be compared only with one other sweep: consbench compare " + file + " other.json",
		result.SweepDiffSchema:  "the difference of two sweeps: give the two sweeps to consbench compare",
		result.ComparisonSchema: "already a comparison: show it with consbench report " + file,
		result.GateSchema:       "the verdict of a gate, which cannot be compared: show it with consbench report " + file,
		result.AdviceSchema:     "a result of advise, which cannot be compared: show it with consbench report " + file,
		cost.Schema:             "a cost model: compare runs that use it, as in consbench compare raft multipaxos --cost " + file,
		swarm.Schema:            "a case of check, which cannot be compared: run it with consbench check --replay " + file,
	}[schema]
	if !known {
		return nil
	}
	return fmt.Errorf("%s: is %s", path, what)
}

// areSweeps reports whether the arguments are two saved sweeps.
func areSweeps(args []string) bool {
	return len(args) == 2 && result.SchemaOf(args[0]) == result.SweepSchema && result.SchemaOf(args[1]) == result.SweepSchema
}

// sweeps compares two saved sweeps, as consbench history diff does for stored ones.
func (k *comparing) sweeps(c *invocation, out *output) (action, error) {
	var errs flagErrors
	for _, name := range append(config.RunSettings.Names(), "pairs", "all") {
		errs.addIf(c.HasFlag(name), name, "does not apply to saved sweeps")
	}
	errs.addIf(out.path != "" && out.path != "-", "output", "cannot save the difference of two sweeps; use --format json to print it as JSON")
	errs.addIf(c.HasFlag("store"), "store", "cannot store the difference of two sweeps; store the sweeps and use consbench history diff")
	files, err := readDocuments(c.args, c.stdin)
	if err := errors.Join(append(errs, err, out.check(c.Input))...); err != nil {
		return nil, err
	}
	d, err := diffOfSweeps([2]*result.Sweep{files[0].Sweep, files[1].Sweep}, [2]string(c.args))
	return func(_ context.Context, ex *execution) (*outcome, error) {
		o := &outcome{file: d, document: sweepreport.DiffOfFiles(d, [2]string(c.args))}
		if k.failOnError {
			o.requireValidRuns(d.FailedRuns)
		}
		if err := errors.Join(c.show(o, out), ex.savePage(o, out)); err != nil || o.status == exitGood {
			return nil, failed(err)
		}
		return nil, &failure{o.status, errors.Join(o.messages...)}
	}, err
}

// diffOfSweeps compares two sweeps at the values that both contain. Errors use the given names.
func diffOfSweeps(files [2]*result.Sweep, names [2]string) (*result.SweepDiff, error) {
	sides := []compare.Side{{Config: files[0].Config.Value()}, {Config: files[1].Config.Value()}}
	swept := func(d result.Difference) bool {
		return slices.ContainsFunc(files[0].Over, func(a result.SweepAxis) bool { return a.Setting == d.Option })
	}
	d, err := sweep.Diff(files[0], files[1], slices.DeleteFunc(differences(sides), swept))
	if err != nil {
		return nil, fmt.Errorf("%s and %s: %w", names[0], names[1], err)
	}
	d.Names = [2]string{filepath.Base(names[0]), filepath.Base(names[1])}
	return d, nil
}
