package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/cluster/proxy"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// attempt is one execution of a case.
type attempt struct {
	c        *Case
	run      *result.Run // nil if err is set
	err      error
	took     time.Duration
	seen     bench.Exploration
	evidence string // a temporary folder, which exists only if the run had something to explain
	data     string // a temporary directory, which exists only if the run has kept the data of its nodes

	outcome result.Outcome // correct, incorrect, undecided or interrupted
	reason  string         // empty if it is correct
}

// attempt runs a case once. It is safe for concurrent use.
func (s *session) attempt(ctx context.Context, c *Case) *attempt {
	a := &attempt{c: c, evidence: filepath.Join(s.dir, fmt.Sprint(s.attempts.Add(1)))}
	a.data = a.evidence + ".data"
	began := time.Now()
	o := bench.Options{EvidenceDir: a.evidence, DataDir: a.data, Explore: &a.seen, EndWhenHealed: c.measuresFailover()}
	o.Notify, o.Waiting = s.Notify, s.Waiting
	a.run, a.err = s.execute(ctx, c, o)
	a.took = time.Since(began)
	a.judge()
	if errors.Is(a.err, cluster.ErrSurvivor) { // No case can test such servers, and each would leave more of them running.
		s.abort(a.err)
	}
	if f, ok := errors.AsType[*described.Failure](a.err); ok && f.Final { // The description is wrong, not the server.
		s.abort(a.err)
	}
	if ctx.Err() != nil {
		a.outcome = result.OutcomeInterrupted
	}
	return a
}

// runCase runs a case with [bench.Run].
func (s *Search) runCase(ctx context.Context, c *Case, o bench.Options) (*result.Run, error) {
	cfg, err := c.config(s.Base)
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	file, err := o.Run(ctx, cfg, []smr.Protocol{s.Protocol}, nil)
	if err != nil {
		return nil, err
	}
	return &file.Runs[0], nil
}

// judge sets the outcome. Whatever a slow machine could have caused is undecided.
func (a *attempt) judge() {
	a.outcome = result.OutcomeUndecided
	if node, ok := errors.AsType[*program.NodeError](a.err); ok && !node.Starved {
		a.outcome, a.reason = result.OutcomeIncorrect, "nodes healthy: "+node.Error()
		if state := a.seen.EndState; state != nil {
			a.reason += "\n" + state.Text()
		}
		return
	}
	if a.err != nil {
		a.reason = a.err.Error()
		return
	}
	if o := a.run.Outcome(); o == result.OutcomeCorrect || o == result.OutcomeIncorrect {
		a.outcome = o
	}
	a.run.Verdict.Evidence, a.run.Verdict.Stderr = "", nil // The reason must not name temporary files.
	a.reason = a.run.Reason()
}

// wasLate reports whether most faults began later than planned by more than limit.
func (a *attempt) wasLate(limit time.Duration) bool {
	late := func(f result.Fault) bool { return time.Duration(f.At-f.Intended) > limit }
	return a.run != nil && 2*lists.Count(a.run.Faults, late) > len(a.run.Faults)
}

// diskRefusal returns why the disk faults of an attempt were refused.
func (a *attempt) diskRefusal() string {
	_, reason, _ := strings.Cut(a.headline(), cluster.ErrDiskControl.Error()+": ")
	return reason
}

// linkRefusal returns why consbench could not apply the link faults of an attempt, or "". A violation stays one.
func (a *attempt) linkRefusal() string {
	if a.outcome != result.OutcomeUndecided {
		return ""
	}
	if errors.Is(a.err, proxy.ErrSocketsHidden) {
		return "the proxy cannot tell which node opened a connection on this system"
	}
	if bypass, ok := errors.AsType[proxy.BypassError](a.err); ok {
		return bypass.Error()
	}
	if refusal, ok := errors.AsType[*program.LinksError](cmp.Or(a.err, a.seen.Failure)); ok {
		return refusal.Reason
	}
	return ""
}

// headline returns the first line of the reason.
func (a *attempt) headline() string {
	line, _, _ := strings.Cut(a.reason, "\n")
	return line
}
