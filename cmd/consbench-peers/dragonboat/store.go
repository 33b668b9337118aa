package dragonboat

import (
	"sync"

	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/raftio"
	"github.com/lni/dragonboat/v4/raftpb"
)

// store holds the logs of one node in memory, by group. It survives crashes.
type store []shardLog

// lock locks and returns the log of a shard.
func (all store) lock(shard uint64) *shardLog {
	all[shard-1].mu.Lock()
	return &all[shard-1]
}

// shardLog is the log of one replica.
type shardLog struct {
	mu        sync.Mutex
	bootstrap *raftpb.Bootstrap
	state     raftpb.State
	snapshot  raftpb.Snapshot // the newest one; its data is in a file
	entries   []raftpb.Entry  // with consecutive indexes
}

// Create implements [config.LogDBFactory].
func (all store) Create(config.NodeHostConfig, config.LogDBCallback, []string, []string) (raftio.ILogDB, error) {
	return all, nil
}

// Name implements [raftio.ILogDB].
func (all store) Name() string { return "memory" }

// Close implements [raftio.ILogDB].
func (all store) Close() error { return nil }

// BinaryFormat implements [raftio.ILogDB].
func (all store) BinaryFormat() uint32 { return raftio.PlainLogDBBinVersion }

// ListNodeInfo implements [raftio.ILogDB].
func (all store) ListNodeInfo() ([]raftio.NodeInfo, error) { return nil, nil }

// SaveBootstrapInfo implements [raftio.ILogDB].
func (all store) SaveBootstrapInfo(shard, _ uint64, b raftpb.Bootstrap) error {
	s := all.lock(shard)
	defer s.mu.Unlock()
	s.bootstrap = &b
	return nil
}

// GetBootstrapInfo implements [raftio.ILogDB].
func (all store) GetBootstrapInfo(shard, _ uint64) (raftpb.Bootstrap, error) {
	s := all.lock(shard)
	defer s.mu.Unlock()
	if s.bootstrap == nil {
		return raftpb.Bootstrap{}, raftio.ErrNoBootstrapInfo
	}
	return *s.bootstrap, nil
}

// SaveRaftState implements [raftio.ILogDB]. A snapshot in an update is the leader's.
func (all store) SaveRaftState(updates []raftpb.Update, _ uint64) error {
	for i := range updates {
		u := &updates[i]
		s := all.lock(u.ShardID)
		if !raftpb.IsEmptyState(u.State) {
			s.state = u.State
		}
		if u.Snapshot.Index > s.snapshot.Index {
			s.snapshot = u.Snapshot
			s.cut(u.Snapshot.Index + 1)
		}
		if len(u.EntriesToSave) > 0 {
			s.cut(u.EntriesToSave[0].Index)
			s.entries = append(s.entries, u.EntriesToSave...)
		}
		s.mu.Unlock()
	}
	return nil
}

// cut removes the entries from index on, and all of them where others would be missing before it.
func (s *shardLog) cut(index uint64) {
	keep := 0
	if n := len(s.entries); n > 0 && index >= s.entries[0].Index && index <= s.entries[n-1].Index+1 {
		keep = int(index - s.entries[0].Index)
	}
	clear(s.entries[keep:])
	s.entries = s.entries[:keep]
}

// IterateEntries implements [raftio.ILogDB]: the last entry may be more than maxSize allows.
func (all store) IterateEntries(to []raftpb.Entry, size, shard, _, low, high, maxSize uint64) ([]raftpb.Entry, uint64, error) {
	s := all.lock(shard)
	defer s.mu.Unlock()
	if len(s.entries) == 0 || low < s.entries[0].Index {
		return to, size, nil
	}
	for i := low - s.entries[0].Index; i < uint64(len(s.entries)) && s.entries[i].Index < high; i++ {
		to = append(to, s.entries[i])
		if size += uint64(s.entries[i].SizeUpperLimit()); size > maxSize {
			break
		}
	}
	return to, size, nil
}

// ReadRaftState implements [raftio.ILogDB].
func (all store) ReadRaftState(shard, _, snapshot uint64) (raftio.RaftState, error) {
	s := all.lock(shard)
	defer s.mu.Unlock()
	if raftpb.IsEmptyState(s.state) {
		return raftio.RaftState{}, raftio.ErrNoSavedLog
	}
	state := raftio.RaftState{State: s.state, FirstIndex: snapshot, EntryCount: uint64(len(s.entries))}
	if len(s.entries) > 0 {
		state.FirstIndex = s.entries[0].Index
	}
	return state, nil
}

// RemoveEntriesTo implements [raftio.ILogDB].
func (all store) RemoveEntriesTo(shard, _, index uint64) error {
	s := all.lock(shard)
	defer s.mu.Unlock()
	if len(s.entries) > 0 && index >= s.entries[0].Index {
		n := min(index-s.entries[0].Index+1, uint64(len(s.entries)))
		clear(s.entries[:n])
		s.entries = s.entries[n:]
	}
	return nil
}

// CompactEntriesTo implements [raftio.ILogDB].
func (all store) CompactEntriesTo(uint64, uint64, uint64) (<-chan struct{}, error) {
	done := make(chan struct{})
	close(done)
	return done, nil
}

// SaveSnapshots implements [raftio.ILogDB]: those of the replica itself.
func (all store) SaveSnapshots(updates []raftpb.Update) error {
	for i := range updates {
		s := all.lock(updates[i].ShardID)
		if updates[i].Snapshot.Index > s.snapshot.Index {
			s.snapshot = updates[i].Snapshot
		}
		s.mu.Unlock()
	}
	return nil
}

// GetSnapshot implements [raftio.ILogDB].
func (all store) GetSnapshot(shard, _ uint64) (raftpb.Snapshot, error) {
	s := all.lock(shard)
	defer s.mu.Unlock()
	return s.snapshot, nil
}

// RemoveNodeData implements [raftio.ILogDB]. Replicas are never removed from a cluster.
func (all store) RemoveNodeData(uint64, uint64) error {
	panic("dragonboat: the in-memory log does not support removing a replica")
}

// ImportSnapshot implements [raftio.ILogDB]. It is for tools that mend a log.
func (all store) ImportSnapshot(raftpb.Snapshot, uint64) error {
	panic("dragonboat: the in-memory log does not support importing a snapshot")
}
