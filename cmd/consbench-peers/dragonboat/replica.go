package dragonboat

import (
	"errors"
	"io"
	"sync"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/client"
	"github.com/lni/dragonboat/v4/raftio"
	"github.com/lni/dragonboat/v4/statemachine"

	"github.com/consbench/consbench/bench/smr"
)

// replica is a node's replica of one group, which the library calls a shard.
type replica struct {
	*node
	shard   uint64 // the number of the group, counted from 1
	session *client.Session
	futures chan future // in the order in which they were proposed

	mu      sync.Mutex
	closed  bool          // host is not to be called any more
	status  smr.Status    // as of the library's last notice
	deposed chan struct{} // closed when the replica does not lead any more
	changed chan struct{} // closed and replaced when the leader or the term changes
}

type future struct {
	request *dragonboat.RequestState
	deposed <-chan struct{}
	done    func(answers []byte, err error)
}

// update records a change of the leader or of the term.
func (r *replica) update(info raftio.LeaderInfo) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if info.Term != r.status.Term || smr.NodeID(info.LeaderID) != r.status.Leader {
		close(r.changed)
		r.changed = make(chan struct{})
	}
	was := r.status.Role
	r.status = smr.Status{Term: info.Term, Leader: smr.NodeID(info.LeaderID)}
	if info.LeaderID == uint64(r.id) && r.mayLead() {
		r.status.Role = smr.Leader
	}
	switch {
	case was != smr.Leader && r.status.Role == smr.Leader:
		r.deposed = make(chan struct{})
	case was == smr.Leader && r.status.Role != smr.Leader:
		close(r.deposed)
	}
}

// mayLead reports whether a replica that has been elected should serve. If it is not the designated first
// leader of one of several groups, it transfers the leadership instead. r.mu must be held.
func (r *replica) mayLead() bool {
	number := int(r.shard - 1)
	if r.Groups <= 1 || r.placed[number].Load() {
		return true
	}
	first := r.Peers[number%len(r.Peers)]
	if first == r.id {
		r.placed[number].Store(true)
		return true
	}
	go r.transfer(r.status.Term, first)
	return false
}

// transfer repeats a request to transfer the leadership until the term has ended.
func (r *replica) transfer(term uint64, to smr.NodeID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.closed && r.status.Term == term {
		_ = r.host.RequestLeaderTransfer(r.shard, uint64(to)) // It fails if an earlier request is pending.
		time.AfterFunc(time.Duration(r.Heartbeat), func() { r.transfer(term, to) })
	}
}

// Status implements [smr.Library].
func (r *replica) Status() smr.Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.status
}

// Propose implements [smr.Library]. The library would pass on what a follower is asked for.
func (r *replica) Propose(data []byte, done func([]byte, error)) {
	f := future{done: done}
	err := smr.ErrNotLeader
	r.mu.Lock()
	if r.status.Role == smr.Leader && !r.closed {
		f.deposed = r.deposed
		f.request, err = r.host.Propose(r.session, data, patience)
	}
	r.mu.Unlock()
	if err != nil {
		done(nil, smr.ErrNotLeader)
		return
	}
	select {
	case r.futures <- f:
	case <-r.stopped:
	}
}

// errLost is the answer where the replica no longer knows what becomes of an entry.
var errLost = errors.New("dragonboat: no longer the leader")

// wait passes on what becomes of entries, which is decided in their order. The library says
// nothing of those that another leader has overwritten.
func (r *replica) wait() {
	for {
		select {
		case <-r.stopped:
			return
		case f := <-r.futures:
			select {
			case result := <-f.request.ResultC():
				answers := result.GetResult().Data
				f.request.Release()
				switch {
				case result.Dropped():
					f.done(nil, smr.ErrNotLeader)
				case result.Completed() && answers != nil:
					f.done(answers, nil)
				default:
					f.done(nil, errLost)
				}
			case <-f.deposed:
				f.done(nil, errLost)
			case <-r.stopped:
				return
			}
		}
	}
}

// fsm is the state machine in the library's terms.
type fsm struct {
	replica *replica
	machine smr.StateMachine

	grown int    // bytes applied since the last snapshot
	saved uint64 // index of its last entry
}

// Update implements [statemachine.IConcurrentStateMachine]. Only a leader is asked for answers.
// Snapshots are as frequent as those of our protocols: the library would count entries.
func (f *fsm) Update(entries []statemachine.Entry) ([]statemachine.Entry, error) {
	leads := f.replica.Status().Role == smr.Leader
	for i := range entries {
		e := &entries[i]
		f.grown += len(e.Cmd)
		e.Result.Data = f.machine.Apply(e.Cmd, leads)
	}
	if last := entries[len(entries)-1].Index; f.grown > f.replica.snapshotAfter() {
		_, err := f.replica.host.RequestSnapshot(f.replica.shard, dragonboat.SnapshotOption{OverrideCompactionOverhead: true, CompactionOverhead: last - f.saved}, patience)
		if err == nil { // else one is being written
			f.grown, f.saved = 0, last
		}
	}
	return entries, nil
}

// PrepareSnapshot implements [statemachine.IConcurrentStateMachine].
func (f *fsm) PrepareSnapshot() (any, error) { return f.machine.Snapshot(), nil }

// SaveSnapshot implements [statemachine.IConcurrentStateMachine].
func (f *fsm) SaveSnapshot(image any, w io.Writer, _ statemachine.ISnapshotFileCollection, _ <-chan struct{}) error {
	_, err := w.Write(image.([]byte))
	return err
}

// RecoverFromSnapshot implements [statemachine.IConcurrentStateMachine].
func (f *fsm) RecoverFromSnapshot(r io.Reader, _ []statemachine.SnapshotFile, _ <-chan struct{}) error {
	image, err := io.ReadAll(r)
	if err != nil {
		return err
	}
	return f.machine.Restore(image)
}

// Lookup implements [statemachine.IConcurrentStateMachine]. It is never called, because
// consbench reads its state machine directly after [replica.AwaitReadable].
func (f *fsm) Lookup(any) (any, error) { return nil, errors.ErrUnsupported }

// Close implements [statemachine.IConcurrentStateMachine].
func (f *fsm) Close() error { return nil }
