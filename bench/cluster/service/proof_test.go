package service

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// slowList is a service that lists a key after each pause.
type slowList struct {
	smr.Service
	pauses []time.Duration
}

func (s slowList) List(ctx context.Context, _ string, visit func(smr.Item)) error {
	for _, pause := range s.pauses {
		select {
		case <-time.After(pause):
			visit(smr.Item{})
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// TestListLimit: keys are read back for as long as some come, and through an election that takes
// several rounds.
func TestListLimit(t *testing.T) {
	const election = 27 * time.Second
	for want, pauses := range map[string][]time.Duration{
		"3 keys, <nil>": {election, election, election},
		"2 keys, the servers sent no key for 30s": {0, election, time.Hour},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, keys := Cluster{}, 0
			err := c.list(slowList{pauses: pauses}.List, func(smr.Item) { keys++ })
			if got := fmt.Sprintf("%d keys, %v", keys, err); got != want {
				t.Errorf("%s, want %s", got, want)
			}
		})
	}
}

// An etcd learner refuses linearizable reads, so the final proof would never end there.
func TestMemberWithoutAVoteGetsWeakerAudits(t *testing.T) {
	linearizable, serializable := smr.Consistency{Name: "linearizable", Linearizable: true}, smr.Consistency{Name: "serializable"}
	roster := Roster{members: []identity{{}, {nonVoter: true}}}
	c := Cluster{opts: Options{Roster: roster, Reads: []smr.Consistency{linearizable, serializable}}}
	if voter, learner := c.auditLevel(1), c.auditLevel(2); voter != linearizable || learner != serializable {
		t.Errorf("the voter gets %+v, and the learner %+v", voter, learner)
	}
}
