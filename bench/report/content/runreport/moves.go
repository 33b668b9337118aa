package runreport

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// electedBy returns when the leader of the interval that starts at t was elected.
func electedBy(r *result.Run, leader uint32, t int64) int64 {
	for i := len(r.Elections) - 1; i >= 0; i-- {
		if e := &r.Elections[i]; e.Leader == leader && e.Elected != nil && *e.Elected <= t+int64(100*time.Millisecond) {
			return *e.Elected
		}
	}
	return t
}

// leaderMoves names each move of the leader to another region. It returns nil if there are many.
func leaderMoves(c *config.Config, r *result.Run) (items []string) {
	const most = 3
	regions, last := wording.ReplicaRegions(c), ""
	for _, s := range r.Series {
		if s.Leader == 0 || int(s.Leader) > len(regions) {
			continue
		}
		region := regions[s.Leader-1]
		if last != "" && region != last {
			items = append(items, fmt.Sprintf("moved from %s to %s at %s", last, region, doc.Seconds(electedBy(r, s.Leader, s.T))))
		}
		last = region
	}
	if len(r.Regions) == 0 || len(items) > most {
		return nil
	}
	return items
}
