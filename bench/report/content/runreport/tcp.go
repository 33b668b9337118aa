package runreport

import (
	"fmt"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// tcpFigures lists the retransmissions of the replicas' connections, and what limited them. t may be nil.
func tcpFigures(t *result.TCP) []string {
	if t == nil {
		return nil
	}
	items := []string{
		fmt.Sprintf("%s of %s segments retransmitted", wording.Share(t.RetransmittedShare()), workload.Count(t.Segments)),
	}
	addWait := func(reason string, share float64) {
		if share >= 0.01 {
			items = append(items, fmt.Sprintf("data waited for %s %.0f%% of the time", reason, 100*share))
		}
	}
	addWait("congestion control", t.Congestion)
	addWait("the send buffer", t.SendBuffer)
	addWait("the receive window", t.ReceiveWindow)
	if t.Abandoned > 0 {
		items = append(items, doc.Plural(t.Abandoned, "reset")+" of dead connections")
	}
	return items
}
