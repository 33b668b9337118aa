package etcdnode

import (
	"errors"
	"log"
	"math"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/fileutil"
	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
)

// disk stores a replica's log in etcd's WAL and snapshot files. One goroutine writes them, and the
// writes that arrive during a sync share the next sync.
type disk struct {
	node  *node
	log   *wal.WAL
	snaps *snap.Snapshotter
	purge chan struct{} // ends the goroutines that remove old files

	queue    *queue[write]
	finished chan struct{}
}

// write is a MsgStorageAppend or a snapshot that this replica took.
type write struct {
	message  pb.Message
	snapshot *pb.Snapshot
}

// kept is how many files of each kind are retained, and purgeEvery is how often older ones are
// removed.
const (
	kept       = 5
	purgeEvery = time.Second
)

// open opens or creates the log of a replica.
func (c *cluster) open(n *node) (*disk, *raft.MemoryStorage, error) {
	dir, quiet := filepath.Join(c.Dir, n.id.String()), zap.NewNop()
	logs, snaps := filepath.Join(dir, "wal"), filepath.Join(dir, "snap")
	if err := os.MkdirAll(snaps, 0o755); err != nil {
		return nil, nil, err
	}
	d := &disk{node: n, snaps: snap.New(quiet, snaps), purge: make(chan struct{}), finished: make(chan struct{})}
	d.queue = newQueue[write](math.MaxInt)
	memory := raft.NewMemoryStorage()
	var err error
	if !wal.Exist(logs) {
		first := c.beginning()
		if d.log, err = wal.Create(quiet, logs, nil); err == nil {
			err = errors.Join(d.saveSnapshot(&first), memory.ApplySnapshot(first))
		}
	} else {
		err = d.read(logs, memory)
	}
	if err != nil {
		return nil, nil, err
	}
	fileutil.PurgeFile(quiet, logs, "wal", kept, purgeEvery, d.purge)
	fileutil.PurgeFile(quiet, snaps, "snap", kept, purgeEvery, d.purge)
	go d.run()
	return d, memory, nil
}

// read loads the newest snapshot and the log after it.
func (d *disk) read(logs string, memory *raft.MemoryStorage) error {
	valid, err := wal.ValidSnapshotEntries(zap.NewNop(), logs)
	if err != nil {
		return err
	}
	newest, err := d.snaps.LoadNewestAvailable(valid)
	if err != nil {
		return err
	}
	at := &newest.Metadata
	if d.log, err = wal.Open(zap.NewNop(), logs, walpb.Snapshot{Index: at.Index, Term: at.Term, ConfState: &at.ConfState}); err != nil {
		return err
	}
	_, hard, entries, err := d.log.ReadAll()
	return errors.Join(err, memory.ApplySnapshot(*newest), memory.SetHardState(hard), memory.Append(entries))
}

func (d *disk) saveSnapshot(s *pb.Snapshot) error {
	at := &s.Metadata
	if err := d.snaps.SaveSnap(*s); err != nil {
		return err
	}
	if err := d.log.SaveSnapshot(walpb.Snapshot{Index: at.Index, Term: at.Term, ConfState: &at.ConfState}); err != nil {
		return err
	}
	return d.log.ReleaseLockTo(at.Index)
}

func (d *disk) append(m pb.Message) { d.queue.put(write{message: m}) }
func (d *disk) save(s pb.Snapshot)  { d.queue.put(write{snapshot: &s}) }

func (d *disk) run() {
	defer close(d.finished)
	for queue := range d.queue.batches {
		if err := d.write(queue); err != nil {
			log.Printf("etcd-node: n%d stopped writing its log: %v", d.node.id, err)
			return
		}
	}
}

// write makes the queued writes durable and notifies the event loop.
func (d *disk) write(queue []write) error {
	var hard pb.HardState
	var entries []pb.Entry
	var written []pb.Message
	flush := func() error {
		if len(written) == 0 {
			return nil
		}
		err := d.log.Save(hard, entries)
		if done := written; err == nil {
			d.node.put(func(in *inbox) { in.written = append(in.written, done...) })
		}
		hard, entries, written = pb.HardState{}, nil, nil
		return err
	}
	for i := range queue {
		w := &queue[i]
		s := w.snapshot
		if s == nil {
			s = w.message.Snapshot
		}
		if s != nil {
			if err := errors.Join(flush(), d.saveSnapshot(s)); err != nil {
				return err
			}
		}
		if w.snapshot != nil {
			continue
		}
		m := &w.message
		if m.Term != 0 {
			hard = pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}
		}
		entries = append(entries, m.Entries...)
		written = append(written, *m)
	}
	return flush()
}

func (d *disk) close() {
	d.queue.close()
	<-d.finished
	close(d.purge)
	_ = d.log.Close() // a crash would also lose unwritten data
}
