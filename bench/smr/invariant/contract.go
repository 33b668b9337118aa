package invariant

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// contract is the state needed to check one incarnation against the rules of package smr.
type contract struct {
	number   uint64 // the number of the last Ready with records
	readies  int    // consecutive Readys with More set
	ticked   bool   // the next Ready must move the deadline
	baseline uint64 // the next Ready must write a checkpoint after this index, if the core still holds those entries
	began    smr.Time
}

// endless is the limit on consecutive Readys with More set.
const endless = 10_000

// obeys records the inputs that place an obligation on the core.
func (n *node) obeys(e *watch.Event) {
	switch e.Kind {
	case watch.Started:
		n.began = e.Clock
	case watch.Ticked:
		n.ticked = true
	case watch.Saved:
		n.baseline = e.Index
	}
}

// ready checks that a Ready is well formed.
func (n *node) ready(e *watch.Event) {
	rd, st := e.Ready, &n.status
	notPeer := func(id smr.NodeID) bool { return id == n.id || n.cfg.Position(id) < 0 }
	if n.readies++; !rd.More {
		n.readies = 0
	}
	if n.readies > endless {
		n.fail(Contract, n.id, "keeps setting Ready.More and never finishes its output")
	}
	for i := range rd.Frames {
		f := &rd.Frames[i]
		if size := len(f.Head) + len(f.Body); notPeer(f.To) || size == 0 || size > n.cfg.MaxFrame || f.Kind >= smr.AllKinds {
			n.fail(Contract, n.id, "sent an invalid message (%d bytes, kind %v, to %v); it must have 1 to MaxFrame bytes, a valid kind and another member as recipient", size, f.Kind, f.To)
		}
	}
	for _, id := range rd.SnapshotTo {
		if notPeer(id) {
			n.fail(Contract, n.id, "requested a snapshot for %v, which is not one of its peers", id)
		}
	}
	for i := range rd.Events {
		switch v := &rd.Events[i]; {
		case !n.hasLeader:
			n.fail(Contract, n.id, "reported the event %v, but the protocol is leaderless", v.Type)
		case v.Time > e.Clock || v.Time < n.began:
			n.fail(Contract, n.id, "reported the event %v with time %v, which is in the future or before its last start", v.Type, v.Time)
		case v.Type == smr.Following && notPeer(v.Node):
			n.fail(Contract, n.id, "reported that it follows %v, which is not one of its peers", v.Node)
		case v.Type != smr.TimedOut && v.Term == 0:
			n.fail(Contract, n.id, "reported the event %v with term 0", v.Type)
		}
	}
	switch {
	case len(rd.Records) == 0 && (rd.Baseline || rd.Number != 0):
		n.fail(Contract, n.id, "returned a Ready without records, but with Number %d and Baseline %v", rd.Number, rd.Baseline)
	case len(rd.Records) > 0 && rd.Number <= n.number:
		n.fail(Contract, n.id, "returned Ready number %d after number %d; numbers must increase", rd.Number, n.number)
	case len(rd.Records) > 0:
		n.number = rd.Number
	}
	if rd.Baseline {
		n.baseline = 0
	}
	if !n.started {
		if len(rd.Records)+len(rd.Frames)+len(rd.Lost)+len(rd.SnapshotTo)+len(rd.Events) > 0 {
			n.fail(Contract, n.id, "returned output other than committed entries before Start")
		}
		return
	}
	if rd.More {
		return
	}
	switch {
	case st.Commit != n.committed:
		n.fail(Contract, n.id, "reports commit index %d, but returned entries up to %d in Ready.Committed; the two must be equal unless Ready.More is set", st.Commit, n.committed)
	case st.First > st.Last+1 && n.partial == nil:
		n.fail(Contract, n.id, "reports the invalid log range [%d, %d]", st.First, st.Last)
	case st.Role == smr.Leader && !n.hasLeader:
		n.fail(Contract, n.id, "reports the leader role, but the protocol is leaderless")
	case st.Leader != rd.Leader || st.Leader != smr.None && n.cfg.Position(st.Leader) < 0:
		n.fail(Contract, n.id, "reports leader %v in Status and %v in Ready; they must be the same member", st.Leader, rd.Leader)
	case n.baseline > 0 && st.First <= n.baseline+1 && n.partial == nil:
		n.fail(Contract, n.id, "wrote no Baseline in the Ready after Snapshotted(%d), although its in-memory log starts at %d; a checkpoint must follow each snapshot", n.baseline, st.First)
	case n.ticked && rd.Deadline <= e.Clock:
		n.fail(Contract, n.id, "returned the deadline %v after Tick, which is not in the future", rd.Deadline)
	}
	n.ticked, n.baseline = false, 0
}
