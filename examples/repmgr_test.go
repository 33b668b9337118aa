//go:build long && linux

package examples

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func wantEndState(t *testing.T, r *result.Run, want ...result.Condition) {
	t.Helper()
	if got := lists.Map(r.EndState.Nodes, func(n result.NodeState) result.Condition { return n.State }); !slices.Equal(got, want) {
		t.Fatalf("the nodes are %q, want %q: %+v", got, want, r.EndState)
	}
}

func TestSQLClustersWithWitness(t *testing.T) {
	if !*runsSQLClusters {
		t.Skip("make conformance runs this test, which takes three minutes")
	}
	u := newOrdinaryUser(t)
	repmgr := readText(t, "servers/repmgr.yaml")
	t.Run("standby-returns", func(t *testing.T) {
		r := u.measure(t, repmgr, "-n=2", "-d=6s", "--fault=crash follower at 1s for 1s")
		wantEndState(t, r, result.NodeLeads, result.NodeFollows, result.NodeJoined)
		if standby := r.EndState.Nodes[1]; standby.Return == nil {
			t.Errorf("the standby has no time of return: %+v", standby)
		}
	})
	t.Run("two-leaders", func(t *testing.T) {
		r := u.measure(t, repmgr, "-n=2", "-d=25s", "--fault=isolate leader at 1s for 20s")
		wantEndState(t, r, result.NodeLeads, result.NodeLeads, result.NodeJoined)
		if !r.Warned(result.WarnTwoLeaders) {
			t.Errorf("the run has the warnings %q", r.Warnings)
		}
	})
	t.Run("witness-crash", func(t *testing.T) {
		r := u.measure(t, repmgr, "-n=2", "-d=10s", "--fault=crash witness at 1s for 3s")
		wantEndState(t, r, result.NodeLeads, result.NodeFollows, result.NodeJoined)
		if atRisk := time.Duration(r.Lag.AtRisk); r.Faults[0].Target != "n3" || atRisk < 2*time.Second || atRisk > 8*time.Second {
			t.Errorf("the crash of %s put the cluster at risk for %v, want about 3s", r.Faults[0].Target, atRisk)
		}
	})
	t.Run("manual-promotion", func(t *testing.T) {
		manual := strings.Replace(repmgr, "failover=automatic", "failover=manual", 1)
		r := u.measure(t, manual, "-n=2", "-d=15s", "--fault=crash leader at 1s; run promote on node 2 at 6s")
		wantEndState(t, r, result.NodeDown, result.NodeLeads, result.NodeJoined)
		if op := r.Operations[0]; op.Status != result.OperationDone || time.Duration(*op.Pause) < 4*time.Second {
			t.Errorf("the promotion is %+v, want one that ends an outage of about 5s", op)
		}
	})
}
