//go:build !js

package cmd

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/fallback"
)

// action performs a command. It returns a nil outcome if it has already printed its output.
type action func(context.Context, *execution) (*outcome, error)

// outcome is the result of an action. [program.execute] saves, stores and prints it.
type outcome struct {
	file     any           // for --output, --store and --format json
	document *doc.Document // the report
	status   int           // the exit status
	messages []error       // why it is not 0

	unwritten error // why an output that the action itself writes has failed, or nil
}

// execution provides an action with progress reporting, signal handling, profiling and the
// destinations of its result.
type execution struct {
	*interruption
	progress     *progress
	target       *target        // nil: nothing is saved
	page         *target        // nil: no HTML report is written to a file
	charts       *chartTarget   // nil: no charts are written
	store        *store.Store   // nil: nothing is stored
	follower     bench.Follower // nil: nothing is published while a run lasts
	stopProfiles func() error
	stderr       io.Writer
	refusals     refusals
	loops        defaultLoops

	lastInterim     time.Time // of an experiment, or else when the command began
	interimFallback string    // the file of the unfinished results, once the target has failed
}

// begin opens the outputs before the action starts, so that a result that cannot be written is
// reported at once. The first signal cancels the context. The caller must defer stop.
func (o *output) begin(parent context.Context, stderr io.Writer) (context.Context, *execution, error) {
	ex := &execution{stderr: stderr, lastInterim: time.Now()}
	var err error
	if ex.target, err = openOutput("output", o.path, "result.json"); err != nil {
		return nil, nil, err
	}
	if ex.page, err = openOutput("html", o.html, "report.html"); err != nil {
		return nil, nil, err
	}
	if ex.charts, err = openCharts(o.svg); err != nil {
		return nil, nil, err
	}
	if dir := cmp.Or(o.store, os.Getenv(storeEnv)); dir != "" && !o.isModel {
		if ex.store, err = store.Create(dir); err != nil {
			return nil, nil, failedFlag("store", err)
		}
	}
	if ex.stopProfiles, err = startProfiles(o.cpuProfile, o.memProfile); err != nil {
		return nil, nil, failed(err)
	}
	ctx, interrupt := interruptible(parent)
	ex.interruption = interrupt
	ex.progress = newProgress(stderr, o.quiet, interrupt.came)
	return ctx, ex, nil
}

// execute performs an action, then saves, stores and prints its outcome. It returns an error if
// the exit status is not 0 or the outcome cannot be written.
func (p program) execute(parent context.Context, do action, out *output) error {
	ctx, ex, err := out.begin(parent, p.stderr)
	if err != nil {
		return err
	}
	defer ex.stop()
	o, err := do(ctx, ex)
	ex.finish()
	if refused := ex.refusals.err(); refused != nil {
		return refused
	}
	if o == nil || err != nil {
		return err
	}
	unsaved := o.save(ex.target, o.writeResult)
	ex.dropInterim()
	unkept, unshown := ex.keep(o), p.show(o, out)
	isUnread := errors.Is(unshown, errClosedPipe)
	if isUnread {
		unshown = nil
	}
	if hasFile := ex.target != nil || ex.store != nil; !hasFile {
		unshown = fallback.Save(unshown, resultName, o.writeResult)
	}
	unwritten := errors.Join(
		unsaved, unkept, unshown, o.unwritten, ex.savePage(o, out), ex.saveCharts(o, out), p.saveExports(o, out))
	if hint := formatHint(out.path, o.file); hint != "" && unsaved == nil {
		say(p.stderr, hint)
	}
	if unwritten != nil && o.status == exitGood {
		o.status = exitFailed
	}
	if o.status == exitGood && isUnread {
		return errClosedPipe
	}
	if o.status == exitGood {
		return nil
	}
	return &failure{o.status, errors.Join(append([]error{unwritten}, o.messages...)...)}
}

// measuredNothing reports whether a command was interrupted before it measured anything. It is
// false for a gate, whose file must always be replaced so that nobody mistakes an earlier verdict
// for the current one.
func measuredNothing(file any) bool {
	switch f := file.(type) {
	case *result.File:
		return f.Interrupted && len(f.Runs) == 0
	case *result.Elections:
		return f.Interrupted && len(f.Settings) == 0
	case *result.Comparison:
		return f.Interrupted && !slices.ContainsFunc(f.Sides, func(s result.Side) bool { return s.Good+s.Incorrect+s.Undecided+s.Failed > 0 })
	case *result.Sweep:
		return f.Interrupted && !slices.ContainsFunc(f.Curves, func(c result.SweepCurve) bool {
			return slices.ContainsFunc(c.Points, func(p result.SweepPoint) bool { return len(p.Samples) > 0 })
		})
	}
	return false
}

// finish stops the progress display and the profiles.
func (ex *execution) finish() {
	ex.progress.done()
	if err := ex.stopProfiles(); err != nil {
		say(ex.stderr, err.Error())
	}
}

// save writes one form of an outcome to t, unless t is nil.
func (o *outcome) save(t *target, content func(io.Writer) error) error {
	if t == nil {
		return nil
	}
	if measuredNothing(o.file) && t.hasContent() {
		return fmt.Errorf("--%s: nothing was measured, so %s was left unchanged", t.flag, t.path)
	}
	return deliver(t, nil, content)
}

// resultName is the name of a result in the fallback, if the user has given it none.
const resultName = "result.json"

func (o *outcome) writeResult(w io.Writer) error { return result.Write(w, o.file) }

// savePage writes the HTML report of an outcome to the file of --html.
func (ex *execution) savePage(o *outcome, out *output) error {
	err := o.save(ex.page, func(w io.Writer) error { return o.writePage(w, out) })
	if err == nil && ex.page != nil && !out.quiet {
		say(ex.stderr, "wrote "+out.html)
	}
	return err
}

// keep adds an outcome to the store, or else keeps it in the fallback.
func (ex *execution) keep(o *outcome) error {
	if ex.store == nil {
		return nil
	}
	var data bytes.Buffer
	if err := o.writeResult(&data); err != nil {
		return flagged("store", err)
	}
	err := addTo(ex.store, data.Bytes(), ex.stderr)
	if !measuredNothing(o.file) {
		err = fallback.Save(err, resultName, contentOf(data.Bytes()))
	}
	return flagged("store", err)
}

// show writes an outcome to standard output.
func (p program) show(o *outcome, out *output) error {
	if out.html == "-" {
		return wrote(o.writePage(p.stdout, out))
	}
	if out.exports() {
		return p.exportOutcome(o, out)
	}
	if out.format == "markdown" {
		if f := o.resultFile(out); f != nil {
			return wrote(f.WriteMarkdown(p.stdout, markdownName, out.detailed))
		}
	}
	return out.print(p.stdout, o.file, o.document)
}

// evidence returns the path prefix for files that explain a failed verdict. They are written next
// to the result.
func (ex *execution) evidence() string {
	if ex.target == nil || ex.target.direct {
		return ""
	}
	return strings.TrimSuffix(ex.target.path, filepath.Ext(ex.target.path))
}
