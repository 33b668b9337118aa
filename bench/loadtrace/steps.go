package loadtrace

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/workload"
)

// arrivals holds the times of the requests in a log.
type arrivals struct {
	offsets    []time.Duration // since the start of the recording, in ascending order
	resolution time.Duration   // each offset is a multiple of it
}

// resolutionOf returns the largest power of ten, from a second to a microsecond, that divides all offsets. It ignores
// the number of digits in the file, because many tools pad their times with zeros.
func resolutionOf(offsets []time.Duration) time.Duration {
	resolution := time.Second
	for _, offset := range offsets {
		for offset%resolution != 0 && resolution > time.Microsecond {
			resolution /= 10
		}
	}
	return resolution
}

// rows counts the requests between two times in the finest step that keeps to [MaxRows]. That step is the resolution
// or 2, 5, 10, 20 ... times as much, but it does not grow beyond a second.
func (a *arrivals) rows(from, to time.Duration) (rows []row, step time.Duration) {
	for decade := a.resolution; ; decade *= 10 {
		for _, factor := range []time.Duration{1, 2, 5} {
			step = factor * decade
			if rows = a.count(from, to, step); len(rows) <= MaxRows || step >= time.Second {
				return rows, step
			}
		}
	}
}

// count returns a row for each step that has requests, and one for each pause between those. The rows cover whole
// steps. It stops as soon as they exceed [MaxRows].
func (a *arrivals) count(from, to, step time.Duration) (rows []row) {
	for at := from.Truncate(step); at < to && len(rows) <= MaxRows; at = rows[len(rows)-1].to {
		next := row{from: at, to: at + step}
		first := a.before(at)
		if n := a.before(next.to) - first; n > 0 {
			next.rate = float64(n) / step.Seconds()
		} else if first < len(a.offsets) {
			next.to = a.offsets[first].Truncate(step)
		} else {
			next.to = to
		}
		rows = append(rows, next)
	}
	return rows
}

// before returns the number of requests before a time.
func (a *arrivals) before(at time.Duration) int {
	n, _ := slices.BinarySearch(a.offsets, at)
	return n
}

// hiddenBurst describes the largest burst that the rows hide, or returns "" if they hide none. A burst is a tenth of a
// step with far more requests than random arrivals would put there.
func (a *arrivals) hiddenBurst(rows []row, step time.Duration) string {
	const deviations = 6 // Chance does not reach this in two million parts.
	part := max(a.resolution, step/10)
	most, start := 0, time.Duration(0)
	for _, w := range rows {
		expected := float64(w.rate * part.Seconds())
		byChance := expected + float64(deviations*(math.Sqrt(expected)+1))
		for at := w.from; w.rate > 0 && at < w.to; at += part {
			if n := a.before(at+part) - a.before(at); float64(n) > byChance && n > most {
				most, start = n, at
			}
		}
	}
	if most == 0 {
		return ""
	}
	return fmt.Sprintf("the response times may be too low, because the log is so long that it was replayed in steps of %s. "+
		"They hide bursts, such as %s requests within %s after %s; a shorter -d with --rate-from keeps those",
		workload.FormatDuration(step), workload.Count(uint64(most)), workload.FormatDuration(part), workload.FormatDuration(start))
}
