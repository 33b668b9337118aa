package wording

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Repairs returns one line for each step, so that it can be copied.
func Repairs(steps []string) doc.Facts {
	return lists.Map(steps, func(step string) doc.Fact { return doc.Fact{Label: " repair", Items: []string{step}, Path: true} })
}

// UnhealthySample returns an alarm with the repair steps if a run of an experiment left the cluster
// unhealthy.
func UnhealthySample(s *result.Sample) doc.Facts {
	if s.Unhealthy == "" {
		return nil
	}
	problem, steps := result.SplitAdvice(s.Unhealthy)
	return append(doc.Facts{{Label: "UNHEALTHY", Tone: doc.Bad, Alarm: true, Items: []string{problem, "no further run was started"}}}, Repairs(steps)...)
}

// OneLine joins the lines of an error message, because a report would show its line breaks as escapes.
func OneLine(message string) string {
	lines := strings.FieldsFunc(message, func(r rune) bool { return r == '\n' })
	joined := strings.Join(lists.Map(lines, strings.TrimSpace), "; ")
	return strings.ReplaceAll(joined, ":; ", ": ")
}

// SampleProblem returns the word for what happened to a run whose status is not good, and the reason
// without the repair steps that [UnhealthySample] shows.
func SampleProblem(s *result.Sample) (word, reason string) {
	if reason = s.Detail; s.Unhealthy != "" {
		reason, _ = result.SplitAdvice(reason)
	}
	reason = OneLine(reason)
	switch {
	case s.Status == result.Incorrect:
		return "INCORRECT", reason
	case s.Status == result.Undecided:
		return "UNDECIDED", reason
	case s.Status == result.Unfinished:
		return "interrupted", reason
	case s.Aborted:
		return "ABORTED", reason
	}
	return "failed", reason
}

// Omitted returns one line for each check that was skipped or sampled.
func Omitted(list []result.Omission) (out doc.Facts) {
	for _, o := range list {
		label := " skipped"
		if o.Extent == result.OmissionSampled {
			label = " sampled"
		}
		out.Add(label, o.Title()+": "+o.Reason)
	}
	return out
}

// OtherDefinitions warns that two results have different versions of the metric definitions.
func OtherDefinitions(a, b string, ofA, ofB int) doc.Fact {
	older := a
	if ofB < ofA {
		older = b
	}
	return Warning("Redefined", fmt.Sprintf("%s and %s have different metric definitions (versions %d and %d), so some values are not comparable; repeat %s with this version", a, b, ofA, ofB, older))
}

// Different describes a flag whose value differs between the sides.
func Different(d result.Difference) doc.Fact {
	items := []string{"--" + d.Option + ":"}
	for i, v := range d.Values {
		items = append(items, result.Letter(i)+" "+cmp.Or(v, "none"))
	}
	return doc.Plain.Fact("Different", items...)
}

// Warning returns a fact in the tone of a warning.
func Warning(label, text string) doc.Fact {
	return doc.Doubt.Fact(label, text)
}

// Interrupted returns the warning for an interrupted result, or nil.
func Interrupted(is bool) doc.Block {
	if !is {
		return nil
	}
	return doc.Doubt.Labeled("Interrupted", "the results cover only the time before the interruption")
}
