//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/play/counterexample"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/support/textfile"
	"github.com/consbench/consbench/bench/workload"
)

// replayed runs a saved case.
func (k *checking) replayed(ctx context.Context, protocols []smr.Protocol) error {
	p, c, err := counterexample.Read(k.replay, protocols)
	if _, ok := errors.AsType[*textfile.TooLargeError](err); ok {
		return fmt.Errorf("--replay: %w", err)
	}
	if err != nil {
		return failed(fmt.Errorf("--replay: %w", err))
	}
	if k.start != "" {
		return fmt.Errorf("--start: %s is a case of %s; remove this flag", k.replay, p.Name)
	}
	if k.exec != "" && p.Command == "" {
		return fmt.Errorf("--exec: %s is a case of %s; remove this flag", k.replay, p.Name)
	}
	return k.one(ctx, *p, c, replayFile(*p, k.replay), false)
}

// replayLine returns the command that repeats a seed.
func replayLine(p smr.Protocol, seed uint64) string {
	return fmt.Sprintf("%s check%s --seed %d", config.Program(), cmp.Or(execFlag(p), " -p "+p.Name), seed)
}

// replayFile returns the command that repeats a saved case.
func replayFile(p smr.Protocol, path string) string {
	return config.Program() + " check" + execFlag(p) + " --replay " + config.Quote(path)
}

// execFlag returns the flag that p needs, after a space, or "" if it is built in.
func execFlag(p smr.Protocol) string {
	if p.Command == "" {
		return ""
	}
	flags := " " + config.ExecFlag(p.Command)
	if p.ServesReads(smr.ReadStale) {
		flags += " --read-mode stale"
	}
	return flags
}

// one runs one case and prints its outcome. again is the command that repeats it.
func (k *checking) one(ctx context.Context, p smr.Protocol, c *swarm.Case, again string, shrink bool) error {
	out, err := k.runCase(ctx, p, c)
	if err != nil && (out == nil || out.Violation == nil) {
		return failed(err)
	}
	chosen := workload.Count(out.Chosen) + " entries chosen, "
	if p.Command != "" {
		chosen = ""
	}
	fmt.Fprintf(k.stdout, "%s seed %d: %s events, %s%s commands acknowledged, trace %016x\n", nameOf(p), c.Seed,
		workload.Count(out.Events), chosen, workload.Count(out.Commands), out.Trace)
	if out.Warning != "" {
		k.printLabelled("WARNING", out.Warning)
	}
	if out.Violation == nil {
		fmt.Fprintln(k.stdout, "no violation")
		k.summary.Add(doc.Finding(fmt.Sprintf("%s: no violation in seed %d.", nameOf(p), c.Seed)))
		return nil
	}
	saver := k.saver(p, c, again, shrink)
	if path, err := saver.SaveHistory(out); err != nil {
		say(k.stderr, err.Error())
	} else if path != "" {
		fmt.Fprintf(k.stdout, "HISTORY     %s\n", path)
	}
	return worst([]error{failed(err), k.reportViolation(ctx, out.Violation, saver)})
}

// runCase runs a case and writes its transcript if --transcript is set.
func (k *checking) runCase(ctx context.Context, p smr.Protocol, c *swarm.Case) (out *swarm.Outcome, err error) {
	unwritten := withTranscript(k.transcript, k.stdout, p.Command, func(w io.Writer) {
		if w == nil {
			out, err = k.runner.Run(ctx, p, c)
		} else {
			out, err = k.runner.Transcribe(ctx, w, p, c)
		}
	})
	return out, errors.Join(err, unwritten)
}

// shrinkLimit is the time limit for shrinking a case.
const shrinkLimit = 50 * time.Second

// lastLines is the number of transcript lines shown before a violation.
const lastLines = 12

// saver applies --save and --time to a failing case. again is the command that repeats it.
func (k *checking) saver(p smr.Protocol, c *swarm.Case, again string, shrink bool) *counterexample.Saver {
	s := &counterexample.Saver{Runner: k.runner, Protocol: p, Case: c, Path: k.save, Replay: again, WriteFile: writeFile}
	s.ReplayFile = func(path string) string { return replayFile(p, path) }
	if shrink {
		s.ShrinkFor = min(shrinkLimit, cmp.Or(k.timeShare(), shrinkLimit))
	}
	return s
}

// reportViolation prints a violation, the files that saver writes for it, and the end of its transcript.
func (k *checking) reportViolation(ctx context.Context, v *invariant.Violation, saver *counterexample.Saver) error {
	fmt.Fprintln(k.stdout)
	k.printLabelled("VIOLATION", v.Error())
	class := v.Invariant.Class()
	k.printLabelled("CLASS", fmt.Sprintf("%s: %s", class, class.Explanation()))
	k.printReplay(saver.Replay)
	if saver.ShrinkFor == 0 && k.save != "" {
		say(k.stderr, "--save: nothing was saved because the case was not shrunk")
	}
	saved, err := saver.Save(ctx)
	if err != nil {
		return failed(err)
	}
	if saved.Shrunk != nil && !saved.Shrunk.WithinTheTime && saver.ShrinkFor < shrinkLimit {
		k.printLabelled("NOTE", "--time ended the shrinking; the REPLAY command shrinks for longer")
	}
	k.printSaved(saved)
	p := saver.Protocol
	if k.transcript != "-" {
		fmt.Fprintf(k.stdout, "TRANSCRIPT  %s --transcript -\n            ends with\n", saved.Replay)
		withoutSecrets(k.stdout, p.Command, func(w io.Writer) { err = k.runner.TranscribeEnd(ctx, w, p, saved.Case, lastLines) })
		if err != nil {
			return failed(err)
		}
	}
	return &failure{exitIncorrect, fmt.Errorf("%s: INCORRECT: %s; replay: %s", nameOf(p), v.Invariant, saver.Replay)}
}

// printReplay prints the command that repeats a case.
func (k *checking) printReplay(command string) {
	fmt.Fprintf(k.stdout, "REPLAY      %s\n", command)
	if config.NeedsSecrets(command) {
		k.printLabelled("", config.MaskNote)
	}
}

// printSaved prints the result of shrinking and the paths of the files.
func (k *checking) printSaved(saved *counterexample.Saved) {
	for _, warning := range saved.Warnings {
		say(k.stderr, warning.Error())
	}
	if s := saved.Shrunk; s != nil && s.Runs > 0 {
		fmt.Fprintf(k.stdout, "SHRUNK      %s events (was %s), %d nodes, %s; took %d runs and %v\n",
			workload.Count(s.Outcome.Events), workload.Count(s.Before), s.Case.Nodes, countParts(s.Case),
			s.Runs, s.Took.Round(10*time.Millisecond))
		k.printLabelled("", s.Outcome.Violation.Error())
	} else if s != nil { // It is a recovery case, or no time was left.
		fmt.Fprintf(k.stdout, "SAVED       %s\n", saved.Path)
	}
	if saved.Page != "" {
		fmt.Fprintf(k.stdout, "PAGE        %s: open it in a browser to step through the case\n", saved.Page)
	}
	for _, path := range saved.Stderr {
		fmt.Fprintf(k.stdout, "STDERR      %s\n", path)
	}
}

// printLabelled prints text after a label of up to 11 columns. It wraps only the first line.
func (k *checking) printLabelled(label, text string) {
	if k.exec != "" { // The text may quote a node.
		text = secret.OfPrograms(k.exec).Redact(text)
	}
	first, stack, _ := strings.Cut(text, "\n")
	k.summary.Add(doc.Labeled(strings.ToLower(label), first))
	for _, line := range columns.Wrap(first, 68) {
		fmt.Fprintf(k.stdout, "%-11s %s\n", label, line)
		label = ""
	}
	if stack != "" {
		fmt.Fprintln(k.stdout, stack)
	}
}

// countParts says how many groups, faults and operations a case has. The faults include those that last.
func countParts(c *swarm.Case) string {
	text := doc.Plural(len(c.Faults)+len(c.Lasting), "fault")
	if len(c.Lasting) > 0 {
		text += fmt.Sprintf(" (%d lasting)", len(c.Lasting))
	}
	if c.Groups > 1 {
		text = doc.Plural(c.Groups, "group") + ", " + text
	}
	if n := len(c.Operations); n > 0 {
		text += ", " + doc.Plural(n, "operation")
	}
	return text
}
