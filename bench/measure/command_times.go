package measure

import (
	"github.com/consbench/consbench/bench/internal/encoding/packed"
	"github.com/consbench/consbench/bench/smr"
)

// CommandTimes holds the response times or the service times of commands. It keeps those apart that may have to rank
// above all others, which is known only after the run.
type CommandTimes struct {
	Answered   *Histogram // the acknowledged commands, apart from those in Drained
	Drained    *Histogram // those that were acknowledged after the faults had been healed at the end of the period
	Unanswered *Histogram // how long the others had waited when their clients gave up
}

// NewCommandTimes returns empty times. histogram creates the one that most commands use, and may be nil.
func NewCommandTimes(histogram func() *Histogram) CommandTimes {
	if histogram == nil {
		histogram = NewHistogram
	}
	return CommandTimes{Answered: histogram(), Drained: NewPagedHistogram(), Unanswered: NewPagedHistogram()}
}

func (t CommandTimes) parts() [3]*Histogram {
	return [...]*Histogram{t.Answered, t.Drained, t.Unanswered}
}

// Acknowledged returns the histogram for a command that has been acknowledged.
func (t CommandTimes) Acknowledged(drained bool) *Histogram {
	if drained {
		return t.Drained
	}
	return t.Answered
}

// Merge adds the times of other.
func (t CommandTimes) Merge(other CommandTimes) {
	for i, h := range t.parts() {
		h.Merge(other.parts()[i])
	}
}

// Observed returns all times as they were recorded. The caller must not change them.
func (t CommandTimes) Observed() *Histogram {
	if t.Drained.count+t.Unanswered.count == 0 {
		return t.Answered
	}
	all := NewPagedHistogram()
	for _, h := range t.parts() {
		all.Merge(h)
	}
	return all
}

// Last describes the commands that rank above all others in a distribution, because their true time is unknown.
type Last struct {
	Count, Unanswered uint64   // Unanswered is a part of Count
	Shortest          smr.Time // the least with which one of them counts; valid if Count is not 0
}

// Ranked returns the distribution in which the unanswered commands rank last. So do the drained ones if they were
// waiting in an outage that had not ended. Each counts with the time that it had waited, or with the longest time of
// the other commands if that is more. The caller must not change the result.
func (t CommandTimes) Ranked(unfinishedOutage bool) (*Histogram, Last) {
	drainedRankLast := unfinishedOutage && t.Drained.count > 0
	if !drainedRankLast && t.Unanswered.count == 0 {
		return t.Observed(), Last{}
	}
	all, last := NewPagedHistogram(), NewPagedHistogram()
	all.Merge(t.Answered)
	last.Merge(t.Unanswered)
	if drainedRankLast {
		last.Merge(t.Drained)
	} else {
		all.Merge(t.Drained)
	}
	shortest := max(last.min, all.max)
	all.mergeRaised(last, shortest)
	return all, Last{Count: last.count, Unanswered: t.Unanswered.count, Shortest: shortest}
}

// mergeRaised adds the samples of other, each raised to least if it is lower.
func (h *Histogram) mergeRaised(other *Histogram, least smr.Time) {
	if other.min >= least {
		h.Merge(other)
		return
	}
	for i, n := range other.hdr.all() {
		h.RecordN(max(smr.Time(bucketStart(i)), least), int(n)) // The start of a bucket keeps the mean a lower bound.
	}
	h.max = max(h.max, other.max)
	h.over += other.over
}

// GrownBytes returns the memory of the histograms that t has allocated since it was created.
func (t CommandTimes) GrownBytes() int64 { return t.Drained.hdr.bytes() + t.Unanswered.hdr.bytes() }

// Append appends t in its binary form.
func (t CommandTimes) Append(dst []byte) []byte {
	for _, h := range t.parts() {
		dst = packed.AppendList(dst, h.AppendSparse(nil))
	}
	return dst
}

// ReadCommandTimes decodes the output of Append.
func ReadCommandTimes(r *packed.Reader) CommandTimes {
	t := NewCommandTimes(NewPagedHistogram)
	for _, h := range t.parts() {
		r.Refuse(h.MergeSparse(packed.List[byte](r, nil)) != nil)
	}
	return t
}
