package service

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/park"
)

// Options configure a [Cluster].
type Options struct {
	cluster.Options
	Service smr.Service      // connected to all endpoints
	Prefix  string           // prefix of all keys that the run writes; must not be used by anyone else
	Read    *smr.Consistency // the consistency at which clients read; nil makes them write
	Reads   []smr.Consistency
	Servers Servers // injects faults into the servers
	Setup   string  // describes the servers that were started for the run; may be empty
	Safety  Safety

	Gets          smr.Consistency // the consistency at which a key-value workload reads
	MustLinearize bool            // refuse a key-value workload that cannot be checked for linearizability

	ProbeInterval smr.Time // the shortest time between two probes; 0 selects the default
	Faults        bool     // the run has faults or operations, whose outages need frequent probes

	Endpoints   []string
	Roster      Roster
	Connect     func(endpoint string) (smr.Service, error) // returns a client that uses only this endpoint; if nil, all load uses Service
	RetryWindow smr.Time                                   // see [smr.ServiceType]

	// These fields are only for servers that were started for the run.
	Network      Network          // nil if the servers connect directly
	Trip         time.Duration    // the longest round trip on Network
	Distance     cluster.Distance // nil if the clients are next to every server
	Leader       smr.NodeID       // must lead when the load begins; may be None
	ToLeader     bool             // the clients use the leader instead of all endpoints
	NearestReads bool             // with ToLeader, reads go to the nearest member
}

// sessions returns the limit of the clients' session numbers, which have gaps if the regions have different weights.
func (o *Options) sessions() int { return max(o.Clients.Sessions, o.Replica.Sessions) }

// Cluster drives an external cluster with the same clients as every other backend. It implements
// [cluster.System].
type Cluster struct {
	cluster.Clients
	opts    Options
	started startedServers // the same as opts.Servers; nil for a cluster that was already running
	driver  *driver.Live
	shared  bool      // the clients share keys
	kv      *keyValue // nil unless the workload is a key-value workload

	calls    dispatcher
	timeouts deadlines         // of the attempts in ctx
	answers  []replica.Answers // by worker
	running  sync.WaitGroup
	ctx      context.Context // the context of all client operations
	end      context.CancelFunc

	jitterMu sync.Mutex
	jitter   *rand.Rand // draws the delays of Options.Distance

	endpoints   []*endpoint
	recovered   atomic.Pointer[chan struct{}] // closed and replaced when a failing endpoint works again
	invitations chan *endpoint                // failing endpoints whose probe has succeeded
	trials      *time.Ticker
	tried       atomic.Uint32 // number of trials
	sent        struct{ load, probe, preload tally }
	accepted    struct{ reads, writes atomic.Bool } // a client's command of this kind has succeeded
	preloaded   chan struct{}                       // closed when the preload has ended
	preloadedAt atomic.Int64                        // when that was; 0 until then
	fatal       atomic.Pointer[error]               // why the run cannot continue

	written   writes
	expired   atomic.Uint64 // writes that were given up at the end of the retry window
	safety    safety
	retried   atomic.Uint64
	timedOut  atomic.Uint64         // measured commands whose first attempt got no response in time
	busy      atomic.Int64          // commands in flight
	failure   atomic.Pointer[error] // the last error of a command
	audits    audits
	final     *finalProof // nil until it begins
	probe     prober
	stopProbe chan struct{} // closed to stop the probe
	probing   sync.WaitGroup
	members   *membership

	lateFailure atomic.Pointer[error] // the last error of a transfer that Request could not wait for

	checkedAt   smr.Time           // when the preflight ended
	faults      *hooks.Ledger      // of the crashes, pauses and disconnections
	reconnected []smr.NodeID       // the members whose isolation has ended, according to its command
	impaired    map[smr.NodeID]int // number of active faults on the links of each member in Options.Network
	outcome     *cluster.Outcome   // set by Stop
	health      result.Health      // the members after the clean-up; nil if the preflight found none that was usable
	closing     error              // from closing the connections to the endpoints
}

// call is a command to send to the cluster.
type call struct {
	command.Command
	size    int    // payload size
	preload bool   // it creates a key before the run
	failed  bool   // one of its attempts has failed
	answer  []byte // the encoded response; its memory is reused for the next command
}

// neverAgain disables the clients' retries, because Cluster retries itself.
const neverAgain = smr.Time(24 * time.Hour)

// New starts the clients of an external cluster.
func New(o Options) (*Cluster, error) {
	o.Clients.Routing, o.Clients.Spread, o.Clients.First, o.Clients.RetryAfter = smr.ToAny, false, smr.None, neverAgain
	o.Nodes = len(o.Roster.members)
	o.Clients.Recent = false // each client has its own keys and its own endpoint
	o.Client.WatchWrites = true
	kv, err := newKeyValue(&o)
	if err != nil {
		return nil, err
	}
	c := &Cluster{
		opts: o, kv: kv, probe: prober{available: measure.NewAvailability()}, stopProbe: make(chan struct{}),
		invitations: make(chan *endpoint), preloaded: make(chan struct{}), shared: o.Clients.Keys > 0,
		written:  writes{of: make([][]uint64, o.sessions()+2)},
		impaired: map[smr.NodeID]int{}, jitter: rand.New(rand.NewPCG(o.Clients.Seed, 0)),
		safety: safety{finals: finals{keys: map[string]*final{}}},
	}
	if c.shared && kv == nil {
		if _, ok := o.Service.(smr.Register); !ok {
			return nil, errors.New("linearizability cannot be checked, because this system has no write that returns the previous value: remove --keys")
		}
	}
	if err := c.connect(); err != nil {
		return nil, err
	}
	c.started, _ = o.Servers.(startedServers)
	c.faults = hooks.NewLedger(o.Servers, c)
	c.members, c.trials = newMembership(o.Roster), time.NewTicker(trialEvery)
	c.recovered.Store(new(make(chan struct{})))
	c.ctx, c.end = context.WithCancel(context.Background())
	d := newClientLoop(o.Clients.Workers, o.OpenLoop())
	c.driver, c.Clients = d, cluster.NewClients(&o.Options, d, 0)
	c.Supervise = c.unusable
	c.calls.box, c.calls.perform = o.NewCommandBox(), c.perform
	for i := range o.Clients.Workers {
		worker, answers := c.NewWorker(&o.Options, []client.Target{{Box: c.calls.box, Wake: &c.calls}})
		c.answers = append(c.answers, cluster.BoxSender{Box: answers, Wake: d.Waker(i), Overflowed: c.Overflowed})
		d.Do(i, func() { d.Set(i, worker) })
	}
	c.watchMembers()
	c.probing.Go(c.probeOutages)
	return c, nil
}

// newClientLoop starts the event loop of the clients. An open loop needs precise timers. A closed loop
// sleeps without yielding first, because a goroutine that has yielded runs after all others, and no
// client can send its next command until then.
func newClientLoop(workers int, open bool) *driver.Live {
	if open {
		return driver.NewLive(park.NewClock(), workers, func(int) bool { return true })
	}
	return driver.NewShared(park.NewClock(), workers, false)
}

// perform executes a command and responds to the client.
func (c *Cluster) perform(one *call) {
	if c.takesSpace(one) && !c.safety.quota.admit() {
		return
	}
	if !c.isRead(one) {
		if !c.safety.quota.beginWrite() {
			return
		}
		defer c.safety.quota.endWrite()
	}
	c.busy.Add(1)
	defer c.busy.Add(-1)
	if c.opts.Read != nil { // only a cold run sends commands before it is ready
		<-c.preloaded
	}
	found, known := c.execute(c.ctx, one)
	if c.ctx.Err() != nil {
		return
	}
	if one.Op != command.Get || !known { // the successful attempt of a Get has encoded its response
		answer := command.Answer{Session: one.Session, Seq: one.Seq, From: 1, Result: found}
		if !known {
			answer.Status = command.Unknown
		}
		one.answer = answer.Append(one.answer[:0])
	}
	c.answers[c.workerOf(one)].Send(one.answer)
}

// create writes the key that belongs to one command alone.
func (c *Cluster) create(ctx context.Context, to connection, session uint32, seq uint64, size int) error {
	id := command.ID(session, seq)
	revision, err := to.Create(ctx, c.key(id), c.opts.Client.Payloads.At(id, size))
	to.sent.write(err)
	if err == nil {
		c.written.acknowledge(session, seq, revision)
	}
	return err
}

// key returns the key of a command.
func (c *Cluster) key(id uint64) string {
	digits := hexDigits(id)
	return c.opts.Prefix + string(digits[:])
}

// sharedKey returns the name of a key that the clients share.
func (c *Cluster) sharedKey(key uint32) string {
	digits := hexDigits(uint64(key))
	return c.opts.Prefix + "key" + string(digits[8:])
}

// hexDigits formats n like "%016x", without allocating.
func hexDigits(n uint64) (digits [16]byte) {
	var raw [8]byte
	binary.BigEndian.PutUint64(raw[:], n)
	hex.Encode(digits[:], raw[:])
	return digits
}

// read reads the key that the preload wrote for the session.
func (c *Cluster) read(ctx context.Context, to connection, session uint32) error {
	before := c.written.revision(session, 0)
	item, err := to.Read(ctx, c.key(command.ID(session, 0)), c.opts.Read.Name)
	to.sent.read(err)
	if err == nil && before != 0 && c.kv == nil { // a key-value workload counts only its clients' reads
		c.written.found(item.Key, item.Revision == before)
	}
	return err
}

// operate executes a command on a shared key. A key's value starts with the ID of the command that
// wrote it.
func (c *Cluster) operate(ctx context.Context, to connection, one *call) (found uint64, err error) {
	key := c.sharedKey(one.Key)
	var before []byte
	if one.Op == command.Read {
		var item smr.Item
		item, err = to.Read(ctx, key, c.readLevel().Name)
		to.sent.read(err)
		before = item.Value
	} else {
		before, err = c.overwrite(ctx, to.Service, key, one)
		to.sent.write(err)
	}
	if err != nil || before == nil {
		return 0, err
	}
	if len(before) < 8 {
		return 0, fmt.Errorf("%w: %s holds a value that no client wrote", smr.ErrNotApplied, key)
	}
	return binary.LittleEndian.Uint64(before), nil
}

// overwrite writes a shared key and records the outcome. It returns the previous value, or nil if there
// is none or the system does not report it.
func (c *Cluster) overwrite(ctx context.Context, s smr.Service, key string, one *call) (before []byte, err error) {
	f, value := &c.safety.finals, c.value(one.ID(), one.size)
	start := f.begin(key, value)
	switch {
	case c.kv != nil && c.kv.unordered:
		var revision uint64
		if revision, err = s.(smr.Updater).Update(ctx, key, value); err == nil {
			f.updated(key, revision)
		}
		f.end(key, value, start, []byte{}, true, err) // the previous value is unknown, not missing
	case one.Op == command.CompareAndSwap:
		expected := c.value(one.Expect, c.opts.Clients.SizeOf(one.Expect))
		before, err = s.(smr.Register).Swap(ctx, key, expected, value)
		f.end(key, value, start, before, bytes.Equal(before, expected), err)
	default:
		before, err = s.(smr.Register).Write(ctx, key, value)
		f.end(key, value, start, before, true, err)
	}
	return before, err
}

// readLevel returns the consistency of the run's reads. Unless the flags choose one, it is the first
// that is linearizable.
func (c *Cluster) readLevel() smr.Consistency {
	switch {
	case c.kv != nil:
		return c.kv.reads
	case c.opts.Read != nil:
		return *c.opts.Read
	}
	level, _ := (&smr.ServiceType{Reads: c.opts.Reads}).Consistency("")
	return level
}

// value returns the value that command id writes, or nil if id is 0.
func (c *Cluster) value(id uint64, size int) []byte {
	if id == 0 {
		return nil
	}
	value := binary.LittleEndian.AppendUint64(make([]byte, 0, max(8, size)), id)
	return append(value, c.opts.Client.Payloads.At(id, max(8, size))[8:]...)
}

// Freeze implements [cluster.System].
func (c *Cluster) Freeze() bool {
	c.checkRoute()
	return c.Settled()
}

// Stats implements [cluster.System]. The work of servers that were not started for the run is unknown.
func (c *Cluster) Stats() cluster.Stats {
	s := cluster.Stats{Usage: measure.ReadUsage()}
	if c.started != nil {
		s.Fsyncs, s.Servers = c.disks().Syncs(), c.started.Usage()
	}
	return s
}

// Stop implements [cluster.System]. It reads back the keys that the run wrote, and removes them.
func (c *Cluster) Stop() *cluster.Outcome {
	if c.outcome != nil {
		return c.outcome
	}
	replicas := c.Replicas()
	c.driver.Stop()
	open := c.busy.Load()
	close(c.stopProbe)
	c.probing.Wait()
	c.end()
	c.calls.stop()
	c.running.Wait()
	c.trials.Stop()
	c.closing = c.closeEndpoints() // so that no abandoned write is sent during the read-back
	probes := c.probeResults()
	o := &cluster.Outcome{Digests: consistency.NewDigests(), Probe: c.probe.available, WeakReads: "the consistency level of the reads"}
	if c.opts.Setup != "" {
		o.Setup = append(o.Setup, c.opts.Setup)
	}
	for _, m := range c.members.list() {
		if version := "server version " + m.Version; m.Version != "" && !slices.Contains(o.Setup, version) {
			o.Setup = append(o.Setup, version)
		}
	}
	if c.opts.Network != nil {
		c.opts.Network.Report(o)
	}
	c.describeKeyValue(o)
	if err := c.failure.Load(); open > 0 && err != nil {
		o.Warn(result.WarnExternalCluster, fmt.Sprintf("%d commands still had no response at the end of the run; the last error was: %v", open, *err))
	}
	if n := c.expired.Load(); n > 0 {
		o.Warn(result.WarnExternalCluster, fmt.Sprintf("the outcome of %d writes is unknown: they had no response within %v, after which this system could apply a retry twice", n, time.Duration(c.opts.RetryWindow)))
	}
	if err := c.lateFailure.Load(); err != nil {
		o.Warn(result.WarnExternalCluster, (*err).Error())
	}
	o.Warn(result.WarnExternalCluster, c.memberWarnings()...)
	if c.started != nil {
		c.started.Report(o)
	}
	c.findSilent()
	c.outcome = o
	c.conclude(o).addChecks(o, len(replicas))
	c.reportAudits(o)
	c.reportFaults(o)
	o.Evidence = c.disks().Evidence()
	o.AddFacts = func(run *result.Run) {
		members := cluster.Membership(replicas)
		run.Nodes = members.Voters.Len()
		for _, id := range members.Learners.IDs() {
			run.NonVoters = append(run.NonVoters, uint32(id))
		}
		c.disks().Report(o, run)
		run.ClientRouting = c.clientRouting()
		run.Commands.Retried += c.retried.Load()
		c.warnOfTimeouts(o, run.Commands.Offered)
		run.Sent = &result.Sent{Load: c.sent.load.total(), Probe: c.sent.probe.total(), Preload: c.sent.preload.total()}
		run.Endpoints, run.Probes, run.Health = c.endpointResults(smr.Time(run.Measured)), probes, c.health
	}
	return o
}

// SaveLogs implements [nodelog.Source].
func (c *Cluster) SaveLogs(origin smr.Time, save nodelog.SaveFunc) ([]string, error) {
	if c.started == nil {
		return nil, nil
	}
	offset := c.started.Now() - c.Now()
	return nodelog.SaveAll(c.started.Logs(), origin+offset, save)
}

// Abandon implements [cluster.Abandoner].
func (c *Cluster) Abandon() result.Health {
	c.Stop()
	return c.health
}

// ReportInterim implements [cluster.InterimReporter].
func (c *Cluster) ReportInterim(use func(*cluster.Outcome)) {
	members := cluster.Membership(c.Replicas())
	o := &cluster.Outcome{Probe: c.probe.available}
	o.Warn(result.WarnExternalCluster, "the keys with the prefix "+c.opts.Prefix+
		" may be left, because the cleanup had not begun when this result was saved")
	o.AddFacts = func(run *result.Run) {
		run.Nodes = members.Voters.Len()
		run.Commands.Retried += c.retried.Load()
	}
	c.probe.mu.Lock()
	defer c.probe.mu.Unlock()
	use(o)
}

// Close implements [cluster.System].
func (c *Cluster) Close() error {
	c.Stop()
	return errors.Join(c.closing, c.opts.Service.Close(), c.opts.Servers.Close())
}
