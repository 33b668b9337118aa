package consistency

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Staleness describes how stale the reads of a run in stale mode were. It covers reads that
// started in the measured period and got a response.
//
// The age of a read is the time from the acknowledgement of the write that replaced the returned
// version to the start of the read. A read is stale if that time is positive. Otherwise it is
// fresh and its age is 0.
type Staleness struct {
	Reads uint64             // the reads that were examined
	Stale uint64             // those of them that were stale
	Age   *measure.Histogram // the age of every examined read, including the fresh ones

	// AtLeast counts the reads of a version that was too old to be remembered. Age has a lower
	// bound for each of them.
	AtLeast uint64

	// Sampled is true if the examined reads are a sample in which every read had the same chance.
	Sampled bool
}

// NewStaleness returns a Staleness without reads.
func NewStaleness() *Staleness { return &Staleness{Age: measure.NewLazyHistogram()} }

// Record adds a read that started at call. replaced is when the write that replaced its version
// was acknowledged, or negative if there is no such acknowledgement.
func (s *Staleness) Record(call, replaced int64) {
	s.Reads++
	if replaced < 0 || replaced >= call {
		s.Age.Record(0)
		return
	}
	s.Stale++
	s.Age.Record(smr.Time(call - replaced))
}
