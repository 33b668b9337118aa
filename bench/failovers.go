package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// Failovers makes a live run repeat the first fault of its schedule whenever the cluster has recovered. That fault
// must crash the leader. The clients have no distance to the replicas.
//
// The measured period ends early when Count is reached, or when this cluster cannot have another equal failover.
type Failovers struct {
	Count  int
	GiveUp time.Duration // how long one failover may take
	Done   func()        // is called when a failover has finished or was abandoned
}

// shortestRest is the least time for which a cluster must be complete before its leader crashes.
const shortestRest = 500 * time.Millisecond

// repeatFailovers replaces followSchedule if [Options.Failovers] is set.
func (r *runner) repeatFailovers(ctx context.Context, p *period) (err error) {
	actions := r.faults.Withhold()
	if len(actions) == 0 {
		return errors.New("repeated failovers need a fault that crashes the leader")
	}
	rng := rand.New(rand.NewPCG(r.cfg.Seed, 0))
	for range r.options.Failovers.Count {
		// The random part keeps the crashes independent of the heartbeats and of the clients.
		rest := smr.Time(max(r.cfg.ElectionMin, shortestRest) + 2*r.cfg.Trip())
		rest += smr.Time(rng.Int64N(int64(max(r.cfg.Heartbeat, shortestRest/5))))
		var goesOn bool
		goesOn, err = r.awaitRest(ctx, rest)
		hasTime := r.clients.Now()+smr.Time(r.options.Failovers.GiveUp) < p.to
		if !goesOn || !hasTime {
			break
		}
		if goesOn, err = r.failOver(ctx, actions[0]); !goesOn {
			break
		}
	}
	p.to = min(p.to, r.clients.Now())
	r.measured.Set(p.from, p.to)
	if ctx.Err() != nil {
		p.interrupted = true
		return nil
	}
	return err
}

// rejoiner is a system whose replicas can be live for some time before they take part again.
type rejoiner interface{ Rejoining() bool }

// awaitRest waits until all replicas have been live under one leader for the given time. If the run has a first
// leader, it moves the leadership back there. It returns false if the system cannot do that.
func (r *runner) awaitRest(ctx context.Context, rest smr.Time) (rested bool, err error) {
	wanted := r.cfg.FirstLeader()
	administrator, canTransfer := r.system.(cluster.Administrator)
	limit := r.startLimit() + 4*rest
	began := r.clients.Now()
	leader, since := smr.None, began
	for now := began; now-began < limit; now = r.clients.Now() {
		complete := !slices.ContainsFunc(r.system.Replicas(), func(s cluster.ReplicaStatus) bool { return !s.Live })
		if s, ok := r.system.(rejoiner); ok && s.Rejoining() {
			complete = false
		}
		current := r.reportedLeader()
		misplaced := wanted != smr.None && current != wanted
		switch {
		case !complete || current == smr.None || current != leader:
			leader, since = current, now
		case misplaced && !canTransfer:
			return false, nil
		case misplaced && now-since >= rest/2:
			_ = administrator.Request(leader, replica.Request{Transfer: wanted}) // A failed transfer is repeated.
			since = now
		case now-since >= rest && r.clients.Served() > since:
			return true, nil
		}
		next := now + step
		if since+rest > now {
			next = min(next, since+rest)
		}
		if _, err := r.clients.Await(ctx, next, nil); err != nil {
			return false, err
		}
	}
	setting := "--election-timeout"
	if r.protocol.IsDescribed() {
		setting = "start-timeout in the server config"
	}
	return false, fmt.Errorf("the cluster did not become complete and stable within %v; raise %s",
		time.Duration(limit).Round(time.Second), setting)
}

// failOver crashes the leader, and restarts it after the others have served a command. It reports whether another
// failover can follow.
func (r *runner) failOver(ctx context.Context, action fault.Action) (goesOn bool, err error) {
	crash, restart := r.faults.Start(action)
	if crash.Record.Skipped != "" {
		return false, nil
	}
	crashed := r.clients.Now()
	served := func() bool { return r.clients.Served() > crashed }
	for end := crashed + smr.Time(r.options.Failovers.GiveUp); !served() && r.clients.Now() < end; {
		if _, err := r.clients.Await(ctx, min(end, r.clients.Now()+step), nil); err != nil {
			return false, err
		}
	}
	announced := r.clients.Now() + smr.Time(r.cfg.Heartbeat+r.cfg.Trip())
	if _, err := r.clients.Await(ctx, announced, nil); err != nil {
		return false, err
	}
	r.options.Failovers.Done()
	if volatile, ok := r.system.(cluster.Volatile); !served() || ok && volatile.LosesLogs() {
		return false, nil
	}
	restart()
	return true, nil
}
