// Package diagram draws a trace as a space-time diagram: replicas are columns, time runs
// downwards, and messages are arrows. [New] arranges part of a trace in rows, and the methods
// SVG, Text and Mermaid render those rows for a web page, a terminal and a Markdown document.
package diagram

import (
	"slices"

	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Options select the part of a trace to draw.
type Options struct {
	From, To int // indexes in Trace.Steps, To exclusive; 0: to the end
	Most     int // approximate row limit, met by omitting the least important steps; 0: no limit
}

// Diagram is part of a trace, arranged in rows.
type Diagram struct {
	trace *play.Trace
	rows  []row
	rowOf map[int]int // row of each step; an omitted step maps to the next row
	sent  map[int]int // step that sent a message
}

// row holds the events of one point in time.
type row struct {
	at     smr.Time
	left   left     // the steps omitted before this row
	news   []string // captions of faults
	points []point
}

// left summarizes a sequence of omitted steps.
type left struct {
	time     smr.Time
	messages int // that arrived
	commits  uint64
	some     bool // at least one of them was not idle
}

// point is a step of one replica.
type point struct {
	step   int
	node   smr.NodeID
	says   []string // captions
	kind   string   // the most important change, used as a CSS class
	came   []int    // messages, by index
	lost   []int    // messages sent in this step that never arrive
	isDown bool     // afterwards
}

// New lays out part of t.
func New(t *play.Trace, o Options) *Diagram {
	if o.To <= 0 || o.To > len(t.Steps) {
		o.To = len(t.Steps)
	}
	d := &Diagram{trace: t, rowOf: make(map[int]int), sent: make(map[int]int)}
	all := annotate(t, o.To)[max(min(o.From, o.To), 0):]
	keep := chosen(all, o.Most)
	flight := 2 * longest(t.Messages)
	var out left
	first := smr.Time(0) // start of the omitted period
	if o.From > 0 && o.From < len(t.Steps) {
		first = t.Steps[o.From-1].At
	}
	for i, p := range all {
		at := t.Steps[p.step].At
		for _, m := range t.Steps[p.step].Sent {
			d.sent[m] = p.step
		}
		if !keep[i] {
			if n := len(d.rows); n > 0 && out == (left{}) {
				first = d.rows[n-1].at
			}
			out.messages += len(p.came)
			out.commits += p.commits
			out.some = out.some || p.weight > idle
			out.time = max(at-first, 1)
			d.rowOf[p.step] = len(d.rows)
			continue
		}
		if out != (left{}) {
			out.time = at - first
		}
		if !out.some && out.time <= flight {
			out = left{} // no more than the time that a message takes
		}
		d.add(at, out, p.point)
		out = left{}
	}
	if out.some || out.time > flight {
		d.rows = append(d.rows, row{at: first + out.time, left: out})
	}
	return d
}

// Empty reports whether nothing happens in d.
func (d *Diagram) Empty() bool { return len(d.rows) == 0 }

// allPoints returns the steps that are drawn, row by row.
func (d *Diagram) allPoints() []point {
	return lists.FlatMap(d.rows, func(r row) []point { return r.points })
}

// add puts a step into the last row, if that is of the same instant and the replica is free
// there, or else into a new one.
func (d *Diagram) add(at smr.Time, out left, p point) {
	n := len(d.rows)
	fits := n > 0 && d.rows[n-1].at == at && out == (left{}) && p.node != smr.None && len(d.rows[n-1].news) == 0 &&
		!slices.ContainsFunc(d.rows[n-1].points, func(q point) bool { return q.node == p.node }) &&
		!slices.ContainsFunc(p.came, func(m int) bool { return d.trace.Messages[m].Sent == at })
	if !fits {
		d.rows = append(d.rows, row{at: at, left: out})
		n++
	}
	r := &d.rows[n-1]
	d.rowOf[p.step] = n - 1
	if p.node == smr.None {
		r.news = p.says
		return
	}
	r.points = append(r.points, p)
	slices.SortFunc(r.points, func(a, b point) int { return int(a.node) - int(b.node) })
}

// longest returns the longest time that a message was in flight.
func longest(messages []play.Message) smr.Time {
	return lists.MaxOf(messages, func(m play.Message) smr.Time { return m.Came - m.Sent })
}

// chosen selects the steps to draw. It omits idle steps, and if more than most remain, it keeps
// those closest to a role change or a fault.
func chosen(all []annotated, most int) []bool {
	keep := make([]bool, len(all))
	var kept []int
	for i := range all {
		if keep[i] = all[i].weight > idle; keep[i] {
			kept = append(kept, i)
		}
	}
	if most <= 0 || len(kept) <= most {
		return keep
	}
	far := make([]int, len(kept)) // distance to the nearest major step; steps before it count double
	for k, last := 0, -1; k < len(kept); k++ {
		if all[kept[k]].weight == major {
			last = k
		}
		far[k] = k - last
	}
	for k, next := len(kept)-1, 2*len(kept); k >= 0; k-- {
		if all[kept[k]].weight == major {
			next = k
		}
		far[k] = min(far[k], 2*(next-k))
	}
	order := slices.Sorted(slices.Values(far))
	for k, i := range kept {
		keep[i] = far[k] < order[most] || far[k] == 0
	}
	return keep
}
