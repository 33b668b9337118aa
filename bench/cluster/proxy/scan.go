package proxy

import (
	"sync"
	"sync/atomic"
)

// sharedScan lets concurrent callers share a scan of sockets. A scan takes longer as connections accumulate, so with
// one scan for each connection, a proxy that had fallen behind would never catch up.
type sharedScan[T any] struct {
	begun  atomic.Uint64 // the number of scans
	mu     sync.Mutex    // held during a scan
	result T
}

// get returns the result of a scan that began after the call. The caller must not change it.
func (s *sharedScan[T]) get(scan func() T) T {
	earlier := s.begun.Load()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.begun.Load() == earlier {
		s.begun.Add(1)
		s.result = scan()
	}
	return s.result
}
