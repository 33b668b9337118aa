package values

import "github.com/consbench/consbench/bench/result"

// ofOperation reads a figure from one operation of a run.
type ofOperation func(*result.Run, *result.Operation) (f Figure, known bool)

// ofOperations says how an operation has each metric.
var ofOperations = map[string]ofOperation{
	"operation.duration": operationDuration,
	"operation.catch_up": func(_ *result.Run, o *result.Operation) (Figure, bool) {
		return ofCatchUp(o, func(c *result.CatchUp) float64 { return float64(c.Time) })
	},
	"operation.catch_up_bytes": func(_ *result.Run, o *result.Operation) (Figure, bool) {
		f, known := ofCatchUp(o, func(c *result.CatchUp) float64 { return float64(c.Bytes) })
		return f, known && !o.CatchUp.BytesUnknown
	},
	"operation.pause": func(_ *result.Run, o *result.Operation) (Figure, bool) {
		v, known := orUnknown(o.Pause)
		return Figure{Value: v, AtLeast: o.PauseAtLeast}, known
	},
	"operation.p99_before": func(_ *result.Run, o *result.Operation) (Figure, bool) { return windowP99(o.Before) },
	"operation.p99_during": func(_ *result.Run, o *result.Operation) (Figure, bool) { return windowP99(o.During) },
	"operation.p99_ratio":  p99Ratio,
	"operation.max_during": func(_ *result.Run, o *result.Operation) (Figure, bool) {
		if o.During == nil {
			return Figure{}, false
		}
		v, known := orUnknown(o.During.Max)
		return Figure{Value: v, AtLeast: o.During.Sampled || o.During.Unanswered+o.During.RankedLast > 0}, known
	},
}

// OfOperation returns the figure for a metric such as operation.pause for one operation of r.
func OfOperation(r *result.Run, o *result.Operation, metric string) (f Figure, known bool) {
	if read := ofOperations[metric]; read != nil {
		return read(r, o)
	}
	return Figure{}, false
}

// operationDuration counts an operation that is not done with the rest of the measured period, so that
// an early failure does not look like a fast operation.
func operationDuration(r *result.Run, o *result.Operation) (Figure, bool) {
	if o.Status != result.OperationDone {
		return Figure{Value: float64(max(r.Measured-o.Start(), 0)), AtLeast: true}, true
	}
	if o.At == nil || o.Until == nil { // The gate reads an invalid baseline in order to replace it.
		return Figure{}, false
	}
	return Figure{Value: float64(*o.Until - *o.At)}, true
}

func ofCatchUp(o *result.Operation, read func(*result.CatchUp) float64) (Figure, bool) {
	if o.CatchUp == nil {
		return Figure{}, false
	}
	return Figure{Value: read(o.CatchUp), AtLeast: !o.CatchUp.Complete}, true
}

func windowP99(w *result.Window) (Figure, bool) {
	if w == nil || w.P99 == nil {
		return Figure{}, false
	}
	return Figure{Value: float64(*w.P99), AtLeast: w.P99AtLeast}, true
}

func p99Ratio(_ *result.Run, o *result.Operation) (Figure, bool) {
	before, hasBefore := windowP99(o.Before)
	during, hasDuring := windowP99(o.During)
	if !hasBefore || !hasDuring || before.Value == 0 {
		return Figure{}, false
	}
	during.Value /= before.Value
	return during, true
}

// worstOperation returns the highest figure among the operations that have one. It is a lower bound if
// any operation is not done, because the rest of that operation might have been worse.
func worstOperation(read ofOperation) ofRun {
	return func(r *result.Run) (worst Figure, known bool) {
		for i := range r.Operations {
			if f, has := read(r, &r.Operations[i]); has {
				worst.Value, worst.AtLeast, known = max(worst.Value, f.Value), worst.AtLeast || f.AtLeast, true
			}
		}
		worst.AtLeast = known && (worst.AtLeast || r.OperationsNotDone() > 0)
		return worst, known
	}
}

func operationsNotDone(r *result.Run) (float64, bool) {
	return float64(r.OperationsNotDone()), len(r.Operations) > 0 || r.Preference != nil
}

func leaderAway(r *result.Run) (float64, bool) {
	if r.Preference == nil {
		return 0, false
	}
	return float64(r.Preference.Away), true
}
