package plot

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/internal/scale"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// axis is a scale with tick labels. A tail axis has fixed, evenly spaced ticks, so that each can have
// its own row: its scale is linear in the index of the tick.
type axis struct {
	scale.Scale
	shares []float64 // the ticks of a tail axis; nil for other axes
	of     *doc.Axis
}

// logRatio is the ratio of the largest to the smallest value above which an axis can be logarithmic.
// It is lower than for SVG figures, because a terminal has a much lower resolution.
const logRatio = 5

// newAxis returns an axis that contains values.
func newAxis(a *doc.Axis, values span, vertical bool) axis {
	x := axis{of: a}
	if a.Scale != doc.Tail {
		x.Scale = scale.Fit(*a, vertical, logRatio, values.least, values.positive, values.most)
		return x
	}
	x.shares = acrossShares
	if vertical {
		x.shares = upShares
	}
	top := max(1, x.level(values.most))
	if vertical {
		top = math.Ceil(top)
	}
	x.Scale = scale.Fit(doc.Axis{}, vertical, logRatio, top)
	return x
}

// at returns the position of v, from 0 to 1.
func (a *axis) at(v float64) float64 {
	if a.shares != nil {
		v = a.level(v)
	}
	return clamp(a.At(v))
}

// The ticks of vertical and horizontal tail axes. Above tailFrom, positions between two ticks are
// logarithmic in 1-share.
var (
	upShares     = []float64{0, .1, .2, .3, .4, .5, .6, .7, .8, .9, .95, .98, .99, .995, .998, .999, .9995, .9998, .9999, .99995, .99998, .99999}
	acrossShares = []float64{0, .5, .9, .99, .999, .9999, .99999}
)

const tailFrom = .9

// level returns the index of the tick at share, interpolated between ticks.
func (a *axis) level(share float64) float64 {
	i, exact := slices.BinarySearch(a.shares, share)
	switch {
	case exact || i == 0:
		return float64(i)
	case i == len(a.shares):
		return float64(i - 1)
	}
	lo, hi := a.shares[i-1], a.shares[i]
	part := (share - lo) / (hi - lo)
	if lo >= tailFrom {
		part = math.Log((1-lo)/(1-share)) / math.Log((1-lo)/(1-hi))
	}
	return float64(i-1) + part
}

// ticks returns the values of about room ticks, in ascending order.
func (a *axis) ticks(room int) []float64 {
	if a.shares != nil {
		return a.shares[:int(a.Most)+1]
	}
	if a.of.Ticks != nil {
		return lists.Map(a.of.Ticks, func(t doc.Tick) float64 { return t.Value })
	}
	return lists.Map(a.Ticks(float64(room)), func(t scale.Tick) float64 { return t.Value })
}

// below returns the two lines of a horizontal axis that is cols wide and indented by indent: the tick
// marks, and the labels that fit.
func (a *axis) below(cols, indent int, f frame) []string {
	line := []rune(strings.Repeat(string(f.bottom), cols))
	names := []rune(strings.Repeat(" ", cols+1)) // from under the corner on
	end := -2                                    // of the last name
	for _, v := range a.ticks(cols / 8) {
		c := int(math.Round(a.at(v) * float64(cols-1)))
		line[c] = f.tick
		name := []rune(a.name(v))
		at := max(0, min(c+1-len(name)/2, cols+1-len(name)))
		if at < end+2 || len(name) > len(names) {
			continue
		}
		copy(names[at:], name)
		end = at + len(name)
	}
	margin := strings.Repeat(" ", indent)
	return []string{margin + string(f.corner) + string(line), trim(margin + string(names))}
}

// beside returns the label of each row of a vertical axis, or "" for a row without a tick.
func (a *axis) beside(rows int) []string {
	names := make([]string, rows)
	for _, v := range a.ticks(rows) {
		row := rows - 1 - int(math.Round(a.at(v)*float64(rows-1)))
		if names[row] == "" {
			names[row] = a.name(v)
		}
	}
	return names
}

// name formats the value of a tick compactly.
func (a *axis) name(v float64) string {
	if a.of.Ticks != nil {
		return a.of.Format(v)
	}
	switch a.of.Unit {
	case doc.Share, doc.Quantile:
		return strconv.FormatFloat(math.Round(1e8*v)/1e6, 'f', -1, 64) + "%"
	case doc.Nanoseconds:
		return duration(v)
	case doc.PerSecond:
		if v == 0 {
			return "0"
		}
		return doc.Prefixed(v) + "/s"
	}
	return a.of.Format(v)
}

// duration names a time in ns.
func duration(ns float64) string {
	if ns >= math.MaxInt64 {
		return strconv.FormatFloat(ns/1e9, 'g', 3, 64) + "s"
	}
	return workload.FormatDuration(time.Duration(math.Round(ns)))
}
