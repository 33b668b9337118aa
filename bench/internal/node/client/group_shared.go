package client

import (
	"sync"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// sharedGaps holds the current gaps of all groups for the workers of one process. An acknowledgement to any
// of them ends a gap. Intersecting their gaps after the run would take memory for every command.
type sharedGaps struct {
	once    sync.Once
	byGroup []paddedGaps
}

// paddedGaps fills whole cache lines, because adjacent groups often belong to different workers.
type paddedGaps struct {
	byClass [requestClasses]sharedGap
	_       [32]byte
}

// of returns the gaps of a group, by class.
func (s *sharedGaps) of(number, groups int) *[requestClasses]sharedGap {
	s.once.Do(func() { s.byGroup = make([]paddedGaps, groups) })
	return &s.byGroup[number].byClass
}

// sharedGap is an [openGap] of several workers.
type sharedGap struct {
	mu      sync.Mutex
	waiting int      // the workers that have requests
	since   smr.Time // valid while waiting is not 0
	ended   smr.Time // the end of the previous gap
}

// join records that a worker which had no requests has been waiting since the given time.
func (s *sharedGap) join(since smr.Time) {
	s.mu.Lock()
	defer s.mu.Unlock()
	since = max(since, s.ended)
	if s.waiting == 0 || since < s.since {
		s.since = since
	}
	s.waiting++
}

// answer records that a worker's requests were acknowledged or abandoned. leaves says that it has no others.
// It returns the gap that ends as a result, if any.
func (s *sharedGap) answer(now smr.Time, acknowledged, leaves bool) (gap measure.Gap, ended bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if leaves {
		s.waiting--
	}
	if !acknowledged && s.waiting > 0 {
		return gap, false
	}
	gap = measure.Gap{From: s.since, To: now}
	s.ended = max(s.ended, now) // Another worker may have read the clock later.
	s.since = s.ended
	return gap, true
}
