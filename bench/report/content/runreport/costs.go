package runreport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// costs returns the cost per commit or per operation, the utilization of replicas, and storage statistics.
func costs(e *result.Environment, r *result.Run) doc.Facts {
	switch {
	case !r.Covers(result.AspectCommits):
		return append(clientCPU(r.ClientCPU), doc.Plain.Fact("Setup", r.Setup...))
	case r.Totals.Commits == 0 && r.PerOperation == nil:
		return slices.Concat(doc.Labeled("Per commit", "nothing was committed"), readMessages(r), catchUp(r))
	}
	cost := doc.Plain.Fact("Per commit", perCommit(r)...)
	if r.PerOperation != nil {
		cost = doc.Plain.Fact("Per op", knownCosts(r, "op", " messages of all kinds")...)
	}
	if batch, _ := values.OfRun(r, "commands/entry"); batch > 0 {
		cost.Items = append(cost.Items, doc.Number(batch)+" commands per entry")
	}
	out := slices.Concat(doc.Facts{cost}, readMessages(r), catchUp(r))
	out.Add("Egress", crossRegion(r)...)
	out.Add("TCP", tcpFigures(r.TCP)...)
	out.Add("Node usage", nodeUsage(r)...)
	out.Add("Busy", busy(r)...)
	if r.Storage != nil {
		out.Add("Storage", storage(e, r)...)
	}
	if r.DataDir != "" {
		out = append(out, keptLogs(r)...)
	}
	out.Add("Setup", r.Setup...)
	return out
}

// clientCPU returns the CPU use of the load generator of an external cluster, or nil if it is unknown.
func clientCPU(c *result.ClientCPU) doc.Facts {
	if c == nil {
		return nil
	}
	items := []string{fmt.Sprintf("%.2f of %.3g processors", c.Used, c.Available)}
	if c.PerOperation > 0 {
		items = append(items, doc.Duration(c.PerOperation)+" per operation")
	}
	return doc.Facts{{Label: "Client CPU", Items: items}}
}

// crossRegion lists the bytes between regions, and the part that belongs to the clients.
func crossRegion(r *result.Run) []string {
	perOperation, known := values.OfRun(r, "cross_region_bytes/op")
	if !known {
		return nil
	}
	ofClients := float64(r.CrossRegion.ClientBytes) / float64(r.Commands.Acknowledged)
	return []string{formatBytes(perOperation) + " between regions per command", formatBytes(ofClients) + " of it to and from clients"}
}

// nodeUsage lists the CPU time and the memory of the nodes of --exec, as far as they are known.
func nodeUsage(r *result.Run) (items []string) {
	if cpu, known := values.OfRun(r, "node_cpu/op"); known {
		items = append(items, doc.Duration(cpu)+" CPU per operation (all nodes)")
	}
	if rss, known := values.OfRun(r, "node_peak_rss"); known {
		items = append(items, formatBytes(rss)+" peak RSS (largest node)")
	}
	return items
}

// knownCosts lists the costs that the run has, per commit or per op. messages follows their number.
func knownCosts(r *result.Run, per, messages string) (items []string) {
	for _, cost := range [][2]string{{"messages", messages}, {"wire_bytes", "B sent"}, {"log_bytes", "B logged"}, {"fsyncs", " syncs"}, {"allocs", " allocations"}} {
		if v, known := values.OfRun(r, cost[0]+"/"+per); known {
			items = append(items, doc.Number(v)+cost[1])
		}
	}
	if v, known := values.OfRun(r, "cpu/"+per); known && r.Network != config.NetworkSim { // in a simulation, CPU time measures the simulator
		items = append(items, doc.Duration(v)+" CPU")
	}
	if items == nil {
		return []string{"unknown"}
	}
	return items
}

// perCommit lists the costs of a commit.
func perCommit(r *result.Run) []string {
	messages := " messages"
	if k := &r.PerCommit; k.Heartbeats > 0 || k.CatchUp > 0 {
		messages += " (plus " + doc.Number(k.Heartbeats) + " heartbeats and " + doc.Number(k.CatchUp) + " catch-up messages)"
	}
	return knownCosts(r, "commit", messages)
}

// readMessages returns the traffic that obtained read indexes, or nil if there was none.
func readMessages(r *result.Run) doc.Facts {
	kind := smr.Read.String()
	n := r.Totals.Frames[kind]
	if n == 0 {
		return nil
	}
	return doc.Labeled("Read index",
		doc.Plural(n, "message")+" in all, with "+formatBytes(float64(r.Totals.FrameBytes[kind])),
	)
}

// catchUp returns the share of catch-up messages in the bytes sent and the number of snapshots that
// replicas installed. It returns nil if there were no such messages.
func catchUp(r *result.Run) doc.Facts {
	var all uint64
	for _, n := range r.Totals.FrameBytes {
		all += n
	}
	part := r.Totals.FrameBytes[smr.CatchUp.String()]
	if part == 0 {
		return nil
	}
	share := "less than 0.1%"
	if x := 100 * float64(part) / float64(all); x >= 0.1 {
		share = fmt.Sprintf("%.1f%%", x)
	}
	items := []string{share + " of the " + formatBytes(float64(all)) + " sent were retransmissions or data for lagging replicas"}
	if n := r.Totals.Installs; n > 0 {
		items = append(items, doc.Plural(n, "snapshot")+" installed")
	}
	return doc.Facts{{Label: "Catch-up", Items: items}}
}

// busy lists the utilization of the replicas of a simulated run, busiest first.
func busy(r *result.Run) (items []string) {
	if r.Cost == nil || r.Network != config.NetworkSim || r.Measured <= 0 {
		return nil
	}
	const most = 9
	share := func(ns int64) string { return wording.Percent(ns, r.Measured) }
	network := func(i int) int64 { return max(r.Cost.Replicas[i].Sending, r.Cost.Replicas[i].Receiving) }
	at := func(i int) int64 { return max(r.Cost.Replicas[i].Busy, network(i)) }
	var order []int
	for i := range r.Cost.Replicas {
		order = append(order, i)
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(at(b), at(a)) })
	for i, k := range order {
		if i == most {
			items = append(items, doc.Plural(len(order)-most, "other replica")+" at most "+share(at(k)))
			break
		}
		item := fmt.Sprintf("n%d %s", k+1, share(r.Cost.Replicas[k].Busy))
		if r.Cost.Replicas[k].Busy == 0 && network(k) > 0 { // CPU time is not modelled.
			item = fmt.Sprintf("n%d network %s", k+1, share(network(k)))
		} else if network(k) > 0 {
			item += " (network " + share(network(k)) + ")"
		}
		items = append(items, item)
	}
	clients := lists.SumOf(r.Cost.Clients, func(w result.Work) int64 { return w.Busy })
	if len(r.Cost.Clients) > 0 {
		items = append(items, "clients "+share(clients))
	}
	return items
}

// storage describes the syncs and recoveries of logs on disk.
func storage(e *result.Environment, r *result.Run) []string {
	s := r.Storage
	items := []string{"fsync " + s.Fsync}
	if !s.Durable {
		items[0] += ": NOT DURABLE"
	}
	beside := fmt.Sprintf("256B append + %s on %d files in parallel, measured with this run", result.SyncCall(e.OS), r.Nodes)
	switch {
	case s.Sync.P50 != nil && s.Floor != nil && *s.Floor > 0:
		items = append(items, againstSyncBound(float64(*s.Sync.P50), float64(*s.Floor))+" ("+beside+")")
	case s.Sync.P50 != nil:
		items = append(items, "sync p50 "+doc.Duration(*s.Sync.P50))
	case s.Floor != nil:
		items = append(items, "hardware lower bound "+doc.Duration(*s.Floor)+" ("+beside+")")
	}
	n := doc.Number
	if s.Sync.Count > 0 {
		items = append(items, fmt.Sprintf("per sync: %s commands, %s records (max %s), %sB (max %sB)", n(s.Commands), n(s.Records.Mean), doc.Count(s.Records.Max), n(s.Bytes.Mean), n(float64(s.Bytes.Max))))
	}
	if took, bytes := values.Recoveries(r); took.Count > 0 {
		text := fmt.Sprintf("%s read %sB", doc.Plural(took.Count, "recovery"), n(float64(bytes)))
		if took.Max > 0 {
			text += fmt.Sprintf(" in %s (median; max %s)", doc.Duration(took.Median), doc.Duration(took.Max))
		}
		items = append(append(items, text), readSpeed(s.Recovery)...)
	}
	if s.Files != "" {
		items = append(items, "logs kept in "+s.Files)
	}
	return items
}

// readSpeed gives the speed at which recoveries read their logs, or returns nil if that is unknown. q may be nil.
func readSpeed(q *result.Reading) []string {
	if q == nil {
		return nil
	}
	read := q.Scan + q.Wait + q.Replay + q.Sync
	if read <= 0 || q.Bytes <= 0 {
		return nil
	}
	speed := float64(q.Bytes) / float64(read) * 1e9
	text := formatBytes(speed) + "/s read and replayed"
	if !q.Cold {
		text += " (page cache warm)"
	}
	if q.Device != nil {
		text += fmt.Sprintf(", %s × the speed of a sequential read with a cold page cache (%s/s)",
			wording.Ratio(speed / *q.Device), formatBytes(*q.Device))
	}
	return []string{text}
}

// keptLogs says where the logs of a run were kept, if they were.
func keptLogs(r *result.Run) doc.Facts {
	if l := r.LostWrites; l != nil && l.File != "" {
		return doc.Labeled("Storage", "data directories kept in "+r.DataDir, "acknowledged keys in "+l.File)
	}
	if r.DataDir != "" {
		return doc.Labeled("Storage", "data directories kept in "+r.DataDir)
	}
	if r.Storage == nil || r.Storage.Files == "" {
		return nil
	}
	return doc.Labeled("Storage", "logs kept in "+r.Storage.Files)
}
