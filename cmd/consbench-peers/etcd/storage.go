package etcd

import (
	"encoding/binary"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
)

// storage is the library's in-memory log. The data of each entry is in the encoding of package window,
// including the header. Entries are contiguous in memory, so that a run of them goes to the durable
// log and to all peers without another copy.
type storage struct {
	*raft.MemoryStorage
	initial  pb.ConfState // the configuration that the library starts with
	replicas int          // the number of replicas that a membership may name; 0 if it cannot change

	chunk []byte // new entries are appended here
	top   uint64 // the highest index in chunk
	full  []chunk
	spare [][]byte
}

// chunk is a block of encoded entries whose highest index is top.
type chunk struct {
	bytes []byte
	top   uint64
}

func newStorage(cfg *smr.Config) *storage {
	size := max(cfg.MaxFrame, min(cfg.Inflight, 1<<20))
	s := &storage{MemoryStorage: raft.NewMemoryStorage(), chunk: make([]byte, 0, size)}
	if cfg.Reconfigures {
		s.replicas = len(cfg.Peers)
	}
	return s
}

// InitialState implements [raft.Storage].
func (s *storage) InitialState() (pb.HardState, pb.ConfState, error) {
	hard, _, err := s.MemoryStorage.InitialState()
	return hard, s.initial, err
}

func (s *storage) first() uint64 {
	i, _ := s.FirstIndex() // FirstIndex and LastIndex never fail
	return i
}

func (s *storage) last() uint64 {
	i, _ := s.LastIndex()
	return i
}

// from returns the entries from index to the end of the log.
func (s *storage) from(index uint64) []pb.Entry {
	if index > s.last() {
		return nil
	}
	entries, err := s.Entries(index, s.last()+1, noLimit)
	if err != nil {
		panic(err) // callers never ask for compacted entries
	}
	return entries
}

// at returns the entry at index, or nil if there is none.
func (s *storage) at(index uint64) *pb.Entry {
	if index < s.first() || index > s.last() {
		return nil
	}
	entries, _ := s.Entries(index, index+1, noLimit)
	return &entries[0]
}

// begin resets the log to start after a snapshot.
func (s *storage) begin(at mark) {
	_ = s.ApplySnapshot(pb.Snapshot{Metadata: pb.SnapshotMetadata{Index: at.index, Term: at.term}}) // it is newer than the previous one
}

// tail finds the longest run of entries that ends at top, lies above floor and has at most limit bytes. It returns the
// index before that run, and its size.
func (s *storage) tail(floor, top uint64, limit int) (before uint64, size int) {
	for floor = max(floor, s.first()-1); top > floor; top-- {
		next := size + len(s.at(top).Data)
		if next > limit {
			break
		}
		size = next
	}
	return top, size
}

// compact discards the entries up to top.
func (s *storage) compact(top uint64) {
	if top >= s.first() {
		_, _ = s.CreateSnapshot(top, nil, nil) // the library needs a snapshot for MsgSnap, but its data is never sent
		_ = s.Compact(top)
	}
}

// room ensures that the current chunk has n free bytes.
func (s *storage) room(n int) {
	if cap(s.chunk)-len(s.chunk) >= n {
		return
	}
	s.full = append(s.full, chunk{s.chunk, s.top})
	if k := len(s.spare); k > 0 && n <= cap(s.spare[k-1]) {
		s.chunk, s.spare = s.spare[k-1], s.spare[:k-1]
	} else {
		s.chunk = make([]byte, 0, max(n, cap(s.chunk)))
	}
	s.top = 0
}

// reuse recycles the chunks whose entries have all been compacted. Allocating new ones would cost more
// than all the library's work. No queued message may still refer to those entries.
func (s *storage) reuse() {
	first := s.first()
	s.full = slices.DeleteFunc(s.full, func(c chunk) bool {
		if c.top < first {
			s.spare = append(s.spare, c.bytes[:0])
		}
		return c.top < first
	})
}

// encode stores an encoded entry for data in the current chunk, and returns it.
func (s *storage) encode(term, index uint64, data []byte) []byte {
	s.room(window.EncodedSize(len(data)))
	at := len(s.chunk)
	s.chunk, s.top = window.Append(s.chunk, term, index, data), max(s.top, index)
	return s.chunk[at:]
}

// entries copies and decodes a run of consecutive encoded entries.
func (s *storage) entries(encoded []byte) ([]pb.Entry, error) {
	if len(encoded) == 0 {
		return nil, nil
	}
	s.room(len(encoded))
	at := len(s.chunk)
	run := append(s.chunk, encoded...)[at:]
	var list []pb.Entry
	for len(run) > 0 {
		e, rest, err := window.Decode(run)
		if err != nil {
			return nil, errEntry
		}
		n := len(run) - len(rest)
		if list == nil {
			list = make([]pb.Entry, 0, 1+len(run)/n)
		} else if e.Index != list[0].Index+uint64(len(list)) {
			return nil, errEntry
		}
		kind := pb.EntryNormal
		if e.Membership {
			if _, err := smr.ParseMembership(e.Data, s.replicas); err != nil {
				return nil, errEntry
			}
			kind = pb.EntryConfChangeV2
		}
		list = append(list, pb.Entry{Term: e.Ballot, Index: e.Index, Type: kind, Data: run[:n]})
		run = rest
	}
	s.chunk, s.top = s.chunk[:at+len(encoded)], max(s.top, list[len(list)-1].Index)
	return list, nil
}

// contiguous returns the encoding of the longest prefix of entries that is contiguous in memory and
// fits in limit bytes. The prefix has at least one entry, and n is its length.
func contiguous(entries []pb.Entry, limit int) (run []byte, n int) {
	run = encoding(&entries[0])
	for n = 1; n < len(entries); n++ {
		next := entries[n].Data
		if len(next) == 0 || len(run)+len(next) > min(limit, cap(run)) || &run[:len(run)+1][len(run)] != &next[0] {
			break
		}
		run = run[:len(run)+len(next)]
	}
	return run, n
}

// joined returns the encoding of all entries. It copies them only if they do not form one run.
func joined(entries []pb.Entry) []byte {
	if len(entries) == 0 {
		return nil
	}
	all, n := contiguous(entries, maxReady)
	all = all[:len(all):len(all)]
	for n < len(entries) {
		run, k := contiguous(entries[n:], maxReady)
		all, n = append(all, run...), n+k
	}
	return all
}

// encoding returns an entry in the format of window.Decode. A leader's no-op has no data, because the
// library creates it, and so is encoded here.
func encoding(e *pb.Entry) []byte {
	switch {
	case len(e.Data) == 0:
		return window.Append(nil, e.Term, e.Index, nil)
	case isMembership(e): // see proposeMembership
		return e.Data[len(e.Data)-window.EncodedSize(smr.MembershipSize):]
	}
	return e.Data
}

// payload returns the data that was proposed.
func payload(e *pb.Entry) []byte {
	if len(e.Data) == 0 {
		return nil
	}
	encoded := encoding(e)
	size := binary.LittleEndian.Uint32(encoded[16:])
	return encoded[window.HeaderSize : window.HeaderSize+size : window.HeaderSize+size]
}

// checksum returns the checksum of the payload.
func checksum(e *pb.Entry) uint32 {
	if len(e.Data) == 0 {
		return 0
	}
	return binary.LittleEndian.Uint32(encoding(e)[20:])
}
