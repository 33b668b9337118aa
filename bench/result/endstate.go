package result

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Witness is a node without data.
type Witness struct {
	Node  uint32 `json:"node"`
	Name  string `json:"name"` // in the description
	Votes bool   `json:"votes"`
}

// Voters returns the number of voters with which the run began, including witnesses.
func (r *Run) Voters() int {
	return r.Nodes + lists.Count(r.Witnesses, func(w Witness) bool { return w.Votes })
}

// EndState is the state in which a run has left described servers.
type EndState struct {
	Nodes []NodeState `json:"nodes"` // without those that were removed, or never added

	// SinceFaults is the time from the end of the last fault or operation until this state was observed.
	SinceFaults int64 `json:"since_faults_ns"`

	// Early says that a node's exit or an interruption ended the run before the cluster had had its time to settle.
	Early bool `json:"early,omitempty"`

	LeaderUnknown bool `json:"leader_unknown,omitempty"` // the description cannot tell who leads
}

// NodeState is the part of an [EndState] that concerns one node.
type NodeState struct {
	Node    uint32    `json:"node"`
	Witness string    `json:"witness,omitempty"` // its name, if it is one
	State   Condition `json:"state"`
	Detail  string    `json:"detail,omitempty"` // why it is down, or the reply that shows that it is missing

	// WasOut says that a fault or a restart had stopped the node or cut it off from a majority, and has ended.
	WasOut bool `json:"was_out,omitempty"`
	// Return is the time from the last such end until the node was seen in the cluster. It is nil if that is unknown.
	Return *int64 `json:"return_ns,omitempty"`
}

// Condition is what the requests status and joined of a description show about a node.
type Condition string

// Values of [NodeState.State].
const (
	NodeLeads      Condition = "leads"       // it claims to lead, whatever its term
	NodeFollows    Condition = "follows"     // it has joined, and does not lead
	NodeJoined     Condition = "joined"      // it has joined, and is a witness or has an unknown role
	NodeNotLeading Condition = "not_leading" // it does not lead, and whether it has joined is unknown
	NodeNotJoined  Condition = "not_joined"  // it runs, but the request joined fails
	NodeSilent     Condition = "silent"      // it runs, but does not tell its status
	NodeDown       Condition = "down"
	NodeUnknown    Condition = "unknown" // it runs, and nothing else is known
)

// Missing reports whether a node in this condition runs, but is known not to take part in the cluster.
func (c Condition) Missing() bool { return c == NodeNotJoined || c == NodeSilent }

// Leaders returns the nodes that claim to lead.
func (e *EndState) Leaders() []NodeState {
	return lists.Filter(e.Nodes, func(n NodeState) bool { return n.State == NodeLeads })
}

// Missing returns the nodes whose condition is [Condition.Missing].
func (e *EndState) Missing() []NodeState {
	return lists.Filter(e.Nodes, func(n NodeState) bool { return n.State.Missing() })
}

// WithoutLeader returns the nodes with data that ran, if the cluster has had its time to settle and each of them has said
// that it does not lead. Otherwise it returns none.
func (e *EndState) WithoutLeader() []NodeState {
	running := lists.Filter(e.Nodes, func(n NodeState) bool { return n.Witness == "" && n.State != NodeDown })
	mayLead := func(n NodeState) bool { return n.State == NodeLeads || n.State == NodeSilent || n.State == NodeUnknown }
	if e.Early || e.LeaderUnknown || slices.ContainsFunc(running, mayLead) {
		return nil
	}
	return running
}

// LacksClaimant reports whether the description can tell who leads, and no node claimed to. A silent one may still lead.
func (e *EndState) LacksClaimant() bool { return !e.LeaderUnknown && !e.Has(NodeLeads) }

// Has reports whether some node is in one of the conditions.
func (e *EndState) Has(conditions ...Condition) bool {
	return slices.ContainsFunc(e.Nodes, func(n NodeState) bool { return slices.Contains(conditions, n.State) })
}

// Names returns what reports call the nodes that are in one of the conditions.
func (e *EndState) Names(conditions ...Condition) []string {
	nodes := lists.Filter(e.Nodes, func(n NodeState) bool { return slices.Contains(conditions, n.State) })
	return lists.Map(nodes, NodeState.Name)
}

// Name returns what reports call the node, such as "n3 (monitor)".
func (n NodeState) Name() string {
	if n.Witness == "" {
		return fmt.Sprintf("n%d", n.Node)
	}
	return fmt.Sprintf("n%d (%s)", n.Node, n.Witness)
}

// Words returns what reports say about the condition of one of the nodes.
func (e *EndState) Words(n NodeState) string {
	switch {
	case slices.ContainsFunc(e.WithoutLeader(), func(other NodeState) bool { return other.Node == n.Node }):
		return "runs, does not lead"
	case n.State.Missing() && n.WasOut && !e.Early:
		return "never rejoined"
	case n.State == NodeNotJoined:
		return "has not joined"
	case n.State == NodeSilent:
		return "does not answer"
	case n.State == NodeNotLeading:
		return "does not lead"
	case n.State == NodeJoined:
		return "has joined"
	case n.State == NodeDown:
		return "is down"
	case n.State == NodeUnknown:
		return "runs, state unknown"
	}
	return string(n.State)
}

// Text returns the state as a table for the end of an error message.
func (e *EndState) Text() string {
	var width int
	for _, n := range e.Nodes {
		width = max(width, len(n.Name()))
	}
	lines := []string{"The nodes were then in this state:"}
	for _, n := range e.Nodes {
		line := fmt.Sprintf("  %-*s  %s", width, n.Name(), e.Words(n))
		if n.Return != nil {
			line += ", back after " + workload.FormatDuration(time.Duration(*n.Return).Round(10*time.Millisecond))
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}
