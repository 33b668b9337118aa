package loadtrace

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sheet"
	"github.com/consbench/consbench/bench/workload"
)

// fileStart is the position of errors about a file as a whole.
var fileStart = sheet.Cell{Line: 1, Column: 1}

// sample is one row of a file.
type sample struct {
	at   time.Time
	rate float64    // commands per second
	cell sheet.Cell // its time as the file spells it
}

// fromSamples returns the trace in which each rate holds until the next sample, and the last one for the median
// interval. The samples may be in descending order.
func fromSamples(samples []sample) (*Trace, error) {
	if len(samples) < 2 {
		return nil, fileStart.Errorf("a trace needs at least two rows; for a constant load, use --rate")
	}
	descends := samples[1].at.Before(samples[0].at) && samples[len(samples)-1].at.Before(samples[0].at)
	if descends {
		slices.Reverse(samples)
	}
	lengths := make([]time.Duration, len(samples)-1)
	for i, s := range samples[1:] {
		lengths[i] = s.at.Sub(samples[i].at)
		if lengths[i] <= 0 {
			return nil, s.cell.Errorf("the time %s is not later than %s; export one series in order of time, "+
				"with seconds and in UTC", s.cell.Text, samples[i].cell.Text)
		}
	}
	step, regular := usualStep(lengths)
	t := new(Trace)
	for i, length := range append(lengths, step) {
		if regular && length-step > step*3/4 {
			next := samples[i+1].cell
			return nil, next.Errorf("there is a gap of %s before the time %s, but the other rows are %s apart; "+
				"add the missing rows, with 0 if there was no load", workload.FormatDuration(length), next.Text,
				workload.FormatDuration(step))
		}
		if err := t.add(samples[i].rate, length); err != nil {
			return nil, samples[i].cell.Errorf("%v", err)
		}
	}
	if _, err := t.finish(); err != nil {
		return nil, samples[0].cell.Errorf("%v", err)
	}
	return t, nil
}

// usualStep returns the median of the intervals between rows, and whether at least half of them are close to it. Only
// then can a long interval be told from an intended one.
func usualStep(lengths []time.Duration) (step time.Duration, regular bool) {
	sorted := slices.Sorted(slices.Values(lengths))
	step = min(sorted[(len(sorted)-1)/2], 2*MaxLength) // The limit prevents an overflow.
	usual := lists.Count(lengths, func(d time.Duration) bool { return (d - step).Abs() <= step/10 })
	return step, 2*usual >= len(lengths)
}
