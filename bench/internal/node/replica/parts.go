package replica

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// timedCommands is implemented by the [Commands] that know when their commands reached the node.
type timedCommands interface {
	// Arrived returns the mean time at which the commands of the last Swap arrived, or Never if that is unknown.
	Arrived() smr.Time
}

// arrivalOf returns when the commands of the last Swap of source reached the node. It returns taken, the time of
// that Swap, if source does not know.
func arrivalOf(source Commands, taken smr.Time) smr.Time {
	if timed, is := source.(timedCommands); is {
		if arrived := timed.Arrived(); arrived != smr.Never {
			return arrived
		}
	}
	return taken
}

// stages holds the times at which the commands of a proposal passed each stage in the replica.
type stages struct {
	arrived  smr.Time // they reached the node, on average
	taken    smr.Time // they left the mailbox
	proposed smr.Time // the core accepted them
	chosen   smr.Time // the replica learned that they are committed; Never if it learns that only by applying them
}

// stagesOfInbound returns the stages of the commands in g.inbound, if they are proposed at now.
func (g *Group) stagesOfInbound(now smr.Time) stages {
	return stages{
		arrived:  min(arrivalOf(g.Commands, g.taken), g.taken),
		taken:    g.taken,
		proposed: max(now, g.taken),
		chosen:   smr.Never,
	}
}

// recordParts adds the stages of commands that were answered at now to the parts of the response time.
//
// Unlike the latencies, the parts include the commands that are taken during the drain, because they must cover the
// same commands as the response time. For the same reason, they leave out the retries of applied commands.
func (g *Group) recordParts(p *proposal, now smr.Time) {
	if p.taken < g.Measured.From() {
		return
	}
	commands := uint64(p.commands - p.duplicates)
	committed := min(max(p.chosen, p.proposed), now)
	counters := &g.Recorded.Counters
	counters[measure.TimeWaiting] += commands * uint64(p.proposed-p.arrived)
	counters[measure.TimeCommitting] += commands * uint64(max(committed-p.proposed, 0))
	counters[measure.TimeExecuting] += commands * uint64(now-committed)
}
