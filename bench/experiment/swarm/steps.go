package swarm

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// stepDetector recognizes the moments that do not belong to an operation. It uses only the inputs and
// outputs of the cores, so it works for any protocol.
type stepDetector struct {
	inputs []uint32     // by replica: one bit for each kind of event since its last output
	status []smr.Status // by replica: the status at its last output
	seen   map[step]int
}

// step is an abstract state transition of a replica.
type step struct {
	inputs   uint32
	from, to smr.Role
	sent     uint8 // one bit for each kind of message
	effects  uint8 // one bit for each kind of change to the term and the log
}

// rareSteps is how many times a step counts as rare.
const rareSteps = 3

func newStepDetector(nodes int) *stepDetector {
	return &stepDetector{make([]uint32, nodes), make([]smr.Status, nodes), map[step]int{}}
}

// observe calls reach for each moment in an event, with the peers that the moment concerns.
func (d *stepDetector) observe(e *watch.Event, reach func(Moment, smr.Set)) {
	if d == nil { // Nothing waits for a moment after healing.
		return
	}
	i := e.Node - 1
	if e.Kind != watch.Output || !e.Running {
		d.inputs[i] |= 1 << e.Kind
		return
	}
	rd, was, is := e.Ready, &d.status[i], &e.Status
	s := step{inputs: d.inputs[i], from: was.Role, to: is.Role}
	var recipients [smr.AllKinds]smr.Set
	var peers, lagging smr.Set
	for k := range rd.Frames {
		f := &rd.Frames[k]
		s.sent |= 1 << f.Kind
		recipients[f.Kind].Add(int(f.To) - 1)
		peers.Add(int(f.To) - 1)
	}
	for _, id := range rd.SnapshotTo {
		lagging.Add(int(id) - 1)
	}
	overwrites := len(e.Slots) > 0 && e.Slots[0].Index <= was.Last
	for bit, changed := range [...]bool{is.Term > was.Term, is.Commit > was.Commit, is.Last > was.Last, is.Last < was.Last, overwrites, rd.Baseline, len(rd.Lost) > 0} {
		if changed {
			s.effects |= 1 << bit
		}
	}
	*was, d.inputs[i] = *is, 0
	when := func(reached bool, m Moment, peers smr.Set) {
		if reached {
			reach(m, peers)
		}
	}
	if d.seen[s] < rareSteps {
		d.seen[s]++
		reach(RareStep, peers)
	}
	asked := recipients[smr.Election]
	when(asked.Len() > 1, Campaigns, asked)
	when(asked.Len() == 1, Votes, asked)
	when(s.sent&(1<<smr.Replication) != 0, Replicates, recipients[smr.Replication])
	when(s.sent&(1<<smr.Read) != 0, Confirms, recipients[smr.Read])
	when(s.sent&(1<<smr.CatchUp) != 0, Retransmits, recipients[smr.CatchUp])
	when(commitsOwn(rd), Commits, peers)
	when(s.from != smr.Follower && s.to == smr.Follower, SteppedDown, peers)
	when(s.inputs&(1<<watch.Started) != 0 && e.Life > 1, Restarted, peers)
	when(len(rd.SnapshotTo) > 0, SnapshotWanted, lagging)
	when(s.inputs&(1<<watch.Installed) != 0, SnapshotInstalled, peers)
	when(rd.Baseline, Checkpoints, peers)
}

// commitsOwn reports whether a replica commits one of its own proposals in rd.
func commitsOwn(rd *smr.Ready) bool {
	return slices.ContainsFunc(rd.Committed, func(c smr.Entry) bool { return c.Tag != 0 })
}
