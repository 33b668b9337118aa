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

// loadPanel plots the recorded load of a run.
func loadPanel(r *namedRun, acknowledged *doc.Curve) doc.Panel {
	offered := offeredCurve(&r.file.config, r.Run, acknowledged)
	offered.Style = r.style
	return doc.Panel{Title: r.name, Y: doc.Axis{Title: "commands offered", Unit: doc.PerSecond}, Curves: []doc.Curve{offered}}
}

// addLoads puts the recorded loads of some runs above their response times. A load that all of them share appears once.
func addLoads(f *doc.Figure, loads []doc.Panel) {
	differs := func(p doc.Panel) bool { return !slices.Equal(p.Curves[0].Y, loads[0].Curves[0].Y) }
	if !slices.ContainsFunc(loads, differs) {
		loads = loads[:1]
		loads[0].Title = "recorded load"
	}
	f.Title = "Load and response time"
	f.Panels = append(loads, f.Panels...)
}

// addOfferedPanel adds the rate of a recorded load below the throughput, at the same scale. A terminal cannot draw
// a line over bars.
func addOfferedPanel(f *doc.Figure, r *namedRun) {
	throughput := &f.Panels[0]
	if r.file.config.RateTrace == nil || len(throughput.Curves[0].X) == 0 {
		return
	}
	offered := loadPanel(r, &throughput.Curves[0])
	throughput.Y.To = max(slices.Max(offered.Curves[0].Y), slices.Max(throughput.Curves[0].Y))
	offered.Title, offered.Y.To = "", throughput.Y.To
	f.Panels = slices.Insert(f.Panels, 1, offered)
	f.Extra = false
}
