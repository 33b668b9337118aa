package service

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// fixed returns a service whose members never change.
func fixed(members ...smr.Member) surveyed {
	return surveyed{members: func() []smr.Member { return slices.Clone(members) }}
}

// threeBehindOne is the roster of three members, of which the only endpoint led to the first.
func threeBehindOne() Roster {
	return Roster{members: []identity{{id: "a", name: "a"}, {id: "b", name: "b"}, {id: "c", name: "c"}}, of: []smr.NodeID{1}}
}

// TestFindBalancers checks that an endpoint has a member only if all of its connections lead to it.
func TestFindBalancers(t *testing.T) {
	for probe, want := range map[string]smr.NodeID{"a": 1, "b": smr.None} {
		c := Cluster{members: newMembership(threeBehindOne()), endpoints: []*endpoint{{
			load: connection{Service: fixed(smr.Member{ID: "a"})}, probe: connection{Service: fixed(smr.Member{ID: probe})},
		}}}
		if c.findBalancers(t.Context()); c.members.behind(0) != want {
			t.Errorf("with probes at %s, the endpoint leads to %v, want %v", probe, c.members.behind(0), want)
		}
	}
}

// TestHealthBehindBalancer checks that a member is not blamed because the load balancer chose another
// one for the health check, and that one which it never chooses is.
func TestHealthBehindBalancer(t *testing.T) {
	through := func(reached int) surveyed {
		down := errors.New("unreachable")
		members := []smr.Member{{ID: "a", Err: down}, {ID: "b", Err: down}, {ID: "c", Err: down}}
		members[reached].Err = nil
		return fixed(members...)
	}
	for backends, worse := range map[int]bool{3: false, 2: true} {
		synctest.Test(t, func(t *testing.T) {
			turn := 0
			fresh := func() (smr.Service, error) { turn++; return through(turn % backends), nil }
			health := checkHealth(rotatingSurvey(through(0), fresh), through(2).members())
			if slices.ContainsFunc(health, result.MemberHealth.Worse) != worse {
				t.Errorf("with %d working members: %+v", backends, health)
			}
		})
	}
}

// TestFindHidden checks the warning about servers that hold data but are not in the roster.
func TestFindHidden(t *testing.T) {
	c := Cluster{opts: Options{Roster: threeBehindOne(), Service: fixed(smr.Member{ID: "a"}, smr.Member{ID: "b"}, smr.Member{ID: "c"}, smr.Member{ID: "d", Name: "d"})}}
	c.findHidden(t.Context())
	if w := c.hiddenWarnings(); len(w) != 1 || !strings.Contains(w[0], "address for d:") {
		t.Errorf("got the warnings %q", w)
	}
}

// TestVerifyReconnection checks that an isolation has not ended while its server has no leader, and
// that the problem has a repair step.
func TestVerifyReconnection(t *testing.T) {
	c := Cluster{members: newMembership(threeBehindOne()), reconnected: []smr.NodeID{1, 2}}
	before := []smr.Member{{ID: "a", Name: "a"}, {ID: "b", Name: "b"}}
	for i, m := range before {
		c.members.update(i, m, 1, 1)
	}
	c.health = compareMembers(before, []smr.Member{before[0], {ID: "b", Problem: "no leader"}}, nil)
	c.faults = hooks.NewLedger(nil, &c)
	var o cluster.Outcome
	if c.reportFaults(&o); len(o.Faults.Unhealed) != 1 || !strings.HasPrefix(o.Faults.Unhealed[0], "n2 (b): it has not recovered") || len(c.health[1].Repair) != 1 {
		t.Errorf("got %q and %+v", o.Faults.Unhealed, c.health)
	}
}
