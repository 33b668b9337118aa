package remote

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// generator is a remote load generator: a process that runs one worker. See [ServeLoad].
type generator struct {
	host
	addr     string
	options  client.Options  // of its worker
	measured *measure.Period // sent to it with each load request

	mu     sync.Mutex
	status loadStatus // the latest status
	heard  smr.Time   // when it arrived
	failed error      // errors of failed requests
}

// generators are the load generators of a run, by worker. They implement [cluster.RemoteWorkers].
type generators []*generator

// connectGenerators starts the processes of the remote load generators.
func (r *Cluster) connectGenerators() error {
	all := make(generators, len(r.opts.Load))
	var group errgroup.Group
	for i, addr := range r.opts.Load {
		group.Go(func() (err error) {
			if all[i], err = r.connectGenerator(i, addr); err != nil {
				err = fmt.Errorf("load generator %s: %w", addr, err)
			}
			return err
		})
	}
	err := group.Wait()
	r.generators = lists.Filter(all, func(g *generator) bool { return g != nil })
	if len(r.generators) > 0 {
		r.Remote = r.generators
	}
	return err
}

func (r *Cluster) connectGenerator(worker int, addr string) (*generator, error) {
	g := &generator{addr: addr, options: r.opts.Clients, measured: r.opts.Measured}
	g.options.Worker = worker
	conn, w, err := r.opts.Call(ForLoad, addr, g.listener(func(body []byte) error { return g.handleStatus(r, body) }))
	if err != nil {
		return nil, err
	}
	g.Conn, g.description = conn, w.Machine
	r.tolerateSilence(conn, "load generator "+addr)
	if g.clock, err = conn.Offset(); err != nil {
		return g, err
	}
	o := &r.opts
	cfg := loadConfig{
		Clients: g.options, Names: o.Client.Payloads.Names(), Histories: o.Histories, Nodes: o.Nodes,
		Cluster: r.opts.Cluster, Protocol: o.Replica.Protocol.Name, MaxFrame: o.Replica.Core.MaxFrame,
		Precise: o.preciseClients(), GOGC: r.opts.GOGC, Clock: r.clock + g.clock.Ahead,
	}
	cfg.Period, cfg.Step = o.Series.Span()
	_, err = g.start(&cfg, 0)
	return g, err
}

// handleStatus records a status message from the generator.
func (g *generator) handleStatus(r *Cluster, body []byte) error {
	s, err := readLoadStatus(body, r.opts.Series)
	if err == nil {
		g.mu.Lock()
		g.status, g.heard = s, r.Now()
		g.mu.Unlock()
	}
	return err
}

func (all generators) List() (list []cluster.GeneratorStatus) {
	for _, g := range all {
		s := g.latest()
		list = append(list, cluster.GeneratorStatus{Address: g.addr, Machine: g.description, Busy: s.Busy, Standstill: s.Still})
	}
	return list
}

func (all generators) Load(from, until smr.Time) { all.request(msgLoad, from, until) }
func (all generators) Unload(now smr.Time)       { all.request(msgUnload, 0, now) }
func (all generators) Silence()                  { all.send(msgSilence, nil) }

func (all generators) request(kind control.Kind, from, until smr.Time) {
	period := all[0].measured
	all.send(kind, loadRequest{from, until, period.From(), period.To()})
}

func (all generators) Progress(isFresh bool) (open int, acknowledged uint64, served smr.Time) {
	if isFresh {
		all.send(msgSendStatus, nil)
	}
	for _, g := range all {
		s := g.latest()
		open, acknowledged, served = open+int(s.Open), acknowledged+s.Acknowledged, max(served, s.Served)
	}
	return open, acknowledged, served
}

func (all generators) Ended() (n uint64, last smr.Time) {
	for _, g := range all {
		s := g.latest()
		n += s.Ended
		last = max(last, s.LastEnd)
	}
	return n, last
}

// latest returns the generator's last status.
func (g *generator) latest() loadStatus {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.status
}

// send sends a control request to all generators and waits for their replies. Failures are reported
// later by err.
func (all generators) send(kind control.Kind, v any) {
	body, open := control.Encode(v), make([]control.Pending, len(all))
	for i, g := range all {
		open[i] = g.Ask(kind, body)
	}
	for i, g := range all {
		if _, err := open[i].Wait(); err != nil {
			g.mu.Lock()
			g.failed = errors.Join(g.failed, err)
			g.mu.Unlock()
		}
	}
}

// err returns an error if a generator has exited or failed a request.
func (all generators) err() error {
	for _, g := range all {
		g.mu.Lock()
		err := g.failed
		g.mu.Unlock()
		if !g.alive() {
			err = g.exitError()
		}
		if err != nil {
			return fmt.Errorf("load generator %s: %w", g.addr, err)
		}
	}
	return nil
}

// unconnected returns the address of a generator that has no connection to replica id, or "".
func (all generators) unconnected(id smr.NodeID) string {
	all.send(msgSendStatus, nil)
	for _, g := range all {
		if !g.latest().Connected[id-1] {
			return g.addr
		}
	}
	return ""
}

// Soonest returns the earliest time at which all generators can act on a request sent now. A
// request takes half a round trip, or twice that if it is delayed, and the processes need a moment
// to wake up.
func (all generators) Soonest(now smr.Time) smr.Time {
	at := now
	for _, g := range all {
		at = max(at, now+4*smr.Time(g.clock.Error)+smr.Time(10*time.Millisecond))
	}
	return at
}

// Gather fetches the final records of the generators' workers.
func (all generators) Gather() (records []*client.Record, err error) {
	records = make([]*client.Record, len(all))
	var group errgroup.Group
	for i, g := range all {
		group.Go(func() error {
			after, err := g.Offset()
			var body []byte
			if err == nil {
				body, err = g.Call(msgRecord, nil)
			}
			if err == nil {
				records[i], err = client.ReadRecord(body, &g.options)
			}
			if err != nil {
				return fmt.Errorf("load generator %s: %w", g.addr, err)
			}
			// Clocks drift. This bounds the clock's error at any time during the run.
			drift := after.Ahead - g.clock.Ahead
			records[i].Unsure = smr.Time(g.clock.Error + after.Error + max(drift, -drift))
			return nil
		})
	}
	return records, group.Wait()
}

// close closes the connections to the generators, which ends their processes.
func (all generators) close() {
	for _, g := range all {
		g.Close()
	}
}
