package service

import (
	"context"
	"errors"
	"testing"

	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// untouched is a service that must not be called.
type untouched struct {
	smr.Service
	t *testing.T
}

func (u untouched) MoveLeader(context.Context, smr.Member, smr.Member) (smr.Member, error) {
	u.t.Error("the cluster was asked to move its leader")
	return smr.Member{}, nil
}

func TestMembershipIsNeverChanged(t *testing.T) {
	c := &Cluster{opts: Options{Service: untouched{t: t}}}
	three := smr.Membership{}.WithVoter(1).WithVoter(2).WithVoter(3)
	for _, to := range []smr.Membership{three.Without(3), three.WithLearner(4), three.WithVoter(4)} {
		if err := c.Request(1, replica.Request{From: three, To: to}); !errors.Is(err, errMembershipChange) {
			t.Errorf("a change to %v gave %v", to, err)
		}
	}
}
