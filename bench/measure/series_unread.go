package measure

import "github.com/consbench/consbench/bench/smr"

// KeepUnread enables [Series.ReadUntil]. It must be called before the workers start.
func (s *Series) KeepUnread() { s.unread = map[int]*Histogram{} }

// keepUnread keeps a copy of responses of row i. The caller holds the lock.
func (s *Series) keepUnread(i int, h *Histogram) {
	if s.unread == nil {
		return
	}
	if s.unread[i] == nil {
		s.unread[i] = s.empty()
	}
	s.unread[i].Merge(h)
}

// ReadUntil adds to h the responses that the workers have handed over for the intervals that begin before end. It adds
// each response once, so one that is handed over late appears in a later call.
func (s *Series) ReadUntil(end smr.Time, h *Histogram) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, unread := range s.unread {
		if smr.Time(i)*s.step < end {
			h.Merge(unread)
			unread.Reset()
			s.free = append(s.free, unread)
			delete(s.unread, i)
		}
	}
}
