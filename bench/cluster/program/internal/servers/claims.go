package servers

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/endstate"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// rivalClaims notices a status that does not tell the leader from the followers, such as a readiness endpoint. The start
// misses that mistake if the followers are not ready yet.
type rivalClaims struct {
	since    smr.Time // when a poll first showed the present claims of several nodes; 0 if there are none
	excused  bool     // a fault or an operation has begun, after which a deposed leader may keep its claim
	rivalled string   // the nodes whose claims lasted

	longest result.SecondLeader // of the claims beside a leader that served the clients
}

// compareClaims is called after a poll has set the role of its node.
func (c *Cluster) compareClaims() {
	r := &c.claims
	r.excused = r.excused || c.HadFault.Load() || c.order != nil
	if r.excused {
		return
	}
	claimants := lists.Filter(c.nodes, (*node).ClaimsToLead)
	isUnconfirmed := func(n *node) bool { return n.ReportedAt < r.since+endstate.RivalLimit }
	switch {
	case len(claimants) < 2:
		r.since = 0
	case r.since == 0:
		r.since = c.Now()
	case !slices.ContainsFunc(claimants, isUnconfirmed):
		r.rivalled = cluster.NodeList(idsOf(claimants))
	}
}

// timeSecondClaim is called after a poll has set the role of n. If n claims to lead beside the node that the clients use, it
// measures for how long that node has gone on serving them.
func (n *node) timeSecondClaim() {
	c := n.cluster
	leader := c.CurrentLeader
	if !n.ClaimsToLead() || n.Node == leader {
		return
	}
	from := max(n.ClaimedAt, leader.ReplicaStatus().View.Serving)
	until := min(n.ReportedAt, c.ServedUntil())
	if leader.ClaimsToLead() && int64(until-from) > c.claims.longest.Length() {
		start := c.Opts.Measured.From()
		c.claims.longest = result.SecondLeader{
			Node: uint32(n.ID), Serving: uint32(leader.ID), From: int64(from - start), Until: int64(until - start),
		}
	}
}

// secondLeader returns [result.Run.SecondLeader].
func (r *rivalClaims) secondLeader() *result.SecondLeader {
	if r.rivalled != "" || r.longest.Length() < int64(endstate.RivalLimit) {
		return nil
	}
	return &r.longest
}

// warning returns what to say about the claims, or "". path is that of the description.
func (r *rivalClaims) warning(path string) string {
	if r.rivalled == "" {
		return ""
	}
	return fmt.Sprintf("several nodes (%s) claimed to lead at once before any fault, so the clients and the faults "+
		"may have gone to a follower; correct the key leads or leader in %s", r.rivalled, path)
}
