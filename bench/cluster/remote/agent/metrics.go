package agent

import (
	"net/http"

	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/exposition"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/markdown"
)

// metricsPage is the page of a node.
type metricsPage struct{ exposition.Page }

func (s *Server) metrics(w http.ResponseWriter, _ *http.Request) {
	var e metricsPage
	e.Family("node_info", "gauge", "Version of the program on this node. The value is always 1.")
	e.Labelled("node_info", 1, "version", s.Version)
	e.Single("node_runs_total", "counter", "Runs that this node has served, including the current one.", float64(s.served.Load()))
	e.Single("node_refused_total", "counter", "Connections to the control port and the HTTP port that were rejected.", float64(s.refused.Count()))
	if s.Identity != nil {
		e.Single("node_certificate_expires_seconds", "gauge", "Expiry time of this node's certificate, in seconds since the Unix epoch.", float64(s.Identity.Expires().Unix()))
	}
	if s.Purpose == Replica {
		s.monitor.Look(e.replica)
	}
	e.Send(w)
}

// replica adds the metrics from the replica's last report.
func (e *metricsPage) replica(up bool, r *remote.Reported) {
	there := 0.0
	if up {
		there = 1
	}
	e.Single("replica_up", "gauge", "Whether a replica is running on this node.", there)
	if !up {
		return
	}
	v, t := &r.View, &r.Totals
	e.leadership(r)
	e.Single("replica_last_index", "gauge", "Index of the last log entry.", float64(v.Last))
	e.Single("replica_commit_index", "gauge", "Index of the last entry known to be committed.", float64(v.Commit))
	e.Single("replica_applied_index", "gauge", "Index of the last entry applied to the state machine.", float64(v.Applied))
	e.Single("replica_commands_total", "counter", "Commands that took effect on the state machine.", float64(t.Commits))
	e.Single("replica_log_bytes_total", "counter", "Bytes written to the log.", float64(t.LogBytes))
	e.Single("replica_syncs_total", "counter", "Syncs of the log.", float64(t.Fsyncs))
	e.Single("replica_snapshots_total", "counter", "Snapshots taken.", float64(t.Snapshots))
	e.Single("replica_frames_overflowed_total", "counter", "Messages dropped because a queue was full.", float64(t.Overflowed))
	e.Single("replica_frames_dropped_total", "counter", "Messages that the network dropped for any other reason.", float64(t.Dropped))
	e.Single("replica_refused_total", "counter", "Handshakes with other replicas and with clients that either end rejected.", float64(r.Refused))
	e.Single("replica_cpu_seconds_total", "counter", "CPU time of the replica process.", float64(r.Usage.CPU)/1e9)
	e.Family("replica_frames_total", "counter", "Messages sent to other replicas, by kind.")
	for kind, n := range t.Frames {
		if smr.Kind(kind) != smr.Read || n > 0 {
			e.Labelled("replica_frames_total", float64(n), "kind", smr.Kind(kind).String())
		}
	}
	e.recorded(r.Recorded)
}

// leadership adds the role and the term of a single group, or the number of groups that the node leads.
func (e *metricsPage) leadership(r *remote.Reported) {
	v := &r.View
	if r.Groups > 0 {
		e.Single("replica_groups_led", "gauge", "Number of groups that this node leads.", float64(v.Leads))
		return
	}
	e.Family("replica_role", "gauge", "Role of the replica: 1 for its current role and 0 for the others.")
	for role := smr.Follower; role <= smr.Leader; role++ {
		has := 0.0
		if v.Role == role {
			has = 1
		}
		e.Labelled("replica_role", has, "role", role.String())
	}
	e.Single("replica_term", "gauge", "Current term, or the round of the current ballot.", float64(v.Term))
}

// recorded writes the counters and histograms of the measured periods.
func (e *metricsPage) recorded(s *measure.Set) {
	e.Distribution("replica_commit_seconds", "Commit latency of the commands that this replica proposed during measured periods.", s.Histograms[measure.CommitLatency])
	if s.HasDecisions() {
		e.Distribution("replica_execution_seconds", "Execution latency of the commands that this replica proposed during measured periods.", s.Histograms[measure.ExecutionLatency])
	}
	if fast, slow := s.Counters[measure.FastCommands], s.Counters[measure.SlowCommands]; fast+slow > 0 {
		e.Family("replica_decided_commands_total", "counter", "Commands that this replica proposed during measured periods, by the path on which they were chosen.")
		e.Labelled("replica_decided_commands_total", float64(fast), "path", "fast")
		e.Labelled("replica_decided_commands_total", float64(slow), "path", "slow")
	}
	e.Distribution("replica_sync_seconds", "Duration of log syncs during measured periods.", s.Histograms[measure.SyncTime])
	for id, d := range measure.Histograms {
		if !d.Dedicated {
			e.Distribution("replica_"+d.Name+"_seconds", markdown.Plain(d.Doc), s.Histograms[id])
		}
	}
	for id, d := range measure.Counters {
		if d.Name != "" {
			e.Single("replica_"+d.Name+"_total", "counter", markdown.Plain(d.Doc), float64(s.Counters[id]))
		}
	}
}
