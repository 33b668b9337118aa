package local

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// disk is the state of a replica's storage across all incarnations.
type disk struct {
	nonVoter  bool  // the whole log was lost at some point
	corrupted bool  // a fault has damaged it
	torn      bool  // a crash may keep some unsynced data
	gone      error // why the replica cannot restart
	failure   error // the cause of the latest stop; set only in the first host of a replica

	stopped   atomic.Bool  // in a live run: the replica has stopped and still has to be crashed
	stoppedAt atomic.Int64 // when it stopped
}

// replicaStopped is called from the iteration in which replica n stopped. A simulation crashes the
// replica immediately. In a live run, the goroutine that calls Await does so.
func (c *Cluster) replicaStopped(n *node) {
	if c.sim == nil {
		if !n.disk.stopped.Load() {
			n.disk.stoppedAt.Store(int64(c.driver.Now()))
			n.disk.stopped.Store(true)
		}
		return
	}
	c.Crash(n.id)
}

// crashStopped crashes the replicas that have stopped.
func (c *Cluster) crashStopped() {
	for _, n := range c.nodes {
		if n.disk.stopped.Load() {
			c.Crash(n.id)
		}
	}
}

// noteStop records the log failure that stopped replica id, if there is one.
func (c *Cluster) noteStop(id smr.NodeID) {
	stop := cluster.Stop{Node: id, At: c.driver.Now()}
	c.onHosts(id, func(n *node) {
		if n.current != nil {
			stop.Why = cmp.Or(stop.Why, n.current.Failure())
		}
		if n.disk.stopped.Load() {
			stop.At = min(stop.At, smr.Time(n.disk.stoppedAt.Load()))
		}
	})
	if stop.Why != nil {
		c.addStop(stop)
	}
}

// addStop records a stop.
func (c *Cluster) addStop(s cluster.Stop) {
	c.Stops = append(c.Stops, s)
	c.nodes[s.Node-1].disk.failure = s.Why
}

// cannotRecover records that n failed to recover.
func (c *Cluster) cannotRecover(n *node, err error) {
	n.disk.gone = err
	needsLostLog := n.disk.nonVoter && c.opts.Replica.Protocol.CannotSurvive&smr.LostLogs != 0
	explained := isDeviceError(err) || needsLostLog
	if _, rot := errors.AsType[*wal.RotError](err); rot {
		explained = n.disk.corrupted
	}
	if !explained {
		c.Failed(n.id, err) // no injected damage or device error explains it
	}
	c.addStop(cluster.Stop{Node: n.id, At: c.driver.Now(), Why: err, Gone: true})
}

// isDeviceError reports whether err comes from the device and says nothing about the log's
// contents.
func isDeviceError(err error) bool {
	var path *fs.PathError
	return errors.As(err, &path) || errors.Is(err, wal.ErrFull) || errors.Is(err, wal.ErrSync) || errors.Is(err, wal.ErrLost)
}

// checkRecovery returns an error unless a recovery read exactly the bytes that were durable at the
// crash.
func (d *disk) checkRecovery(durable uint64, r wal.Recovery) error {
	switch {
	case r.Lost && r.Bytes == 0:
		return nil
	case d.torn:
		return nil // more may have survived, even a checkpoint that replaces everything before it
	case r.Bytes != durable:
		return fmt.Errorf("recovered %d B of its log, but %d B had been synced", r.Bytes, durable)
	}
	return nil
}

// ImpairDisk injects a fault into the storage of replica id. It returns an error if that storage
// does not support the fault.
func (c *Cluster) ImpairDisk(id smr.NodeID, f wal.Fault) (err error) {
	if f.Kind == wal.Lose {
		c.Crash(id)
	}
	c.onHosts(id, func(n *node) {
		defer c.driver.Waker(n.actor).Wake()
		if err != nil || f.Kind == wal.Corrupt && n.loop > 0 {
			return
		}
		if err = n.log.Impair(c.driver.Now(), f); err != nil {
			return
		}
		switch f.Kind {
		case wal.Lose:
			n.log.Crash(c.driver.Now())
			n.durable, n.disk.nonVoter, n.disk.corrupted, n.disk.gone = 0, true, false, nil
		case wal.Corrupt:
			n.disk.corrupted = true
		case wal.Torn:
			n.disk.torn = true
		}
	})
	return err
}

// RepairDisk ends a storage fault of replica id. A replica that the fault stopped stays down until
// Restart.
func (c *Cluster) RepairDisk(id smr.NodeID, kind wal.FaultKind) {
	c.onHosts(id, func(n *node) {
		n.log.Repair(c.driver.Now(), kind)
		c.driver.Waker(n.actor).Wake()
	})
}

// openLogs opens the log of every replica.
func (c *Cluster) openLogs() (err error) {
	var shared *wal.Shared
	if c.sim != nil && len(c.nodes) >= LargeCluster {
		shared = new(wal.Shared)
	}
	var dictionary *wal.Dictionary
	payloads := c.opts.Client.Payloads
	// The tags in a log of several groups move the payloads to offsets at which a dictionary does not find them.
	if payloads != nil && c.opts.Clients.Size >= wal.MinRepeat && !c.opts.Replica.Groups.Many() {
		dictionary = &wal.Dictionary{Text: payloads.Pool()}
	}
	for i, n := range c.nodes {
		core := &c.opts.Replica.Core
		logs := cluster.Logs{
			Node: n.id, Loop: n.loop, Groups: len(n.events), Latency: c.opts.SyncLatency, Syncs: c.opts.Syncs,
			Simulated: c.sim != nil, Seed: core.Seed, Probes: core.Probes, Shared: shared,
			Segment: c.opts.Disks.Segment, Throttle: c.throttle(n), Dictionary: dictionary,
		}
		if c.sim == nil {
			logs.Wake = c.driver.Waker(i)
		}
		if n.log, err = c.opts.Storage.Open(logs); err != nil {
			return err
		}
		if testing := c.opts.Storage.Testing; testing.Audit {
			n.log = wal.Audit(n.log, logs.Groups, core.Seed<<8+uint64(n.id), func(err error) { c.Failed(n.id, err) })
			n.disk.torn = testing.Crashes != wal.Crashes{}
		}
		if interval := c.opts.Disks.DatabaseSync; interval > 0 {
			n.database = &replica.Database{
				Store: n.log, Interval: interval, Latencies: logs.DatabaseLatencies(), Throttle: logs.Throttle,
			}
			n.log = n.database
		}
		clock := c.driver.Now
		if c.sim == nil { // Reading the real clock would cost as much as a sync in memory.
			clock = func() smr.Time { return n.turnAt }
		}
		cluster.RecordSyncs(n.recorded, n.log, c.opts.Measured, clock)
	}
	return nil
}

// throttle returns the bandwidth limit of n's disk, or nil if there is none.
func (c *Cluster) throttle(n *node) *wal.Throttle {
	if c.opts.Disks.Bandwidth == 0 {
		return nil
	}
	period := c.opts.Measured
	return wal.NewThrottle(c.opts.Disks.Bandwidth, func(from, to smr.Time) {
		measured := min(to, period.To()) - max(from, period.From())
		n.recorded.Counters[measure.DiskWriting] += uint64(max(measured, 0))
	})
}
