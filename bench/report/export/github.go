package export

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/gatereport"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
)

// maxAnnotations is how many of a kind GitHub shows for one step.
const maxAnnotations = 10

// maxSummary is how many bytes of a step's summary GitHub keeps; it drops all of a
// longer one.
const maxSummary = 1 << 20

// GitHub reports the verdict of a gate to GitHub Actions, and does nothing outside of it. It writes
// annotations to w, which must be standard output or standard error, and appends Markdown to the step
// summary. getenv is usually os.Getenv.
func GitHub(w io.Writer, getenv func(string) string, g *result.Gate) error {
	if getenv("GITHUB_ACTIONS") != "true" {
		return nil
	}
	if err := writeAnnotations(w, g); err != nil {
		return err
	}
	if path := getenv("GITHUB_STEP_SUMMARY"); path != "" {
		return appendSummary(path, Markdown(g))
	}
	return nil
}

// writeAnnotations writes a workflow command for the cause and for each decisive row. Rows are errors,
// warnings if the gate passes despite them, or notices if the change was intended. GitHub shows ten
// annotations per level, so the tenth counts the rest.
func writeAnnotations(w io.Writer, g *result.Gate) error {
	byLevel := map[string][]annotation{}
	add := func(level, title, message string) {
		byLevel[level] = append(byLevel[level], annotation{title: "consbench gate: " + title, message: message})
	}
	if cause := gatereport.Harm(g); cause != "" {
		level := "error"
		if intended(g) {
			level = "notice"
		} else if g.Exit == 0 {
			level = "warning"
		}
		add(level, cause, gatereport.Conclusion(g))
	}
	if text := outdated(g); text != "" {
		add("warning", "outdated baselines", text)
	}
	if commit := gatereport.MergeBase(g); commit != "" {
		add("notice", "merge base", commit)
	}
	if omitted := gatereport.NotCovered(g); omitted != "" {
		add("notice", "not covered", omitted)
	}
	for _, text := range gatereport.WarningTexts(g) {
		add("warning", "warning", text)
	}
	for _, f := range gatereport.NotRun(g) {
		byLevel["warning"] = append(byLevel["warning"], annotation{
			title: "consbench gate: no workload executed this changed code", message: gatereport.NotRunText(f),
			location: fmt.Sprintf("file=%s,line=%d,", property(f.File), f.Line),
		})
	}
	for _, r := range finding.ExplainGate(g).Decisive {
		level := "error"
		switch {
		case intended(g) || r.Outcome == changed:
			level = "notice"
		case r.Outcome == inconclusive && !(g.Verdict == result.GateInconclusive && g.Exit != 0):
			level = "warning"
		}
		add(level, gatereport.RunName(r)+" "+r.Metric+": "+r.Outcome, gateSentence(r)+" ("+r.Layer+", "+r.Source+")")
	}
	if g.Exit != 0 && len(byLevel["error"]) == 0 {
		add("error", g.Verdict, gatereport.Conclusion(g))
	}
	for _, level := range []string{"error", "warning", "notice"} {
		list := byLevel[level]
		if more := len(list) - maxAnnotations; more > 0 {
			list = append(list[:maxAnnotations-1:maxAnnotations-1], annotation{
				title: "consbench gate", message: fmt.Sprintf("%d more are listed in the job summary", more+1),
			})
		}
		for _, a := range list {
			_, err := fmt.Fprintf(w, "::%s %stitle=%s::%s\n", level, a.location, property(a.title), data(a.message))
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// outdated returns the warning about outdated baselines with the command that renews them, or "".
func outdated(g *result.Gate) string {
	text := gatereport.Outdated(g)
	if text == "" || g.Renew == nil {
		return text
	}
	return text + " Run: " + strings.Join(g.Renew, " ")
}

type annotation struct {
	title, message string
	location       string // the escaped properties file and line, each followed by a comma; may be empty
}

// data escapes the message of a workflow command.
func data(s string) string {
	return strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A").Replace(doc.Clean(s))
}

// property escapes a property of a workflow command.
func property(s string) string {
	return strings.NewReplacer(":", "%3A", ",", "%2C").Replace(data(s))
}

// appendSummary appends Markdown to the step summary. Text that does not fit is truncated at a line
// break, with a notice.
func appendSummary(path, markdown string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return fmt.Errorf("GITHUB_STEP_SUMMARY: %w", err)
	}
	room := int64(maxSummary)
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
		room -= info.Size()
	}
	_, err = io.WriteString(f, fit(markdown, room))
	if err := cmp.Or(err, f.Close()); err != nil {
		return fmt.Errorf("GITHUB_STEP_SUMMARY: %w", err)
	}
	return nil
}

const cutOff = "\n</details>\n</details>\n\n(truncated to GitHub's limit of 1 MiB)\n"

// fit cuts text at the end of a line so that it takes at most room bytes.
func fit(text string, room int64) string {
	if int64(len(text)) <= room {
		return text
	}
	room -= int64(len(cutOff))
	if room <= 0 {
		return ""
	}
	return text[:strings.LastIndexByte(text[:room], '\n')+1] + cutOff
}

// Outcomes of a row.
var (
	passed       = stat.Pass.String()
	inconclusive = stat.Inconclusive.String()
	changed      = "changed"
)

// intended reports whether the failed rows were expected: accepted by --update or injected by a
// self-test.
func intended(g *result.Gate) bool {
	return g.Exit == 0 && (g.Verdict == result.GateUpdated || g.Verdict == result.GateCaught)
}

// gateSentence describes a row in one line.
func gateSentence(r *result.GateRow) string {
	before, now := gatereport.Values(r)
	s := "was " + before + ", now " + now
	c := gatereport.Change(r)
	if c.Text != "" {
		s += ": " + c.Text
	} else if c.Unit != "" {
		s += ": " + c.Unit.Format(c.Value)
	}
	if c.Bounded() {
		s += " [" + c.Unit.Format(c.Low) + ", " + c.Unit.Format(c.High) + "]"
		if held := gatereport.Confidence(r); held != "" {
			s += " (" + held + " confidence)"
		}
	}
	if r.Margin != nil && r.Old != nil {
		s += ", threshold " + gatereport.Margin(r) + "; " + r.Judgement + " over " + gatereport.Sample(r)
	} else if r.Limit != "" {
		s += ", threshold " + r.Limit
	}
	if r.Note != "" {
		s += "; " + r.Note
	}
	if r.Redrawn {
		s += "; " + gatereport.WithinSeeds
	}
	if r.Needs > 0 {
		s += "; needs about " + strconv.Itoa(stat.TwoDigits(r.Needs)) + " pairs"
	}
	return doc.ASCII(s)
}
