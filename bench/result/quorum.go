package result

// QuorumRule says whose votes a new leader of described servers needs.
type QuorumRule string

// Values of [Run.QuorumRule].
const (
	QuorumMajority  QuorumRule = "majority"  // of all voters
	QuorumWitnesses QuorumRule = "witnesses" // a majority of the witnesses that vote
	QuorumNone      QuorumRule = "none"
	QuorumUnstated  QuorumRule = "unstated" // the figures assume a majority, but it is not known to explain an outage
)

// CountsData reports whether the figures of a run count the nodes with data towards a quorum.
func (q QuorumRule) CountsData() bool { return q != QuorumWitnesses && q != QuorumNone }
