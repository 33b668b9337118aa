package roles

import (
	"strconv"

	"github.com/consbench/consbench/bench/smr"
)

// Ballot is a proposal number, round<<16 | node. Ballots are totally ordered. Two replicas never
// use the same ballot, because each includes its own ID (Paxos Made Simple, 2.5). The zero value
// means "no ballot" and is lower than all others.
type Ballot uint64

const (
	nodeBits = 16
	// MaxNode is the highest replica ID that fits in a ballot.
	MaxNode = 1<<nodeBits - 1
	// maxRound limits the rounds that are accepted from messages and from the WAL, so that a higher
	// ballot always exists.
	maxRound = 1 << 47
)

// NewBallot returns the ballot of node in the given round. It panics if either is out of range.
func NewBallot(round uint64, node smr.NodeID) Ballot {
	if node == smr.None || node > MaxNode || round >= 1<<(64-nodeBits) {
		panic("paxos: round " + strconv.FormatUint(round, 10) + " or replica " + node.String() + " is out of range for a ballot")
	}
	return Ballot(round<<nodeBits | uint64(node))
}

// Next returns the ballot of node in the round after that of above.
func Next(above Ballot, node smr.NodeID) Ballot { return NewBallot(above.Round()+1, node) }

// Valid reports whether b names a replica and has a round from 1 to below maxRound. Decoders use it
// to validate their input.
func Valid(b Ballot) bool { return b.Round() >= 1 && b.Round() < maxRound && b.Node() != smr.None }

// Round returns the round, which is the more significant part of the ballot.
func (b Ballot) Round() uint64 { return uint64(b) >> nodeBits }

// Node returns the replica that owns the ballot.
func (b Ballot) Node() smr.NodeID { return smr.NodeID(b & MaxNode) }

// String formats the round and the replica, as in "3.n2".
func (b Ballot) String() string {
	if b == 0 {
		return "-"
	}
	return strconv.FormatUint(b.Round(), 10) + "." + b.Node().String()
}

// DescribeBallot is [Ballot.String] in the form of smr.Protocol.DescribeTerm.
func DescribeBallot(b uint64) string { return Ballot(b).String() }
