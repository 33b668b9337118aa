//go:build long && linux

package examples

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
)

func TestSQLClustersWithManualPromotion(t *testing.T) {
	if !*runsSQLClusters {
		t.Skip("make conformance runs this test, which takes half a minute")
	}
	const schedule = "--fault=crash leader at 1s for 4s; run promote on node 2 at 3s; run follow on node 1 at 8s"
	r := newOrdinaryUser(t).measure(t, readText(t, "servers/mariadb.yaml"), "-n=2", "-d=16s", schedule)
	wantEndState(t, r, result.NodeFollows, result.NodeLeads)
	if r.OperationsNotDone() > 0 {
		t.Errorf("the commands are %+v", r.Operations)
	}
	gap := outage.Longest(r.Gaps)
	if length := time.Duration(gap.Length()); length < 1500*time.Millisecond || gap.AtLeast || gap.LostQuorum.Voters > 0 {
		t.Errorf("the longest gap is %+v, want one of about 2s that no quorum explains", gap)
	}
}
