package described

import (
	"slices"

	"go.yaml.in/yaml/v4"
)

// Quorum says whose votes a new leader needs. Its value is that of the key quorum.
type Quorum string

// The quorums.
const (
	QuorumUnstated  Quorum = ""
	QuorumMajority  Quorum = "majority"  // of the nodes with data and the witnesses that vote
	QuorumWitnesses Quorum = "witnesses" // a majority of the witnesses that vote
	QuorumNone      Quorum = "none"      // any node with data can take over
)

// decodeQuorum reads the key quorum, after the witnesses. n is nil if it is missing.
func (d *decoder) decodeQuorum(n *yaml.Node) {
	if n == nil {
		return
	}
	d.Quorum = Quorum(d.choice(n, "quorum", string(QuorumMajority), string(QuorumWitnesses), string(QuorumNone)))
	if d.Quorum == QuorumWitnesses && !slices.ContainsFunc(d.Witnesses, func(w Witness) bool { return w.Votes }) {
		d.At(n, "quorum", "there is no witness that votes; add one under the key witnesses, or choose majority or none")
	}
}

// NeedsMajority reports whether the nodes with data must count on a majority of all voters, for a value of the setting
// exec. That is assumed unless a description states another quorum.
func NeedsMajority(exec string) bool {
	quorum := loadOrEmpty(exec).Quorum
	return quorum == QuorumUnstated || quorum == QuorumMajority
}
