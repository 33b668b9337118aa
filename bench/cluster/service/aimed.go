package service

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/lists"
)

// Clients leave an endpoint as soon as it fails a write, so they would not notice its stale reads. When a fault
// begins or ends, the run therefore writes new keys, called markers, elsewhere and reads them at that endpoint.

// audits is the state of the aimed reads and the final reads.
type audits struct {
	markers atomic.Uint64
	stale   atomic.Pointer[staleRead] // the first one
}

// staleRead is a linearizable read that missed an acknowledged write.
type staleRead struct {
	at   smr.Time
	text string
}

// storedKey is a key that must exist with at least this revision.
type storedKey struct {
	name     string
	revision uint64
}

// firstAimedPause is the time before the first aimed read of a series.
const firstAimedPause = 25 * time.Millisecond

// markerSession returns the session whose keys the markers use. It belongs to no client.
func (c *Cluster) markerSession() uint32 { return c.probeSession() + 1 }

// auditLevel returns the consistency of the audits at a member, which is linearizable if the system has such reads. A
// member without a vote gets weaker reads if there are any, because an etcd learner serves no others.
func (c *Cluster) auditLevel(id smr.NodeID) smr.Consistency {
	level, _ := (&smr.ServiceType{Reads: c.opts.Reads}).Consistency("")
	if !level.Linearizable {
		return c.readLevel()
	}
	weaker := lists.Find(c.opts.Reads, func(level smr.Consistency) bool { return !level.Linearizable })
	if weaker != nil && c.opts.Roster.members[id-1].nonVoter {
		return *weaker
	}
	return level
}

// suspect starts a series of aimed reads at a member, if it has an endpoint of its own.
func (c *Cluster) suspect(id smr.NodeID) {
	for i := range c.endpoints {
		if len(c.endpoints) > 1 && c.members.behind(i) == id {
			c.running.Go(func() { c.aimAt(i, id) })
		}
	}
}

// aimAt sends the aimed reads of an endpoint. A system without linearizable reads may return old values, so it
// only gets one marker for the final reads.
func (c *Cluster) aimAt(target int, id smr.NodeID) {
	n := len(c.endpoints)
	for round := range cluster.AimedReads {
		if !async.Sleep(c.ctx, firstAimedPause<<round) || !c.opts.Measured.Has(c.Now()) || !c.safety.quota.admitProbe() {
			return
		}
		marker, err := c.writeMarker(c.endpoints[(target+1+round%(n-1))%n])
		if err != nil {
			continue
		}
		if !c.auditLevel(id).Linearizable {
			return
		}
		c.running.Go(func() { _ = c.auditKey(c.endpoints[target].probe, id, marker) }) // A faulty member may fail.
		if c.opts.Explore {
			c.running.Go(func() { c.auditUpdates(c.endpoints[target], id, marker) })
		}
	}
}

// auditUpdates sends a member two updates, which a deposed or resumed leader might answer without a quorum. Creating
// a marker again is a compare-and-set that must fail. The final reads find a new marker that is acknowledged but lost.
func (c *Cluster) auditUpdates(e *endpoint, id smr.NodeID, marker storedKey) {
	c.running.Go(func() { _, _ = c.writeMarker(e) })
	ctx, cancel := context.WithTimeout(c.ctx, c.withTrips(attemptLimit))
	defer cancel()
	revision, err := e.probe.Create(ctx, marker.name, c.opts.Client.Payloads.At(0, c.valueSize(c.markerSession(), 0)))
	e.probe.sent.write(err)
	if err == nil && revision != marker.revision {
		text := fmt.Sprintf("a compare-and-set of %s at %v missed a write that had been acknowledged", marker.name, id)
		c.audits.stale.CompareAndSwap(nil, &staleRead{c.Now(), text})
	}
}

// writeMarker makes one attempt at writing a new marker.
func (c *Cluster) writeMarker(e *endpoint) (storedKey, error) {
	ctx, cancel := context.WithTimeout(c.ctx, c.withTrips(attemptLimit))
	defer cancel()
	session, seq := c.markerSession(), c.audits.markers.Add(1)
	err := c.create(ctx, e.probe, session, seq, c.valueSize(session, seq))
	if err != nil && !errors.Is(err, smr.ErrNotApplied) {
		e.mu.Lock()
		defer e.mu.Unlock()
		e.unanswered = true
	}
	return storedKey{c.key(command.ID(session, seq)), c.written.revision(session, seq)}, err
}

// auditKey makes one attempt at reading a key at a member. An old result is a violation if the read is
// linearizable, and otherwise an error, because the member may still catch up.
func (c *Cluster) auditKey(to connection, id smr.NodeID, key storedKey) error {
	ctx, cancel := context.WithTimeout(c.ctx, c.withTrips(requestLimit))
	defer cancel()
	level := c.auditLevel(id)
	item, err := to.Read(ctx, key.name, level.Name)
	to.sent.read(err)
	switch {
	case err != nil || item.Revision >= key.revision:
		return err
	case !level.Linearizable:
		return fmt.Errorf("%v lacks the acknowledged write of %s", id, key.name)
	}
	text := fmt.Sprintf("a %s read of %s at %v missed a write that had been acknowledged", level.Name, key.name, id)
	c.audits.stale.CompareAndSwap(nil, &staleRead{c.Now(), text})
	return nil
}
