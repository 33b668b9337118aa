package hardware

import (
	"time"

	"github.com/consbench/consbench/bench/config"
)

// Bounds are the bounds of one run. They are measured before and after it, because other activity on the
// machine varies over time.
type Bounds struct {
	SyncFloor []time.Duration // times of a bare write and sync in the directory of the logs
	Copying   float64         // the copy-only upper bound in commands/s; 0 if it was not measured
}

// MeasureAgain is [Bounds.Measure] after the run. If the log device has failed by then, perhaps because
// another program filled it, the bounds are discarded with a warning, so that the result can be kept.
func (b *Bounds) MeasureAgain(c *config.Config, logs string) (warnings []string) {
	if err := b.Measure(c, logs); err != nil {
		*b = Bounds{}
		return []string{"the hardware lower bound and the copy-only upper bound are not reported, " +
			"because measuring them after the run failed: " + err.Error()}
	}
	return nil
}
