package remote

import (
	"cmp"
	"crypto/tls"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/remote/certs"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/tcp"
)

// How often a replica process sends a report, and how often a report includes latencies. Whatever a
// killed process has not reported is lost.
const (
	reportEvery  = 10 * time.Millisecond
	latencyEvery = 10 // reports
)

// Place holds the settings that come from a process's machine instead of from the run. It is passed
// as JSON in [NodeEnv] or [LoadEnv]. If Replicas, Clients or Dir is empty, the run decides.
type Place struct {
	Replicas string `json:",omitempty"` // address to listen on for other replicas
	Clients  string `json:",omitempty"` // address to listen on for clients
	Dir      string `json:",omitempty"` // directory for logs
	Certs    string `json:",omitempty"` // certificate directory (see package certs); empty disables TLS

	tls *tcp.TLS // loaded from Certs
}

// placeOf reads a Place from the named environment variable.
func placeOf(name string) (place Place, err error) {
	text := os.Getenv(name)
	if text == "" {
		return place, nil
	}
	if err := json.Unmarshal([]byte(text), &place); err != nil {
		return place, fmt.Errorf("%s: %w", name, err)
	}
	if place.Certs != "" {
		id, err := certs.Load(place.Certs)
		if err != nil {
			return place, err
		}
		place.tls = TLS(id)
	}
	return place, nil
}

// TLS returns the TLS configuration for an identity. Replicas accept connections from nodes (other
// replicas and load generators) and from the controlling run (its clients).
func TLS(id *certs.Identity) *tcp.TLS {
	return &tcp.TLS{
		Server: id.Server(certs.Node, certs.Control),
		Client: func(addr string) *tls.Config { return id.Client(certs.Node, addr) },
	}
}

// remoteNode is one incarnation of a replica in its own process.
type remoteNode struct {
	process
	known    []smr.Protocol
	cfg      nodeConfig
	network  *tcp.Network
	clients  *tcp.Network
	port     netsim.Port
	commands commandReader
	board    replica.Board
	log      wal.Store
	events   []measure.EventLog // by group; since the last report
	period   *measure.Period
	replica  *replica.Host
	changes  *changeWatch // nil unless the run has operations

	recorded *measure.Set // since the last full report

	mu       sync.Mutex // guards the following fields, which the replica appends to
	marks    []digestMark
	points   []pointMark
	problems []string
	refusals []string

	// These fields are guarded by out.
	busy     smr.Time     // the work of the event loop up to the last full report
	spare    *measure.Set // swapped with recorded, and empty between reports
	reports  int
	outgoing report
	reported []groupProgress // by group, if there are several

	halted  bool // the replica is not being run; belongs to the event loop
	started bool
}

// Turn implements [driver.Actor]. It runs the replica and flushes the responses to its clients.
func (n *remoteNode) Turn(now smr.Time) (wake smr.Time) {
	n.commands.now = now
	n.commands.port.PeerChanges(func(smr.NodeID, bool) {})
	wake = n.replica.Turn(now)
	n.commands.port.Flush(now)
	if n.replica.Stopped() {
		n.stop(n.replica.Failure())
	}
	if n.changes != nil {
		wake = min(wake, n.changes.check(now, n.id(), n.board.View()))
	}
	return min(wake, n.commands.port.Due())
}

// stop ends the process with an error that names the replica.
func (n *remoteNode) stop(why error) { n.die(fmt.Errorf("%v stopped: %w", n.id(), why)) }

// networkError receives the errors of the node's networks. It ends the process if the machine has
// run out of connections, because the replica could not take part in the cluster.
func (n *remoteNode) networkError(err error) {
	if tcp.Exhausted(err) {
		n.stop(err)
		return
	}
	n.note(&n.refusals, err)
}

// note adds err to n.problems or n.refusals.
func (n *remoteNode) note(list *[]string, err error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(*list) < cluster.MaxProblems {
		*list = append(*list, err.Error())
	}
}

// ServeNode runs a replica process. It reads control requests from a [Cluster] on in, writes
// replies to out, and returns when in is closed. known lists the protocols that it can run.
func ServeNode(known []smr.Protocol, in io.Reader, out io.Writer) error {
	n := &remoteNode{known: known, halted: true}
	n.recorded, n.spare = measure.NewSet(measure.NewHistogram), measure.NewSet(measure.NewHistogram)
	return n.serve(n, &n.cfg, NodeEnv, in, out)
}

// configure applies the machine's [Place] on top of the run's configuration, and configures the Go
// runtime.
func (n *remoteNode) configure() {
	if n.place.Replicas != "" {
		n.cfg.Addrs[n.id()], n.cfg.Client = n.place.Replicas, n.place.Clients
	}
	n.cfg.Hardware.Storage.Dir = cmp.Or(n.place.Dir, n.cfg.Hardware.Storage.Dir)
	if n.cfg.GOGC > 0 {
		debug.SetGCPercent(n.cfg.Replica.Footprint().GCPercent(n.cfg.GOGC))
	}
	if n.cfg.Processors > 0 {
		runtime.GOMAXPROCS(n.cfg.Processors)
	}
}

func (n *remoteNode) id() smr.NodeID { return n.cfg.Replica.Core.ID }

// open creates the replica and recovers it from its log.
func (n *remoteNode) open() (reply any, err error) {
	n.configure()
	cfg := &n.cfg
	i := slices.IndexFunc(n.known, func(p smr.Protocol) bool { return p.Name == cfg.Protocol })
	if i < 0 {
		return nil, fmt.Errorf("this program has no protocol %q", cfg.Protocol)
	}
	cfg.Replica.Protocol = n.known[i]
	if err := checkGroups(cfg.Replica.Groups); err != nil {
		return nil, err
	}
	if err := checkSizes(cfg.Replica.Mixed.Sizes, cfg.Replica.ValueSize); err != nil {
		return nil, err
	}
	if err := cfg.checkLimits(machine.MemoryLimits()); err != nil {
		return nil, err
	}
	clock := clusterClock(cfg.Clock, control.Now)
	n.driver = driver.NewLive(clock, 1, func(int) bool { return cfg.Hardware.TakesTime() || cfg.Replica.NeedsPreciseTimers() })
	if n.network, err = tcp.New(tcp.Options{
		Cluster: cfg.Cluster, Protocol: cfg.Protocol, Addrs: cfg.Addrs, Local: []smr.NodeID{n.id()},
		Seed: cfg.Seed, Link: cfg.Hardware.Link, MaxFrame: cfg.Replica.Core.MaxFrame, Report: n.networkError, TLS: n.place.tls,
	}); err != nil {
		return nil, err
	}
	n.devices = append(n.devices, n.network)
	for _, l := range cfg.Links {
		n.network.SetLink(l.From, l.To, l.Link)
	}
	addrs := map[smr.NodeID]string{n.id(): cfg.Client}
	for w := range cfg.Workers {
		addrs[workerID(len(cfg.Replica.Core.Peers), w)] = cfg.Client // workers dial, and are never dialled
	}
	clients := clientNetwork(cfg.Cluster, cfg.Protocol, addrs, n.id(), cfg.Replica.Core.MaxFrame)
	clients.Report, clients.TLS, clients.QueueBound = n.networkError, n.place.tls, cfg.AnswerBound
	if n.clients, err = tcp.New(clients); err != nil {
		return nil, err
	}
	n.devices = append(n.devices, n.clients)
	wake := n.driver.Waker(0)
	if n.port, err = n.network.Open(n.id(), wake); err != nil {
		return nil, err
	}
	if n.commands.port, err = n.clients.Open(n.id(), wake); err != nil {
		return nil, err
	}
	var answers []replica.Answers
	for w := range cfg.Workers {
		answers = append(answers, answerWriter{n.commands.port, workerID(len(cfg.Replica.Core.Peers), w), cfg.Replica.Core.MaxFrame})
	}
	n.events, n.reported = make([]measure.EventLog, cfg.Replica.Groups.OnLoop(0)), make([]groupProgress, cfg.Replica.Groups.Count)
	logs := cluster.Logs{
		Node: n.id(), Groups: len(n.events), Latency: cfg.Hardware.SyncLatency, Syncs: cfg.Hardware.Syncs, Wake: wake,
		Seed: cfg.Seed + uint64(cfg.Incarnation)<<32, // a restarted process must not repeat its latencies
	}
	if n.log, err = cfg.Hardware.Storage.Open(logs); err != nil {
		return nil, err
	}
	n.devices = append(n.devices, n.log)
	n.period = measure.NewPeriod()
	n.period.Set(cfg.From, cfg.To)
	n.driver.Measure(n.period)
	n.watch = measure.WatchStandstill(clock.Now, n.period)
	cluster.RecordSyncs(n.recorded, n.log, n.period, clock.Now)
	var recovery wal.Recovery
	devices := replica.Devices{Log: n.log, Port: n.port}
	devices.TCP, _ = n.port.(netsim.TCPReporter)
	n.replica, recovery, err = replica.NewHost(devices, cfg.Replica, replica.Parts{
		Commands: &n.commands, Clients: answers,
		Clock: clock.Now, Measured: n.period, Digests: consistency.NewRelay(cfg.Stride, n.mark), Events: n.events, Recorded: n.recorded, Failed: n.failed,
	}, &n.board, cfg.Incarnation)
	if err != nil {
		return nil, err
	}
	n.commands.replica = &n.replica.Groups[0].Options
	return nodeReady{n.network.Addr(n.id()), n.clients.Addr(n.id()), recovery}, nil
}

// clientNetwork returns the options of the network between clients and replicas.
func clientNetwork(name, protocol string, addrs map[smr.NodeID]string, local smr.NodeID, maxFrame int) tcp.Options {
	return tcp.Options{
		Cluster: name + "/clients", Protocol: protocol, Addrs: addrs, Local: []smr.NodeID{local}, MaxFrame: maxFrame,
	}
}

func (n *remoteNode) mark(_ smr.NodeID, at consistency.Point, digest uint64) {
	n.mu.Lock()
	if at.Index != 0 {
		n.marks = append(n.marks, digestMark{at.Index, digest})
	} else {
		n.points = append(n.points, pointMark{at, digest})
	}
	n.mu.Unlock()
}

func (n *remoteNode) failed(_ smr.NodeID, problem error) { n.note(&n.problems, problem) }

// handle executes a control request.
func (n *remoteNode) handle(kind control.Kind, body []byte) (reply []byte, err error) {
	switch kind {
	case msgJoin:
		if n.started {
			return nil, errors.New("the replica has already started")
		}
		n.started = true
		if n.cfg.Replica.Operations {
			n.changes = &changeWatch{due: make(chan struct{}, 1)}
		}
		n.driver.Do(0, func() { n.replica.Start(n.driver.Now()) })
		if err := n.report(true); err != nil { // report the recovered state before the first iteration
			return nil, err
		}
		n.halt(false)
		go keepReporting(n.finished, n.report)
		if n.changes != nil {
			go n.reportChanges()
		}
	case msgRequest:
		return nil, n.request(body)
	case msgPause, msgResume:
		if !n.started {
			return nil, errors.New("the replica has not started yet")
		}
		n.halt(kind == msgPause)
	case msgAddr:
		var a nodeAddr
		if err := json.Unmarshal(body, &a); err != nil {
			return nil, err
		}
		if n.cfg.Addrs[a.ID] == "" || a.ID == n.id() {
			return nil, fmt.Errorf("%v is not a peer", a.ID)
		}
		n.network.SetAddr(a.ID, a.Addr)
	case msgLink:
		var l nodeLink
		if err := json.Unmarshal(body, &l); err != nil {
			return nil, err
		}
		if err := l.Link.Validate(); err != nil {
			return nil, err
		}
		n.network.SetLink(l.From, l.To, l.Link)
	case msgPeriod:
		if len(body) != 16 {
			return nil, control.ErrMessage
		}
		n.period.Set(smr.Time(binary.LittleEndian.Uint64(body)), smr.Time(binary.LittleEndian.Uint64(body[8:])))
	case msgReport:
		return nil, n.report(true)
	case msgState:
		return n.summary(body)
	default:
		return nil, fmt.Errorf("%w: a replica process does not accept messages of kind %d", control.ErrMessage, kind)
	}
	return nil, nil
}

// summary answers a msgState.
func (n *remoteNode) summary(body []byte) (reply []byte, err error) {
	group, size := binary.Uvarint(body)
	if size != len(body) || group >= uint64(len(n.replica.Groups)) {
		return nil, control.ErrMessage
	}
	n.driver.Do(0, func() { reply = n.replica.Groups[group].State().AppendSummary(nil) })
	if group == 0 {
		n.driver.Do(0, n.replica.Reread)
		err = n.report(true)
	}
	return reply, err
}

// halt stops or resumes running the replica.
func (n *remoteNode) halt(on bool) {
	n.driver.Do(0, func() {
		n.halted = on
		if on {
			n.driver.Set(0, nil)
		} else {
			n.driver.Set(0, n)
		}
	})
}
