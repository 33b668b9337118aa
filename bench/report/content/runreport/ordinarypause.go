package runreport

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

const (
	// unnoticeable is the factor by which the longest of many response times can exceed that of fewer ones by chance.
	unnoticeable = 1.1
	// ordinarySpread is the factor by which a response time can exceed the median and still be ordinary.
	ordinarySpread = 1.5
)

// meaningOfPause returns a sentence if the longest pause of the operations of r was not their effect, and otherwise "".
func meaningOfPause(r *result.Run) string {
	metCommands := func(o result.Operation) bool {
		pause, known := values.OfOperation(r, &o, "operation.pause")
		return !known || pause.Value > 0 || o.During == nil || o.During.Count > 0
	}
	if !slices.ContainsFunc(r.Operations, metCommands) {
		return "No command was waiting at that time, so the effect on clients was not tested."
	}
	slowest := result.Region{Response: r.Latency.Response}
	if len(r.Regions) > 1 {
		slowest = slices.MaxFunc(r.Regions, func(a, b result.Region) int { return cmp.Compare(medianOf(a), medianOf(b)) })
	}
	exceedsOrdinary := func(o result.Operation) bool { return !stayedOrdinary(r, &o, ordinarySpread*medianOf(slowest)) }
	if slices.ContainsFunc(r.Operations, exceedsOrdinary) {
		return ""
	}
	text := "That is within the ordinary response time"
	if slowest.Name != "" {
		text += " in " + slowest.Name
	}
	// The clients of a near region can be delayed, and still be faster than those of the slowest one.
	mayBeDelayed := func(g result.Region) bool {
		return g.Response.Max != nil && float64(*g.Response.Max) > unnoticeable*medianOf(g)
	}
	if applied(r) > 0 || len(r.Regions) > 1 && slices.ContainsFunc(r.Regions, mayBeDelayed) {
		return text + "."
	}
	return text + ", and no command was noticeably delayed."
}

// stayedOrdinary reports whether the pause and the response times during o are known to be within a limit, and about
// as short as the response times before it.
func stayedOrdinary(r *result.Run, o *result.Operation, limit float64) bool {
	if o.Before == nil || o.Before.Max == nil {
		return false
	}
	limit = min(limit, unnoticeable*float64(*o.Before.Max))
	exceeds := func(metric string) bool {
		f, known := values.OfOperation(r, o, metric)
		return !known || f.AtLeast || f.Value > limit
	}
	return !exceeds("operation.pause") && !exceeds("operation.max_during")
}

// medianOf returns the median response time of a region in nanoseconds, or 0 if it has none.
func medianOf(g result.Region) float64 {
	if g.Response.P50 == nil {
		return 0
	}
	return float64(*g.Response.P50)
}
