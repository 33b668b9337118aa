package service

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// This file runs key-value workloads. An external cluster does not know which command wrote a value,
// so the first versionSize bytes of each stored value are replaced by its version: the ID of that
// command, or 0 for the preloaded value.
const versionSize = 8

// keyValue is the state of a key-value workload.
type keyValue struct {
	reads smr.Consistency

	// atLeader is true if Gets go to the leader's endpoint. Of the Gets that were served in the
	// measured period, elsewhere counts those that another endpoint served.
	atLeader          bool
	served, elsewhere atomic.Uint64

	// unordered is true if writes do not return the previous value. The history then cannot be
	// checked, and stale reads are recognized by their revisions.
	unordered bool
}

// newKeyValue returns the state of the run's key-value workload, or nil if it has none. It adapts the
// clients' options to what the system can do.
func newKeyValue(o *Options) (*keyValue, error) {
	mix := o.Clients.Mix
	if mix.IsZero() {
		return nil, nil
	}
	_, exchanges := o.Service.(smr.Register)
	_, updates := o.Service.(smr.Updater)
	kv := &keyValue{reads: o.Gets, atLeader: o.Clients.ReadMode == smr.ReadIndex, unordered: mix.HasWrites() && !exchanges}
	switch {
	case kv.unordered && !updates:
		return nil, errors.New("this system's driver cannot overwrite keys, so its key-value workloads can only read: use --mix ycsb-c")
	case o.MustLinearize && (kv.unordered || !kv.reads.Linearizable):
		return nil, errors.New("linearizability cannot be checked, because that needs linearizable reads and writes that return the previous value: remove --check")
	}
	if !mix.HasWrites() {
		o.Read = &kv.reads // for the probes
	}
	if kv.unordered {
		o.Histories = 0
	}
	// The clients see the cluster as a single replica, so their mode only says what a read promises.
	o.Clients.ReadMode = smr.ReadFollower
	if !kv.reads.Linearizable {
		o.Clients.ReadMode = smr.ReadStale
	}
	return kv, nil
}

// isWeak reports whether a command is a Get that a server can serve without a quorum.
func (c *Cluster) isWeak(one *call) bool { return one.Op == command.Get && !c.kv.reads.Linearizable }

// initial returns the stored form of a key's preloaded value.
func (c *Cluster) initial(key uint32) []byte {
	value := make([]byte, c.opts.Clients.InitialSize(0, key))
	command.PutInitial(value, key)
	clear(value[:versionSize])
	return value
}

// answerGet encodes the response to a Get in one, with the value as the client wrote it. It returns the
// version of the stored value.
func (c *Cluster) answerGet(one *call, stored []byte) (version uint64) {
	version = writerOf(stored)
	one.answer = command.AppendValue(one.answer[:0], 1, one.Session, one.Seq, version, stored)
	if len(stored) < versionSize {
		return 0 // the client reports it as a wrong value
	}
	if head := one.answer[command.ValueAnswerSize(0):][:versionSize]; version == 0 {
		command.PutInitial(head, one.Key)
	} else {
		copy(head, c.opts.Client.Payloads.At(version, versionSize))
	}
	return version
}

// get makes one attempt at a Get. It returns the version, and leaves the response in one.
func (c *Cluster) get(ctx context.Context, to connection, one *call) (version uint64, err error) {
	key := c.sharedKey(one.Key)
	var acknowledged uint64
	if c.kv.unordered {
		acknowledged = c.safety.finals.revision(key)
	}
	item, err := to.Read(ctx, key, c.kv.reads.Name)
	to.sent.read(err)
	switch {
	case err != nil:
		return 0, err
	case item.Revision == 0 && !c.kv.reads.Linearizable:
		// The server may lag behind the preload. If the key is lost, the read-back reports it.
		return 0, fmt.Errorf("the server does not have the preloaded key %s", key)
	case c.kv.unordered:
		c.written.found(key, item.Revision >= acknowledged)
	}
	return c.answerGet(one, item.Value), nil
}

// routeGet returns the endpoint for the next attempt of a Get, or nil if ctx ends first.
func (c *Cluster) routeGet(ctx context.Context, one *call, failures int) *endpoint {
	if c.isWeak(one) { // it does not wait for endpoints that only fail to write
		turn, n := int(one.Session)+failures, len(c.endpoints)
		if ctx.Err() != nil {
			return nil
		}
		for i := range n {
			if e := c.endpoints[(turn+i)%n]; c.accepts(e, one) {
				return e
			}
		}
		return c.endpoints[turn%n]
	}
	if c.kv.atLeader && failures == 0 {
		if e := c.leaderEndpoint(); e != nil && c.accepts(e, one) {
			return e
		}
	}
	return c.route(ctx, one, failures)
}

// leaderEndpoint returns the endpoint of the member that was last seen as the leader, or nil.
func (c *Cluster) leaderEndpoint() *endpoint {
	if i := c.members.leaderEndpoint(); i >= 0 && c.perEndpoint() {
		return c.endpoints[i]
	}
	return nil
}

// noteServed records which endpoint served a Get of the measured period.
func (c *Cluster) noteServed(e *endpoint) {
	if c.kv.atLeader {
		if c.kv.served.Add(1); e != c.leaderEndpoint() {
			c.kv.elsewhere.Add(1)
		}
	}
}

// createInitial makes one attempt at preloading a key.
func (c *Cluster) createInitial(ctx context.Context, to connection, key uint32) error {
	name := c.sharedKey(key)
	revision, err := to.Create(ctx, name, c.initial(key))
	to.sent.write(err)
	if err == nil {
		c.safety.finals.preloaded(name, revision)
	}
	return err
}

// preloadSeq starts the sequence numbers of the preload's commands, which no client reaches.
const preloadSeq = 1 << 39

// preloadKeys writes the initial value of every key. It may take any time, as long as it progresses.
func (c *Cluster) preloadKeys(ctx context.Context) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stalled := time.AfterFunc(electionLimit, func() {
		cancel(c.withLastFailure(fmt.Errorf("no write was acknowledged for %v", electionLimit)))
	})
	defer stalled.Stop()
	preloadEach(ctx, uint32(c.opts.Clients.Keys), func(session, i uint32) {
		key := i + 1
		if !c.safety.quota.admit() {
			cancel(errors.New("the cluster is close to its storage quota"))
			return
		}
		one := call{Command: command.Command{Session: session, Seq: preloadSeq + uint64(key), Key: key}, preload: true}
		if _, known := c.execute(ctx, &one); !known {
			cancel(fmt.Errorf("the outcome of writing %s is unknown", c.sharedKey(key)))
			return
		}
		stalled.Reset(electionLimit)
	})
	if err := context.Cause(ctx); err != nil {
		return fmt.Errorf("cannot preload the %d keys: %w", c.opts.Clients.Keys, err)
	}
	return nil
}

// describeKeyValue adds to o how the workload ran.
func (c *Cluster) describeKeyValue(o *cluster.Outcome) {
	kv := c.kv
	if kv == nil {
		return
	}
	setup := "the workload's keys are preloaded"
	switch mix := c.opts.Clients.Mix; {
	case kv.unordered:
		setup += ", and its writes overwrite them"
	case mix.HasWrites():
		setup += ", and its writes overwrite them and return the previous value"
	}
	o.Setup = append(o.Setup, setup)
	if c.opts.Clients.Mix.HasReads() {
		reads := fmt.Sprintf("reads use the consistency %q", kv.reads.Name)
		if kv.atLeader {
			reads += " at the leader's endpoint"
		}
		if !kv.reads.Linearizable {
			reads += ", which is not linearizable"
		}
		o.Setup = append(o.Setup, reads)
	}
	if served, elsewhere := kv.served.Load(), kv.elsewhere.Load(); elsewhere > served/100 {
		o.Warn(result.WarnOther, fmt.Sprintf(
			"%d of %d reads may have been follower reads, because no working endpoint was known to be the leader's; --read-mode index needs every member in --endpoints", elsewhere, served))
	}
}
