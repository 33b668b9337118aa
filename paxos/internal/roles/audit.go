package roles

// AuditedSlots is the number of slots that one audit of a peer examines. Audits are frequent, and start
// at the first open slot, so later slots get their turn.
const AuditedSlots = 6

// Supports reports whether a proposer may count a promise of b from this acceptor, if adopted is the
// highest proposal that the proposer has found. The acceptor must have promised b, and must hold no
// proposal between the two (rule P2c).
func (a Acceptor) Supports(b, adopted Ballot) bool {
	return a.Promised >= b && (a.Accepted <= adopted || a.Accepted >= b)
}
