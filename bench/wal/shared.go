package wal

import (
	"bytes"

	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// Shared lets the [Memory] logs of one simulation store equal record bodies only once. Bodies are
// compared byte for byte, so each log still returns exactly what was written to it. The zero value is
// ready for use. It is not safe for concurrent use.
type Shared struct {
	memory arena.Arena
	recent fifo.Queue[sharedBody] // each holds its block
	index  map[bodyKey]placed     // of the recent bodies
	bytes  int                    // their total size
}

// recentBytes limits the bodies that [Shared] can find again. A replica that lags further behind gets
// new copies.
const recentBytes = 16 << 20

type bodyKey struct {
	sum  uint32
	size int
}

type sharedBody struct {
	bodyKey
	placed
}

// intern returns a copy of body, which must not be empty. The caller must hold its block before the
// next call.
func (s *Shared) intern(body []byte) placed {
	key := bodyKey{crc32c.Checksum(body), len(body)}
	if p, ok := s.index[key]; ok && bytes.Equal(p.view(), body) {
		return p
	}
	for s.bytes > recentBytes {
		old := s.recent.Pop()
		if s.index[old.bodyKey] == old.placed {
			delete(s.index, old.bodyKey)
		}
		s.bytes -= old.placed.size
		old.Block.Release()
	}
	if s.index == nil {
		s.index = make(map[bodyKey]placed)
	}
	p := placed{s.memory.Take(len(body)), len(body)}
	copy(p.view(), body)
	s.index[key] = p
	s.bytes += len(body)
	s.recent.Push(sharedBody{key, p})
	return p
}
