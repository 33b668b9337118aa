package runreport

import (
	"fmt"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// endpoints returns the results for each endpoint of an external cluster, and the operations that
// the run sent.
func endpoints(r *result.Run) []doc.Block {
	if len(r.Endpoints) == 0 {
		return []doc.Block{doc.Verbose.Of(probes(r)...)}
	}
	t := &doc.Table{Title: "Endpoints", Columns: []doc.Column{{Least: 21}, {Name: "member", Words: true, Least: 10}, {Name: "attempts"}, {Name: "errors"},
		{Name: "probes", Optional: 1}, {Name: "probe errors"}, {Name: "longest gap"}}}
	var (
		notes   []doc.Block
		sum     result.Endpoint
		reached = map[uint32]bool{}
	)
	add := func(e *result.Endpoint, member string) {
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(e.Address), doc.Words(member), doc.Whole.Cell(e.Attempts), doc.Whole.Cell(e.Errors), doc.Whole.Cell(e.Probes), doc.Whole.Cell(e.ProbeErrors),
			{Value: float64(e.Unavailable), Unit: doc.Nanoseconds, AtLeast: e.UnavailableAtLeast}})
	}
	unknown := false
	for _, e := range lists.Pointers(r.Endpoints) {
		member := fmt.Sprint("n", e.Node)
		if reached[e.Node] = true; e.Node == 0 {
			member, unknown = "unknown", true
		} else if e.Member != "" && e.Member != member && e.Member != e.Address {
			member += " " + e.Member
		}
		add(e, member)
		sum.Attempts, sum.Errors = sum.Attempts+e.Attempts, sum.Errors+e.Errors
		sum.Probes, sum.ProbeErrors = sum.Probes+e.Probes, sum.ProbeErrors+e.ProbeErrors
		if e.LastError != "" {
			notes = append(notes, doc.Note("last error of "+e.Address+": "+e.LastError))
		}
	}
	if len(r.Endpoints) > 1 {
		sum.Address, sum.Unavailable, sum.UnavailableAtLeast = "cluster", r.Unavailable, r.UnavailableAtLeast
		add(&sum, "")
	}
	var partial doc.Facts
	if members := r.Nodes + len(r.NonVoters); !unknown && len(reached) < members {
		partial.Add("Endpoints", fmt.Sprintf("the endpoints lead to %d of the cluster's %d members, so an outage of the endpoints may not be an outage of the cluster", len(reached), members))
	}
	out := append([]doc.Block{t}, notes...)
	if s := r.Sent; s != nil {
		out = append(out, doc.Labeled("Sent",
			"load "+operations(s.Load), "probes "+operations(s.Probe), "preload "+operations(s.Preload), "in the whole run",
		))
	}
	return []doc.Block{doc.Verbose.Of(append(out, probes(r)...)...), partial}
}

// probes returns the load that the probes added, and the resolution of the outages.
func probes(r *result.Run) []doc.Block {
	p := r.Probes
	if p == nil {
		return nil
	}
	items := []string{"none in the measured period"}
	if p.Count > 0 {
		items[0] = fmt.Sprintf("%s of %d B in the measured period", doc.Count(p.Count), p.ValueSize)
		if p.AddedRequests != nil && p.AddedBytes != nil {
			items = append(items, fmt.Sprintf("+%.2f%% %s", 100**p.AddedRequests, p.Kind()), fmt.Sprintf("+%.2f%% bytes", 100**p.AddedBytes))
		}
	}
	resolution := "outage resolution " + doc.Duration(p.Resolution)
	if r.Reads != nil && r.Writes != nil {
		resolution += " for " + p.Kind()
	}
	return []doc.Block{doc.Facts{{Label: "Probes", Items: append(items, resolution)}}}
}

// operations describes the numbers of reads and writes.
func operations(o result.Operations) string {
	reads, writes := doc.Plural(o.Reads, "read"), doc.Plural(o.Writes, "write")
	switch {
	case o.Reads == 0:
		return writes
	case o.Writes == 0:
		return reads
	}
	return reads + " and " + writes
}

// generators returns the table of remote load generators.
func generators(r *result.Run) *doc.Table {
	t := &doc.Table{Title: "Load generators", Columns: []doc.Column{{}, {Name: "clients"}, {Name: "acknowledged"},
		{Name: "response p50"}, {Name: "p99"}, {Name: "max", Optional: 1}, {Name: "busy"}, {Name: "max\u00a0clock error", Optional: 2}}}
	for _, g := range lists.Pointers(r.Generators) {
		l := &g.Response
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(g.Address), doc.Whole.Cell(g.Clients), doc.Whole.Cell(g.Acknowledged),
			latencyCell(l, "p50"), latencyCell(l, "p99"), latencyCell(l, "max"), doc.Words(fmt.Sprintf("%.0f%%", 100*g.Busy)), doc.Time(&g.Clock)})
	}
	return t
}

// machines describes the remote machines of the replicas and their clock error. It returns nil for a
// local run.
func machines(r *result.Run) doc.Block {
	if len(r.Machines) == 0 {
		return nil
	}
	var nodes []string
	var worst int64
	for _, m := range r.Machines {
		where := fmt.Sprintf("n%d at %s", m.Node, m.Address)
		if m.Machine != "" {
			where += " (" + m.Machine + ")"
		}
		nodes = append(nodes, where)
		worst = max(worst, m.ClockError+max(m.ClockDrift, -m.ClockDrift))
	}
	return doc.Facts{
		{Label: "Nodes", Items: nodes},
		{Label: "Clocks", Items: []string{
			"timestamps from different machines agree to within " + doc.Duration(worst) + " (half the shortest round trip plus clock drift)",
		}},
	}
}
