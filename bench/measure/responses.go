package measure

import (
	"cmp"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/packed"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// A [ResponseLog] stores its entries in blocks, so that a worker never pauses to copy many of them.
const (
	blockEntries = 8192
	spareBlocks  = 32 // available at any time, for bursts
	pacedBlocks  = 64 // these become available one by one over the measured period
	mostHalvings = 40
	rateChecks   = 1024 // how often in the measured period a log compares its sampling rate with the load
)

// response stands for commands with the same due time and the same response time.
type response struct {
	Due, Time  smr.Time
	Count      uint32
	Halvings   uint8 // the entry was kept with a probability of 1 in 2^Halvings
	Unanswered bool  // Time is how long the commands had waited when the client gave up
	Get        bool  // the commands are reads
	RanksLast  bool  // they are unanswered, or waited in an outage that had not ended; see [CommandTimes.Ranked]
}

func (r *response) weight() float64 { return float64(uint64(r.Count) << r.Halvings) }

// ResponseLog records when each command of one worker was due and how long it took. It gives the
// response times in windows that are known only after the run, such as a membership change. Memory use
// is bounded: a worker with more than about half a million responses keeps a random sample of them.
//
// A replica uses one for commit latencies. A command is then due when the replica takes it from its queue.
type ResponseLog struct {
	period   smr.Time // the length of the measured period
	began    smr.Time // when the first recorded command was due
	full     [][]response
	block    []response
	blocks   int // the number of blocks that have filled up, including those that Take removed
	taken    int // the entries that Take removed from the current block; they still count towards its size
	halvings uint8
	random   uint64

	nextCheck smr.Time // when the sampling rate is next compared with the load, or Never
	arrived   int      // the entries that were offered since the previous comparison
}

// NewResponseLog returns an empty log for a measured period of the given length.
func NewResponseLog(period smr.Time) *ResponseLog {
	return &ResponseLog{period: period, began: smr.Never, block: make([]response, 0, blockEntries)}
}

// KeepSamplingRate stops l from raising its sampling rate when the load drops. The figures of operations rest on
// a rate that only falls.
func (l *ResponseLog) KeepSamplingRate() { l.nextCheck = smr.Never }

// Answered records n commands that were due at due and acknowledged at now. get says whether they are reads.
func (l *ResponseLog) Answered(now, due smr.Time, n int, get bool) {
	l.add(response{Due: due, Time: max(now-due, 0), Count: uint32(n), Get: get})
}

// GaveUp records a command that was due at due and has no acknowledgement at now.
func (l *ResponseLog) GaveUp(now, due smr.Time, get bool) {
	l.add(response{Due: due, Time: max(now-due, 0), Count: 1, Unanswered: true, RanksLast: true, Get: get})
}

func (l *ResponseLog) add(r response) {
	l.began = min(l.began, r.Due)
	if r.Due >= l.nextCheck {
		l.followLoad(r.Due)
	}
	l.arrived++
	for len(l.block)+l.taken == blockEntries {
		l.makeRoom(r.Due - l.began)
	}
	further := max(l.halvings, r.Halvings) - r.Halvings // An entry from another log may be a sample already.
	if l.keeps(further) {
		r.Halvings += further
		l.block = append(l.block, r)
	}
}

// followLoad raises the sampling rate if it fills the blocks much more slowly than they become available. A light
// load would otherwise have too few samples after a heavy one.
func (l *ResponseLog) followLoad(now smr.Time) {
	const affordable = blockEntries * pacedBlocks / rateChecks // entries per check
	for l.halvings > 0 && l.arrived>>l.halvings < affordable/4 {
		l.halvings--
	}
	l.arrived = 0
	l.nextCheck = now + l.period/rateChecks
}

// makeRoom starts a new block if one is available after the elapsed time. Otherwise it halves the
// sampling rate, beginning with the current block.
func (l *ResponseLog) makeRoom(elapsed smr.Time) {
	if l.blocks < spareBlocks+int(elapsed/(l.period/pacedBlocks+1)) {
		l.full, l.block = append(l.full, l.block), make([]response, 0, blockEntries)
		l.blocks++
		l.taken = 0
		return
	}
	l.halvings++
	l.taken /= 2
	l.block = slices.DeleteFunc(l.block, func(e response) bool { return e.Halvings < l.halvings && !l.keeps(1) })
	for i := range l.block {
		l.block[i].Halvings = max(l.block[i].Halvings, l.halvings)
	}
}

// keeps returns true with a probability of 1 in 2^halvings. It uses the high bits of a linear
// congruential generator, so that the sample does not follow a pattern in the workload.
func (l *ResponseLog) keeps(halvings uint8) bool {
	l.random = l.random*6364136223846793005 + 1442695040888963407
	return l.random>>(64-halvings) == 0
}

func (l *ResponseLog) entries() []response { return append(slices.Concat(l.full...), l.block...) }

// Take moves the entries to a new log, which cannot record. l continues to sample as if it still had them.
func (l *ResponseLog) Take() *ResponseLog {
	part := &ResponseLog{full: l.full, block: slices.Clone(l.block)}
	l.taken += len(l.block)
	l.full, l.block = nil, l.block[:0]
	return part
}

// joinedWith returns a log that shares the entries of l and of other, which may be nil. It cannot record.
func (l *ResponseLog) joinedWith(other *ResponseLog) *ResponseLog {
	if other == nil {
		return l
	}
	return &ResponseLog{full: slices.Concat(l.full, other.full, [][]response{other.block}), block: l.block}
}

// Add records the entries of another log, or a sample of them.
func (l *ResponseLog) Add(other *ResponseLog) {
	for _, e := range other.entries() {
		l.add(e)
	}
}

// Append appends l in its binary form.
func (l *ResponseLog) Append(dst []byte) []byte { return packed.AppendList(dst, l.entries()) }

// ReadResponseLog decodes the output of Append. The result cannot record.
func ReadResponseLog(r *packed.Reader) *ResponseLog {
	l := &ResponseLog{block: packed.List[response](r, nil)}
	r.Refuse(slices.ContainsFunc(l.block, func(e response) bool { return e.Time < 0 || e.Count == 0 || e.Halvings > mostHalvings }))
	return l
}

// Responses holds the response times of all workers.
type Responses struct {
	all     []response // in order of due time
	slowest smr.Time
}

// NewResponses merges the logs of the workers, and makes their times relative to start.
func NewResponses(start smr.Time, workers ...*ResponseLog) *Responses {
	var blocks [][]response
	for _, l := range workers {
		blocks = append(append(blocks, l.full...), l.block)
	}
	r := &Responses{all: slices.Concat(blocks...)}
	for i := range r.all {
		r.all[i].Due -= start
		r.slowest = max(r.slowest, r.all[i].Time)
	}
	slices.SortFunc(r.all, func(a, b response) int { return cmp.Compare(a.Due, b.Due) })
	return r
}

// RankLast makes the selected commands that were still waiting at end rank above all others.
func (r *Responses) RankLast(selected Commands, end smr.Time) {
	for _, e := range lists.Pointers(r.all[r.firstDue(end-r.slowest):]) {
		if selected.has(e) && e.Due+e.Time >= end {
			e.RanksLast = true
		}
	}
}

// Window summarises the response times of the commands in a window of time.
type Window struct {
	Count      uint64   // the commands on which the figures rest
	Sampled    bool     // they are a random sample, so Max is a lower bound
	Unanswered uint64   // the part of Count that has no response
	RankedLast uint64   // the part of Count that ranks above all others, including Unanswered
	P99        smr.Time // nearest rank; valid only if Count is [Enough]
	P99AtLeast bool     // P99 is one of the commands that rank last
	Max        smr.Time
	End        smr.Time // when the last of the commands was answered or given up
}

// Within summarises the commands that were both due and answered in [from, to).
func (r *Responses) Within(from, to smr.Time) Window {
	return r.window(from, to, func(e *response) bool { return !e.Unanswered && e.Due+e.Time < to })
}

// Overlapping summarises the commands that were due before to and were not answered before from.
func (r *Responses) Overlapping(from, to smr.Time) Window {
	return r.window(from-r.slowest, to, func(e *response) bool { return e.Due+e.Time >= from })
}

// firstDue returns the index of the first entry that was due at t or later.
func (r *Responses) firstDue(t smr.Time) int {
	i, _ := slices.BinarySearchFunc(r.all, t, func(e response, t smr.Time) int { return cmp.Compare(e.Due, t) })
	return i
}

// window summarises the chosen commands among those that were due in [from, to).
func (r *Responses) window(from, to smr.Time, chosen func(*response) bool) (w Window) {
	var in []response
	var longestKnown smr.Time
	total := 0.0
	for i := r.firstDue(from); i < len(r.all) && r.all[i].Due < to; i++ {
		e := &r.all[i]
		if !chosen(e) {
			continue
		}
		in, total = append(in, *e), total+e.weight()
		w.Count, w.Sampled = w.Count+uint64(e.Count), w.Sampled || e.Halvings > 0
		w.Max, w.End = max(w.Max, e.Time), max(w.End, e.Due+e.Time)
		if e.Unanswered {
			w.Unanswered += uint64(e.Count)
		}
		if e.RanksLast {
			w.RankedLast += uint64(e.Count)
		} else {
			longestKnown = max(longestKnown, e.Time)
		}
	}
	slices.SortFunc(in, byRank)
	rank := math.Ceil(total * 99 / 100)
	for _, e := range in {
		if rank > 0 {
			w.P99, w.P99AtLeast = e.countedTime(longestKnown), e.RanksLast
			rank -= e.weight()
		}
	}
	return w
}

// byRank orders entries by their response times, with those that rank last at the end.
func byRank(a, b response) int {
	switch {
	case a.RanksLast == b.RanksLast:
		return cmp.Compare(a.Time, b.Time)
	case a.RanksLast:
		return 1
	}
	return -1
}

// countedTime returns the time with which r counts, given the longest time of the commands that do not rank last.
func (r *response) countedTime(longestKnown smr.Time) smr.Time {
	if r.RanksLast {
		return max(r.Time, longestKnown)
	}
	return r.Time
}

// Bytes returns the memory of the entries. l may be nil.
func (l *ResponseLog) Bytes() int64 {
	if l == nil {
		return 0
	}
	return SliceBytes(l.block) + lists.SumOf(l.full, SliceBytes)
}
