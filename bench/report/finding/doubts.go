package finding

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// Doubt is a reason why a run cannot support one of its figures.
type Doubt uint8

// Doubts.
const (
	UnreliableDisk Doubt = iota // see [result.WarnDiskMeasurement]
	MissesStalls                // see [result.WarnTooShort]
	GrowingLatency              // the run was overloaded, so a longer one has higher latencies
	ImpreciseRate               // the throughput has a known error, or contradicts Little's law
)

// DoubtsAbout returns the reasons why a run of c cannot support its figure for a metric.
func DoubtsAbout(m measure.Metric, c *config.Config, r *result.Run) (doubts []Doubt) {
	add := func(d Doubt, applies bool) {
		if applies {
			doubts = append(doubts, d)
		}
	}
	isRate := m.Kind == measure.CommandRate
	isElapsedTime := m.Unit == measure.Nanoseconds && !m.IsCost()
	dependsOnDisk := isRate || isElapsedTime || m.Kind == measure.FailureCount
	add(UnreliableDisk, dependsOnDisk && r.Warned(result.WarnDiskMeasurement))
	add(MissesStalls, dependsOnDisk && r.Warned(result.WarnTooShort))
	add(GrowingLatency, m.Kind == measure.ClientLatency && EndStateOf(c, r) == EndOverloaded)
	add(ImpreciseRate, isRate && (r.Warned(result.WarnImprecise) || r.Warned(result.WarnLittlesLaw)))
	return doubts
}
