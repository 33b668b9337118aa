//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/play/page"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/textfile"
	"github.com/consbench/consbench/bench/workload"
)

// replayed runs a saved case.
func (k *checking) replayed(ctx context.Context, protocols []smr.Protocol) error {
	p, c, err := readCase(k.replay, protocols)
	if _, ok := errors.AsType[*textfile.TooLargeError](err); ok {
		return fmt.Errorf("--replay: %w", err)
	}
	if err != nil {
		return failed(fmt.Errorf("--replay: %w", err))
	}
	if k.exec != "" && p.Command == "" {
		return fmt.Errorf("--exec: %s is a case of %s; remove this flag", k.replay, p.Name)
	}
	return k.one(ctx, *p, c, replayFile(*p, k.replay), false)
}

// maxCaseFile is the size limit of a saved case, in bytes.
const maxCaseFile = 16 << 20

// readCase reads a saved case, and finds its protocol.
func readCase(path string, protocols []smr.Protocol) (*smr.Protocol, *swarm.Case, error) {
	data, err := textfile.Read(path, maxCaseFile, "a saved case")
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	c, err := swarm.Parse(data)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	p := config.Find(protocols, c.Protocol)
	if p == nil && c.Protocol == smr.ExecName {
		return nil, nil, fmt.Errorf("%s is a case of your own node; run it with check --exec COMMAND --replay", path)
	} else if p == nil {
		return nil, nil, fmt.Errorf("%s: unknown protocol %q", path, c.Protocol)
	}
	return p, c, nil
}

// single runs one seed of each protocol.
func (k *checking) single(ctx context.Context, chosen []smr.Protocol) error {
	var errs []error
	for i, p := range chosen {
		k.waiting = len(chosen) - i - 1
		errs = append(errs, k.one(ctx, p, swarm.Draw(p, k.seed), replayLine(p, k.seed), k.shrink))
	}
	return worst(errs)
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
	return " --exec " + config.Quote(p.Command)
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
	fmt.Fprintf(k.stdout, "%s seed %d: %s events, %s%s commands acknowledged, trace %016x\n", p.Name, c.Seed,
		workload.Count(out.Events), chosen, workload.Count(out.Commands), out.Trace)
	if out.Warning != "" {
		k.printLabelled("WARNING", out.Warning)
	}
	if out.Violation == nil {
		fmt.Fprintln(k.stdout, "no violation")
		return nil
	}
	if out.Misfit != nil {
		k.draw(p, c, out)
	}
	return worst([]error{failed(err), k.reportViolation(ctx, p, c, out.Violation, again, shrink)})
}

// draw writes a page that shows a non-linearizable history. If that fails, it only prints a
// warning, so that the violation is still reported.
func (k *checking) draw(p smr.Protocol, c *swarm.Case, out *swarm.Outcome) {
	path := fmt.Sprintf("%s-%d.html", p.Name, c.Seed)
	if err := writeFile(path, out.Misfit.Draw); err != nil {
		say(k.stderr, fmt.Sprintf("cannot write the history page %s: %v", path, err))
		return
	}
	fmt.Fprintf(k.stdout, "HISTORY     %s\n", path)
}

// runCase runs a case and writes its transcript if --transcript is set.
func (k *checking) runCase(ctx context.Context, p smr.Protocol, c *swarm.Case) (out *swarm.Outcome, err error) {
	switch k.transcript {
	case "":
		return swarm.Run(ctx, p, c)
	case "-":
		return swarm.Transcribe(ctx, k.stdout, p, c)
	}
	err = writeFile(k.transcript, func(w io.Writer) (err error) {
		out, err = swarm.Transcribe(ctx, w, p, c)
		return err
	})
	return out, err
}

// shrinkLimit is the time limit for shrinking a case.
const shrinkLimit = 50 * time.Second

// lastLines is the number of transcript lines shown before a violation.
const lastLines = 12

// reportViolation prints a violation, shrinks its case and prints the end of the transcript.
func (k *checking) reportViolation(ctx context.Context, p smr.Protocol, c *swarm.Case, v *invariant.Violation, again string, shrink bool) error {
	fmt.Fprintln(k.stdout)
	k.printLabelled("VIOLATION", v.Error())
	class := v.Invariant.Class()
	k.printLabelled("CLASS", fmt.Sprintf("%s: %s", class, class.Explanation()))
	fmt.Fprintf(k.stdout, "REPLAY      %s\n", again)
	whole := again
	if shrink {
		name := fmt.Sprintf("%s-%d", p.Name, c.Seed)
		small, path, err := k.smaller(ctx, p, c, name)
		if err != nil {
			return failed(err)
		}
		if small != nil {
			c, whole, name = small, replayFile(p, path), strings.TrimSuffix(path, ".json")
		}
		// The page shows logs, which a program hides. It is not written next to /dev/null either.
		if info, err := os.Stat(path); p.Command == "" && (err != nil || info.Mode().IsRegular()) {
			k.play(ctx, p, c, name+".play.html", whole)
		}
	} else if k.save != "" {
		say(k.stderr, "--save: nothing was saved because the case was not shrunk")
	}
	if p.Command != "" {
		k.saveStderr(ctx, p, c)
	}
	if k.transcript != "-" {
		fmt.Fprintf(k.stdout, "TRANSCRIPT  %s --transcript -\n            ends with\n", whole)
		if err := swarm.TranscribeEnd(ctx, k.stdout, p, c, lastLines); err != nil {
			return failed(err)
		}
	}
	return &failure{exitIncorrect, fmt.Errorf("%s: INCORRECT: %s; replay: %s", p.Name, v.Invariant, again)}
}

// saveStderr writes the stderr of the nodes in a case to files. If that fails, it only prints a warning.
func (k *checking) saveStderr(ctx context.Context, p smr.Protocol, c *swarm.Case) {
	paths, err := swarm.SaveStderr(ctx, p, c, func(suffix string, content func(io.Writer) error) (string, error) {
		path := fmt.Sprintf("%s-%d.%s", p.Name, c.Seed, suffix)
		return path, writeFile(path, content)
	})
	for _, path := range paths {
		fmt.Fprintf(k.stdout, "STDERR      %s\n", path)
	}
	if err != nil {
		say(k.stderr, err.Error())
	}
}

// play writes a page that replays a case. If that fails, it only prints a warning.
func (k *checking) play(ctx context.Context, p smr.Protocol, c *swarm.Case, path, command string) {
	made, err := casePage(ctx, p, c, command)
	if err == nil {
		err = writeFile(path, func(w io.Writer) error { return page.Write(w, made) })
	}
	if err != nil {
		say(k.stderr, fmt.Sprintf("cannot write the replay page %s: %v", path, err))
		return
	}
	fmt.Fprintf(k.stdout, "PAGE        %s: open it in a browser to step through the case\n", path)
}

// printLabelled prints text after a label of up to 11 columns. It wraps only the first line.
func (k *checking) printLabelled(label, text string) {
	first, stack, _ := strings.Cut(text, "\n")
	for _, line := range columns.Wrap(first, 68) {
		fmt.Fprintf(k.stdout, "%-11s %s\n", label, line)
		label = ""
	}
	if stack != "" {
		fmt.Fprintln(k.stdout, stack)
	}
}

// smaller shrinks a case and saves the result. It returns a nil case if there is no result or it
// cannot be saved; the caller then reports the original case.
func (k *checking) smaller(ctx context.Context, p smr.Protocol, c *swarm.Case, name string) (small *swarm.Case, path string, err error) {
	defer debug.SetGCPercent(debug.SetGCPercent(searchGOGC))
	limit := min(shrinkLimit, cmp.Or(k.timeShare(), shrinkLimit))
	s, err := swarm.Shrink(ctx, p, c, limit)
	if err != nil || s == nil {
		return nil, "", err
	}
	path = cmp.Or(k.save, name+".json")
	if err := writeFile(path, contentOf(s.Case.JSON())); err != nil {
		say(k.stderr, "--save: "+err.Error())
		return nil, "", nil
	}
	if limit < shrinkLimit && !s.WithinTheTime {
		k.printLabelled("NOTE", "--time ended the shrinking; the REPLAY command shrinks for longer")
	}
	if s.Runs == 0 { // It is a recovery case, or no time was left.
		fmt.Fprintf(k.stdout, "SAVED       %s\n", path)
		return s.Case, path, nil
	}
	fmt.Fprintf(k.stdout, "SHRUNK      %s events (was %s), %d nodes, %s; took %d runs and %v\n", workload.Count(s.Outcome.Events), workload.Count(s.Before), s.Case.Nodes, countParts(s.Case), s.Runs, s.Took.Round(10*time.Millisecond))
	k.printLabelled("", s.Outcome.Violation.Error())
	return s.Case, path, nil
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
