package hashicorp

import (
	"sync"

	"github.com/hashicorp/raft"
)

// ring is a log in memory: entry i is in slot i modulo the number of slots, which doubles when
// they are full.
type ring struct {
	mu          sync.RWMutex
	slots       []raft.Log
	first, last uint64 // both 0: empty
}

func newRing() *ring { return &ring{slots: make([]raft.Log, 1024)} }

func (r *ring) slot(i uint64) *raft.Log { return &r.slots[i%uint64(len(r.slots))] }

// IsMonotonic implements [raft.MonotonicLogStore]: a ring cannot have a gap, so the library has to empty it when
// it installs a snapshot.
func (r *ring) IsMonotonic() bool { return true }

// FirstIndex implements [raft.LogStore].
func (r *ring) FirstIndex() (uint64, error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.first, nil
}

// LastIndex implements [raft.LogStore].
func (r *ring) LastIndex() (uint64, error) {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.last, nil
}

// GetLog implements [raft.LogStore].
func (r *ring) GetLog(index uint64, log *raft.Log) error {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if index == 0 || index < r.first || index > r.last {
		return raft.ErrLogNotFound
	}
	*log = *r.slot(index)
	return nil
}

// StoreLog implements [raft.LogStore].
func (r *ring) StoreLog(log *raft.Log) error { return r.StoreLogs([]*raft.Log{log}) }

// StoreLogs implements [raft.LogStore]. The library stores neighbours only, and deletes first
// what it writes again.
func (r *ring) StoreLogs(logs []*raft.Log) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, log := range logs {
		if r.first == 0 {
			r.first = log.Index
		}
		for log.Index-r.first >= uint64(len(r.slots)) {
			r.grow()
		}
		*r.slot(log.Index) = *log
		r.last = log.Index
	}
	return nil
}

func (r *ring) grow() {
	old := ring{slots: r.slots}
	r.slots = make([]raft.Log, 2*len(old.slots))
	for i := r.first; i <= r.last; i++ {
		*r.slot(i) = *old.slot(i)
	}
}

// DeleteRange implements [raft.LogStore]: it takes from the beginning or the end of the log.
func (r *ring) DeleteRange(low, high uint64) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	low, high = max(low, r.first), min(high, r.last)
	for i := low; i <= high; i++ {
		*r.slot(i) = raft.Log{}
	}
	switch {
	case low > high:
	case low == r.first && high == r.last:
		r.first, r.last = 0, 0
	case low == r.first:
		r.first = high + 1
	default:
		r.last = low - 1
	}
	return nil
}
