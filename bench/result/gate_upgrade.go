package result

import (
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
)

// Upgrade completes the rows of a gate from an older file, which states the protocol, the kind of run and the kind
// of limit only in texts for the reader. It leaves current rows as they are.
func (g *Gate) Upgrade() {
	for i := range g.Rows {
		g.Rows[i].upgrade()
	}
	for _, t := range g.Tests {
		if t.Row != nil {
			t.Row.upgrade()
		}
	}
}

func (r *GateRow) upgrade() {
	if r.Protocol != "" || r.Layer == LayerSource {
		return
	}
	r.Protocol, _, _ = strings.Cut(r.Run, "/")
	r.Elections = strings.Contains(r.Run, "/elections ")
	threshold, err := stat.ParseThreshold(r.Metric + r.Limit)
	switch {
	case r.Limit == "":
	case r.Metric == FailedShare || r.Metric == FailedAfterFault:
		r.LimitKind = LimitFailures
	case strings.HasPrefix(r.Limit, "+-"):
		r.LimitKind = LimitUnchanged
	case strings.HasPrefix(r.Limit, "+"):
		r.LimitKind = LimitIncrease
	case !strings.HasSuffix(r.Limit, "%"):
		r.LimitKind = LimitAbsolute
	case err == nil && threshold.Likely() != threshold:
		r.LimitKind = LimitReversed
	default:
		r.LimitKind = LimitRelative
	}
}
