package roles

// Acceptor is the state of one acceptor in one instance. It is the highest ballot that the acceptor
// has promised and the highest that it has accepted (Paxos Made Simple, 2.2). The accepted value is
// stored in the in-memory log, at the slot of the instance.
//
// Both fields only grow. Both must be durable before a message reveals them.
type Acceptor struct {
	Promised Ballot // proposals numbered below this are rejected
	Accepted Ballot // the highest-numbered proposal accepted; 0 if none
}

// Within returns the acceptor with an additional promise applied. Multi-Paxos uses it for the
// promise that covers all instances. The higher of the two promises wins.
func (a Acceptor) Within(promised Ballot) Acceptor {
	a.Promised = max(a.Promised, promised)
	return a
}

// Prepare is phase 1b: it handles a prepare request numbered b.
//
// If it returns true, the acceptor has promised not to accept any proposal numbered below b, and
// must reply with its highest-numbered accepted proposal. If it returns false, the acceptor has
// promised a higher ballot, and the rejection should name Promised. A repeated prepare succeeds
// again, which is safe because each ballot has only one proposer.
func (a *Acceptor) Prepare(b Ballot) bool {
	if b == 0 || b < a.Promised {
		return false
	}
	a.Promised = b
	return true
}

// Accept is phase 2b: it handles an accept request numbered b. The acceptor accepts the proposal
// unless it has promised a higher ballot, in which case the rejection should name Promised.
// Accepting b also promises b.
func (a *Acceptor) Accept(b Ballot) bool {
	if b == 0 || b < a.Promised {
		return false
	}
	a.Promised = b
	a.Accepted = b
	return true
}
