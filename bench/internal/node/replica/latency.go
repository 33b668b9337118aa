package replica

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// recordDecisions ends the commit latency of the proposals that the core has decided.
func (g *Group) recordDecisions(decided []smr.Decision) {
	now := g.Clock()
	for _, d := range decided {
		p := g.tags.find(d.Tag)
		if p == nil || p.decided {
			panic("replica: the core decided a proposal that is not pending, or decided it twice")
		}
		p.decided = true
		p.chosen = now
		if g.Measured.Has(p.taken) {
			g.recordCommits(now, p.taken, int(p.commands))
			g.countDecision(d.Path, uint64(p.commands))
		}
	}
}

// recordCommits records the commit latency of n commands that left the queue at taken.
func (g *Group) recordCommits(now, taken smr.Time, n int) {
	g.Recorded.Histograms[measure.CommitLatency].RecordN(now-taken, n)
	if log := g.Recorded.Commits; log != nil && n > 0 {
		log.Answered(now, taken, n, false)
	}
}

// countDecision counts a decided proposal with the given number of commands.
func (g *Group) countDecision(path smr.Path, commands uint64) {
	counters := &g.Recorded.Counters
	counters[measure.DecidedEntries]++
	counters[measure.DecidedCommands] += commands
	switch path {
	case smr.FastPath:
		counters[measure.FastCommands] += commands
	case smr.SlowPath:
		counters[measure.SlowCommands] += commands
	}
}

// recordApplied records the latency of a proposal whose commands were just applied or answered early. That
// is its execution latency if the core has reported its decision, and otherwise its commit latency.
//
// Reading the clock costs more than applying a small entry. Consecutive proposals that passed all stages
// together therefore share one reading, until they have [timedTogether] commands. Where applying takes
// simulated time, every proposal has its own reading.
func (g *Group) recordApplied(p *proposal, commands int) {
	a := &g.untimed
	if a.stages != p.stages || a.decided != p.decided {
		g.flushApplied()
		a.stages = p.stages
		a.decided = p.decided
	}
	a.commands += int32(commands)
	a.duplicates += min(p.duplicates, int32(commands))
	if a.commands >= timedTogether || g.CPU != nil || g.slow != nil {
		g.flushApplied()
	}
}

// smallEntry is the size in bytes up to which applying an entry is not worth a clock reading.
const smallEntry = 2 << 10

// timedTogether is the number of commands after which the clock is read. A latency is overstated by
// the time to apply the later ones, which is about a microsecond at most.
const timedTogether = 16

// flushApplied reads the clock for the commands in g.untimed. It must be called after the last entry of
// a Ready, and before any entry that is not small, may copy values or was proposed by another replica.
func (g *Group) flushApplied() {
	a := &g.untimed
	if a.commands == 0 {
		return
	}
	now := g.Clock()
	g.board.chose.Store(int64(now))
	switch {
	case !g.Measured.Has(a.taken):
	case a.decided:
		g.Recorded.Histograms[measure.ExecutionLatency].RecordN(now-a.taken, int(a.commands))
	default:
		g.recordCommits(now, a.taken, int(a.commands))
	}
	g.recordParts(a, now)
	a.commands = 0
	a.duplicates = 0
}
