package runreport

import (
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// The titles of the vertical axes in the timeline of a run.
const (
	acknowledgedAxis = "commands acknowledged"
	longestAxis      = "longest response"
	tailAxis         = "p99 response time"
	leaderlessAxis   = "groups without a leader"
	failedAxis       = "commands never answered"
)

// overTime returns the timeline of a run with throughput and the longest response time. For older
// files, which lack that series, it uses p99.
func overTime(r namedRun) doc.Block {
	f := timeline(r.Run)
	if f == nil {
		return nil
	}
	addOutages(f, r)
	latency := f.Panels[1]
	if !drawable(&latency) && drawable(&f.Panels[2]) {
		latency = f.Panels[2]
	}
	f.Panels = []doc.Panel{f.Panels[0], latency}
	addOfferedPanel(f, &r)
	return f
}

// drawable reports whether the curve of a panel has enough values to show a change over time.
func drawable(p *doc.Panel) bool {
	return lists.Count(p.Curves[0].Y, func(y float64) bool { return !math.IsNaN(y) }) > 1
}

// timeline plots throughput, the longest response time and p99 over time, with faults, operations,
// elections and leaders. It returns nil if the run was too short.
func timeline(r *result.Run) *doc.Figure {
	const enough = 10 // intervals
	if len(r.Series) < enough || r.Measured <= 0 {
		return nil
	}
	f := &doc.Figure{Title: "Over time", X: doc.Axis{Title: "time since the start of the measured period", Unit: doc.Nanoseconds, To: float64(r.Measured)}}
	got, failed, longest, tail := doc.Curve{Area: true}, doc.Curve{Area: true}, doc.Curve{}, doc.Curve{}
	add := func(c *doc.Curve, at int64, ns *int64) {
		y := math.NaN()
		if ns != nil {
			y = float64(*ns)
		}
		c.X, c.Y = append(c.X, float64(at)), append(c.Y, y)
	}
	leader := doc.Lane{Name: "leader"}
	for i, s := range r.Series {
		end := r.Measured
		if i+1 < len(r.Series) {
			end = min(end, r.Series[i+1].T)
		}
		if s.T >= end {
			break
		}
		at := float64(s.T)
		add(&longest, s.T, s.Longest)
		add(&tail, s.T, s.P99)
		got.X, got.Y = append(got.X, at), append(got.Y, float64(s.Acknowledged)*1e9/float64(end-s.T))
		failed.X, failed.Y = got.X, append(failed.Y, float64(s.Failed)*1e9/float64(end-s.T))
		sign := '-'
		if s.Leader > 0 {
			sign = rune('0' + s.Leader%10)
		}
		if n := len(leader.Spans); n > 0 && leader.Spans[n-1].Sign == sign {
			leader.Spans[n-1].To = float64(end)
		} else {
			leader.Spans = append(leader.Spans, doc.Span{From: at, To: float64(end), Sign: sign})
		}
	}
	f.Panels = []doc.Panel{
		{Y: doc.Axis{Title: acknowledgedAxis, Unit: doc.PerSecond}, Curves: []doc.Curve{got}},
		{Y: doc.Axis{Title: longestAxis, Unit: doc.Nanoseconds, Scale: doc.Log}, Curves: []doc.Curve{longest}},
		{Y: doc.Axis{Title: tailAxis, Unit: doc.Nanoseconds, Scale: doc.Log}, Curves: []doc.Curve{tail}},
	}
	if slices.ContainsFunc(r.Series, func(s result.Interval) bool { return s.Leaderless > 0 }) {
		counts := lists.Map(r.Series[:len(got.X)], func(s result.Interval) float64 { return float64(s.Leaderless) })
		f.Panels = append(f.Panels, doc.Panel{
			Y:      doc.Axis{Title: leaderlessAxis, Unit: doc.Whole},
			Curves: []doc.Curve{{X: got.X, Y: counts, Area: true}},
		})
	}
	if slices.ContainsFunc(r.Series, func(s result.Interval) bool { return s.Failed > 0 }) {
		f.Panels = append(f.Panels, doc.Panel{Y: doc.Axis{Title: failedAxis, Unit: doc.PerSecond}, Curves: []doc.Curve{failed}})
	}
	var lanes lists.Groups[string, doc.Span]
	happened := func(name string, from, to int64, what, more string) {
		if from >= 0 && from < r.Measured {
			lanes.Add(name, doc.Span{From: float64(from), To: float64(min(to, r.Measured)), Name: what, Text: more})
		}
	}
	for _, x := range lists.Filter(r.Faults, wasApplied) {
		until, when := r.Measured, "from "+doc.Seconds(x.At)+" to the end"
		switch {
		case x.Instant():
			when = "at " + doc.Seconds(x.At)
		case x.Until != nil:
			when = doc.Seconds(x.At) + " to " + doc.Seconds(*x.Until)
		}
		if x.Until != nil {
			until = *x.Until
		}
		happened(x.Action, x.At, until, faultLabel(r, &x), when+"; clients waited for "+wording.Time(values.Outage(&x))+inOneGroup(r))
	}
	for i := range r.Operations {
		if o := &r.Operations[i]; o.At != nil {
			happened("operation", *o.At, max(*o.Until, *o.At+1), o.Name(), "started at "+doc.Seconds(*o.At)+" and "+finding.HowItEnded(o))
		}
	}
	for _, e := range r.Elections {
		lane := "elected"
		if e.Operation != nil {
			lane = "handover"
		}
		if e.Elected != nil {
			happened(lane, *e.Elected, *e.Elected, fmt.Sprintf("n%d elected at %s", e.Leader, doc.Seconds(*e.Elected)), fmt.Sprintf("term or ballot %d", e.Term))
		}
	}
	f.Lanes = lists.Map(lanes, func(g lists.Group[string, doc.Span]) doc.Lane { return doc.Lane{Name: g.Key, Spans: g.Values} })
	f.Extra = len(f.Lanes) == 0 // no faults, operations or elections
	if r.Routing().HasLeader() && r.Groups == nil {
		f.Lanes = append(f.Lanes, leader)
	}
	return f
}

// timelineOnRequest returns the timeline as a figure that is drawn only if all plots are requested.
func timelineOnRequest(r namedRun) doc.Block {
	f, exists := overTime(r).(*doc.Figure)
	if !exists {
		return nil
	}
	f.Extra = true
	return f
}
