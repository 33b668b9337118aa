package gate

import (
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// These functions give tests the rows of single comparisons.

func Exact(s *Source, fresh *result.File, thresholds []stat.Threshold) ([]result.GateRow, []result.GateSkip) {
	checks, skipped := s.compare(fresh, thresholds)
	return rowsOf(checks), skipped
}

func Changes(s *Source, fresh *result.File) []result.GateRow { return rowsOf(s.changes(fresh)) }

func (t *Trials) Exact(fresh *result.Elections, thresholds []stat.Threshold) ([]result.GateRow, []result.GateSkip) {
	checks, skipped := t.compare(t.simulated()[0], &fresh.Settings[0], thresholds)
	return rowsOf(checks), skipped
}

func (t *Trials) Changes(fresh *result.Elections) []result.GateRow { return rowsOf(t.changes(fresh)) }
