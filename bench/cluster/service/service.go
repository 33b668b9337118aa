package service

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/internal/check"
	"github.com/consbench/consbench/bench/internal/client"
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/internal/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/mailbox"
	"github.com/consbench/consbench/netsim/park"
)

// Options configure a [Cluster].
type Options struct {
	cluster.Options
	Service smr.Service
	Prefix  string           // prefix of all keys that the run writes; must not be used by anyone else
	Read    *smr.Consistency // the consistency at which clients read; nil makes them write
	Reads   []smr.Consistency
	Servers Servers // injects faults into the servers
	Setup   string  // describes the servers that were started for the run; may be empty
	Safety  Safety
}

// Cluster drives an external cluster with the same clients as every other backend. It implements
// [cluster.System].
type Cluster struct {
	cluster.Clients
	opts     Options
	driver   *driver.Live
	register smr.Register // set if the run uses --keys

	box     *mailbox.Box
	wake    driver.WakeChannel
	answers replica.Answers
	calls   chan call
	running sync.WaitGroup
	ctx     context.Context // the context of all client operations
	end     context.CancelFunc

	written   writes
	safety    safety
	retried   atomic.Uint64
	busy      atomic.Int64          // commands in flight
	failure   atomic.Pointer[error] // the last write error
	probe     *measure.Availability
	stopProbe chan struct{} // closed to stop the probe
	probing   sync.WaitGroup
	members   atomic.Pointer[[]smr.Member]

	lastHealthy smr.Time // when a server last responded before any write had failed
	down        map[downKey]bool
	cut         map[[2]smr.NodeID]int // number of active faults on each directed link
	outcome     *cluster.Outcome      // set by Stop
}

// call is a command to send to the cluster.
type call struct {
	command.Command
	size int // payload size
}

// Timeouts and intervals of a Cluster.
const (
	attemptLimit = time.Second           // timeout of one attempt, unless --timeout is longer
	firstPause   = 5 * time.Millisecond  // backoff before the first retry
	longestPause = 40 * time.Millisecond // maximum backoff
	probeEvery   = 10 * time.Millisecond
	memberEvery  = 50 * time.Millisecond // how often the members' status is polled
	memberLimit  = 500 * time.Millisecond
	startLimit   = 10 * time.Second         // how long to wait for the first success
	neverAgain   = smr.Time(24 * time.Hour) // disables the clients' retries, because Cluster retries itself
)

// maxCalls bounds the operations in flight. Further commands wait, and the wait counts towards
// their latency.
const maxCalls = 1 << 14

// New starts the clients of an external cluster.
func New(o Options) (*Cluster, error) {
	if o.Clients.Workers != 1 {
		return nil, errors.New("an external cluster supports only one client worker")
	}
	o.Clients.Leaderless, o.Clients.Spread, o.Clients.First, o.Clients.RetryAfter = true, false, smr.None, neverAgain
	o.Clients.Recent = false // each client has its own keys, and writes the first before it reads
	c := &Cluster{
		opts: o, box: o.NewCommandBox(), wake: make(driver.WakeChannel, 1), calls: make(chan call),
		probe: measure.NewAvailability(), stopProbe: make(chan struct{}), down: map[downKey]bool{}, cut: map[[2]smr.NodeID]int{}, written: newWrites(o.Clients.Sessions + 1),
	}
	if o.Clients.Keys > 0 {
		var ok bool
		if c.register, ok = o.Service.(smr.Register); !ok {
			return nil, errors.New("linearizability cannot be checked, because this system has no write that returns the previous value: remove --keys")
		}
	}
	unasked := make([]smr.Member, o.Nodes)
	for i := range unasked {
		unasked[i].Err = errUnasked
	}
	c.members.Store(&unasked)
	c.ctx, c.end = context.WithCancel(context.Background())
	d := driver.NewLive(park.NewClock(), 1, func(int) bool { return o.OpenLoop() })
	c.driver, c.Clients = d, cluster.NewClients(&o.Options, d, 0)
	c.Supervise = c.unusable
	worker, answers := c.NewWorker(&o.Options, []client.Target{{Box: c.box, Wake: c.wake}})
	c.answers = cluster.BoxSender{Box: answers, Wake: d.Waker(0)}
	d.Do(0, func() { d.Set(0, worker) })
	c.running.Go(c.serve)
	c.running.Go(c.askMembers)
	c.probing.Go(c.probeOutages)
	return c, nil
}

// serve dispatches commands to goroutines, each of which handles one command at a time.
func (c *Cluster) serve() {
	workers := 0
	for {
		select {
		case <-c.ctx.Done():
			return
		case <-c.wake:
		}
		for rest := c.box.Swap(); len(rest) > 0; {
			k, size, err := command.Next(rest)
			if err != nil {
				panic("service: a client sent a malformed command")
			}
			one := call{k, int(binary.LittleEndian.Uint32(rest[4:]))}
			rest = rest[size:]
			select {
			case c.calls <- one:
				continue
			default:
			}
			if workers < maxCalls {
				workers++
				c.running.Go(func() { c.work(one) })
				continue
			}
			select {
			case c.calls <- one:
			case <-c.ctx.Done():
				return
			}
		}
	}
}

// work executes commands until the cluster stops.
func (c *Cluster) work(one call) {
	for {
		c.perform(&one)
		select {
		case one = <-c.calls:
		case <-c.ctx.Done():
			return
		}
	}
}

// perform executes a command, retrying as needed, and responds to the client.
func (c *Cluster) perform(one *call) {
	answer := command.Answer{Session: one.Session, Seq: one.Seq, From: 1}
	if c.isWrite(one) && !c.safety.quota.admit() {
		return
	}
	counts := c.opts.Measured.Has(c.Now())
	c.busy.Add(1)
	defer c.busy.Add(-1)
	for wait := firstPause; ; wait = min(2*wait, longestPause) {
		found, err := c.attempt(one)
		if c.ctx.Err() != nil {
			return
		}
		if err == nil {
			answer.Result = found
			break
		}
		select {
		case <-time.After(wait):
		case <-c.ctx.Done():
			return
		}
		if c.register != nil && one.Op != command.Read && !errors.Is(err, smr.ErrNotApplied) {
			answer.Status = command.Unknown
			break
		}
		if counts {
			c.retried.Add(1)
		}
	}
	c.answers.Send(answer.Append(nil))
}

// attempt tries a command once. For a command on a shared key, it returns the key's previous value.
func (c *Cluster) attempt(one *call) (found uint64, err error) {
	ctx, cancel := context.WithTimeout(c.ctx, max(attemptLimit, time.Duration(c.opts.Clients.Timeout)))
	defer cancel()
	switch {
	case c.register != nil:
		return c.operate(ctx, one)
	case c.opts.Read != nil && one.Seq > 0:
		return 0, c.read(ctx, one.Session)
	}
	return 0, c.create(ctx, one.Session, one.Seq, one.size)
}

// create writes the key that belongs to one command alone.
func (c *Cluster) create(ctx context.Context, session uint32, seq uint64, size int) error {
	id := command.ID(session, seq)
	revision, err := c.opts.Service.Create(ctx, c.key(id), c.opts.Client.Payloads.At(id, size))
	if err == nil {
		c.written.acknowledge(session, seq, revision)
	} else if c.ctx.Err() == nil {
		c.failure.Store(&err)
	}
	return err
}

// key returns the key of a command.
func (c *Cluster) key(id uint64) string { return fmt.Sprintf("%s%016x", c.opts.Prefix, id) }

// read reads the key that the session's first command wrote.
func (c *Cluster) read(ctx context.Context, session uint32) error {
	before := c.written.revision(session, 0)
	item, err := c.opts.Service.Read(ctx, c.key(command.ID(session, 0)), c.opts.Read.Name)
	if err == nil && before != 0 {
		c.written.found(item.Key, item.Revision == before)
	}
	return err
}

// operate executes a command on a shared key. A key's value starts with the ID of the command that
// wrote it.
func (c *Cluster) operate(ctx context.Context, one *call) (found uint64, err error) {
	key, value := fmt.Sprintf("%skey%08x", c.opts.Prefix, one.Key), c.value(one.ID(), one.size)
	var before []byte
	switch one.Op {
	case command.Read:
		var item smr.Item
		item, err = c.opts.Service.Read(ctx, key, c.linearizable())
		before = item.Value
	case command.CompareAndSwap:
		before, err = c.safety.finals.swap(ctx, c.register, key, c.value(one.Expect, one.size), value)
	default:
		before, err = c.safety.finals.write(ctx, c.register, key, value)
	}
	if err != nil || before == nil {
		return 0, err
	}
	if len(before) < 8 {
		return 0, fmt.Errorf("%w: %s holds a value that no client wrote", smr.ErrNotApplied, key)
	}
	return binary.LittleEndian.Uint64(before), nil
}

// linearizable returns the name of the first linearizable read consistency.
func (c *Cluster) linearizable() string {
	i := slices.IndexFunc(c.opts.Reads, func(r smr.Consistency) bool { return r.Linearizable })
	return c.opts.Reads[max(i, 0)].Name
}

// value returns the value that command id writes, or nil if id is 0.
func (c *Cluster) value(id uint64, size int) []byte {
	if id == 0 {
		return nil
	}
	value := binary.LittleEndian.AppendUint64(make([]byte, 0, max(8, size)), id)
	return append(value, c.opts.Client.Payloads.At(id, max(8, size))[8:]...)
}

// probeOutages writes a key every few milliseconds of the measured period, without waiting for the
// previous write. Closed-loop clients alone would not notice the end of an outage while they all
// wait for attempts that were lost during it.
func (c *Cluster) probeOutages() {
	tick := time.NewTicker(probeEvery)
	defer tick.Stop()
	session := uint32(c.opts.Clients.Sessions)
	var attempts sync.WaitGroup
	defer attempts.Wait()
	var mu sync.Mutex // keeps the probe's events in time order
	asking := false
	for seq := uint64(0); ; {
		select {
		case <-c.stopProbe:
			return
		case <-tick.C:
		}
		from, now := c.opts.Measured.From(), c.Now()
		if is := c.opts.Measured.Has(now); is != asking {
			mu.Lock()
			c.probe.Asking(min(c.Now(), c.opts.Measured.To())-from, is)
			mu.Unlock()
			asking = is
		}
		if !asking || !c.safety.quota.admit() {
			continue
		}
		one := call{Command: command.Command{Session: session, Seq: seq}, size: c.opts.Clients.Size}
		seq++
		attempts.Go(func() {
			ctx, cancel := context.WithTimeout(c.ctx, attemptLimit)
			defer cancel()
			if c.create(ctx, one.Session, one.Seq, one.size) == nil {
				mu.Lock()
				c.probe.Acknowledged(c.Now() - from)
				mu.Unlock()
			}
		})
	}
}

// askMembers polls the members' status until the cluster stops.
func (c *Cluster) askMembers() {
	tick := time.NewTicker(memberEvery)
	defer tick.Stop()
	for {
		ctx, cancel := context.WithTimeout(c.ctx, memberLimit)
		members := c.opts.Service.Members(ctx)
		cancel()
		c.members.Store(&members)
		select {
		case <-c.ctx.Done():
			return
		case <-tick.C:
		}
	}
}

var errUnasked = errors.New("its status has not been requested yet")

// unusable returns an error if the run cannot continue: a server that was started for it has
// exited, or nothing has succeeded since the start.
func (c *Cluster) unusable() error {
	if err := c.opts.Servers.Err(); err != nil {
		return err
	}
	err, members := c.failure.Load(), *c.members.Load()
	if err == nil && slices.ContainsFunc(members, func(m smr.Member) bool { return m.Err == nil }) {
		c.lastHealthy = c.Now() // the first election may take long
	}
	if c.Now()-c.lastHealthy < smr.Time(startLimit) || c.written.acknowledged() > 0 {
		return nil
	}
	if err != nil {
		return fmt.Errorf("no write was acknowledged within %v; the last error was: %w", startLimit, *err)
	}
	var why []string
	for i, m := range members {
		why = append(why, fmt.Sprintf("n%d: %v", i+1, m.Err))
	}
	return fmt.Errorf("no server responded within %v: %s", startLimit, strings.Join(why, "; "))
}

// Replicas implements [cluster.System].
func (c *Cluster) Replicas() []cluster.ReplicaStatus {
	all := make([]cluster.ReplicaStatus, c.opts.Nodes)
	for i, m := range *c.members.Load() {
		id := smr.NodeID(i + 1)
		r := cluster.ReplicaStatus{ID: id, Up: !c.down[downKey{id, cluster.ReplicaCrash}]}
		r.Live = r.Up && m.Err == nil && !c.down[downKey{id, cluster.ReplicaPause}]
		r.View.Term, r.View.Applied, r.View.Last, r.View.Commit = m.Term, m.Applied, m.Applied, m.Applied
		if m.Leader {
			r.View.Role = smr.Leader
		}
		all[i] = r
	}
	return all
}

// Settled implements [cluster.System]. It requires only that all members respond and one is the
// leader, because they may be serving other users too.
func (c *Cluster) Settled() bool {
	all := c.Replicas()
	return cluster.Leader(all, false) != smr.None && !slices.ContainsFunc(all, func(r cluster.ReplicaStatus) bool { return !r.Live })
}

// Freeze implements [cluster.System].
func (c *Cluster) Freeze() bool { return c.Settled() }

// Stats implements [cluster.System]. The servers' own work is unknown.
func (c *Cluster) Stats() cluster.Stats { return cluster.Stats{Usage: measure.ReadUsage()} }

// Stop implements [cluster.System]. It reads back the keys that the run wrote, and removes them.
func (c *Cluster) Stop() *cluster.Outcome {
	if c.outcome != nil {
		return c.outcome
	}
	c.driver.Stop()
	open := c.busy.Load()
	close(c.stopProbe)
	c.probing.Wait()
	c.end()
	c.running.Wait()
	o := &cluster.Outcome{Commit: measure.NewHistogram(), Digests: check.NewDigests()}
	o.Service.Probe, o.Service.Retried = c.probe, c.retried.Load()
	if c.opts.Setup != "" {
		o.Setup = append(o.Setup, c.opts.Setup)
	}
	for _, m := range *c.members.Load() {
		if version := "version " + m.Version; m.Version != "" && !slices.Contains(o.Setup, version) {
			o.Setup = append(o.Setup, version)
		}
	}
	if err := c.failure.Load(); open > 0 && err != nil {
		o.Service.Warnings = append(o.Service.Warnings, fmt.Sprintf("%d commands still had no response at the end of the run; the last error was: %v", open, *err))
	}
	c.outcome = o
	c.conclude(&o.Service)
	return o
}

// Close implements [cluster.System].
func (c *Cluster) Close() error {
	c.Stop()
	return errors.Join(c.opts.Service.Close(), c.opts.Servers.Close())
}
