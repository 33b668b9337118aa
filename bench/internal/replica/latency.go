package replica

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// recordDecisions ends the commit latency of the proposals that the core has decided.
func (r *Replica) recordDecisions(decided []smr.Decision) {
	now := r.Clock()
	for _, d := range decided {
		p := r.tags.find(d.Tag)
		if p == nil || p.decided {
			panic("replica: the core decided a proposal that is not pending, or decided it twice")
		}
		p.decided = true
		if r.Measured.Has(p.taken) {
			r.commit.RecordN(now-p.taken, int(p.commands))
			r.decisions.Count(d.Path, int(p.commands))
		}
	}
}

// recordApplied records the latency of a proposal whose commands have just been applied. That is its
// execution latency if the core has reported its decision, and otherwise its commit latency.
//
// Reading the clock costs more than applying a small entry. Consecutive proposals that left the mailbox
// together therefore share one reading, until they have [timedTogether] commands. Where applying takes
// simulated time, every proposal has its own reading.
func (r *Replica) recordApplied(p proposal, commands int) {
	a := &r.untimed
	if a.taken != p.taken || a.decided != p.decided {
		r.flushApplied()
		a.taken, a.decided = p.taken, p.decided
	}
	if a.commands += int32(commands); a.commands >= timedTogether || r.CPU != nil || r.slow != nil {
		r.flushApplied()
	}
}

// smallEntry is the size in bytes up to which applying an entry is not worth a clock reading.
const smallEntry = 2 << 10

// timedTogether is the number of commands after which the clock is read. A latency is overstated by
// the time to apply the later ones, which is about a microsecond at most.
const timedTogether = 16

// flushApplied reads the clock for the commands in r.untimed. It must be called after the last entry of
// a Ready, and before any entry that is not small, may copy values or was proposed by another replica.
func (r *Replica) flushApplied() {
	a := &r.untimed
	if a.commands == 0 {
		return
	}
	now := r.Clock()
	r.board.chose.Store(int64(now))
	switch {
	case !r.Measured.Has(a.taken):
	case a.decided:
		r.decisions.Execution().RecordN(now-a.taken, int(a.commands))
	default:
		r.commit.RecordN(now-a.taken, int(a.commands))
	}
	a.commands = 0
}

// CommitLatency returns this incarnation's histogram. The same rules apply as for Counters.
func (r *Replica) CommitLatency() *measure.Histogram { return r.commit }

// TakeCommitLatency returns the current histogram and replaces it with empty, for
// incremental reports.
func (r *Replica) TakeCommitLatency(empty *measure.Histogram) *measure.Histogram {
	taken := r.commit
	r.commit = empty
	return taken
}

// Decisions returns this incarnation's decisions and execution latency in the measured period. The
// same rules apply as for Counters. A caller that reports incrementally may replace the value.
func (r *Replica) Decisions() *measure.Decisions { return &r.decisions }
