package stdio

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// termHistory follows the terms that a node reports across its incarnations. A node reports a term before it has
// stored it, so a crash may rightly undo the latest one.
type termHistory struct {
	since    smr.Time // when the node began to report its current term, or last resumed
	stored   uint64   // the highest term that it must have stored
	storedIn int      // the incarnation that reported that term
	fell     string   // describes the first report of a lower term
}

// timeToStore is how long a node may take to store a term, in addition to two modelled syncs.
const timeToStore = smr.Time(500 * time.Millisecond)

// confirmTerm takes the node's current term for stored if it leads that term, or has had the time to store it.
// A pre-candidate may report the term that it asks for.
func (n *node) confirmTerm(now smr.Time) {
	t := &n.terms
	hadTime := !n.Hindered() && now-t.since >= timeToStore+2*n.cluster.Opts.SyncLatency
	stored := n.ClaimsToLead() || hadTime && n.Status.Role != smr.PreCandidate
	if stored && n.Status.Term > t.stored {
		t.stored, t.storedIn = n.Status.Term, n.Life
	}
}

// checkTerm is called before the node's status changes to one with the given term.
func (n *node) checkTerm(now smr.Time, term uint64) {
	t := &n.terms
	n.confirmTerm(now)
	if term != n.Status.Term || n.Status.Role == smr.PreCandidate {
		t.since = now
	}
	if term >= t.stored || t.fell != "" {
		return
	}
	t.fell = fmt.Sprintf("the term of %v fell from %d to %d", n.ID, t.stored, term)
	if t.storedIn < n.Life {
		t.fell += " after a restart; a node that does not store its term and vote can vote twice in one term"
	}
}
