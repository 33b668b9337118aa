package systemtest

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
)

// sharedLog is a small replicated log with a goroutine for each replica. Its entries are in
// memory that outlives a crash, and the lowest replica that is up leads.
type sharedLog struct {
	mu       sync.Mutex
	changed  *sync.Cond
	entries  []*sharedEntry
	replicas map[smr.NodeID]*sharedReplica // that are up
	saved    map[smr.NodeID]sharedSnapshot // of those that are not
	leader   smr.NodeID
	term     uint64
}

type sharedEntry struct {
	data     []byte
	proposer *sharedReplica
	done     func(answers []byte, err error)
}

type sharedSnapshot struct {
	next  int // entry that follows
	image []byte
}

type sharedReplica struct {
	log      *sharedLog
	id       smr.NodeID
	machine  smr.StateMachine
	stopped  bool // guarded by log.mu
	finished chan struct{}
}

// elect makes the lowest replica that is up the leader. The caller holds mu.
func (l *sharedLog) elect() {
	leader := smr.None
	for id := range l.replicas {
		if leader == smr.None || id < leader {
			leader = id
		}
	}
	if leader != l.leader {
		l.leader = leader
		l.term++
	}
}

func (l *sharedLog) start(id smr.NodeID, machine smr.StateMachine) (smr.Library, error) {
	r := &sharedReplica{log: l, id: id, machine: machine, finished: make(chan struct{})}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.replicas[id] = r
	if l.leader == smr.None {
		l.elect()
	}
	saved := l.saved[id]
	if saved.image != nil {
		if err := machine.Restore(saved.image); err != nil {
			return nil, err
		}
	}
	go r.run(saved.next)
	return r, nil
}

// run applies the entries from next on, in the order of the log.
func (r *sharedReplica) run(next int) {
	defer close(r.finished)
	l := r.log
	for ; ; next++ {
		l.mu.Lock()
		for next == len(l.entries) && !r.stopped {
			l.changed.Wait()
		}
		if r.stopped {
			l.saved[r.id] = sharedSnapshot{next, r.machine.Snapshot()}
			l.mu.Unlock()
			return
		}
		e := l.entries[next]
		l.mu.Unlock()
		answers := r.machine.Apply(e.data, e.proposer == r)
		if e.proposer == r {
			e.done(answers, nil)
		}
	}
}

func (r *sharedReplica) Propose(data []byte, done func([]byte, error)) {
	l := r.log
	l.mu.Lock()
	leads := l.leader == r.id && !r.stopped
	if leads {
		l.entries = append(l.entries, &sharedEntry{data, r, done})
		l.changed.Broadcast()
	}
	l.mu.Unlock()
	if !leads {
		done(nil, smr.ErrNotLeader)
	}
}

func (r *sharedReplica) Status() smr.Status {
	l := r.log
	l.mu.Lock()
	defer l.mu.Unlock()
	s := smr.Status{Term: l.term, Leader: l.leader}
	if l.leader == r.id {
		s.Role = smr.Leader
	}
	return s
}

func (r *sharedReplica) Stop() {
	l := r.log
	l.mu.Lock()
	r.stopped = true
	delete(l.replicas, r.id)
	if l.leader == r.id {
		l.elect()
	}
	l.changed.Broadcast()
	l.mu.Unlock()
	<-r.finished
}

// library is a protocol whose replicas are those of a sharedLog.
func library() smr.Protocol {
	return smr.Protocol{
		Name: "shared", Doc: "a log in shared memory",
		Setup: []string{"shared memory v1"},
		Library: func(c smr.LibraryConfig) (smr.StartReplica, error) {
			if c.Network != bench.NetworkInproc || c.Dir != "" {
				return nil, errors.New("its replicas share memory")
			}
			l := &sharedLog{replicas: map[smr.NodeID]*sharedReplica{}, saved: map[smr.NodeID]sharedSnapshot{}}
			l.changed = sync.NewCond(&l.mu)
			return l.start, nil
		},
	}
}

// libraryRun is a short run of a library whose leader crashes in the midst of it.
func libraryRun() bench.Config {
	c := bench.Defaults()
	c.Protocols, c.Network, c.Delay, c.Jitter = []string{"shared"}, bench.NetworkInproc, 0, 0
	c.Clients, c.Keys, c.Warmup, c.Duration = 8, 100, 10*time.Millisecond, 500*time.Millisecond
	c.Rate = 20_000
	c.Drain = time.Minute // a loaded machine is no error
	c.Faults = []string{"crash leader at 100ms for 100ms"}
	return c
}

// TestLibraryLimits: what a library cannot do or would not follow is refused, not ignored.
func TestLibraryLimits(t *testing.T) {
	for want, change := range map[string]func(*bench.Config){
		"--network":               func(c *bench.Config) { c.Network, c.Delay = bench.NetworkSim, time.Millisecond },
		"share memory":            func(c *bench.Config) { c.Network = bench.NetworkTCP },
		"--delay":                 func(c *bench.Config) { c.Delay = time.Millisecond },
		"--loss":                  func(c *bench.Config) { c.Loss = .1 },
		"--bandwidth":             func(c *bench.Config) { c.Bandwidth = 1e6 },
		"--fsync":                 func(c *bench.Config) { c.Storage, c.Fsync = bench.StorageDisk, "always" },
		"--sync-latency":          func(c *bench.Config) { c.SyncLatency = time.Millisecond },
		"--fault: isolate leader": func(c *bench.Config) { c.Faults = []string{"isolate leader at 100ms for 100ms"} },
	} {
		c := libraryRun()
		change(&c)
		if _, err := bench.Run(context.Background(), c, []smr.Protocol{library()}, nil); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", want, err)
		}
	}
}

// TestLibraryElsewhere: what needs virtual time, or to know when somebody is elected, refuses a
// library.
func TestLibraryElsewhere(t *testing.T) {
	p := library()
	c := elections.Defaults()
	c.Protocol = p.Name
	_, virtual := swarm.Run(context.Background(), p, swarm.Draw(p, 1))
	for what, err := range map[string]error{"elections": elections.Check(&c, &p), "check": virtual} {
		if err == nil || !strings.Contains(err.Error(), "runs only in real time") {
			t.Errorf("%s: %v", what, err)
		}
	}
}
