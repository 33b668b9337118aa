package systems

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
)

// MoveLeader implements [smr.LeaderMover]. Only the leader accepts the request. It looks for its
// successor only once per heartbeat interval, so its response would overstate the duration, and the
// driver watches the target instead.
func (e *etcd) MoveLeader(ctx context.Context, leader, target smr.Member) (smr.Member, error) {
	from, _, err := e.connTo(leader)
	if err != nil {
		return smr.Member{}, err
	}
	to, id, err := e.connTo(target)
	if err != nil {
		return smr.Member{}, err
	}
	var request sync.WaitGroup
	defer request.Wait()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	request.Go(func() {
		err := e.authenticated(ctx, func(ctx context.Context) error {
			return from.invoke(ctx, etcdMoveLeader, &pb.MoveLeaderRequest{TargetID: id}, new(pb.MoveLeaderResponse))
		})
		if errors.Is(err, rpctypes.ErrPermissionDenied) {
			err = fmt.Errorf("%w (the user needs the root role)", err)
		}
		if errors.Is(err, smr.ErrNotApplied) { // after any other error, the target may still take over
			cancel(err)
		}
	})
	for began := time.Now(); ; {
		// The status has the term of the last applied entry, so a higher one means that the target serves.
		if r := e.report(ctx, to); r.from(id) && r.status.Leader == id && r.status.RaftTerm > leader.Term {
			return r.member(id, target.Name), nil
		}
		if !async.Sleep(ctx, max(time.Millisecond, time.Since(began)/50)) {
			return smr.Member{}, context.Cause(ctx)
		}
	}
}

// connTo returns a connection over which a member has reported its status, and the member's ID.
func (e *etcd) connTo(m smr.Member) (*etcdConn, uint64, error) {
	conns := e.allConns()
	id, err := strconv.ParseUint(m.ID, 16, 64)
	i := slices.IndexFunc(conns, func(c *etcdConn) bool { return c.member.Load() == id })
	if err != nil || i < 0 {
		return nil, 0, fmt.Errorf("%w: %s has never responded; check that it is running, and add it to --endpoints", smr.ErrNotApplied, m.Name)
	}
	return conns[i], id, nil
}
