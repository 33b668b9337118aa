package swarm

import (
	"context"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
)

// Account is the result of a case that was run with [Watch]. A nil Account records nothing.
type Account struct {
	*Outcome
	Effects []Effect
	Broke   smr.Time // when the invariant was violated, which may be before it was detected
	Proof   []string // the evidence for the violation, in paragraphs

	observe func(*watch.Event)
}

// Effect describes a fault as it was injected.
type Effect struct {
	Text     string
	Kind     Kind
	From, To smr.Time
	Nodes    []smr.NodeID    // nil if the fault affects the whole cluster
	Links    [][2]smr.NodeID // the affected links, as from and to
}

// Watch runs a case like [Run]. It passes every input and output of the cores to observe, along
// with notes on the faults and the violation.
func Watch(ctx context.Context, p smr.Protocol, c *Case, observe func(*watch.Event)) (*Account, error) {
	a := &Account{observe: observe}
	out, err := (&caseTranscript{limit: 1, account: a}).perform(ctx, new(Runner), p, c)
	a.Outcome = out
	return a, err
}

// undone ends all faults.
func (a *Account) undone(now smr.Time) {
	if a != nil {
		for i := range a.Effects {
			a.Effects[i].To = min(a.Effects[i].To, now)
		}
	}
}

// violated records when v occurred. Everything printed after this call is evidence for it.
func (a *Account) violated(v *invariant.Violation, r *run) {
	if a == nil {
		return
	}
	a.Proof, a.Broke = nil, v.At
	switch {
	case v.Invariant == invariant.Agreement && r.differed > 0:
		a.Broke = r.differed
	case r.out.Misfit != nil:
		a.Broke = smr.Time(r.out.Misfit.Operations[r.out.Misfit.At].Return)
	}
}

// add appends a paragraph to the evidence.
func (a *Account) add(text string) {
	if words := strings.Fields(text); len(words) > 0 {
		a.Proof = append(a.Proof, strings.Join(words, " "))
	}
}

// begins adds an effect and returns its position in Effects.
func (a *Account) begins(e Effect) int {
	if a == nil {
		return 0
	}
	a.Effects = append(a.Effects, e)
	return len(a.Effects) - 1
}
