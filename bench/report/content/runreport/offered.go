package runreport

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// offeredCaption explains the curve that [addOfferedCurve] adds.
const offeredCaption = " The dotted line is the rate that the recorded load offered."

// offeredCurve returns the mean rate of the trace of c in each interval of the curve of acknowledgements.
func offeredCurve(c *config.Config, r *result.Run, acknowledged *doc.Curve) doc.Curve {
	offered := doc.Curve{X: acknowledged.X, Area: true}
	for i, from := range offered.X {
		to := float64(r.Measured)
		if i+1 < len(offered.X) {
			to = offered.X[i+1]
		}
		mean, _ := c.RateTrace.Rates(time.Duration(from), time.Duration(to))
		offered.Y = append(offered.Y, mean)
	}
	return offered
}

// addOfferedCurve draws the rate of a recorded load over the throughput in p. It reports whether the run had one.
func addOfferedCurve(p *doc.Panel, r *namedRun) bool {
	if r.file.config.RateTrace == nil {
		return false
	}
	offered := offeredCurve(&r.file.config, r.Run, &p.Curves[0])
	offered.Style, offered.Faint = r.style, true
	p.Curves = append(p.Curves, offered)
	return true
}

// addOfferedPanel adds the rate of a recorded load below the throughput, at the same scale. A terminal cannot draw
// a line over bars.
func addOfferedPanel(f *doc.Figure, c *config.Config, r *result.Run) {
	throughput := &f.Panels[0]
	if c.RateTrace == nil || len(throughput.Curves[0].X) == 0 {
		return
	}
	offered := offeredCurve(c, r, &throughput.Curves[0])
	throughput.Y.To = max(slices.Max(offered.Y), slices.Max(throughput.Curves[0].Y))
	axis := doc.Axis{Title: "commands offered", Unit: doc.PerSecond, To: throughput.Y.To}
	f.Panels = slices.Insert(f.Panels, 1, doc.Panel{Y: axis, Curves: []doc.Curve{offered}})
	f.Extra = false
}
