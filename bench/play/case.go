//go:build !js

package play

import (
	"context"
	"strings"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// caseSteps is roughly how many steps are shown from the end of a case.
const caseSteps = 500

// Case replays a case saved by consbench check. If an invariant is violated, the trace ends with
// the violation and its evidence, and step is the index of the violating step. Otherwise step is 0.
func Case(ctx context.Context, p smr.Protocol, c *swarm.Case) (t *Trace, step int, err error) {
	var starts [caseSteps]smr.Time // start times of the most recent steps
	var last watch.Event
	n := 0
	if _, err := swarm.Watch(ctx, p, c, func(e *watch.Event) {
		if e.Kind != watch.Dropped && (e.Node != last.Node || e.At != last.At) {
			starts[n%caseSteps], last.Node, last.At = e.At, e.Node, e.At
			n++
		}
	}); err != nil {
		return nil, 0, err
	}
	r := newRecorder(&p, c.Nodes, starts[n%caseSteps])
	r.from = r.around
	a, err := swarm.Watch(ctx, p, c, r.observe)
	if err != nil {
		return nil, 0, err
	}
	r.end()
	t = r.trace
	t.To, t.Verdict = a.Time, "CORRECT"
	for _, e := range a.Effects {
		t.Faults = append(t.Faults, Condition{Text: e.Text, From: e.From, To: e.To, Kind: string(e.Kind), Nodes: e.Nodes, Links: e.Links})
	}
	if a.Violation == nil {
		return t, 0, nil
	}
	text, _, _ := strings.Cut(a.Violation.Error(), "\n")
	t.Verdict, t.Problems = "INCORRECT", []string{text}
	end := &t.Steps[len(t.Steps)-1]
	end.Lines = append(end.Lines, a.Proof...)
	for step = len(t.Steps) - 1; step > 0 && t.Steps[step].At > a.Broke; step-- {
	}
	return t, step, nil
}
