package hashicorp

import (
	"errors"
	"io"
	"math"
	"net"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/metadb"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/netsim/tcp"
)

// Protocol is hashicorp/raft with its own goroutines, transport and log.
var Protocol = smr.Protocol{
	Name:    "hashicorp",
	Doc:     "github.com/hashicorp/raft v1.7.3",
	Library: newCluster,

	IgnoresCheckQuorum: true, // A leader without a quorum always steps down.
	LimitsPipeline:     true, // It is MaxRPCsInFlight, which is 2 by default.

	ReadModes: []smr.ReadMode{smr.ReadIndex, smr.ReadStale},
	Setup: []string{
		"github.com/hashicorp/raft v1.7.3", "MaxAppendEntries 1024", "BatchApplyCh", "the in-memory log is a ring buffer",
		"in-process replicas share entry data", "the on-disk log is raft-wal v0.4.0 with a cache",
	},
}

const (
	appendEntries = 1024 // in a message, at most
	cached        = 4096 // entries of a log on disk
)

// cluster is what all replicas know.
type cluster struct {
	smr.LibraryConfig
	members raft.Configuration
	stream  func(net.Listener) raft.StreamLayer

	mu     sync.Mutex
	kept   map[smr.NodeID]*stores
	direct map[raft.ServerID]*raft.InmemTransport // in process, of replicas that are up
	addrs  map[raft.ServerID]raft.ServerAddress   // over TCP, likewise
}

// stores are what a replica has on stable storage.
type stores struct {
	log       raft.LogStore
	state     raft.StableStore
	snapshots raft.SnapshotStore
	close     func() error
}

func newCluster(c smr.LibraryConfig) (smr.StartReplica, error) {
	return newClusterOver(c, func(l net.Listener) raft.StreamLayer { return streamLayer{l} })
}

// newClusterOver returns a cluster whose TCP connections come from stream.
func newClusterOver(c smr.LibraryConfig, stream func(net.Listener) raft.StreamLayer) (smr.StartReplica, error) {
	if c.Pipeline > 0 && c.Network != "tcp" {
		return nil, errors.New("--pipeline needs --network tcp, because the library's in-memory transport has a fixed depth")
	}
	all := &cluster{
		LibraryConfig: c, stream: stream, kept: map[smr.NodeID]*stores{},
		direct: map[raft.ServerID]*raft.InmemTransport{}, addrs: map[raft.ServerID]raft.ServerAddress{},
	}
	for _, id := range c.Peers {
		all.members.Servers = append(all.members.Servers, raft.Server{ID: raft.ServerID(id.String()), Address: raft.ServerAddress(id.String())})
	}
	return all.start, nil
}

// replica is one incarnation.
type replica struct {
	cluster   *cluster
	id        smr.NodeID
	raft      *raft.Raft
	leads     atomic.Bool   // as of the library's last notice
	caughtUp  atomic.Uint64 // the last term in which a Barrier succeeded
	transport io.Closer
	stores    *stores

	futures   chan future // in the order in which they were proposed
	trailing  chan uint64 // asks for a snapshot that leaves so many entries in the log
	stopped   chan struct{}
	following sync.WaitGroup
}

type future struct {
	raft.ApplyFuture
	done func(answers []byte, err error)
}

func (c *cluster) start(id smr.NodeID, machine smr.StateMachine) (smr.Library, error) {
	stores, err := c.open(id)
	if err != nil {
		return nil, err
	}
	r := &replica{cluster: c, id: id, stores: stores, futures: make(chan future, 4*appendEntries), trailing: make(chan uint64), stopped: make(chan struct{})}
	cfg := raft.DefaultConfig()
	cfg.LocalID = raft.ServerID(id.String())
	cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = time.Duration(c.ElectionMin), time.Duration(c.ElectionMin), time.Duration(c.ElectionMin)
	cfg.CommitTimeout = time.Duration(c.Heartbeat)
	cfg.PreVoteDisabled = !c.PreVote
	cfg.MaxAppendEntries, cfg.BatchApplyCh = appendEntries, true
	cfg.SnapshotThreshold = math.MaxUint64 // see [fsm.Apply]
	cfg.Logger = hclog.NewNullLogger()
	notices := make(chan bool)
	cfg.NotifyCh = notices
	r.following.Go(func() { r.follow(notices) })
	transport, err := c.connect(cfg.LocalID)
	if err != nil {
		close(r.stopped)
		return nil, errors.Join(err, stores.close())
	}
	r.transport = transport.(io.Closer)
	known, err := raft.HasExistingState(stores.log, stores.state, stores.snapshots)
	if err == nil && !known {
		err = raft.BootstrapCluster(cfg, stores.log, stores.state, stores.snapshots, transport, c.members)
	}
	if err == nil {
		r.raft, err = raft.NewRaft(cfg, &fsm{replica: r, machine: machine}, stores.log, stores.state, stores.snapshots, transport)
	}
	if err != nil {
		close(r.stopped)
		return nil, errors.Join(err, r.transport.Close(), stores.close())
	}
	go r.wait()
	r.following.Go(r.snapshot)
	return r, nil
}

// open opens the stores of a replica. Those in memory outlive a crash.
func (c *cluster) open(id smr.NodeID) (*stores, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.Dir == "" {
		if c.kept[id] == nil {
			c.kept[id] = &stores{newRing(), raft.NewInmemStore(), raft.NewInmemSnapshotStore(), func() error { return nil }}
		}
		return c.kept[id], nil
	}
	dir := filepath.Join(c.Dir, id.String())
	if err := os.MkdirAll(filepath.Join(dir, "wal"), 0o755); err != nil {
		return nil, err
	}
	meta := new(metadb.BoltMetaDB) // the log does not close it, and nobody else could open it again
	log, err := wal.Open(filepath.Join(dir, "wal"), wal.WithLogger(hclog.NewNullLogger()), wal.WithMetaStore(meta))
	if err != nil {
		return nil, errors.Join(err, meta.Close())
	}
	closeLog := func() error { return errors.Join(log.Close(), meta.Close()) }
	cache, err := raft.NewLogCache(cached, log)
	if err != nil {
		return nil, errors.Join(err, closeLog())
	}
	snapshots, err := raft.NewFileSnapshotStoreWithLogger(dir, 2, hclog.NewNullLogger())
	if err != nil {
		return nil, errors.Join(err, closeLog())
	}
	return &stores{cache, log, snapshots, closeLog}, nil
}

// connect makes a transport. Servers go by their IDs, for the address is another after a crash.
func (c *cluster) connect(id raft.ServerID) (raft.Transport, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.Network == "tcp" {
		l, err := tcp.Listen("127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		t := raft.NewNetworkTransportWithConfig(&raft.NetworkTransportConfig{
			Stream: c.stream(l), ServerAddressProvider: c, MaxPool: 3, Timeout: 10 * time.Second, Logger: hclog.NewNullLogger(),
			MaxRPCsInFlight: c.Pipeline,
		})
		c.addrs[id] = t.LocalAddr()
		return t, nil
	}
	_, t := raft.NewInmemTransport(raft.ServerAddress(id))
	for peer, other := range c.direct {
		t.Connect(raft.ServerAddress(peer), other)
		other.Connect(raft.ServerAddress(id), t)
	}
	c.direct[id] = t
	return t, nil
}

// streamLayer gives the library's transport the socket options of consbench's own connections.
type streamLayer struct{ net.Listener }

// Dial implements [raft.StreamLayer].
func (streamLayer) Dial(to raft.ServerAddress, timeout time.Duration) (net.Conn, error) {
	return tcp.Dialer(timeout).Dial("tcp", string(to))
}

// ServerAddr implements [raft.ServerAddressProvider].
func (c *cluster) ServerAddr(id raft.ServerID) (raft.ServerAddress, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if addr, ok := c.addrs[id]; ok {
		return addr, nil
	}
	return "", errors.New("hashicorp: " + string(id) + " is down")
}

// Propose implements [smr.Library].
func (r *replica) Propose(data []byte, done func([]byte, error)) {
	select {
	case r.futures <- future{r.raft.Apply(data, 0), done}:
	case <-r.stopped:
	}
}

// follow notes whether the replica leads. The library waits until it has.
func (r *replica) follow(notices <-chan bool) {
	for {
		select {
		case leads := <-notices:
			r.leads.Store(leads)
		case <-r.stopped:
			return
		}
	}
}

// snapshot takes the snapshots that the state machine asks for, which cannot wait for them itself.
func (r *replica) snapshot() {
	for cfg := r.raft.ReloadableConfig(); ; {
		select {
		case cfg.TrailingLogs = <-r.trailing:
			if r.raft.ReloadConfig(cfg) == nil {
				_ = r.raft.Snapshot().Error() // the next one makes up for it
			}
		case <-r.stopped:
			return
		}
	}
}

// errLost is the answer where the replica no longer knows what becomes of an entry.
var errLost = errors.New("hashicorp: no longer the leader")

// wait passes on what becomes of entries, which is decided in their order. It may outlast the
// replica: the library never decides on an entry that it had queued when it was shut down.
func (r *replica) wait() {
	for {
		select {
		case <-r.stopped:
			return
		case f := <-r.futures:
			err := f.Error()
			switch {
			case async.IsClosed(r.stopped):
				return
			case errors.Is(err, raft.ErrNotLeader):
				f.done(nil, smr.ErrNotLeader)
			case err != nil:
				f.done(nil, err)
			default:
				if answers, _ := f.Response().([]byte); answers != nil {
					f.done(answers, nil)
				} else {
					f.done(nil, errLost)
				}
			}
		}
	}
}

// Status implements [smr.Library].
func (r *replica) Status() smr.Status {
	_, leader := r.raft.LeaderWithID()
	s := smr.Status{Term: r.raft.CurrentTerm()}
	for _, id := range r.cluster.Peers {
		if leader == raft.ServerID(id.String()) {
			s.Leader = id
		}
	}
	if r.raft.State() == raft.Leader {
		s.Role = smr.Leader
	}
	return s
}

// Stop implements [smr.Library].
func (r *replica) Stop() {
	c, id := r.cluster, raft.ServerID(r.id.String())
	c.mu.Lock()
	delete(c.addrs, id)
	delete(c.direct, id)
	for _, other := range c.direct {
		other.Disconnect(raft.ServerAddress(id))
	}
	c.mu.Unlock()
	_ = r.raft.Shutdown().Error() // these end as a crash does
	_ = r.transport.Close()
	close(r.stopped)
	r.following.Wait()
	_ = r.stores.close()
}

// fsm is the state machine in the library's terms.
type fsm struct {
	replica *replica
	machine smr.StateMachine

	entries uint64 // applied since a snapshot was asked for
	grown   int    // their bytes
}

// Apply implements [raft.FSM]. Only a leader is asked for answers.
// Snapshots go by bytes: the library would count entries, and keep gigabytes of large ones.
func (f *fsm) Apply(log *raft.Log) any {
	f.entries++
	if f.grown += len(log.Data); f.grown > f.replica.cluster.SnapshotAfter() {
		select {
		case f.replica.trailing <- f.entries:
			f.entries, f.grown = 0, 0
		default: // one is being written
		}
	}
	return f.machine.Apply(log.Data, f.replica.leads.Load())
}

// Snapshot implements [raft.FSM].
func (f *fsm) Snapshot() (raft.FSMSnapshot, error) { return image(f.machine.Snapshot()), nil }

// Restore implements [raft.FSM].
func (f *fsm) Restore(snapshot io.ReadCloser) error {
	defer snapshot.Close()
	data, err := io.ReadAll(snapshot)
	if err != nil {
		return err
	}
	return f.machine.Restore(data)
}

type image []byte

// Persist implements [raft.FSMSnapshot].
func (i image) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(i); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

// Release implements [raft.FSMSnapshot].
func (i image) Release() {}
