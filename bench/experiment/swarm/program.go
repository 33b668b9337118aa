package swarm

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file adapts cases to the nodes of --exec, whose logs and disks are not visible.

const (
	programSeeds  = 300     // by default; an event takes about 50 times as long as in a core
	programInputs = 150_000 // replaces maxInputs
	repeatEvery   = 100     // seeds; see [repeat]
)

// NotSimulatedError is the error of [Prepare] for a program that has not declared what a simulated case needs.
type NotSimulatedError struct {
	error
	LacksOnlyTimers bool // it has declared simulated time
}

// Prepare finds out what the program of p supports, and returns the protocol to check.
func Prepare(ctx context.Context, p smr.Protocol) (smr.Protocol, error) {
	p.CannotSurvive = smr.LostLogs | smr.HungLogs
	r := &run{Case: Draw(p, 1), protocol: p, ctx: ctx}
	c, err := program.New(r.programOptions())
	if err != nil {
		return p, err
	}
	defer c.Close()
	if _, err = c.Await(ctx, 1, nil); !c.Uses(program.DataDir) {
		p.CannotSurvive |= smr.Crashes | smr.LeaderCrashes
	}
	if simulates := c.Uses(program.Simulation) && c.Uses(program.Timers); err != nil && !simulates {
		return p, NotSimulatedError{err, c.Uses(program.Simulation)}
	}
	return p, err
}

// fitProgram removes what a program cannot do from a case. A crash point becomes a crash after the step.
// A program may ignore pre-vote and check-quorum, so no lasting fault may rely on them.
//
// Without a view of the logs, a bug shows only when it has run its whole course, and events are expensive.
// Most cases therefore spend their events on changes of leader instead of on commands.
func (d *drawer) fitProgram(p *smr.Protocol) {
	c := d.c
	if !oneIn(d, 8) {
		c.Rate = pick[float64](d, .5, 1, 2, 4) * 1e9 / float64(c.ElectionMax)
		c.Heartbeat, c.Batch = c.ElectionMin/2, pick(d, 1, c.Batch)
	}
	if f := d.fault(Interrupt, false); oneIn(d, 2) {
		if oneIn(d, 2) { // Other faults would often leave no quorum to elect the next leader.
			c.Faults, c.Span, c.Load = nil, 100*c.ElectionMax, 100*c.ElectionMax
		}
		f.For = c.Span
		c.Faults = append(c.Faults, f)
	}
	for i := range c.Faults {
		if f := &c.Faults[i]; f.Kind == CrashPoint {
			f.Kind, f.Point, f.Nth = Crash, "", 0
		}
	}
	c.Faults = slices.DeleteFunc(c.Faults, func(f Fault) bool { return !f.Kind.injectable(p) })
	c.Lasting = slices.DeleteFunc(c.Lasting, Fault.partial)
	c.Keys, c.KeyValue, c.EveryVoter = min(max(c.Keys, 1), 8), KeyValue{}, false
}

func (r *run) programOptions() program.Options {
	base := r.options()
	o := program.Options{Options: base.Options, Hardware: base.Hardware, Simulated: true, NeedsTimers: true, Audit: 2}
	if r.protocol.ServesReads(smr.ReadStale) {
		o.Clients.ReadMode = smr.ReadStale
	}
	o.Histories = programInputs
	o.Pool = r.runner.Pool
	o.Journal = r.runner.journal
	return o
}

// startProgram starts the cluster of a program.
func (r *run) startProgram() (err error) {
	unsuited := func(f Fault) bool { return !f.Kind.suits(&r.protocol) }
	if r.Keys == 0 || r.EveryVoter || r.Bandwidth > 0 || r.ExtraSnapshots > 0 || slices.ContainsFunc(slices.Concat(r.Faults, r.Lasting), unsuited) {
		injectable := lists.Filter(Kinds, func(k Kind) bool { return k.injectable(&r.protocol) })
		return fmt.Errorf("case: --exec needs keys, and supports neither every_voter, bandwidth, extra_snapshots, faults other than %q, nor crashes without a data directory", injectable)
	}
	o := r.programOptions()
	o.Tell = func(e *watch.Event) { r.observe(r.groups[0], e) }
	o.Written = func(id smr.NodeID, inherited bool) {
		if r.operator != nil {
			r.operator.waiters.reach(Commits, scene{actor: id})
		}
		if r.interrupter.expect(id, decisionRound); inherited {
			r.interrupter.expect(id, recoveredRound)
		}
	}
	if r.program, err = program.New(o); err == nil {
		r.cluster = r.program
	}
	return err
}

// observeProgram takes the place of the judge after each event.
func (r *run) observeProgram(e *watch.Event) {
	if e.Kind == watch.Output && slices.ContainsFunc(e.Ready.Events, func(v smr.Event) bool { return v.Type == smr.Elected }) {
		r.interrupter.expect(e.Node, acceptRound) // An election is the recovery of a whole log.
	}
	if text := r.program.Rivalry(); text != "" {
		r.failCheck(invariant.OneLeader, "reported leaders", smr.None, text)
	}
	if e.Kind == watch.Output && r.program.Violated() {
		r.verifyProgram() // Ending here keeps the case short, and the violation at the end of the transcript.
	}
	if r.inputs == programInputs {
		r.fail(invariant.Progress, smr.None, "livelock: the nodes handled %d messages and ticks without finishing the run", r.inputs)
	}
}

// lacksWrites reports whether the nodes of a program have failed every write so far. The clients cannot
// tell, because they also count reads and unknown outcomes as progress.
func (r *run) lacksWrites() bool { return r.program != nil && r.program.NoWriteSucceeded() }

// expect says which round the next messages of a node belong to, because its records cannot show that.
func (in *interrupter) expect(id smr.NodeID, what round) {
	if in != nil {
		in.detector.due[id-1] = max(in.detector.due[id-1], what)
	}
}

// prove runs the final proof of a program. Simulated time does not depend on the machine, so a cluster that does
// not answer violates liveness.
func (r *run) prove() error {
	if r.program == nil {
		return nil
	}
	done := func() bool {
		_, done := r.program.Prove()
		return done
	}
	limit := r.patience()
	if r.program.ObservedStale { // The nodes must also catch up and settle.
		limit += limit + program.SettleElections*smr.Time(r.ElectionMax)
	}
	if _, err := r.await(r.cluster.Now()+limit, done); err != nil {
		return err
	}
	if failure := r.program.Proof().Failure(); failure != "" {
		r.failCheck(invariant.Progress, "final proof", smr.None, failure)
	}
	return nil
}

// verifyProgram checks the history of the clients, and lists the checks that a program does not allow.
func (r *run) verifyProgram() {
	skip := func(skipped bool, check, reason string) {
		if skipped {
			r.out.Skipped = append(r.out.Skipped, invariant.Skip{Check: check, Reason: reason})
		}
	}
	for _, o := range r.program.Stop().Omissions {
		skip(true, o.Check, o.Reason)
	}
	history, _ := r.program.History()
	if misfit, found := history.Explain(); found {
		r.checkOrder(&misfit, uint64(len(history.Operations)))
	}
	skip(true, "disk faults, crash points, leases, recovery in time and progress of every voter", "they need access to the inside of a node")
	skip(!r.program.Uses(program.DataDir), "crashes", "the nodes do not use their data directories")
	partial := r.program.PartialExtensions()
	skip(partial != "", "some extensions", partial)
	skip(history.Unsearched > 0, "a joint order of failed compare-and-swaps in some cases", "the search reached its limit, so each was checked on its own")
}

// SaveStderr runs a case of a program in new processes, saves their stderr, and returns the paths.
func SaveStderr(ctx context.Context, p smr.Protocol, c *Case, save nodelog.SaveFunc) (paths []string, err error) {
	rn := Runner{epilogue: func(nodes *program.Cluster) { paths, err = nodes.SaveLogs(0, save) }}
	_, runErr := rn.perform(ctx, p, c, nil, 0)
	return paths, cmp.Or(runErr, err)
}

// repeat runs a case twice more, with a new process for every incarnation. It returns an error unless both
// runs are the same as the one that gave first.
func repeat(ctx context.Context, p smr.Protocol, c *Case, first *Outcome) (out *Outcome, err error) {
	err = program.Twice(func(j *program.Journal) (err error) {
		rn := Runner{journal: j}
		out, err = rn.perform(ctx, p, c, nil, 0)
		return err
	})
	if err == nil && out.Trace != first.Trace {
		err = fmt.Errorf("the node is not deterministic: it behaves differently in new processes; if it declares %q, init must reset all of its state", program.Reuse)
	}
	if err != nil {
		return nil, fmt.Errorf("seed %d: %w", c.Seed, err)
	}
	return out, nil
}
