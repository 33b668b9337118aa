package outage

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
)

// Causes relates the outages of a run to its faults and operations. Only package collect and [Upgrade] need it, because
// they store the result in [result.Gap.Cause].
type Causes struct {
	config    *config.Config
	run       *result.Run
	aftermath int64 // an election can follow this long after an event

	effects intervals.Index[effect, int64]
	cuts    intervals.Index[int, int64] // the indexes of the faults that cut off clients, while they are in force
}

// effect is the time in which an event can cause a gap.
type effect struct {
	from, until int64
	cause       result.Cause
}

// NewCauses arranges the faults and operations of a run of c for searches by time.
func NewCauses(c *config.Config, r *result.Run) *Causes {
	aftermath := int64(c.ElectionMax)
	if r.Network != config.NetworkSim {
		aftermath = max(aftermath, int64(BusyPause))
	}
	var effects []effect
	var cuts []int
	for i, f := range r.Faults {
		if f.Skipped == "" {
			effects = append(effects, effect{f.At, endOfEffect(c, f.At, f.Until, aftermath), result.Cause{Fault: &i}})
		}
		if f.CutOff != nil {
			cuts = append(cuts, i)
		}
	}
	for i, o := range r.Operations {
		if o.At != nil {
			effects = append(effects, effect{*o.At, endOfEffect(c, *o.At, o.Until, aftermath), result.Cause{Operation: &i}})
		}
	}
	if c.Cold {
		effects = append(effects, effect{0, aftermath, result.Cause{ColdStart: true}})
	}
	inForce := func(i int) (from, to int64) { return r.Faults[i].At, *cmp.Or(r.Faults[i].Until, new(int64(smr.Never))) }
	return &Causes{
		config: c, run: r, aftermath: aftermath,
		effects: intervals.New(effects, func(e effect) (from, to int64) { return e.from, e.until }),
		cuts:    intervals.New(cuts, inForce),
	}
}

// endOfEffect returns the time until which an event can cause a gap. That is aftermath nanoseconds after the end of the
// event or of TCP's backoff.
func endOfEffect(c *config.Config, from int64, until *int64, aftermath int64) int64 {
	if until == nil {
		return int64(smr.Never)
	}
	return *until + Backoff(c, *until-from) + aftermath
}

// MayCause reports whether an injected fault can explain a gap.
func MayCause(c *config.Config, f *result.Fault, g result.Gap) bool {
	return f.At < g.Until && g.From < endOfEffect(c, f.At, f.Until, int64(c.ElectionMax))
}

// Explain reports whether a cold start, a fault or an operation can explain a gap.
func (c *Causes) Explain(g result.Gap) bool { return c.effects.Overlaps(g.From, g.Until) }

// Attribute sets the causes of the outages among the gaps. limit is the highest limit of an outage in nanoseconds.
func (c *Causes) Attribute(gaps []result.Gap, limit int64) {
	for _, g := range lists.Pointers(gaps) {
		if g.Kind.Interrupts() {
			g.Cause = c.of(*g, limit)
		}
	}
}

// MarkUnscheduled gives the kind [result.GapUnscheduled] to the outages that outlast the election timeout, and that
// nothing in the schedule explains.
func (c *Causes) MarkUnscheduled(gaps []result.Gap) {
	isDrill := c.config.ProgramHas(capability.Drills) // The user of a running cluster may have caused a short outage.
	for _, g := range lists.Pointers(gaps) {
		isLong := g.Length() > c.aftermath || isDrill
		if g.Kind == result.GapOutage && isLong && g.From < c.run.Measured && !c.Explain(*g) {
			g.Kind = result.GapUnscheduled
		}
	}
}

// of returns the fault that has cut off the clients of an outage, or else the event whose start is nearest to that of the
// outage. An event that began after the onset counts only if there is no other.
func (c *Causes) of(g result.Gap, limit int64) result.Cause {
	if cut := c.cutOfRegion(g); cut != nil {
		return result.Cause{Fault: cut, CutOff: true}
	}
	candidates := c.effects.Overlapping(g.From, c.Onset(g, limit)+1)
	if len(candidates) == 0 {
		candidates = c.effects.Overlapping(g.From, g.Until)
	}
	if len(candidates) == 0 {
		return result.Cause{}
	}
	distance := func(e effect) int64 { return max(e.from-g.From, g.From-e.from) }
	cause := slices.MinFunc(candidates, func(a, b effect) int { return cmp.Compare(distance(a), distance(b)) }).cause
	cutOff := lists.Unique(lists.FlatMap(c.cutsIn(g), func(i int) []string { return c.run.Faults[i].CutOff }))
	cause.CutOff = len(cutOff) > 0 && len(cutOff) == len(c.run.Regions)
	return cause
}

// Onset returns the time by which the cause of an outage had begun. A gap starts with the last acknowledgement, which can
// precede the cause by as much as the limit of an outage. Only for a region that was cut off is the time certain.
func (c *Causes) Onset(g result.Gap, limit int64) int64 {
	if cut := c.cutOfRegion(g); cut != nil {
		return max(g.From, c.run.Faults[*cut].At)
	}
	return g.From + min(g.Length()/2, limit)
}

// cutsIn returns the indexes of the faults that were cutting off clients in the middle of a gap.
func (c *Causes) cutsIn(g result.Gap) []int { return c.cuts.At(g.From + g.Length()/2) }

// cutOfRegion returns the index of the fault that was cutting off the region of a gap, or nil.
func (c *Causes) cutOfRegion(g result.Gap) *int {
	return lists.Find(c.cutsIn(g), func(i int) bool { return slices.Contains(c.run.Faults[i].CutOff, g.Region) })
}
