package remote

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/tcp"
)

// NodeEnv is the environment variable that marks a replica process. A program that finds it set
// must call [ServeNode] and do nothing else.
const NodeEnv = "CONSBENCH_REPLICA_PROCESS"

// The purposes for which a run connects to an agent. They are part of the handshake.
const (
	ForReplica = "node"
	ForLoad    = "load generator"
)

// Options configure a [Cluster].
type Options struct {
	cluster.Options
	cluster.Hardware
	Report func(error) // receives the errors that networks report; see [tcp.Options]

	// Notify is told when a process goes silent and when it resumes. It is called from any goroutine
	// and may be nil.
	Notify func(text string)
	// Interrupted is closed when the cluster should stop waiting for silent processes. It may be nil.
	Interrupted <-chan struct{}

	Cluster string   // cluster name for handshakes; must be secret
	Listen  string   // host:port of the first replica, and the others use the following ports; port 0 picks free ports
	Node    []string // the command that calls ServeNode; nil runs this program with the argument "node"
	// GOGC and GOMAXPROCS of the replica processes; 0 keeps the default.
	GOGC, Processors int

	// Hosts are the addresses of the agents that run the replicas, one per replica. If it is empty,
	// the replicas are processes on this machine, as configured by Listen and Node.
	Hosts []string
	// Load are the addresses of the agents that run load generators, one per worker. If it is
	// empty, the clients run in this process.
	Load []string
	TLS  *tcp.TLS // for connections from clients to replicas; nil disables TLS
	// Call connects to an agent: to one of Hosts with ForReplica, or to one of Load with ForLoad.
	Call func(purpose, addr string, onMessage func(control.Kind, []byte) error) (*control.Conn, control.Welcome, error)
}

// preciseClients reports whether the clients need precise timers.
func (o *Options) preciseClients() bool { return o.OpenLoop() || o.TakesTime() }

// linkKey identifies a directed link.
type linkKey struct{ from, to smr.NodeID }

// Cluster runs each replica in its own process, on this machine or on others. Clients connect to
// the replicas over TCP. See the package comment for what a crash means here.
//
// Its methods must be called from one goroutine.
type Cluster struct {
	cluster.Clients
	cluster.Links
	cluster.Findings

	opts       Options
	driver     *driver.Live
	clock      int64 // this machine's clock at cluster time 0
	addrs      map[smr.NodeID]string
	members    []*member
	work       driver.Occupation // of the first worker in this process
	generators generators        // the remote load generators
	workers    []*connectedWorker
	changed    map[linkKey]netsim.Link
	stopped    bool
	instant    smr.Time       // when requests sent now should take effect; 0 means immediately
	scheduled  sync.WaitGroup // scheduled requests that have not completed yet
	silences   silences

	furthest cluster.Totals // the furthest progress of any crashed incarnation
}

// member is the state of one replica across all its processes, or incarnations.
type member struct {
	id          smr.NodeID
	host        *host
	reached     string // the address at which remote load generators reach it
	incarnation int
	paused      bool
	dying       *control.Pending // a scheduled kill; nil if there is none
	states      []*replica.State // by group; set by Stop, unless it is not in the final membership

	mu       sync.Mutex // guards the following fields, which reports update
	up       bool       // its process is running, or was until a moment ago
	view     replica.View
	acks     []replica.Ack
	now      cluster.Totals // of the current incarnation
	spent    measure.Usage
	past     cluster.Totals // of earlier incarnations; counters only
	before   measure.Usage
	fresh    bool // the current incarnation has not reported yet
	still    measure.Standstill
	recorded *measure.Set
	groups   []memberGroup

	received uint64 // the bytes that earlier incarnations reported in View.Received
}

func (m *member) status() cluster.ReplicaStatus {
	m.mu.Lock()
	defer m.mu.Unlock()
	return cluster.ReplicaStatus{ID: m.id, Up: m.up, Live: m.up && !m.paused, View: m.view, Acks: m.acks, Standstill: m.still}
}

// named prefixes err with the name of m and, if it runs on a node, with the node's address.
func (m *member) named(err error) error {
	if m.host.addr == "" {
		return fmt.Errorf("%v: %w", m.id, err)
	}
	return fmt.Errorf("%v: node %s: %w", m.id, m.host.addr, err)
}

// New starts a cluster of processes.
func New(o Options) (*Cluster, error) {
	if os.Getenv(NodeEnv) != "" {
		return nil, fmt.Errorf("this process was started as a replica (%s is set) but tried to start a run: the program must call ServeNode instead", NodeEnv)
	}
	addrs, err := tcp.Addresses(o.Listen, o.Replica.Core.Peers)
	if err != nil {
		return nil, err
	}
	r := &Cluster{
		opts: o, addrs: addrs, clock: control.Now(),
		Findings: cluster.NewFindings(nil), changed: make(map[linkKey]netsim.Link),
	}
	r.driver = driver.NewLive(clusterClock(r.clock, control.Now), o.Clients.Workers-len(o.Load), func(int) bool { return o.preciseClients() })
	r.Clients = cluster.NewClients(&o.Options, r.driver, 0)
	r.Supervise, r.Changed = r.exited, r.sendPeriod
	r.FindFrozen = r.frozen
	for _, id := range o.Replica.Core.Peers {
		groups := slices.Repeat([]memberGroup{{events: measure.EventLog{Node: id}}}, max(o.Replica.Groups.Count, 1))
		recorded := measure.NewSet(measure.NewHistogram)
		if o.Replica.Divided > 0 {
			recorded.Commits = measure.NewResponseLog(o.Replica.Divided)
		}
		r.members = append(r.members, &member{id: id, recorded: recorded, groups: groups})
	}
	if err := r.start(); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

// send sends a control request to m if it is up. If its process has exited, Await reports that.
func (r *Cluster) send(m *member, kind control.Kind, v any) {
	if !m.up {
		return
	}
	body := control.Encode(v)
	wait := func(p control.Pending) {
		if _, err := p.Wait(); err != nil && m.host.alive() {
			r.Failed(m.id, err)
		}
	}
	if r.instant > r.Now() {
		p := m.host.At(m.host.localTime(r, r.instant), kind, body)
		r.scheduled.Go(func() { wait(p) })
		return
	}
	wait(m.host.Ask(kind, body))
}

// sendAll sends a request to each member in turn.
func (r *Cluster) sendAll(kind control.Kind, v any) {
	for _, m := range r.members {
		r.send(m, kind, v)
	}
}

// exited returns an error if a replica or load generator has exited unexpectedly or is frozen.
func (r *Cluster) exited() error {
	r.reap(nil)
	if f := r.frozen(); f != nil {
		return f
	}
	if len(r.workers) > 0 {
		r.work.Sample(r.driver, r.opts.Measured)
	}
	for _, m := range r.members {
		if m.up && !m.host.alive() {
			return fmt.Errorf("%v: %w", m.id, m.host.exitError())
		}
	}
	return r.generators.err()
}

func (r *Cluster) sendPeriod() {
	body := binary.LittleEndian.AppendUint64(nil, uint64(r.opts.Measured.From()))
	body = binary.LittleEndian.AppendUint64(body, uint64(r.opts.Measured.To()))
	r.sendAll(msgPeriod, body)
}

func (r *Cluster) member(id smr.NodeID) *member { return r.members[id-1] }

// Replicas implements [cluster.System], based on the replicas' last reports.
func (r *Cluster) Replicas() []cluster.ReplicaStatus {
	r.reap(nil)
	return lists.Map(r.members, (*member).status)
}

// refresh requests a new report from every replica.
func (r *Cluster) refresh() {
	async.Each(r.members, func(_ int, m *member) { r.send(m, msgReport, nil) })
}

// Settled implements [cluster.System]. If the last reports look settled, it confirms this with new
// ones, because they may have been taken at different times.
func (r *Cluster) Settled() bool {
	if !cluster.Settled(r.Replicas(), &r.opts.Replica) {
		return false
	}
	r.refresh()
	return cluster.Settled(r.Replicas(), &r.opts.Replica)
}

// Freeze implements [cluster.System].
func (r *Cluster) Freeze() bool {
	if !r.Settled() {
		return false
	}
	r.sendAll(msgPause, nil)
	r.refresh()
	same := cluster.Settled(r.Replicas(), &r.opts.Replica)
	if !same {
		r.sendAll(msgResume, nil)
	}
	return same
}

// end stops all actors, fetches the replicas' state machines and ends their processes.
func (r *Cluster) end() {
	if r.stopped {
		return
	}
	r.stopped = true
	r.sendAll(msgPause, nil)
	r.refresh()
	final := cluster.Membership(r.Replicas())
	for _, m := range r.members {
		if !m.up {
			continue
		}
		if states, err := m.fetchStates(&r.opts.Replica); err != nil {
			r.Failed(m.id, err)
		} else if final.Contains(m.id) {
			m.states = states
		}
	}
	r.shut()
}

// shut stops the clients and ends all replica processes.
func (r *Cluster) shut() {
	r.stopped = true
	r.driver.Stop()
	for _, m := range r.members {
		r.reap(m)
	}
	r.scheduled.Wait()
	running := lists.Filter(r.members, func(m *member) bool { return m.up })
	async.Each(running, func(_ int, m *member) { m.host.end(control.End) })
	for _, m := range running {
		r.retire(m)
	}
}

// Close implements [cluster.System].
func (r *Cluster) Close() error {
	r.shut()
	for _, m := range r.members {
		if m.host != nil {
			m.host.Close()
		}
	}
	var errs []error
	for _, s := range r.workers {
		errs = append(errs, s.network.Close())
	}
	r.generators.close()
	return errors.Join(errs...)
}
