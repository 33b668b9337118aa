package local

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

// onClock returns a constructor of cores that use c. If first is set, the clock jumps ahead by the
// maximum election timeout once the core has started, so that the core campaigns before any other
// timer expires.
func onClock(c *cluster.Clock, newCore func(smr.Config) (smr.Core, error), first bool) func(smr.Config) (smr.Core, error) {
	return func(cfg smr.Config) (smr.Core, error) {
		core, err := newCore(cfg)
		if err != nil {
			return nil, err
		}
		k := &clockedCore{Wrapper: smr.Wrapper{Core: core}, clock: c}
		if first {
			k.ahead = cfg.ElectionMax
		}
		return k, nil
	}
}

// clockedCore is a core that runs on its own clock.
type clockedCore struct {
	smr.Wrapper
	clock *cluster.Clock
	ahead smr.Time // jump to apply after Start
}

func (k *clockedCore) Start(now smr.Time) {
	k.Core.Start(k.clock.Read(now))
	k.clock.Inject(now, cluster.Fault{Kind: cluster.ClockJump, Jump: k.ahead})
}

func (k *clockedCore) Step(now smr.Time, from smr.NodeID, frame []byte) error {
	return k.Core.Step(k.clock.Read(now), from, frame)
}

func (k *clockedCore) StepParts(now smr.Time, from smr.NodeID, head, body []byte) error {
	return smr.Step(k.Core, k.clock.Read(now), from, head, body)
}

func (k *clockedCore) Tick(now smr.Time) { k.Core.Tick(k.clock.Read(now)) }

func (k *clockedCore) Propose(now smr.Time, tag smr.Tag, data []byte) error {
	return k.Core.Propose(k.clock.Read(now), tag, data)
}

func (k *clockedCore) Peer(now smr.Time, id smr.NodeID, up bool) {
	k.Core.Peer(k.clock.Read(now), id, up)
}

func (k *clockedCore) Persisted(now smr.Time, number uint64) {
	k.Core.Persisted(k.clock.Read(now), number)
}

func (k *clockedCore) Installed(now smr.Time, index uint64, meta []byte) {
	k.Core.Installed(k.clock.Read(now), index, meta)
}

func (k *clockedCore) Ready(now smr.Time, rd *smr.Ready) {
	k.Core.Ready(k.clock.Read(now), rd)
	rd.Deadline = k.clock.When(rd.Deadline)
	for i := range rd.Events {
		rd.Events[i].Time = min(now, k.clock.When(rd.Events[i].Time))
	}
}

func (k *clockedCore) Contact(now smr.Time, peer smr.NodeID, ago smr.Time) {
	smr.Contact(k.Core, k.clock.Read(now), peer, ago)
}

// Clock returns the time on the clock of replica id. It is available only in simulation.
func (c *Cluster) Clock(id smr.NodeID) smr.Time { return c.nodes[id-1].clock.Peek(c.sim.Now()) }

// Jump moves the clock of replica id forward. If by is negative, the clock stands still for that
// long. It requires Options.Clocks.
func (c *Cluster) Jump(id smr.NodeID, by smr.Time) {
	c.adjust((*cluster.Clock).Inject, cluster.Fault{Kind: cluster.ClockJump, Node: id, Jump: by})
}

// adjust injects or heals a clock fault.
func (c *Cluster) adjust(change func(*cluster.Clock, smr.Time, cluster.Fault), f cluster.Fault) {
	c.onHosts(f.Node, func(n *node) {
		change(&n.clock, c.driver.Now(), f)
		if n.current != nil && !n.paused {
			n.current.WakeAll()
			c.driver.Set(n.actor, n) // its deadline has moved
		}
	})
}
