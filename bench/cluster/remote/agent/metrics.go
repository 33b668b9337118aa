package agent

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// exposition is a page in Prometheus' text format, version 0.0.4.
type exposition []byte

// family writes the header of a metric. Its samples must follow.
func (e *exposition) family(name, kind, help string) {
	*e = fmt.Appendf(*e, "# HELP consbench_%s %s\n# TYPE consbench_%s %s\n", name, help, name, kind)
}

// sample adds a value.
func (e *exposition) sample(name string, value float64) {
	*e = fmt.Appendf(*e, "consbench_%s %s\n", name, strconv.FormatFloat(value, 'g', -1, 64))
}

// escape escapes a label value.
var escape = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)

// labelled adds a value with one label.
func (e *exposition) labelled(name string, value float64, label, text string) {
	e.sample(fmt.Sprintf(`%s{%s="%s"}`, name, label, escape.Replace(text)), value)
}

// single adds a metric with one value.
func (e *exposition) single(name, kind, help string, value float64) {
	e.family(name, kind, help)
	e.sample(name, value)
}

// steps is the number of histogram buckets. Their bounds double from 1 µs to 17 s.
const steps = 25

// distribution adds a histogram of durations, in seconds.
func (e *exposition) distribution(name, help string, h *measure.Histogram) {
	e.family(name, "histogram", help)
	const unit = smr.Time(1000)
	buckets, sum := h.Buckets(unit), uint64(0)
	for i := range steps {
		edge := unit << i
		for len(buckets) > 0 && buckets[0].To <= edge {
			sum += buckets[0].Count
			buckets = buckets[1:]
		}
		e.labelled(name+"_bucket", float64(sum), "le", strconv.FormatFloat(float64(edge)/1e9, 'g', -1, 64))
	}
	e.labelled(name+"_bucket", float64(h.Count()), "le", "+Inf")
	e.sample(name+"_sum", h.Mean()*float64(h.Count())/1e9)
	e.sample(name+"_count", float64(h.Count()))
}

func (s *Server) metrics(w http.ResponseWriter, _ *http.Request) {
	var e exposition
	e.family("node_info", "gauge", "Version of the program on this node. The value is always 1.")
	e.labelled("node_info", 1, "version", s.Version)
	e.single("node_runs_total", "counter", "Runs that this node has served, including the current one.", float64(s.served.Load()))
	e.single("node_refused_total", "counter", "Connections to the control port and the HTTP port that were rejected.", float64(s.refused.Count()))
	if s.Identity != nil {
		e.single("node_certificate_expires_seconds", "gauge", "Expiry time of this node's certificate, in seconds since the Unix epoch.", float64(s.Identity.Expires().Unix()))
	}
	if s.Purpose == Replica {
		s.monitor.Look(e.replica)
	}
	w.Header().Set("Content-Type", "text/plain; version=0.0.4; charset=utf-8")
	_, _ = w.Write(e)
}

// replica adds the metrics from the replica's last report.
func (e *exposition) replica(up bool, r *remote.Reported) {
	there := 0.0
	if up {
		there = 1
	}
	e.single("replica_up", "gauge", "Whether a replica is running on this node.", there)
	if !up {
		return
	}
	v, t := &r.View, &r.Totals
	e.leadership(r)
	e.single("replica_last_index", "gauge", "Index of the last log entry.", float64(v.Last))
	e.single("replica_commit_index", "gauge", "Index of the last entry known to be committed.", float64(v.Commit))
	e.single("replica_applied_index", "gauge", "Index of the last entry applied to the state machine.", float64(v.Applied))
	e.single("replica_commands_total", "counter", "Commands that took effect on the state machine.", float64(t.Commits))
	e.single("replica_log_bytes_total", "counter", "Bytes written to the log.", float64(t.LogBytes))
	e.single("replica_syncs_total", "counter", "Syncs of the log.", float64(t.Fsyncs))
	e.single("replica_snapshots_total", "counter", "Snapshots taken.", float64(t.Snapshots))
	e.single("replica_frames_overflowed_total", "counter", "Messages dropped because a queue was full.", float64(t.Overflowed))
	e.single("replica_frames_dropped_total", "counter", "Messages that the network dropped for any other reason.", float64(t.Dropped))
	e.single("replica_refused_total", "counter", "Handshakes with other replicas and with clients that either end rejected.", float64(r.Refused))
	e.single("replica_cpu_seconds_total", "counter", "CPU time of the replica process.", float64(r.Usage.CPU)/1e9)
	e.family("replica_frames_total", "counter", "Messages sent to other replicas, by kind.")
	for kind, n := range t.Frames {
		if smr.Kind(kind) != smr.Read || n > 0 {
			e.labelled("replica_frames_total", float64(n), "kind", smr.Kind(kind).String())
		}
	}
	e.recorded(r.Recorded)
}

// leadership adds the role and the term of a single group, or the number of groups that the node leads.
func (e *exposition) leadership(r *remote.Reported) {
	v := &r.View
	if r.Groups > 0 {
		e.single("replica_groups_led", "gauge", "Number of groups that this node leads.", float64(v.Leads))
		return
	}
	e.family("replica_role", "gauge", "Role of the replica: 1 for its current role and 0 for the others.")
	for role := smr.Follower; role <= smr.Leader; role++ {
		has := 0.0
		if v.Role == role {
			has = 1
		}
		e.labelled("replica_role", has, "role", role.String())
	}
	e.single("replica_term", "gauge", "Current term, or the round of the current ballot.", float64(v.Term))
}

// recorded writes the counters and histograms of the measured periods.
func (e *exposition) recorded(s *measure.Set) {
	e.distribution("replica_commit_seconds", "Commit latency of the commands that this replica proposed during measured periods.", s.Histograms[measure.CommitLatency])
	if s.HasDecisions() {
		e.distribution("replica_execution_seconds", "Execution latency of the commands that this replica proposed during measured periods.", s.Histograms[measure.ExecutionLatency])
	}
	if fast, slow := s.Counters[measure.FastCommands], s.Counters[measure.SlowCommands]; fast+slow > 0 {
		e.family("replica_decided_commands_total", "counter", "Commands that this replica proposed during measured periods, by the path on which they were chosen.")
		e.labelled("replica_decided_commands_total", float64(fast), "path", "fast")
		e.labelled("replica_decided_commands_total", float64(slow), "path", "slow")
	}
	e.distribution("replica_sync_seconds", "Duration of log syncs during measured periods.", s.Histograms[measure.SyncTime])
	for id, d := range measure.Histograms {
		if !d.Dedicated {
			e.distribution("replica_"+d.Name+"_seconds", "The time "+d.Doc+".", s.Histograms[id])
		}
	}
	for id, d := range measure.Counters {
		if !d.Dedicated {
			e.single("replica_"+d.Name+"_total", "counter", d.Doc, float64(s.Counters[id]))
		}
	}
}
