package measure

import "github.com/consbench/consbench/bench/smr"

// mostSums is about the highest number of sums of one worker.
const mostSums = 1 << 19

// IntervalSum adds up the response times of the reads or of the writes that one replica acknowledged to one worker in an
// interval of the measured period.
type IntervalSum struct {
	From   smr.Time // the start of the interval
	Total  smr.Time
	Count  uint64
	Source uint32 // the replica
	Reads  bool
}

// IntervalSums records the response times from which the limit of an outage is derived. It has an element for each
// interval with acknowledgements, so a backlog that is answered at once has no more weight than a single command.
type IntervalSums struct {
	List   []IntervalSum
	step   smr.Time
	latest [][2]int // by replica, for writes and for reads: one more than the index of the latest element
}

// NewSums returns empty sums for a number of replicas. perInterval is the number of sums that an interval usually has. The
// intervals are those of the series, or a multiple of those if there would be too many sums.
func (w *SeriesWorker) NewSums(replicas, perInterval int) *IntervalSums {
	intervals := len(w.s.rows)
	multiple := 1 + intervals*perInterval/mostSums
	return &IntervalSums{
		List:   make([]IntervalSum, 0, (intervals/multiple+1)*perInterval),
		step:   w.s.step * smr.Time(multiple),
		latest: make([][2]int, replicas),
	}
}

// Add records n acknowledgements whose response times add up to total. at is their time since the start of the measured
// period, and must not decrease.
func (s *IntervalSums) Add(at smr.Time, replica int, reads bool, total smr.Time, n uint64) {
	latest := &s.latest[replica][0]
	if reads {
		latest = &s.latest[replica][1]
	}
	if *latest == 0 || at >= s.List[*latest-1].From+s.step {
		s.List = append(s.List, IntervalSum{From: at - at%s.step, Source: uint32(replica), Reads: reads})
		*latest = len(s.List)
	}
	sum := &s.List[*latest-1]
	sum.Total += total
	sum.Count += n
}

// Bytes returns the memory of the sums.
func (s *IntervalSums) Bytes() int64 { return SliceBytes(s.List) + SliceBytes(s.latest) }
