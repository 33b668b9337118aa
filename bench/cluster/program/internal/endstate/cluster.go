package endstate

import (
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// Cluster is what a [Watch] needs from a cluster.
type Cluster interface {
	// Now returns the time. It is safe for concurrent use.
	Now() smr.Time
	// Node returns what is known about a node without a look at it.
	Node(id smr.NodeID) Node
	// Voters returns the present voters, including witnesses.
	Voters() []smr.NodeID
	// KnowsLeader reports whether the status tells the leader from the followers.
	KnowsLeader() bool
	// AwaitsClosedNodes reports whether a node that refuses connections or stays silent gets the whole time to settle.
	AwaitsClosedNodes() bool
	// LookLimit returns how long one look may take. It is known once the cluster has started.
	LookLimit() smr.Time
	// Wake makes the cluster call [Watch.NextLook] for a node.
	Wake(id smr.NodeID)

	// Send sends a node a request for the key of the [Contest], and returns the ID of the request.
	Send(to smr.NodeID, op command.Op) (request uint64)
	// IsPending reports whether a request has not been answered.
	IsPending(request uint64) bool
}

// Node is what a [Cluster] knows about one node.
type Node struct {
	Up      bool
	Absent  bool // it has not been added yet, or it has been removed
	Crashed bool // a crash of the schedule is in force
	Paused  bool // a pause of the schedule is in force
	Failed  bool // it has ended by itself
	Leads   bool // its latest poll says so

	ChecksJoining bool   // a look shows whether it has joined
	Witness       string // its name, if it is one
}

// Options configure a [Watch].
type Options struct {
	Nodes      int
	StartLimit smr.Time // how long the cluster may take to start, and therefore to settle

	Quote  func(reply string) string        // returns an excerpt without secrets
	Record func(format string, args ...any) // adds a line to the timeline
}

// RivalLimit is how long several nodes may claim to lead, because they notice an election at different times.
const RivalLimit = smr.Time(500 * time.Millisecond)
