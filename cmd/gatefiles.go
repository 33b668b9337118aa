//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
)

// flagsOfFiles are the flags that a gate of two files takes, besides those for its output.
var flagsOfFiles = []string{"threshold", "allow", "protocol", "unlike-machines", "inconclusive", "changes", "verbose"}

// comparesFiles reports whether the arguments are meant as saved results, because no flag selects another mode.
func (k *gating) comparesFiles(args []string) bool {
	hasOtherMode := k.live() || k.save != "" || len(k.baselines) > 0
	return len(args) >= 2 && !hasOtherMode && !slices.ContainsFunc(args, isScenario)
}

// prepareFiles validates the command line of a gate of two files, and reads them.
func (k *gating) prepareFiles(out *output) (action, error) {
	if len(k.args) > 2 {
		return nil, fmt.Errorf("unexpected argument %q: the gate compares two results, the old one and the new one", k.args[2])
	}
	old, oldErr := readGateFile(k.args[0])
	now, newErr := readGateFile(k.args[1])
	errs := append(k.checkFileFlags(), oldErr, newErr, out.check(k.Input))
	if err := k.Check(errs...); err != nil {
		return nil, err
	}
	options := gate.FileOptions{
		Old: old, New: now, Thresholds: k.options.Thresholds, Allow: k.options.Allow, UnlikeMachines: k.unlikeMachines,
		KeepDefaults: k.options.KeepDefaults, AllowWeaker: k.allowWeaker,
	}
	if k.HasFlag("protocol") && !k.allProtocols {
		cfg, _ := k.Resolve()
		options.Only = cfg.Protocols
	}
	return func(_ context.Context, ex *execution) (*outcome, error) {
		g, errs := gate.CheckFiles(options)
		if g.Verdict == result.GateMisused {
			return nil, errors.Join(errs...) // A usage error has no report.
		}
		if sameFile(old.Name, now.Name) {
			g.Warnings = append(g.Warnings, "Both arguments name the same file, so no change can show.")
		}
		return k.report(ex, g, errs), nil
	}, nil
}

// checkFileFlags refuses the flags that only the other modes use.
func (k *gating) checkFileFlags() (errs flagErrors) {
	for _, name := range slices.Concat(k.settings().Names(), config.RunSettings.Names()) {
		errs.addIf(k.HasFlag(name) && !slices.Contains(flagsOfFiles, name), name,
			"does not apply to two saved results, because the gate runs nothing")
	}
	errs.addIf(k.HasFlag("changes") && k.changes != "warn", "changes", "two saved results fail only for a change for the worse")
	return append(errs, k.checkAllowedLimits()...)
}

// readGateFile reads a result of consbench run. This program need not know its protocols.
func readGateFile(path string) (*gate.Source, error) {
	if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: no such file; create it with consbench run --repeat 10 -o %s "+
			"(a simulation with faults needs --repeat 30)", path, config.Quote(path))
	}
	file, err := result.Load(path)
	if err != nil {
		return nil, cmp.Or(notARun(path), err)
	}
	overload.Upgrade(file)
	cfg := file.Config.Value()
	return &gate.Source{Name: path, File: file, Config: cfg}, nil
}

// notARun returns an error if path is the result of another command than run, and otherwise nil.
func notARun(path string) error {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() { // A pipe cannot be read again.
		return nil
	}
	if schema := result.SchemaOf(path); schema != "" && schema != result.Schema {
		return fmt.Errorf("%s: has the schema %q, but the gate compares only results of consbench run", path, schema)
	}
	return nil
}
