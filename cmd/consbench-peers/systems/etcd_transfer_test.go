package systems

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/consbench/consbench/bench/smr"
)

// TestEtcdMoveLeader checks that the request goes to the leader, that the transfer ends only when the
// target has applied an entry of its term, and that a refusal is explained.
func TestEtcdMoveLeader(t *testing.T) {
	var allowed, moved atomic.Bool
	var polls atomic.Uint64 // of the target, after the move
	serve := func(id uint64) string {
		return fakeEtcd(t, func(method, _ string, decode func(any)) (any, error) {
			switch method {
			case etcdMemberList:
				return &pb.MemberListResponse{Members: []*pb.Member{{ID: 0xa, Name: "a"}, {ID: 0xb, Name: "b"}}}, nil
			case etcdMoveLeader:
				if !allowed.Load() {
					return nil, rpctypes.ErrGRPCPermissionDenied
				}
				var request pb.MoveLeaderRequest
				if decode(&request); id != 0xa || request.TargetID != 0xb {
					return nil, rpctypes.ErrGRPCBadLeaderTransferee
				}
				moved.Store(true)
				return new(pb.MoveLeaderResponse), nil
			}
			s := &pb.StatusResponse{Header: &pb.ResponseHeader{MemberId: id}, Leader: 0xa, RaftTerm: 5}
			if moved.Load() {
				s.Leader, s.RaftTerm = 0xb, 5+polls.Add(1)/3
			}
			return s, nil
		})
	}
	e := newTestEtcd(t, smr.ServiceConfig{Endpoints: []string{serve(0xb), serve(0xa)}})
	members := e.Members(t.Context())
	if _, err := e.MoveLeader(t.Context(), members[1], members[0]); !errors.Is(err, smr.ErrRefused) || !strings.Contains(err.Error(), "root role") {
		t.Errorf("without permission: %v", err)
	}
	allowed.Store(true)
	if _, err := e.MoveLeader(t.Context(), members[1], smr.Member{ID: "c", Name: "c"}); !errors.Is(err, smr.ErrNotApplied) {
		t.Errorf("to an unknown member: %v", err)
	}
	if m, err := e.MoveLeader(t.Context(), members[1], members[0]); err != nil || !m.Leader || m.Name != "b" || m.Term != 6 {
		t.Errorf("got %+v and %v", m, err)
	}
}
