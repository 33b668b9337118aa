package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// Timeouts of a leadership transfer.
const (
	// transferLimit is how long the driver watches a transfer. The timeouts of the cluster are unknown.
	transferLimit = 10 * time.Second

	// refusalLimit is how long Request waits, so that it can return the reason for a refusal. It is
	// short, because the rest of the schedule waits too.
	refusalLimit = 500 * time.Millisecond
)

var (
	errMembershipChange = errors.New("the membership of an external cluster is never changed")
	errNoTransfers      = errors.New("the driver of this system cannot transfer the leadership")
)

// Request implements [cluster.Administrator] for leadership transfers. It refuses membership changes.
// An error that arrives after Request has returned becomes a warning.
func (c *Cluster) Request(id smr.NodeID, q replica.Request) error {
	mover, ok := c.opts.Service.(smr.LeaderMover)
	switch {
	case q.Transfer == smr.None:
		return errMembershipChange
	case !ok:
		return errNoTransfers
	}
	result, late := make(chan error), make(chan struct{})
	c.running.Go(func() {
		err := c.transfer(c.ctx, mover, id, q.Transfer)
		select {
		case result <- err:
		case <-late:
			if err != nil && c.ctx.Err() == nil {
				c.lateFailure.Store(&err)
			}
		}
	})
	select {
	case err := <-result:
		return err
	case <-time.After(refusalLimit):
		close(late)
		return nil
	}
}

// placeLeader makes Options.Leader the leader. It succeeds only when that member's own status confirms it.
func (c *Cluster) placeLeader(ctx context.Context) error {
	mover, ok := c.opts.Service.(smr.LeaderMover)
	if !ok {
		return fmt.Errorf("--leader: %w", errNoTransfers)
	}
	return c.retry(ctx, electionLimit, func(ctx context.Context) error {
		switch leader := cluster.Leader(c.Replicas(), smr.ToLeader); leader {
		case c.opts.Leader:
			return nil
		case smr.None:
			return errors.New("--leader: no member reports that it is the leader")
		default:
			return c.transfer(ctx, mover, leader, c.opts.Leader)
		}
	})
}

// transfer moves the leadership, and records the new leader without waiting for the next poll.
func (c *Cluster) transfer(ctx context.Context, mover smr.LeaderMover, from, to smr.NodeID) error {
	ctx, cancel := context.WithTimeout(ctx, transferLimit)
	defer cancel()
	members := c.members.list()
	leader, target := &members[from-1], &members[to-1]
	status, err := mover.MoveLeader(ctx, leader.Member, target.Member)
	if err != nil {
		return fmt.Errorf("%s did not transfer the leadership to %s: %w", leader.describe(from), target.describe(to), err)
	}
	now := c.Now()
	c.members.mu.Lock()
	defer c.members.mu.Unlock()
	c.members.update(int(to)-1, status, now, now)
	return nil
}
