package runreport

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// counted formats pairs of a uint64 and its name, and omits counts of zero.
func counted(list ...any) (out []string) {
	for i := 0; i < len(list); i += 2 {
		if n := list[i].(uint64); n > 0 {
			out = append(out, doc.Count(n)+" "+list[i+1].(string))
		}
	}
	return out
}

// rate formats a rate of r. Rates of live runs are rounded to four digits.
func rate(r *result.Run, v float64) string {
	if r.Network != config.NetworkSim {
		v = doc.FourDigits(v)
	}
	return doc.Number(v)
}

// formatBytes formats a measured number of bytes with a decimal unit.
func formatBytes(bytes float64) string {
	units := []string{"B", "kB", "MB", "GB"}
	i := 0
	for ; bytes >= 999.5 && i < len(units)-1; i++ {
		bytes /= 1000
	}
	return doc.Number(bytes) + units[i]
}

// latencyCell returns the cell for a statistic of a latency, such as p99.
func latencyCell(l *result.Latency, statistic string) doc.Cell {
	return wording.FigureCell(values.OfLatency(l, statistic))
}

// timeRange formats the lowest and the highest of some times in nanoseconds, of which there must be one.
func timeRange(times []float64) string {
	return doc.FromTo(doc.Duration(slices.Min(times)), doc.Duration(slices.Max(times)))
}
