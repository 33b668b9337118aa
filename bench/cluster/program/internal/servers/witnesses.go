package servers

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// A witness is a described server without data. It has a process, ports and links like any other node, but it never
// becomes initialized and is not among [gateway.Gateway.Members], so nothing sends it a request for a key.

// witnesses returns the nodes without data.
func (c *Cluster) witnesses() []*node { return c.nodes[len(c.DataNodes()):] }

// witnessName returns what messages call a witness, such as "n3 (arbiter)".
func (n *node) witnessName() string {
	return result.NodeState{Node: uint32(n.ID), Witness: n.server.Witness.Name}.Name()
}

// witnessOutput returns the lines of an error that show the end of a witness's log.
func (n *node) witnessOutput() string {
	return fmt.Sprintf("\nThe log of %s is %v.log in the evidence.", n.witnessName(), n.ID) + process.DescribeLog(n.cluster.Runners[n.ID-1].Log)
}

// suspectedWitnesses returns the witnesses that may explain a failed start. If no node with data passes joined, those
// requests may be waiting for a witness that is not known to have joined.
func (c *Cluster) suspectedWitnesses(f *described.Failure) []*node {
	hasJoined := func(s *described.Server) bool { return s.Stage() == described.Joined }
	if !strings.HasPrefix(f.Key(), "joined") || f.Final || slices.ContainsFunc(*c.founders.Load(), hasJoined) {
		return nil
	}
	return lists.Filter(c.witnesses(), func(n *node) bool { return !n.isConfirmedWitness.Load() })
}

// blameWitnesses returns a copy of f that names the suspected witnesses before its own advice.
func blameWitnesses(f *described.Failure, suspects []*node) *described.Failure {
	names := phrase.AndList(lists.Map(suspects, (*node).witnessName))
	_, advice, hasAdvice := strings.Cut(f.What, ";")
	blamed := *f
	blamed.What = fmt.Sprintf("does not pass joined, and neither does any other node with data; "+
		"the cause may be %s, whose membership is unknown, so read that log below", names)
	if hasAdvice {
		blamed.What += "; otherwise" + advice
	}
	return &blamed
}

// Witnesses implements [cluster.Witnessed].
func (c *Cluster) Witnesses() []smr.NodeID {
	return idsOf(c.witnesses())
}

// membersWithWitnesses returns the present members. A witness without a vote counts as a learner.
func (c *Cluster) membersWithWitnesses() smr.Membership {
	members := c.Members.Membership
	for _, n := range c.witnesses() {
		if n.server.Witness.Votes {
			members = members.WithVoter(n.ID)
		} else {
			members = members.WithLearner(n.ID)
		}
	}
	return members
}

// expectedVoters returns the number of voters that a described server should list, or 0 if that can change.
func (c *Cluster) expectedVoters() int {
	if c.Opts.Replica.Core.Reconfigures {
		return 0
	}
	return c.description.Voters(len(c.DataNodes()))
}

// describeWitnesses completes the status of a cluster that has witnesses. They have no log in which they could fall
// behind, so they get the furthest position that any node has reported.
func (c *Cluster) describeWitnesses(all []cluster.ReplicaStatus) {
	if c.Opts.WitnessCount() == 0 {
		return
	}
	var furthest uint64
	var reportedAt smr.Time
	for _, n := range c.DataNodes() {
		furthest, reportedAt = max(furthest, n.Furthest), max(reportedAt, n.ReportedAt)
	}
	members := c.membersWithWitnesses()
	for i, n := range c.nodes {
		all[i].View.Members.Membership, all[i].View.Members.Stable = members, true
		if n.IsWitness() {
			all[i].View.Applied, all[i].Reported, all[i].Contact = furthest, reportedAt, cluster.Reporting
		}
	}
}

// reportWitnesses adds the witnesses to o.
func (c *Cluster) reportWitnesses(o *cluster.Outcome) {
	for _, n := range c.witnesses() {
		w := n.server.Witness
		o.Witnesses = append(o.Witnesses, result.Witness{Node: uint32(n.ID), Name: w.Name, Votes: w.Votes})
	}
}
