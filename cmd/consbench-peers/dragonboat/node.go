package dragonboat

import (
	"fmt"
	"math/rand/v2"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lni/dragonboat/v4"
	"github.com/lni/dragonboat/v4/config"
	"github.com/lni/dragonboat/v4/logger"
	"github.com/lni/dragonboat/v4/plugin/tan"
	"github.com/lni/dragonboat/v4/raftio"
	"github.com/lni/dragonboat/v4/statemachine"
	"github.com/lni/vfs"

	"github.com/consbench/consbench/bench/smr"
)

// Protocol is dragonboat with its own goroutines, transport and log.
var Protocol = smr.Protocol{
	Name:    "dragonboat",
	Doc:     "github.com/lni/dragonboat v4.0.0-20221229082114",
	Library: newCluster,

	HostsGroups: true,
	GroupMemory: 400 << 10, // mostly queues
	ReadModes:   []smr.ReadMode{smr.ReadIndex, smr.ReadFollower, smr.ReadStale},
	Setup: []string{
		"github.com/lni/dragonboat v4.0.0-20221229082114", "no-op sessions", "a concurrent state machine", "the in-memory log is a slice",
		"in-process replicas share entry data", "the on-disk log is dragonboat's Tan, or Pebble if groups share it",
	},
}

const (
	patience   = time.Minute
	manyGroups = 32 // Above this number, ticks are longer and queues are shorter.
)

// cluster is what all replicas know.
type cluster struct {
	smr.LibraryConfig
	members map[uint64]dragonboat.Target // their addresses stay the same after a crash
	direct  *direct                      // nil: over TCP
	kept    map[smr.NodeID]*memory       // in place of a disk
	placed  []atomic.Bool                // by group: its designated first leader has been elected
}

// memory is what a replica has in memory that outlives a crash.
type memory struct {
	log   store
	files *vfs.MemFS // snapshots
}

var silence = sync.OnceFunc(func() {
	for _, name := range []string{"config", "dragonboat", "raft", "raftpb", "rsm", "server", "settings", "transport", "logdb", "tan", "fileutil"} {
		logger.GetLogger(name).SetLevel(logger.CRITICAL)
	}
})

func newCluster(c smr.LibraryConfig) (smr.StartReplica, error) {
	if time.Duration(c.Heartbeat) < time.Millisecond {
		return nil, fmt.Errorf("--heartbeat %v is shorter than dragonboat's clock tick; use 1ms or more", time.Duration(c.Heartbeat))
	}
	silence()
	all := &cluster{LibraryConfig: c, members: map[uint64]dragonboat.Target{}, kept: map[smr.NodeID]*memory{}, placed: make([]atomic.Bool, c.Groups)}
	if c.Network != "tcp" {
		all.direct = &direct{ports: map[string]*port{}}
	}
	for _, id := range c.Peers {
		all.members[uint64(id)] = id.String()
		if c.Network == "tcp" {
			address, err := freeAddress()
			if err != nil {
				return nil, err
			}
			all.members[uint64(id)] = address
		}
		if c.Dir == "" {
			all.kept[id] = &memory{log: make(store, max(c.Groups, 1)), files: vfs.NewMem()}
		}
	}
	return all.start, nil
}

// freeAddress finds a port for a replica, which opens it again after a crash. Systems do not give
// ports of this range to outgoing connections, which could take it meanwhile.
func freeAddress() (string, error) {
	for try := 0; ; try++ {
		l, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", 10_000+rand.IntN(20_000)))
		if err == nil {
			return l.Addr().String(), l.Close()
		}
		if try == 100 {
			return "", err
		}
	}
}

// node is one incarnation of a NodeHost. It is also the library's listener for elections.
type node struct {
	*cluster
	id       smr.NodeID
	host     *dragonboat.NodeHost
	replicas []replica // by group

	stopped chan struct{}
	waiting sync.WaitGroup
}

// tick returns the library's unit of time in milliseconds, which is normally a tenth of the heartbeat interval.
// Every tick steps every replica, so many groups get up to half of the interval, if the timeouts remain exact.
func (c *cluster) tick() int64 {
	heartbeat := time.Duration(c.Heartbeat).Milliseconds()
	election := time.Duration(c.ElectionMin).Milliseconds()
	shortest := max(1, heartbeat/10)
	if c.Groups > manyGroups {
		for tick := heartbeat / 2; tick > shortest; tick-- {
			if heartbeat%tick == 0 && election%tick == 0 {
				return tick
			}
		}
	}
	return shortest
}

// queue returns how many proposals of a group may wait to be applied. The library refuses those that
// exceed its IncomingProposalQueueLength, which is 2,048 by default.
func (c *cluster) queue() int {
	const most, least = 1024, 32
	return max(most*manyGroups/max(c.Groups, manyGroups), least)
}

// snapshotAfter returns how many bytes a group applies between snapshots. A snapshot allocates several MiB
// even for a small state, so the groups get much more than equal shares of the interval of a single one.
func (c *cluster) snapshotAfter() int {
	const whole, least = 24, 256 << 10 // Up to this many groups get the whole interval, and none gets fewer bytes.
	return max(c.SnapshotAfter()/max(c.ActiveGroups/whole, 1), least)
}

func (c *cluster) start(id smr.NodeID, machine smr.StateMachine) (first smr.Library, err error) {
	n := &node{cluster: c, id: id, replicas: make([]replica, max(c.Groups, 1)), stopped: make(chan struct{})}
	host := config.NodeHostConfig{
		NodeHostDir: filepath.Join(c.Dir, id.String()), RaftAddress: c.members[uint64(id)],
		RTTMillisecond: uint64(c.tick()), RaftEventListener: n, Expert: config.GetDefaultExpertConfig(),
	}
	expert := &host.Expert
	expert.LogDB, expert.LogDBFactory = config.GetTinyMemLogDBConfig(), tan.Factory
	if loops := uint64(c.Loops); c.Groups > 1 {
		expert.Engine.ExecShards, expert.Engine.ApplyShards = loops, loops
		if !c.SeparateLogs { // Tan's shared mode is not public, so only the default store, Pebble, shares syncs.
			expert.LogDB, expert.LogDBFactory = config.GetLargeMemLogDBConfig(), nil
			expert.LogDB.Shards = loops
		}
	}
	if memory := c.kept[id]; memory != nil {
		expert.LogDBFactory, expert.FS = memory.log, memory.files
	}
	if c.direct != nil {
		expert.TransportFactory = c.direct
	}
	if n.host, err = dragonboat.NewNodeHost(host); err != nil {
		return nil, err
	}
	if first, err = n.StartGroup(0, machine); err != nil {
		n.Stop()
	}
	return first, err
}

// StartGroup implements [smr.GroupHost].
func (n *node) StartGroup(number int, machine smr.StateMachine) (smr.Library, error) {
	r, shard := &n.replicas[number], uint64(number+1)
	*r = replica{node: n, shard: shard, session: n.host.GetNoOPSession(shard), futures: make(chan future, n.queue()), changed: make(chan struct{})}
	members := n.members
	if n.host.HasNodeInfo(shard, uint64(n.id)) {
		members = nil // a restart
	}
	n.waiting.Go(r.wait)
	create := func(uint64, uint64) statemachine.IConcurrentStateMachine { return &fsm{replica: r, machine: machine} }
	return r, n.host.StartConcurrentReplica(members, false, create, config.Config{
		ShardID: shard, ReplicaID: uint64(n.id), PreVote: n.PreVote, CheckQuorum: n.CheckQuorum,
		HeartbeatRTT: uint64(time.Duration(n.Heartbeat).Milliseconds() / n.tick()), ElectionRTT: uint64(time.Duration(n.ElectionMin).Milliseconds() / n.tick()),
	})
}

// LeaderUpdated implements [raftio.IRaftEventListener].
func (n *node) LeaderUpdated(info raftio.LeaderInfo) { n.replicas[info.ShardID-1].update(info) }

// Stop implements [smr.Library].
func (n *node) Stop() {
	for i := range n.replicas {
		r := &n.replicas[i]
		r.mu.Lock()
		r.closed = true
		r.mu.Unlock()
	}
	n.host.Close()
	close(n.stopped)
	n.waiting.Wait()
}
