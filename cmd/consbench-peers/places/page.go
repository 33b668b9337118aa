package main

import (
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
)

// stage is a step of a failover. Its times are in nanoseconds since the leader was killed.
type stage struct {
	name, until string // until names the interval that ends with this stage
	of          func(*result.Run) []float64
}

var stages = []stage{
	{"detected", "failure detection", observed(func(e result.Failover) *int64 { return e.Detected })},
	{"elected", "the election", observed(func(e result.Failover) *int64 { return e.Elected })},
	{"first commit", "the first commit", electing(func(e result.Failover) *int64 { return e.FirstCommit })},
	{"unavailable", "the recovery of the clients", func(r *result.Run) (all []float64) {
		for i := range r.Faults {
			if r.Faults[i].Skipped == "" {
				all = append(all, float64(r.Faults[i].Unavailable))
			}
		}
		return all
	}},
}

// electing returns the times of a phase, as consbench elections derives them from a run.
func electing(of func(result.Failover) *int64) func(*result.Run) []float64 {
	return func(r *result.Run) (all []float64) {
		for _, f := range r.Failovers() {
			if took := of(f); took != nil {
				all = append(all, float64(*took))
			} else {
				all = append(all, math.Inf(1))
			}
		}
		return all
	}
}

// observed is like electing for a phase that an external cluster hides.
func observed(of func(result.Failover) *int64) func(*result.Run) []float64 {
	return func(r *result.Run) []float64 {
		if !r.Covers(result.AspectElections) {
			return nil
		}
		return electing(of)(r)
	}
}

// median returns the median time of a stage and its confidence interval. n is 0 if the stage cannot be
// observed. A failover that never reached the stage counts as infinitely long.
func (o *outcome) median(s *stage) (median, low, high float64, n int) {
	if o.run == nil {
		return
	}
	x := s.of(o.run)
	if len(x) == 0 {
		return
	}
	median, low, high = stat.Median(x, stat.DefaultConfidence)
	return median, low, high, len(x)
}

// Two medians agree if their difference is within either of these limits.
const (
	closeShare = .15
	closeTime  = 10e6 // ns
)

func agree(a, b float64) bool { return math.Abs(a-b) <= max(closeTime, closeShare*b) }

// page builds the document that compares each setup with the first one, which is the simulation.
func page(all []outcome) *doc.Document {
	t := &doc.Table{Columns: []doc.Column{{}, {Name: "leaders killed"}}}
	for _, s := range stages {
		t.Columns = append(t.Columns, doc.Column{Name: s.name})
	}
	agreeing, compared := 0, 0
	var facts doc.Facts
	for i := range all {
		o := &all[i]
		row := []doc.Cell{doc.Words(o.name), {}}
		for k := range stages {
			m, low, high, n := o.median(&stages[k])
			if n == 0 {
				row = append(row, doc.Cell{})
				continue
			}
			cell := doc.Words(doc.Duration(m))
			if !math.IsInf(low, 0) && !math.IsInf(high, 0) {
				cell.Note = doc.Duration(low) + "-" + doc.Duration(high)
			}
			if want, _, _, _ := all[0].median(&stages[k]); !agree(m, want) {
				cell.Tone = doc.Doubt
			}
			row[1] = doc.Cell{Value: float64(n), Unit: doc.Whole}
			row = append(row, cell)
		}
		t.Rows = append(t.Rows, row)
		if f, ok := o.difference(&all[0]); f != nil {
			facts = append(facts, *f)
		} else if ok && i > 0 {
			agreeing++
		}
		if o.run != nil && i > 0 {
			compared++
		}
	}
	top := doc.Section{}
	top.Add(medianOutages(all))
	top.Add(doc.Finding(fmt.Sprintf("The period of unavailability after a leader crash matches the simulation to within 15%% or 10 ms in %d of %s.", agreeing, doc.Plural(compared, "setup"))), facts)
	top.Add(t, doc.Note("Times are medians with 95% confidence intervals. The unavailable column is the longest gap between acknowledgements at each crash; the other times are measured from the crash. "+
		"Bold marks a time that differs from the simulation by more than both 15% and 10 ms."))
	about := &doc.Table{Columns: []doc.Column{{}, {Name: "description", Words: true}}}
	env := all[0].env
	for _, o := range all {
		about.Rows = append(about.Rows, []doc.Cell{doc.Words(o.name), doc.Words(o.about)})
	}
	return &doc.Document{Title: "failover in simulation and in live runs", Sections: []doc.Section{top,
		{Title: "Setups", Blocks: []doc.Block{about, doc.Text("Every setup has three replicas that sync their logs to disk before they respond. The heartbeat interval is 30 ms, and election timeouts are 150 to 300 ms. " +
			"Clients send 200 commands/s at equal intervals. The leader is killed every second and restarts after 400 ms. " +
			"A kill is skipped if no leader is known at that moment, so a setup can have fewer of them. " +
			"The live setups of consbench run at the same time, and etcd runs alone.")}},
		content.MeasuredOn(&env, nil)}}
}

// medianOutages states the median outage of the simulation, and the range of those of the other setups.
func medianOutages(all []outcome) doc.Finding {
	outage := &stages[len(stages)-1]
	var live []float64
	for i := 1; i < len(all); i++ {
		if median, _, _, n := all[i].median(outage); n > 0 {
			live = append(live, median)
		}
	}
	simulated, _, _, n := all[0].median(outage)
	if n == 0 || len(live) == 0 {
		return ""
	}
	return doc.Finding(fmt.Sprintf("After the leader crashes, the median outage is %s in simulation, and %s to %s in real time.",
		doc.Duration(simulated), doc.Duration(slices.Min(live)), doc.Duration(slices.Max(live))))
}

// difference describes how much a setup differs from the simulation, and in which stage. It returns nil if
// they agree. ok reports whether the setup was measured and its verdict was correct.
func (o *outcome) difference(sim *outcome) (f *doc.Fact, ok bool) {
	label := fmt.Sprintf("Setup %q", o.name)
	switch {
	case o.run == nil:
		return &doc.Fact{Label: label, Items: []string{"not measured: " + o.skipped}}, false
	case !o.run.Verdict.Correct:
		return &doc.Fact{Label: label, Tone: doc.Bad, Items: []string{"the verdict is " + o.run.Verdict.Word()}}, false
	}
	last := &stages[len(stages)-1]
	mine, low, high, _ := o.median(last)
	its, _, _, _ := sim.median(last)
	if agree(mine, its) {
		return nil, true
	}
	more := func(d float64) string {
		if d < 0 {
			return doc.Duration(-d) + " shorter"
		}
		return doc.Duration(d) + " longer"
	}
	f = &doc.Fact{Label: label, Tone: doc.Doubt, Items: []string{"unavailability is " + more(mine-its) + " than in the simulation"}}
	if agree(min(max(its, low), high), its) { // the point of the confidence interval that is closest to the simulation
		f.Items[0] += ", which may be noise (increase -elections to find out)"
	}
	var most, before float64
	var where string
	for i := range stages {
		m, _, _, n := o.median(&stages[i])
		if n == 0 {
			f.Items = append(f.Items, "the stages of its elections cannot be observed")
			return f, true
		}
		s, _, _, _ := sim.median(&stages[i])
		if d := m - s - before; math.Abs(d) > math.Abs(most) {
			most, where = d, stages[i].until
		}
		before = m - s
	}
	f.Items = append(f.Items, "the largest difference is in "+where+" ("+more(most)+")")
	return f, true
}
