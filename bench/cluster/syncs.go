package cluster

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// RecordSyncs records in s the syncs of log that end within period.
func RecordSyncs(s *measure.Set, log wal.Store, period *measure.Period, clock func() smr.Time) {
	log.Observe(func(one wal.Sync) {
		if period.Has(clock()) {
			s.Histograms[measure.SyncTime].Record(one.Took)
			s.Histograms[measure.SyncRecords].Record(smr.Time(one.Records))
			s.Histograms[measure.SyncBytes].Record(smr.Time(one.Bytes))
		}
	})
}
