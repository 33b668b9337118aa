package trend

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// longest is how many values are searched for changes: the search takes time in their
// square. Of a longer series they are the means of as many neighbours.
const longest = 400

// Result is one run with what decides where it belongs.
type Result struct {
	ID          string // of its file
	Revision    string // "" = unknown
	Modified    bool   // with changes that the revision does not have
	Started     time.Time
	Run         string // raft/3/sim
	Seed        uint64
	Fingerprint string
	Settings    string // what its configuration is, in words
	Machine     string // what decides live figures
	Arch        string // what decides exact ones
	Virtual     bool
	Value       func(metric string) (values.Figure, bool)

	Definitions int // version of the metric definitions
	// Redefined reports whether a metric has another meaning today. It may be nil if none has.
	Redefined func(metric string) bool
}

// Series is one metric of results that measured the same thing. The JSON names are those of
// consbench history trend.
type Series struct {
	Metric      measure.Metric `json:"-"`
	Run         string         `json:"run"`
	Seed        uint64         `json:"seed"`
	Fingerprint string         `json:"fingerprint"`
	Settings    string         `json:"settings,omitempty"` // of its latest result
	Machine     string         `json:"machine"`            // Arch if the metric is exact
	Exact       bool           `json:"exact"`
	Definitions int            `json:"definitions"` // version of the metric definitions that all values follow
	Redefined   bool           `json:"-"`           // the metric has another definition today
	Step        int            `json:"step"`        // points per value that was searched for changes
	Points      []Point        `json:"-"`
	Changes     []Change       `json:"-"`
}

// Point is one value.
type Point struct {
	Result *Result
	values.Figure
}

// Change is where a series changed.
type Change struct {
	At     int     `json:"at"` // index of the first point after it
	Before float64 `json:"before"`
	After  float64 `json:"after"`
	P      float64 `json:"p"` // 0 if the metric is exact
	Better bool    `json:"better"`
	Worse  bool    `json:"worse"`

	BeforeAtLeast bool `json:"before_at_least,omitempty"` // Before is only a lower bound
	AfterAtLeast  bool `json:"after_at_least,omitempty"`  // After is only a lower bound
}

// Ratio is after over before; not finite where before is 0.
func (c *Change) Ratio() float64 { return c.After / c.Before }

// Order says which of two results came first: by the place of their revisions in
// history where both have one, else by time.
func Order(place map[string]int) func(a, b *Result) int {
	return func(a, b *Result) int {
		if len(place) > 0 {
			if d := cmp.Compare(place[a.Revision], place[b.Revision]); d != 0 {
				return d
			}
			if a.Modified != b.Modified { // changes come on top of a revision
				if b.Modified {
					return -1
				}
				return 1
			}
		}
		return cmp.Or(a.Started.Compare(b.Started), cmp.Compare(a.ID, b.ID))
	}
}

// Follow returns the series of metrics over results, the longest first. place is the
// position of every revision in history, or empty: then time decides. Values with different
// definitions of a metric form different series.
func Follow(results []Result, metrics []measure.Metric, place map[string]int) []Series {
	type key struct {
		run, fingerprint, machine string
		seed                      uint64
		definitions               int
	}
	sorted := lists.Pointers(results)
	slices.SortStableFunc(sorted, Order(place))
	var out []Series
	for _, m := range metrics {
		index := map[key]int{}
		first := len(out)
		for _, r := range sorted {
			f, known := r.Value(m.Name)
			if !known || math.IsNaN(f.Value) || math.IsInf(f.Value, 0) {
				continue
			}
			exact := r.Virtual && m.Exact
			k := key{r.Run, r.Fingerprint, r.Machine, r.Seed, measure.Definitions}
			redefined := r.Redefined != nil && r.Redefined(m.Name)
			if redefined {
				k.definitions = r.Definitions
			}
			if exact {
				k.machine = r.Arch
			}
			at, known := index[k]
			if !known {
				at = len(out)
				index[k] = at
				out = append(out, Series{
					Metric: m, Run: r.Run, Seed: r.Seed, Fingerprint: r.Fingerprint, Machine: k.machine, Exact: exact,
					Redefined: redefined, Definitions: k.definitions,
				})
			}
			out[at].Points, out[at].Settings = append(out[at].Points, Point{r, f}), r.Settings
		}
		slices.SortStableFunc(out[first:], func(a, b Series) int {
			return cmp.Or(cmp.Compare(len(b.Points), len(a.Points)), cmp.Compare(a.Run, b.Run))
		})
	}
	for i := range out {
		out[i].search()
	}
	return out
}

// Values are those of the points.
func (s *Series) Values() []float64 {
	return lists.Map(s.Points, func(p Point) float64 { return p.Value })
}

// search finds the changes.
func (s *Series) search() {
	values := s.Values()
	s.Step = 1
	if s.Exact {
		for i := 1; i < len(values); i++ {
			if before, after := s.Points[i-1].Figure, s.Points[i].Figure; before.Value != after.Value || before.AtLeast != after.AtLeast {
				s.add(i, before, after, 0)
			}
		}
		return
	}
	s.Step = max(1, (len(values)+longest-1)/longest)
	splits := Divisive(stat.Means(values, s.Step))
	if s.Step > 1 {
		for i := range splits {
			splits[i].At = place(values, splits, i, s.Step)
		}
	}
	from := 0
	for i, split := range splits {
		to := len(values)
		if i+1 < len(splits) {
			to = splits[i+1].At
		}
		s.add(split.At, s.median(from, split.At), s.median(split.At, to), split.P)
		from = split.At
	}
}

// place finds the value at which split i of means changes the series: the best split of the
// values around it that lies within one step. Those before i are in place already.
func place(values []float64, splits []Split, i, step int) int {
	const around = 8 // steps to each side, or up to the next split
	at := splits[i].At * step
	lo, hi := max(0, at-around*step), min(len(values), at+around*step)
	if i > 0 {
		lo = max(lo, splits[i-1].At)
	}
	if i+1 < len(splits) {
		hi = min(hi, splits[i+1].At*step)
	}
	before, after := min(step, at-lo-1), min(step, hi-at-1)
	best, q := at, 0.0
	for k := at - before; k <= at+after; k++ {
		m, n := float64(k-lo), float64(hi-k)
		apart := stat.Means(values[lo:k], k-lo)[0] - stat.Means(values[k:hi], hi-k)[0]
		if d := m * n / (m + n) * apart * apart; d > q { // what the split explains of the variance
			best, q = k, d
		}
	}
	return best
}

// add records a change. If the smaller value is only a lower bound, its direction is unknown, so it is
// neither better nor worse.
func (s *Series) add(at int, before, after values.Figure, p float64) {
	c := Change{At: at, Before: before.Value, After: after.Value, P: p, BeforeAtLeast: before.AtLeast, AfterAtLeast: after.AtLeast}
	switch up := c.After > c.Before; {
	case c.After == c.Before || s.Metric.Better == measure.Neither:
	case up && before.AtLeast, !up && after.AtLeast:
	case up == (s.Metric.Better == measure.Higher):
		c.Better = true
	default:
		c.Worse = true
	}
	s.Changes = append(s.Changes, c)
}

// median returns the median of s.Points[from:to].
func (s *Series) median(from, to int) values.Figure {
	return values.Median(lists.Map(s.Points[from:to], func(p Point) values.Figure { return p.Figure }))
}
