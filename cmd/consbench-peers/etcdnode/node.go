package etcdnode

import (
	"errors"
	"io"
	"log"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/smr"
)

// Protocol is etcd's Raft library with its own event loop, transport and log.
var Protocol = smr.Protocol{
	Name:    "etcd-node",
	Doc:     "go.etcd.io/raft v3.6.0 with its own event loop, transport and log",
	Library: newCluster,

	ReadModes: []smr.ReadMode{smr.ReadIndex, smr.ReadFollower, smr.ReadStale},
	Setup: []string{
		"go.etcd.io/raft v3.6.0 in its own event loop", "one proposal message per event-loop iteration", "messages up to 1 MiB", "asynchronous storage writes",
		"in-process replicas share entry data", "the on-disk log is etcd's WAL v3.6.18",
	},
}

// cluster is the state that all replicas share.
type cluster struct {
	smr.LibraryConfig
	members pb.ConfState
	kept    map[smr.NodeID]*raft.MemoryStorage // in-memory logs, which survive a crash
	reads   atomic.Uint64                      // the ID of the last read request

	mu    sync.Mutex
	nodes map[smr.NodeID]*node  // the running replicas
	addrs map[smr.NodeID]string // their TCP addresses
}

func newCluster(c smr.LibraryConfig) (smr.StartReplica, error) {
	all := &cluster{LibraryConfig: c, nodes: map[smr.NodeID]*node{}, addrs: map[smr.NodeID]string{}, kept: map[smr.NodeID]*raft.MemoryStorage{}}
	for _, id := range c.Peers {
		all.members.Voters = append(all.members.Voters, uint64(id))
		all.kept[id] = raft.NewMemoryStorage()
	}
	return all.start, nil
}

// ticks is the number of ticks per heartbeat interval. Timeouts are whole numbers of ticks.
const ticks = 10

// maxMessage bounds the entries in a message, in bytes.
const maxMessage = 1 << 20

// node is one incarnation of a replica. Fields belong to its event loop unless they are marked as
// shared.
type node struct {
	cluster *cluster
	id      smr.NodeID
	machine smr.StateMachine
	raft    *raft.RawNode
	memory  *raft.MemoryStorage
	disk    *disk // nil if the log is only in memory
	network transport

	applied uint64
	saved   uint64     // index of the newest snapshot
	grown   int        // bytes applied since that snapshot
	open    []proposal // local proposals that are not applied yet, in log order
	sent    []uint64   // the peers that were sent a snapshot since the last heartbeat

	appliedTerm uint64 // the term of the last entry that this incarnation applied
	read        *read  // the read request in progress, or nil

	wake     chan struct{}
	quit     chan struct{}
	finished chan struct{}

	mu     sync.Mutex // guards what follows, which is shared
	inbox  inbox
	status smr.Status
}

// inbox holds the inputs that wait for the event loop.
type inbox struct {
	messages  []pb.Message
	written   []pb.Message // MsgStorageAppend that are durable
	proposals []proposal
	read      *read
}

type proposal struct {
	data        []byte
	done        func(answers []byte, err error)
	index, term uint64
}

// start starts a replica from the contents of its log.
func (c *cluster) start(id smr.NodeID, machine smr.StateMachine) (smr.Library, error) {
	n := &node{
		cluster: c, id: id, machine: machine,
		wake: make(chan struct{}, 1), quit: make(chan struct{}), finished: make(chan struct{}),
	}
	if err := n.recover(); err != nil {
		return nil, err
	}
	tick := time.Duration(c.Heartbeat / ticks)
	var err error
	if n.raft, err = raft.NewRawNode(&raft.Config{
		ID: uint64(id), Storage: n.memory, Applied: n.applied,
		HeartbeatTick: ticks, ElectionTick: int(time.Duration(c.ElectionMin) / tick),
		PreVote: c.PreVote, CheckQuorum: c.CheckQuorum, DisableProposalForwarding: true,
		AsyncStorageWrites: true, MaxSizePerMsg: maxMessage, MaxInflightMsgs: 4096, MaxCommittedSizePerReady: 64 << 20,
		Logger: &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}); err != nil {
		return nil, err
	}
	if n.network, err = c.connect(n); err != nil {
		return nil, err
	}
	c.mu.Lock()
	c.nodes[id] = n
	c.mu.Unlock()
	go n.run(tick)
	return n, nil
}

// recover loads the in-memory log and restores the state machine from the newest snapshot.
func (n *node) recover() (err error) {
	c := n.cluster
	n.memory = c.kept[n.id]
	if c.Dir != "" {
		n.disk, n.memory, err = c.open(n)
	} else if last, _ := n.memory.LastIndex(); last == 0 { // the first start
		err = n.memory.ApplySnapshot(c.beginning())
	}
	if err != nil {
		return err
	}
	snapshot, err := n.memory.Snapshot()
	if err != nil {
		return err
	}
	return n.restore(&snapshot)
}

// beginning returns the initial snapshot of every log, which lists the members.
func (c *cluster) beginning() pb.Snapshot {
	return pb.Snapshot{Metadata: pb.SnapshotMetadata{Index: 1, Term: 1, ConfState: c.members}}
}

func (n *node) restore(s *pb.Snapshot) error {
	n.applied, n.saved, n.grown = s.Metadata.Index, s.Metadata.Index, 0
	if len(s.Data) == 0 { // the initial snapshot
		return nil
	}
	return n.machine.Restore(s.Data)
}

// run is the event loop.
func (n *node) run(tick time.Duration) {
	defer close(n.finished)
	ticker := time.NewTicker(tick)
	defer ticker.Stop()
	for k := 1; ; {
		select {
		case <-n.quit:
			return
		case <-ticker.C:
			if k++; k%ticks == 0 {
				n.probe()
			}
			n.raft.Tick()
		case <-n.wake:
		}
		if err := n.iterate(); err != nil {
			log.Printf("etcd-node: n%d stopped: %v", n.id, err)
			return
		}
	}
}

// probe reports the snapshots that were sent as delivered. The library then sends the following
// entries, and sends another snapshot if the peer rejects them.
func (n *node) probe() {
	for _, id := range n.sent {
		n.raft.ReportSnapshot(id, raft.SnapshotFinish)
	}
	n.sent = n.sent[:0]
}

// iterate handles all waiting inputs and then all output of the library.
func (n *node) iterate() error {
	n.mu.Lock()
	in := n.inbox
	n.inbox = inbox{}
	n.mu.Unlock()
	for i := range in.written {
		if err := n.written(&in.written[i]); err != nil {
			return err
		}
	}
	for _, m := range in.messages {
		_ = n.raft.Step(m) // a rejected message is treated as lost
	}
	n.propose(in.proposals)
	if in.read != nil {
		n.requestRead(in.read)
	}
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		n.confirmRead(ready.ReadStates)
		messages := ready.Messages
		out := messages[:0:0]
		for i := range messages {
			switch m := &messages[i]; {
			case m.To == raft.LocalApplyThread:
				n.apply(m)
			case m.To != raft.LocalAppendThread:
				if m.Type == pb.MsgSnap {
					n.sent = append(n.sent, m.To)
				}
				out = append(out, *m)
			case n.disk != nil:
				n.disk.append(*m)
			default:
				if err := n.written(m); err != nil {
					return err
				}
			}
		}
		n.network.send(out)
	}
	n.publishStatus()
	return nil
}

// written adds a durable write to the in-memory log that the library reads, and sends its responses.
func (n *node) written(m *pb.Message) error {
	if m.Snapshot != nil {
		if err := errors.Join(n.memory.ApplySnapshot(*m.Snapshot), n.restore(m.Snapshot)); err != nil {
			return err
		}
	}
	if m.Term != 0 {
		if err := n.memory.SetHardState(pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}); err != nil {
			return err
		}
	}
	if err := n.memory.Append(m.Entries); err != nil {
		return err
	}
	out := m.Responses[:0:0]
	for _, r := range m.Responses {
		if r.To == uint64(n.id) {
			_ = n.raft.Step(r) // a rejected message is treated as lost
		} else {
			out = append(out, r)
		}
	}
	n.network.send(out)
	return nil
}

// propose hands all proposals to the library at once.
func (n *node) propose(list []proposal) {
	if len(list) == 0 {
		return
	}
	entries := make([]pb.Entry, len(list))
	for i := range list {
		entries[i].Data = list[i].data
	}
	if err := n.raft.Step(pb.Message{Type: pb.MsgProp, From: uint64(n.id), Entries: entries}); err != nil {
		for i := range list {
			list[i].done(nil, smr.ErrNotLeader)
		}
		return
	}
	for i := range list { // the library has numbered the entries
		list[i].data, list[i].index, list[i].term = nil, entries[i].Index, entries[i].Term
	}
	n.open = append(n.open, list...)
}

// errUnknown is the result of a proposal whose outcome depends on another leader.
var errUnknown = errors.New("etcd-node: no longer the leader")

// apply applies committed entries and reports that to the library.
func (n *node) apply(m *pb.Message) {
	for i := range m.Entries {
		e := &m.Entries[i]
		n.applied, n.appliedTerm = e.Index, e.Term
		for len(n.open) > 0 && (n.open[0].index < e.Index || n.open[0].index == e.Index && n.open[0].term != e.Term) {
			n.open[0].done(nil, errUnknown)
			n.open = n.open[1:]
		}
		if len(e.Data) == 0 {
			continue // a new leader's no-op
		}
		n.grown += len(e.Data)
		own := len(n.open) > 0 && n.open[0].index == e.Index
		answers := n.machine.Apply(e.Data, own)
		if own {
			n.open[0].done(answers, nil)
			n.open = n.open[1:]
		}
	}
	for _, r := range m.Responses {
		_ = n.raft.Step(r)
	}
	if n.grown > n.cluster.SnapshotAfter() {
		n.snapshot()
	}
}

// snapshot takes a snapshot and compacts the log up to the previous one.
func (n *node) snapshot() {
	s, err := n.memory.CreateSnapshot(n.applied, &n.cluster.members, n.machine.Snapshot())
	if err != nil {
		return // a snapshot from the leader is newer
	}
	_ = n.memory.Compact(n.saved) // it may already be compacted
	n.saved, n.grown = n.applied, 0
	if n.disk != nil {
		n.disk.save(s)
	}
}

// publishStatus updates the shared status, completes the pending read if possible, and fails the
// pending proposals if this replica has stopped leading.
func (n *node) publishStatus() {
	s := n.raft.BasicStatus()
	status := smr.Status{Term: s.Term, Leader: smr.NodeID(s.Lead)}
	if s.RaftState == raft.StateLeader {
		status.Role = smr.Leader
	}
	n.mu.Lock()
	was := n.status
	n.status = status
	n.mu.Unlock()
	n.settleRead(was, status)
	if was.Role == smr.Leader && status.Role != smr.Leader {
		for i := range n.open {
			n.open[i].done(nil, errUnknown)
		}
		n.open = nil
	}
}

// put adds to the inbox and wakes the loop.
func (n *node) put(add func(*inbox)) {
	n.mu.Lock()
	add(&n.inbox)
	n.mu.Unlock()
	select {
	case n.wake <- struct{}{}:
	default:
	}
}

// Propose implements [smr.Library].
func (n *node) Propose(data []byte, done func([]byte, error)) {
	n.put(func(in *inbox) { in.proposals = append(in.proposals, proposal{data: data, done: done}) })
}

// Status implements [smr.Library].
func (n *node) Status() smr.Status {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.status
}

// Stop implements [smr.Library].
func (n *node) Stop() {
	c := n.cluster
	c.mu.Lock()
	delete(c.nodes, n.id)
	delete(c.addrs, n.id)
	c.mu.Unlock()
	close(n.quit)
	<-n.finished
	n.network.close()
	if n.disk != nil {
		n.disk.close()
	}
}
