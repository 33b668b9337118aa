package gateway

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// clientReads counts the measured reads of described servers. Those start without data, and a database may skip the
// locks and the replication of a read if its key has no value.
type clientReads struct{ answered, empty uint64 }

func (r *clientReads) add(isEmpty bool) {
	r.answered++
	if isEmpty {
		r.empty++
	}
}

// warning returns "" unless most reads found no value, so that their median is that of a missing key.
func (r *clientReads) warning() string {
	if 2*r.empty <= r.answered {
		return ""
	}
	return fmt.Sprintf("%d of %d reads found no value, because the servers start without data, and such a read can be much "+
		"faster than another; use fewer --keys, or a longer --warmup with a load that has writes", r.empty, r.answered)
}

// ReportEmptyReads warns if most reads of the clients found no value.
func (c *Gateway) ReportEmptyReads(o *cluster.Outcome) {
	o.Warn(result.WarnEmptyReads, c.reads.warning())
}
