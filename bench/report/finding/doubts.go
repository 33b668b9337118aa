package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// MetLimit is an absolute limit that the figure of a run meets.
type MetLimit struct {
	stat.Threshold
	Config *config.Config
	Run    *result.Run
}

// WithholdDoubted makes each of the expectations inconclusive that is met by a figure which its run in file cannot
// support.
func WithholdDoubted(file *result.File, expectations []result.Expectation) {
	c, _ := config.Read(file.Config) // A damaged one only hides some findings.
	for _, x := range lists.Pointers(expectations) {
		t, err := stat.ParseLimit(x.Threshold)
		if r := file.RunOf(x); x.Met && err == nil && r != nil {
			x.Doubts = MetLimit{t, &c, r}.Doubts()
			x.Met = len(x.Doubts) == 0
		}
	}
}

// Doubts returns the reasons why the run does not show that the limit holds. Each is a clause that can follow "but".
func (l MetLimit) Doubts() (reasons []string) {
	for _, f := range Assess(l.Config, l.Run) {
		if reason := f.Doubts(l); reason != "" {
			reasons = append(reasons, reason)
		}
	}
	if reason := cmp.Or(l.hiddenOutage(), l.hiddenStaleness()); reason != "" {
		reasons = append(reasons, reason)
	}
	if reason := l.unsettledQueue(); reason != "" && len(reasons) == 0 && l.suffersFromBacklog() {
		reasons = append(reasons, reason)
	}
	return lists.Unique(reasons)
}

// suffersFromBacklog reports whether a longer queue of commands brings the figure closer to the limit.
func (l MetLimit) suffersFromBacklog() bool {
	name, _ := measure.SplitRegion(l.Metric.Name)
	if l.AtLeast {
		return name == "availability" || strings.HasSuffix(name, "goodput")
	}
	return measure.Lookup(name).Kind == measure.ClientLatency
}

// Doubts returns the reason why f leaves a limit undecided, or "" if f gives none. An error that is too small to reach
// the limit is no such reason, and neither is one that leads away from it.
func (f Finding) Doubts(l MetLimit) string {
	name, scope := measure.SplitRegion(l.Metric.Name)
	m := measure.Lookup(name)
	isMaximum := !l.AtLeast
	isRate := m.Kind == measure.CommandRate
	isElapsedTime := m.Unit == measure.Nanoseconds && !m.IsCost()
	dependsOnDisk := isRate || isElapsedTime || m.Kind == measure.FailureCount
	dependsOnFaults := m.Better != measure.Neither && !m.IsCost() && scope != measure.Before
	dependsOnOutages := m.Kind == measure.LongestGap || m.Name == "downtime" || m.Name == "availability"
	suffersFromBacklog := l.suffersFromBacklog()
	isMeanResponse := m.Kind == measure.ClientLatency && m.Statistic == measure.Mean
	switch {
	case f.Code == result.FindingNoCommands:
		return nothingSent
	case f.Code == result.FindingUntestedFault && dependsOnFaults && (dependsOnOutages || m.Kind == measure.ClientLatency):
		return nothingSent + " during a fault"
	case f.Code == result.FindingSkippedFault && dependsOnFaults:
		return "a scheduled fault was skipped"
	case f.Code == result.WarnFirstHost && (dependsOnOutages || m.Name == "connect.unavailable"):
		return "a driver with this connection string would end at a standby"
	case f.Code == result.FindingNoFailover && slices.Contains(lossMetrics, m.Name):
		return UnseenFailover
	case f.Code == result.FindingOverCapacity && (suffersFromBacklog || isRate && !l.holdsAtCapacity(f.Value)):
		return "the requested rate exceeds the capacity"
	case f.Code == result.FindingOverloaded && suffersFromBacklog:
		return "the backlog grows with the length of the run"
	case f.Code == result.FindingLaggingReplica && strings.HasPrefix(m.Name, "lag.") && isMaximum:
		return "the lag grows with the length of the run"
	case f.Code == result.WarnDiskMeasurement && dependsOnDisk:
		return unreliableDisk
	case f.Code == result.WarnTooShort && dependsOnDisk && !l.holdsDespiteStalls():
		return missesStalls
	case f.Code == result.WarnImprecise && f.Detail == l.Config.SyncNote():
		return l.doubtOfFasterDisk(dependsOnDisk)
	case (f.Code == result.WarnImprecise || f.Code == result.WarnLittlesLaw) && isRate && !l.holdsDespiteImprecision():
		return "the error of the throughput may reach the limit"
	case f.Code == result.WarnFirstRound && isMeanResponse && isMaximum && !l.holdsInSteadyState():
		return "the mean response time is too low in so short a run"
	}
	return ""
}

// holdsAt reports whether the limit would hold if the figure had another value.
func (l MetLimit) holdsAt(value float64) bool { return values.Figure{Value: value}.Meets(l.Threshold) }

// observed returns the figure that meets the limit.
func (l MetLimit) observed() float64 {
	value, _ := values.OfRun(l.Run, l.Metric.Name)
	return value
}

// holdsAtCapacity reports whether the limit is on the throughput, and holds when that has settled at the capacity.
func (l MetLimit) holdsAtCapacity(capacity values.Figure) bool {
	return l.Metric.Name == "throughput" && l.holdsAt(capacity.Value)
}

// holdsDespiteImprecision reports whether a limit on a rate holds at both ends of a known error.
func (l MetLimit) holdsDespiteImprecision() bool {
	share := l.Run.ThroughputError
	return share > 0 && l.holdsAt(l.observed()*(1-share)) && l.holdsAt(l.observed()*(1+share))
}

// holdsInSteadyState reports whether a limit on a mean response time holds after a known correction.
func (l MetLimit) holdsInSteadyState() bool {
	share := l.Run.MeanShortfall
	return share > 0 && l.holdsAt(l.observed()/(1-share))
}

// stallsPerWait is the number of the longest stalls of a disk that one wait is assumed to include at most. A command
// waits for up to two syncs on each of two replicas, and a long stall can also cause an election.
const stallsPerWait = 10

// holdsDespiteStalls reports whether the limit is a maximum for one wait, and too high for a stall of the disk to reach it.
func (l MetLimit) holdsDespiteStalls() bool {
	isOneWait := l.Metric.IsLatency() || l.Metric.Kind == measure.LongestGap
	return isOneWait && !l.AtLeast && l.holdsAt(l.observed()+stallsPerWait*float64(l.Config.Syncs().Longest()))
}

// doubtOfFasterDisk is [Finding.Doubts] for a disk that may be faster than simulated. That matters only to a limit which
// demands a bad figure.
func (l MetLimit) doubtOfFasterDisk(dependsOnDisk bool) string {
	demandsBadFigure := l.AtLeast == (l.Metric.Better == measure.Lower)
	if dependsOnDisk && demandsBadFigure {
		return "the disk may be much faster than simulated"
	}
	return ""
}
