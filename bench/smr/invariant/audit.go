package invariant

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// An audit compares the private states of two cores, which the judge cannot see. It reports a false
// belief or a forgotten vote at once, although that may need several more faults to do harm. An audit
// changes neither core, and the text of its error continues a sentence that starts with the replica.

// PeerAuditor is a core that can verify what it believes about a peer. The replica calls it, because no
// event directly follows the processing of a message. Only the built-in cores implement it, so it also
// enables the rules of [ClassBuiltIn].
type PeerAuditor interface {
	smr.Core
	// AuditPeer is called after a message from peer, which has the same type, is running and has never
	// lost its log.
	AuditPeer(peer smr.Core) error
}

// restartAuditor is a core that can verify what it has recovered.
type restartAuditor interface {
	smr.Core
	// AuditRestart is called after Start. The previous incarnation has the same type. It had no input
	// after its last Ready, and all its records were durable.
	AuditRestart(previous smr.Core) error
}

// incarnation tracks whether the log holds everything that a core wants to keep.
type incarnation struct {
	core      restartAuditor // nil if the core has no such audit
	persisted uint64         // the number of the last durable Ready
	idle      bool           // the core has returned all its output, and the records are durable
}

// auditsRestart follows the events of a running core, and audits each new incarnation.
func (n *node) auditsRestart(e *watch.Event) {
	switch last := &n.incarnation; e.Kind {
	case watch.Persisted:
		last.persisted = e.Number
	case watch.Started:
		core, ok := smr.As[restartAuditor](e.Core)
		if ok && last.core != nil && last.idle && !e.Config.NonVoter {
			if err := core.AuditRestart(last.core); err != nil {
				n.fail(Regression, n.id, "%v, although all its records were durable", err)
			}
		}
		*last = incarnation{core: core}
	default:
		last.idle = e.Kind == watch.Output && !e.Ready.More && n.number <= last.persisted
	}
}
