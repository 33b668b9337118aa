package remote

import (
	"context"
	"fmt"
	"net"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

// start starts all processes, connects them to each other and to the clients, and lets the replicas
// run.
func (r *Cluster) start() error {
	if err := r.connectGenerators(); err != nil {
		return err
	}
	for i := range r.opts.Clients.Workers - len(r.generators) {
		s, err := connectWorker(&r.opts, &r.Clients, r.driver, i, r.anyPort())
		if err != nil {
			return err
		}
		r.workers = append(r.workers, s)
	}
	ready := make([]nodeReady, len(r.members))
	var group errgroup.Group
	for i, m := range r.members {
		group.Go(func() (err error) {
			if m.host, err = r.connectHost(m); err == nil {
				ready[i], err = r.spawn(m)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	for i, m := range r.members {
		r.announce(m, ready[i])
	}
	r.Links = cluster.NewLinks(r.opts.Nodes, r.opts.Link, nil, r)
	for _, m := range r.members {
		if err := r.join(m); err != nil {
			return err
		}
	}
	return nil
}

// anyPort returns the replicas' listen address with port 0.
func (r *Cluster) anyPort() string {
	host, _, err := net.SplitHostPort(r.opts.Listen)
	if err != nil {
		panic(err) // tcp.Addresses has validated it
	}
	return net.JoinHostPort(host, "0")
}

// spawn starts the next incarnation of m and waits until it has recovered.
func (r *Cluster) spawn(m *member) (ready nodeReady, err error) {
	o := &r.opts.Replica
	cfg := nodeConfig{
		Protocol: o.Protocol.Name, Replica: *o, Hardware: r.opts.Hardware, Incarnation: m.incarnation,
		Cluster: r.opts.Cluster, Addrs: r.addrs, Client: r.anyPort(), Workers: r.opts.Clients.Workers, Seed: o.Core.Seed,
		GOGC: r.opts.GOGC, Processors: r.opts.Processors, Clock: r.clock + m.host.clock.Ahead,
		From: r.opts.Measured.From(), To: r.opts.Measured.To(), Stride: r.Digests().Stride(),
	}
	if o.KeyValue || o.Groups.Many() {
		cfg.AnswerBound = max(cluster.CommandBound, cluster.AnswerBound(&r.opts.Clients))
	}
	core := &cfg.Replica.Core
	core.ID, core.Probes = m.id, nil
	core.Prefault = core.Prefault && m.incarnation == 0 // prefaulting would delay a restart
	for k, l := range r.changed {
		cfg.Links = append(cfg.Links, nodeLink{k.from, k.to, l})
	}
	if ready, err = m.host.start(&cfg, o.Footprint().LoadTime()); err != nil {
		return ready, m.named(err)
	}
	m.mu.Lock()
	m.up, m.paused, m.fresh = true, false, true
	m.mu.Unlock()
	m.incarnation++
	return ready, nil
}

// announce sends the addresses of m to the clients and the other replicas.
func (r *Cluster) announce(m *member, ready nodeReady) {
	for _, s := range r.workers {
		s.network.SetAddr(m.id, m.host.fromHere(ready.Client))
	}
	m.reached = m.host.fromPeers(ready.Client)
	r.generators.send(msgAddr, nodeAddr{m.id, m.reached})
	addr := m.host.fromPeers(ready.Addr)
	if addr == r.addrs[m.id] {
		return
	}
	r.addrs[m.id] = addr
	for _, other := range r.members {
		if other != m {
			r.send(other, msgAddr, nodeAddr{m.id, addr})
		}
	}
}

// joinLimit bounds the wait for the clients to connect to a replica. A later connection only costs
// them a retry.
const joinLimit = smr.Time(time.Second)

// join lets m run once the clients are connected to it.
func (r *Cluster) join(m *member) error {
	var unconnected string
	_, err := r.driver.Await(context.Background(), r.Now()+joinLimit, func() bool {
		all := true
		for i, s := range r.workers {
			r.driver.Do(i, func() { all = all && s.connected.Get(m.id) })
		}
		unconnected = r.generators.unconnected(m.id)
		return all && unconnected == "" || !m.host.alive()
	})
	if err == nil && unconnected != "" && m.incarnation == 1 {
		err = fmt.Errorf("load generator %s cannot reach it at %s", unconnected, m.reached)
	}
	if err == nil {
		_, err = m.host.Call(msgJoin, nil)
	}
	if err != nil {
		return m.named(err)
	}
	return nil
}
