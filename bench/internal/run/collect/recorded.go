package collect

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// addRecorded adds the replicas' counters and histograms to run, except those of syncs, which belong
// to its storage. s is nil if the replicas record none.
func addRecorded(run *result.Run, s *measure.Set) {
	if s == nil {
		run.Latency.Commit = latency(measure.NewPagedHistogram())
		return
	}
	run.Latency.Commit = latency(s.Histograms[measure.CommitLatency])
	run.Forwarded = s.Counters[measure.ForwardedCommands]
	if c := &s.Counters; s.HasDecisions() {
		run.Latency.Execution = new(latency(s.Histograms[measure.ExecutionLatency]))
		run.Decisions = &result.Decisions{
			Entries: c[measure.DecidedEntries], Commands: c[measure.DecidedCommands], Fast: c[measure.FastCommands], Slow: c[measure.SlowCommands],
		}
	}
	for id, d := range measure.Histograms {
		if h := s.Histograms[id]; !d.Dedicated && h.Count() > 0 {
			put(&run.Histograms, d.Name, new(latency(h)))
		}
	}
	for id, d := range measure.Counters {
		if d.Name != "" {
			put(&run.Counters, d.Name, s.Counters[id])
		}
	}
}

// put adds an entry to a map that may be nil.
func put[V any](m *map[string]V, name string, v V) {
	if *m == nil {
		*m = make(map[string]V)
	}
	(*m)[name] = v
}
