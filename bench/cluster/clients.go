package cluster

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// Clients are the clients of a cluster, together with the scheduler that runs them. All backends use
// the same clients.
type Clients struct {
	driver  driver.Driver
	control *client.Control
	first   int // actor number of the first worker
	workers []*client.Worker
	records []*client.Record // cached by Records or Gather

	// Cuttable must be set before [Clients.Connect] if the run calls [Clients.Disconnect].
	Cuttable bool
	links    *clientLinks // nil if all clients are next to the replicas

	// CrossRegion counts the bytes of clients in other regions, if it is set before [Clients.Connect].
	CrossRegion *CrossRegion

	measured *measure.Period
	stream   *consistency.Stream // see [Clients.Stream]
	stale    *StaleReads         // cached by StaleReads

	Remote    RemoteWorkers // workers in other processes; may be nil
	Supervise func() error  // called periodically by Await; an error ends the run; may be nil
	FailedAt  smr.Time      // when Await first got an error from Supervise; 0 if it has not
	Changed   func()        // called by Load and Unload; may be nil

	// Observed is the history of a backend that sends its own values to the replicas. It replaces the
	// histories of the workers. It may be nil.
	Observed *client.History
	// ObservedStale is set if the reads in Observed may be stale.
	ObservedStale bool
	// Audits are further operations of such a backend, which are exempt from sampling.
	Audits []consistency.Operation

	// Overflowed counts the messages between these clients and the replicas that a full queue has dropped.
	Overflowed *atomic.Uint64

	FindFrozen func() *FrozenError // see [Clients.Frozen]; may be nil
}

// NewClients returns clients without workers. The workers that [Clients.NewWorker] adds are the
// actors of d from number first on.
func NewClients(o *Options, d driver.Driver, first int) Clients {
	return Clients{driver: d, control: o.Client.Control, first: first, measured: o.Measured, Overflowed: new(atomic.Uint64)}
}

// RemoteWorkers are workers in other processes. Each method returns after the workers have executed
// the request. The loss of a worker ends the run through Clients.Supervise.
type RemoteWorkers interface {
	Soonest(now smr.Time) smr.Time // see [Clients.Soonest]
	Load(from, until smr.Time)
	Unload(now smr.Time)
	Silence()
	Progress(isFresh bool) (open int, acknowledged uint64, served smr.Time) // without isFresh, as of the last report
	Ended() (n uint64, last smr.Time)                                       // see [Clients.Ended]; as of the last report
	Gather() ([]*client.Record, error)
	List() []GeneratorStatus
}

// GeneratorStatus is the status of a remote load generator.
type GeneratorStatus struct {
	Address    string
	Machine    string  // description of its machine
	Busy       float64 // fraction of the measured period in which its worker was busy
	Standstill measure.Standstill
}

// Generators returns the status of the remote load generators, in worker order.
func (l *Clients) Generators() []GeneratorStatus {
	if l.Remote == nil {
		return nil
	}
	return l.Remote.List()
}

// Workload implements [System] for the backends that embed Clients.
func (l *Clients) Workload() *Clients { return l }

// AnswerBound returns the maximum number of bytes of responses that can wait for a worker. It
// leaves room for several responses to every command in flight.
func AnswerBound(o *client.Options) int {
	inflight := o.Sessions * o.Inflight
	bound := 4<<20 + 8*command.AnswerSize*inflight
	if !o.Mix.IsZero() {
		bound += min(2*command.ValueAnswerSize(o.Size)*inflight, MaxWaitingValues)
	}
	return bound
}

// MaxWaitingValues bounds the bytes of values that can wait for a worker.
const MaxWaitingValues = 1 << 30

// NewWorker adds a worker that sends commands to targets. It returns the worker and the mailbox for
// its responses.
func (l *Clients) NewWorker(o *Options, targets []client.Target) (*client.Worker, *mailbox.Box) {
	box := mailbox.New(1<<16, AnswerBound(&o.Clients))
	parts, opts := o.Client, o.Clients
	opts.Worker += len(l.workers)
	parts.Replicas, parts.Answers, parts.Measured = targets, box, o.Measured
	parts.Clock, parts.Histogram = l.Now, o.NewHistogram
	parts.Series, parts.Gaps = o.Series.Worker(), measure.NewAvailability()
	parts.History = l.newHistory(o)
	w := client.NewWorker(opts, parts)
	l.workers = append(l.workers, w)
	return w, box
}

// Now returns the cluster's time.
func (l *Clients) Now() smr.Time { return l.driver.Now() }

// Await lets time pass until the given time or until done returns true, and reports whether done
// did. done may be nil. Await returns an error if ctx ends or the system fails.
func (l *Clients) Await(ctx context.Context, until smr.Time, done func() bool) (ok bool, err error) {
	if l.Supervise == nil {
		return l.driver.Await(ctx, until, done)
	}
	for {
		var ended error
		step, look := until, func() bool { ended = l.Supervise(); return ended != nil || done() }
		if done == nil { // no condition to poll, so disturb the run as little as possible
			look, step = nil, min(until, l.Now()+superviseEvery)
		}
		ok, err = l.driver.Await(ctx, step, look)
		if done == nil {
			ended = l.Supervise()
		}
		switch {
		case ended != nil:
			l.FailedAt = cmp.Or(l.FailedAt, l.Now())
			return false, ended
		case ok || err != nil || l.Now() >= until:
			return ok, err
		}
	}
}

// superviseEvery is how often Await calls Supervise when it has no condition to poll.
const superviseEvery = smr.Time(20 * time.Millisecond)

// Soonest returns the earliest time at which all clients can start sending: now, or slightly later
// if some workers are remote.
func (l *Clients) Soonest() smr.Time {
	if l.Remote == nil {
		return l.Now()
	}
	return l.Remote.Soonest(l.Now())
}

// Load makes the clients send the commands that are scheduled in [from, until).
func (l *Clients) Load(from, until smr.Time) {
	if l.Changed != nil {
		l.Changed()
	}
	l.control.Start(from, until)
	l.wake()
	if l.Remote != nil {
		l.Remote.Load(from, until)
	}
}

// Unload stops the clients from sending new commands. Commands that are in flight or were scheduled
// before now continue.
func (l *Clients) Unload() { l.UnloadAt(l.driver.Now()) }

// UnloadAt is like Unload, but takes the current time from the caller.
func (l *Clients) UnloadAt(now smr.Time) {
	l.control.Stop(now)
	l.wake()
	if l.Remote != nil {
		l.Remote.Unload(now)
	}
	if l.Changed != nil {
		l.Changed()
	}
}

func (l *Clients) wake() {
	for i := range l.workers {
		l.driver.Waker(l.first + i).Wake()
	}
}

// Silence permanently stops the clients from sending anything, including retries. The first call
// ends the wait of every command that has no response.
func (l *Clients) Silence() {
	l.control.Halt(l.Now())
	if l.Remote != nil {
		l.Remote.Silence()
	}
}

// Open returns the number of commands without a response, including arrivals that are waiting for a
// free client.
func (l *Clients) Open() (n int) {
	for i, w := range l.workers {
		l.driver.Do(l.first+i, func() { n += w.Outstanding() })
	}
	if l.Remote != nil {
		open, _, _ := l.Remote.Progress(true)
		n += open
	}
	return n
}

// Acknowledged returns the number of commands acknowledged in the measured period.
func (l *Clients) Acknowledged() (n uint64) {
	for _, w := range l.workers {
		n += w.Progress.Acknowledged.Load()
	}
	if l.Remote != nil {
		_, acknowledged, _ := l.Remote.Progress(false)
		n += acknowledged
	}
	return n
}

// Ended returns how many measured commands of a closed loop with a count have ended, and when the latest one did.
func (l *Clients) Ended() (n uint64, last smr.Time) {
	if l.Remote != nil {
		n, last = l.Remote.Ended()
	}
	for _, w := range l.workers {
		n += w.Progress.Ended.Load() // The worker stores this after the time.
		last = max(last, smr.Time(w.Progress.LastEnd.Load()))
	}
	return n, last
}

// Completed returns the number of commands that were acknowledged to the local workers at any time.
func (l *Clients) Completed() (n uint64) {
	for i, w := range l.workers {
		l.driver.Do(l.first+i, func() { n += w.Completed() })
	}
	return n
}

// Answered reports whether the command of a --propose session, which belongs to no client, was
// acknowledged. Call it after Stop.
func (l *Clients) Answered(session uint32) bool {
	return slices.ContainsFunc(l.Records(), func(r *client.Record) bool { return slices.Contains(r.ByHand, session) })
}

// Served returns the latest time at which an acknowledged command was first sent.
func (l *Clients) Served() (t smr.Time) {
	for _, w := range l.workers {
		t = max(t, smr.Time(w.Progress.Served.Load()))
	}
	if l.Remote != nil {
		_, _, served := l.Remote.Progress(false)
		t = max(t, served)
	}
	return t
}

// Gather fetches the records of the remote workers, if there are any. Call it after Silence and
// before Records.
func (l *Clients) Gather() error {
	if l.Remote == nil {
		return nil
	}
	var err error
	l.records, err = l.Remote.Gather()
	return err
}

// Records returns the final records of the workers. Call it after Stop.
func (l *Clients) Records() []*client.Record {
	if l.records == nil {
		for _, w := range l.workers {
			l.records = append(l.records, w.Record())
		}
	}
	return l.records
}

// Silenced returns clients that have only the final records of the local workers. Call it after Silence. Unlike
// [Clients.Records], it does not need a system that has stopped.
func (l *Clients) Silenced() *Clients {
	if l.records == nil {
		for i, w := range l.workers {
			l.driver.Do(l.first+i, func() { l.records = append(l.records, w.Record()) })
		}
	}
	return &Clients{driver: l.driver, records: l.records, measured: l.measured, Overflowed: l.Overflowed}
}

// BoxSender appends to a mailbox and wakes its reader.
type BoxSender struct {
	Box        *mailbox.Box
	Wake       netsim.Waker
	Overflowed *atomic.Uint64 // see [Clients]
}

// Send implements [replica.Answers]. If the mailbox is full, the responses are dropped and counted, and
// the client retries.
func (s BoxSender) Send(answers []byte) {
	if !s.Box.Append(answers, nil) {
		s.Overflowed.Add(1)
	}
	s.Wake.Wake()
}

// Idle returns clients without workers on a simulated clock. It is for tests.
func Idle() *Clients {
	return &Clients{driver: driver.NewSimulated(netsim.NewSim(), 0), Overflowed: new(atomic.Uint64)}
}

// FirstCommands returns the length of the longest prefix of data that holds at most count whole
// commands and fits into size bytes. The prefix always includes the first command.
func FirstCommands(data []byte, count, size int) (n int) {
	if len(data) <= min(count, size) { // neither limit can apply, so skip the parsing
		return len(data)
	}
	var c command.Command
	for ; count > 0 && n < len(data); count-- {
		next, err := c.Decode(data[n:])
		if err != nil {
			panic("cluster: a client sent a malformed command")
		}
		if n > 0 && n+next > size {
			break
		}
		n += next
	}
	return n
}
