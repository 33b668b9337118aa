package synctime

import (
	"time"

	"github.com/consbench/consbench/bench/support/lists"
)

// Faster returns the distribution of a disk whose syncs are factor times as fast.
func (d *Distribution) Faster(factor int) *Distribution {
	return &Distribution{points: lists.Map(d.points, func(p point) point {
		return point{p.percent, p.latency / time.Duration(factor)}
	})}
}
