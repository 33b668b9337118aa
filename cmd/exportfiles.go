//go:build !js

package cmd

import (
	"bytes"
	"errors"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file implements hyperfine's --export-csv and --export-markdown. They write to a file what --format would print.

// exportFile is the file of one such flag.
type exportFile struct {
	format  string
	example string
	path    string // "" = no file
}

func (f *exportFile) flag() string { return "export-" + f.format }

// exportFileSettings returns the hidden flags for these files, if the command measures something that has a CSV form.
func (k *command) exportFileSettings() config.Settings {
	if k.prepare == nil || !slices.Contains(exportFormats[k.name()], "csv") {
		return nil
	}
	k.output.exportFiles = []*exportFile{{format: "csv", example: "result.csv"}, {format: "markdown", example: "result.md"}}
	return lists.Map(k.output.exportFiles, func(f *exportFile) config.Setting {
		return config.Setting{
			Name: f.flag(), Group: "Output", Kind: "file", Example: f.example, Var: &f.path,
			Hidden: true, Writes: true, FlagOnly: true, Aside: true,
		}
	})
}

// checkExportFiles refuses an export that has no file of its own.
func (o *output) checkExportFiles(in *config.Input) error {
	var errs flagErrors
	for _, f := range o.exportFiles {
		if !in.IsSet(f.flag()) {
			continue
		}
		errs.addIf(f.path == "" || f.path == "-", f.flag(),
			"needs a file name, such as %s; for standard output, use --format %s", f.example, f.format)
		errs = append(errs, checkOwnFile(in, f.flag(), f.path))
	}
	return errors.Join(errs...)
}

// saveExports writes the exports of an outcome that were asked for.
func (p program) saveExports(o *outcome, out *output) error {
	return errors.Join(lists.Map(out.exportFiles, func(f *exportFile) error { return p.saveExport(o, *out, f) })...)
}

// saveExport writes one export, by showing the outcome in its format on a copy of p and out.
func (p program) saveExport(o *outcome, out output, f *exportFile) error {
	if f.path == "" {
		return nil
	}
	var content bytes.Buffer
	p.stdout = &content
	out.format, out.html = f.format, ""
	if err := p.show(o, &out); err != nil {
		return flagged(f.flag(), err)
	}
	return o.save(targetAt(f.flag(), f.path), contentOf(content.Bytes()))
}
