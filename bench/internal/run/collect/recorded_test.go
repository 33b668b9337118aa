package collect

import (
	"testing"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// TestRecordedByName checks that a measurement without a dedicated field is stored under its name.
func TestRecordedByName(t *testing.T) {
	histograms, counters := measure.Histograms, measure.Counters
	defer func() { measure.Histograms, measure.Counters = histograms, counters }()
	measure.Histograms[measure.SyncTime] = measure.Definition{Name: "wait"}
	measure.Counters[measure.SlowCommands] = measure.Definition{Name: "waits"}

	s := measure.NewSet(measure.NewLazyHistogram)
	s.Histograms[measure.CommitLatency].Record(1)
	s.Histograms[measure.SyncTime].RecordN(700, 2)
	s.Counters[measure.SlowCommands] = 3
	var run result.Run
	addRecorded(&run, s)
	if l := run.NamedLatency("wait"); l == nil || l.Count != 2 || *l.Max != 700 || run.Counters["waits"] != 3 || len(run.Histograms) != 1 {
		t.Errorf("got the histograms %v and the counters %v, want only 2 samples of 700 ns in wait, and 3 waits", run.Histograms, run.Counters)
	}
}
