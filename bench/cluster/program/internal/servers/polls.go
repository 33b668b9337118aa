package servers

import (
	"context"
	"time"

	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
)

// poll is the result of asking a server for its status.
type poll struct {
	described.Status
	failed  bool
	isNamed bool // see [incarnation.isNamed]
}

// pollGrace is how late the status of a busy server may be before the previous one counts as old.
const pollGrace = smr.Time(500 * time.Millisecond)

// pollIntervals returns the usual time between two polls of a server, and that while the clients wait for a leader.
// The second limits what polling adds to an outage.
func (c *Cluster) pollIntervals() (usual, urgent smr.Time) {
	if c.description.PollsCommand && c.Opts.Replica.Operations { // A round of catch-up must fit into an election timeout.
		return smr.Time(200 * time.Millisecond), smr.Time(100 * time.Millisecond)
	}
	if c.description.PollsCommand {
		return smr.Time(time.Second), smr.Time(100 * time.Millisecond)
	}
	return c.usualPoll, c.urgentPoll
}

// pollStatus takes the result of the last poll, and starts the next one if it is due. It returns when to look again.
// All nodes are polled at the same moments, so that their progress can be compared.
func (n *node) pollStatus(now smr.Time) smr.Time {
	c, s := n.cluster, n.session
	if !c.Uses(extension.Status) && !c.Uses(extension.Progress) {
		return smr.Never
	}
	select {
	case p := <-s.polled:
		s.polling = false
		n.polled(p)
	default:
	}
	interval, urgent := c.pollIntervals()
	if c.Uses(extension.Status) && c.awaitsLeader(now) {
		interval = urgent
	}
	if !s.polling && now/interval > s.polledAt/interval {
		s.polling, s.polledAt = true, now
		ask := n.kind.poller()
		s.running.Go(func() {
			s.polled <- ask(s.ctx)
			n.Waker.Wake()
		})
	}
	return (now/urgent + 1) * urgent
}

// askStatus polls the server outside the event loop.
func (n *node) askStatus(ctx context.Context) poll {
	ctx, cancel := context.WithTimeout(ctx, n.cluster.findings.PollLimit)
	defer cancel()
	status, err := n.server.Status(ctx)
	return poll{Status: status, failed: err != nil}
}

// awaitsLeader reports whether the leader is gone or leaving, or has served nothing for so long that it may soon be replaced.
func (c *Cluster) awaitsLeader(now smr.Time) bool {
	isGone := !c.CurrentLeader.ClaimsToLead() || c.CurrentLeader.Paused()
	isLeaving := !isGone && (c.CurrentLeader.Adapter.Terminating() || c.order != nil && c.order.step == described.Transfer)
	return isGone || isLeaving || c.WaitedSinceProgress(now) > c.Opts.Replica.Core.ElectionMin/4
}

// polled applies the result of a poll. The parts of a reply need not be from one instant, so terms only order the claims
// to lead, and a run is never judged by them.
func (n *node) polled(p poll) {
	c := n.cluster
	if !n.kind.takePoll(!p.failed) {
		return
	}
	if !p.failed {
		n.NoteStatus(n.session.polledAt, p.Term)
		n.SetApplied(p.Applied)
		interval, _ := c.pollIntervals()
		took := c.Now() - n.ReportedAt
		n.session.freshUntil = c.Now() + 2*(interval+took) + pollGrace
	}
	if !p.failed && !p.Leads {
		n.followedAt = n.session.polledAt
	}
	claims := p.Leads && !p.failed
	if claims && !n.hasClaimed && c.CurrentLeader != nil {
		c.ending.NoteClaim()
	}
	n.hasClaimed, n.isNamed = claims, p.isNamed
	isOutdated := c.CurrentLeader != n.Node && c.CurrentLeader.ClaimsToLead() && p.Term < c.CurrentLeader.PolledTerm
	role := smr.Follower
	if claims && !isOutdated {
		role = smr.Leader
	}
	if c.Uses(extension.Status) {
		n.SetRole(role, smr.None)
		c.compareClaims()
		n.timeSecondClaim()
	}
}
