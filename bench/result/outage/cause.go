package outage

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
)

// Causes relates the outages of a run to its faults and operations.
type Causes struct {
	cuts intervals.Index[*result.Fault, int64] // the faults that cut off clients
}

// NewCauses arranges the faults and operations of a run of c for searches by time.
func NewCauses(c *config.Config, r *result.Run) *Causes {
	cuts := lists.Filter(lists.Pointers(r.Faults), func(f *result.Fault) bool { return f.CutOff != nil })
	inForce := func(f *result.Fault) (from, to int64) { return f.At, *cmp.Or(f.Until, new(int64(smr.Never))) }
	return &Causes{cuts: intervals.New(cuts, inForce)}
}

// Onset returns the time by which the cause of an outage had begun. A gap starts with the last acknowledgement, which can
// precede the cause by as much as the limit of an outage. Only for clients that were cut off is the time certain.
func (c *Causes) Onset(g result.Gap, limit int64) int64 {
	for _, f := range c.cuts.At(g.From + g.Length()/2) {
		if slices.Contains(f.CutOff, g.Region) {
			return max(g.From, f.At)
		}
	}
	return g.From + min(g.Length()/2, limit)
}
