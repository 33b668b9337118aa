package finding

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// Judge decides whether a run of c meets an absolute limit. Every command and bench.Judge use it.
//
// The limit is missed if the run is not correct, or if its figure is unknown or not within the limit. Otherwise each
// finding and warning of the run makes it inconclusive, unless its row says that it cannot make this figure look better
// than it is; see [result.Explanation.CannotFlatter]. The caller has ruled out those with one of the settled roles.
func Judge(c *config.Config, r *result.Run, t stat.Threshold, settled ...result.Roles) result.Expectation {
	x := result.Expectation{Protocol: r.Protocol, Seed: r.Seed, Metric: t.Metric.Name, Threshold: t.String()}
	f, known := values.Of(r, t.Metric.Name)
	if !known {
		return x
	}
	x.Value, x.AtLeast = &f.Value, f.AtLeast
	if f.Meets(t) && r.Verdict.Correct {
		x.Doubts = metLimit{t, c, r, f.Value}.doubts(settled)
		x.Met = len(x.Doubts) == 0
	}
	return x
}

// metLimit is an absolute limit that the figure of a run meets.
type metLimit struct {
	stat.Threshold
	Config   *config.Config
	Run      *result.Run
	observed float64
}

// doubts returns the reasons why the run does not show that the limit holds. Each is a clause that can follow "but".
func (l metLimit) doubts(settled []result.Roles) (reasons []string) {
	isSettled := func(row result.Explanation) bool {
		return slices.ContainsFunc(settled, func(roles result.Roles) bool { return row.Roles&roles != 0 })
	}
	for _, f := range Assess(l.Config, l.Run) {
		row, _ := f.Code.Explain() // A code from a newer release has an empty row.
		if !isSettled(row) && l.mayBeFlatteredBy(row) && !l.holdsDespite(f) {
			reasons = append(reasons, cmp.Or(row.Doubt, "the value is uncertain; see consbench help "+string(f.Code)))
		}
	}
	if len(reasons) > 0 {
		return lists.Unique(reasons)
	}
	for _, spot := range blindSpots {
		row := result.Explanation{CannotFlatter: measure.Subjects &^ spot.flatters, Roles: spot.roles}
		if isSettled(row) || !l.mayBeFlatteredBy(row) {
			continue
		}
		if reason := spot.reason(l); reason != "" {
			reasons = append(reasons, reason)
		}
	}
	return reasons
}

// mayBeFlatteredBy reports whether the limit may be met only because of what a row describes.
func (l metLimit) mayBeFlatteredBy(row result.Explanation) bool {
	_, scope := measure.SplitRegion(l.Metric.Name)
	switch {
	case scope == measure.Before && row.Roles&result.FollowsFaults != 0:
		return false
	case row.CannotFlatter == 0:
		return true
	case l.demandsBadFigure():
		return row.Roles&result.Noise != 0
	}
	subjects := l.Metric.Traits & measure.Subjects
	if l.Metric.Has(measure.OfStaleness) { // Even its maximum depends on when the clients read.
		subjects |= measure.Sampled
	}
	excludesOutages := scope == measure.Before || scope == measure.After
	if !isClosedLoop(*l.Config) || excludesOutages {
		subjects &^= measure.Sampled
	}
	return subjects&^row.CannotFlatter != 0
}

// demandsBadFigure reports whether a better figure would miss the limit, as with unavailable>=9s.
func (l metLimit) demandsBadFigure() bool {
	return l.Metric.Better != measure.Neither && l.AtLeast == (l.Metric.Better == measure.Lower)
}

// holdsAt reports whether the limit would hold if the figure had another value.
func (l metLimit) holdsAt(value float64) bool { return values.Figure{Value: value}.Meets(l.Threshold) }

// stallsPerWait is the number of the longest stalls of a disk that one wait is assumed to include at most. A command
// waits for up to two syncs on each of two replicas, and a long stall can also cause an election.
const stallsPerWait = 10

// holdsDespite reports whether the error that f stands for is known, and too small to reach the limit.
func (l metLimit) holdsDespite(f Finding) bool {
	switch f.Code {
	case result.WarnImprecise, result.WarnLittlesLaw:
		if f.Detail == l.Config.SyncNote() { // The disk may be faster than simulated.
			return !l.demandsBadFigure()
		}
		share := l.Run.ThroughputError
		return !l.Metric.Has(measure.OfRate) || share > 0 && l.holdsAt(l.observed*(1-share)) && l.holdsAt(l.observed*(1+share))
	case result.WarnFirstRound:
		share := l.Run.MeanShortfall
		return share > 0 && l.holdsAt(l.observed/(1-share))
	case result.FindingOverCapacity:
		return l.Metric.Name == "throughput" && l.holdsAt(f.Value.Value)
	case result.WarnTooShort:
		isOneWait := l.Metric.IsLatency() || l.Metric.Kind == measure.LongestGap
		return isOneWait && !l.AtLeast && l.holdsAt(l.observed+float64(stallsPerWait*float64(l.Config.Syncs().Longest())))
	case result.WarnTimers: // The note on leases is about safety, and the others are about elections.
		hadNoElection := len(l.Run.Faults)+len(l.Run.Operations)+len(l.Run.Elections) == 0
		return hadNoElection || f.Detail == l.Config.LeaseNote()
	case result.WarnHungRequests, result.WarnStaleConnections:
		excess, isBounded := l.Run.Running.ExcessWait()
		return isBounded && l.Metric.Unit == measure.Nanoseconds && l.holdsAt(l.observed+float64(excess))
	case result.WarnNewConnections:
		wait, known := values.Of(l.Run, "connect.unavailable")
		return known && wait.Meets(l.Threshold)
	case result.FindingUntestedLoss: // In this case and the next ones, the user has asked for it.
		hitsAllNodes := func(f result.Fault) bool { return wasInjected(f) && len(f.Nodes) >= l.Run.Nodes }
		return l.Run.LostWrites.Takeovers == 0 && slices.ContainsFunc(l.Run.Faults, hitsAllNodes)
	case result.WarnNotDurable:
		return !l.Config.Durable()
	case result.WarnUnreplicated:
		return l.Run.LostWrites != nil
	}
	return false
}

// DoubtedLimits names the met limits that a warning or a finding can make inconclusive, as in "limits on lag". It
// returns "" if there are none.
func DoubtedLimits(row result.Explanation) string {
	flattered := (measure.Subjects &^ row.CannotFlatter).SubjectNames()
	spared := row.CannotFlatter.SubjectNames()
	switch {
	case len(flattered) == 0:
		return ""
	case len(spared) == 0:
		return "all thresholds"
	case len(spared) < len(flattered):
		return "all thresholds except those on " + doc.And(spared)
	}
	return "thresholds on " + doc.And(flattered)
}
