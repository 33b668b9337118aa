package runreport

import (
	"slices"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
)

// readDistributions decodes the named histogram of each run, and returns a warning for each that is
// unreadable. It omits a service time that equals the response time.
func readDistributions(runs []namedRun, name string) (out []wording.Distribution, unread doc.Facts) {
	for i := range runs {
		l := runs[i].NamedLatency(name)
		if l == nil || l.Count == 0 || l.HDR == "" || name == "service" && l.HDR == runs[i].Latency.Response.HDR {
			continue
		}
		h, err := hdrhistogram.Decode([]byte(l.HDR))
		if err != nil || h.TotalCount() <= 0 {
			unread = append(unread, wording.Warning("Unreadable", "the histogram of "+runs[i].name+" cannot be decoded"))
			continue
		}
		out = append(out, wording.Distribution{Histogram: h, Latency: l, Curve: doc.Curve{Name: runs[i].name, Family: runs[i].family, Style: runs[i].style}})
	}
	return out, unread
}

// latencyFigure plots response time by percentile for a terminal. It omits the uncertain tail, which
// characters could not distinguish from the rest.
func latencyFigure(runs []namedRun) doc.Block {
	all, _ := readDistributions(runs, "response")
	if len(all) == 0 {
		return nil
	}
	f := wording.PercentileFigure("Latency", "response", "Time from a command's scheduled send until the client receives the acknowledgement.", all)
	f.Panels[0].Curves = slices.DeleteFunc(f.Panels[0].Curves, func(c doc.Curve) bool { return c.Faint })
	return f
}

// latencyFigures plots the distributions of the response time and of the other latencies that differ
// from it.
func latencyFigures(runs []namedRun) (out []doc.Block) {
	for _, kind := range []struct{ name, title, from string }{
		{"response", "Response time", "Time from a command's scheduled send until the client receives the acknowledgement."},
		{"read", "Read latency", "Time from a read's scheduled send until the client receives the value."},
		{"write", "Write latency", "Time from a write's scheduled send until the client receives the acknowledgement."},
		{"service", "Service time", "Time from a command's first actual send until the client receives the acknowledgement. Runs in which this equals the response time are omitted."},
		{"commit", "Commit", "Time from when a replica takes a command until it learns that the command is chosen."},
		{"execution", "Execution", "Time from when a replica takes a command until it applies the command. Protocols that apply a command as soon as it is chosen are omitted."},
		{"sync", "Log sync time", "Time from the first write that a sync covers until the sync completes."},
	} {
		all, unread := readDistributions(runs, kind.name)
		if len(unread) > 0 {
			out = append(out, unread)
		}
		if len(all) > 0 {
			out = append(out, wording.PercentileFigure(kind.title, "latency", kind.from, all))
		}
	}
	if len(out) == 0 {
		return []doc.Block{doc.Text("No command was acknowledged.")}
	}
	return out
}
