package collect

import (
	"fmt"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim"
)

// maxBufferWait is the share of the measured time for which a socket buffer may have been too small without a
// warning. One burst in a data centre, such as the catch-up of a follower, would wait only for a millisecond.
const maxBufferWait = 0.005

// socketBuffer warns if the links carried whole messages faster than a TCP connection could have.
func (r *Run) socketBuffer(run *result.Run) []string {
	wait := float64(r.After.Totals.BufferWait - r.Before.Totals.BufferWait)
	if r.Config.Packets != "" || wait <= maxBufferWait*float64(run.Measured) {
		return nil
	}
	return []string{fmt.Sprintf("a link carried more in one round trip than the %v that a TCP socket buffer holds "+
		"by default on Linux; --packets cubic applies that limit", workload.Size(netsim.TCPBuffer))}
}
