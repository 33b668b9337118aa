package gateway

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

func TestFollowerReadsAreASample(t *testing.T) {
	c := &Gateway{Nodes: []*Node{{reads: followerReads{served: 2}}, {reads: followerReads{served: 3}}}}
	var o cluster.Outcome
	c.reportFollowerReads(&o)
	if got := o.Omissions; len(got) != 1 || got[0].Extent != result.OmissionSampled || !strings.Contains(got[0].Check, "5") {
		t.Errorf("got the omissions %+v", got)
	}
}
