package servers

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
)

// serverChange is a change of leader, or of the server behind a single address.
type serverChange struct {
	succession
	moved             smr.Time // when the clients left the former leader; behind a single address, it equals seen
	from              smr.NodeID
	former, successor string // their addresses or identities
}

// precedes reports whether the change belongs to the warm-up of a period that began at start. The identity is not asked
// during the warm-up, so such a change shows only in the first answer after it.
func (s serverChange) precedes(start smr.Time) bool {
	return s.moved <= start || s.earliest < start && s.moved < start+connectInterval
}

// disruptionLog records the failed requests and the changes of server of a running cluster. It is safe for concurrent use.
type disruptionLog struct {
	mu              sync.Mutex
	failures        []measure.Gap // in the order of their ends
	changes         []serverChange
	disturbedWarmup atomic.Bool // a request of the warm-up has failed or waited for long
}

// addFailure takes the time of a request that has failed. It joins failures that are too close for an outage between them.
func (l *disruptionLog) addFailure(request measure.Gap) {
	l.mu.Lock()
	defer l.mu.Unlock()
	last := len(l.failures) - 1
	if last < 0 || request.From > l.failures[last].To+smr.Time(outage.LeastLimit) {
		l.failures = append(l.failures, request)
		return
	}
	joined := &l.failures[last]
	joined.From, joined.To = min(joined.From, request.From), max(joined.To, request.To)
}

func (l *disruptionLog) addChange(change serverChange) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changes = append(l.changes, change)
}

// since returns the disruptions of a measured period that began at start.
func (l *disruptionLog) since(start smr.Time) (seen cluster.Disruptions) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, f := range l.failures {
		seen.Failures = append(seen.Failures, measure.Gap{From: f.From - start, To: f.To - start})
	}
	for _, c := range l.changes {
		if !c.precedes(start) {
			within := measure.Gap{From: max(c.earliest-start, 0), To: c.moved - start}
			seen.Changes = append(seen.Changes, cluster.ServerChange{Gap: within, Former: c.former, Successor: c.successor})
		}
	}
	return seen
}

// report returns the changes for the result of a measured period that began at start, and whether its warm-up was disrupted.
func (l *disruptionLog) report(start smr.Time) (changes []result.LeaderChange, inWarmup bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.changes {
		seen := result.PolledLeader{Node: uint32(c.leader), Earliest: int64(max(c.earliest-start, 0)), Seen: int64(c.seen - start)}
		seen.Earliest = min(seen.Earliest, seen.Seen)
		changes = append(changes, result.LeaderChange{
			From: uint32(c.from), PolledLeader: seen, Moved: int64(c.moved - start),
			Former: c.former, Successor: c.successor, InWarmup: c.precedes(start),
		})
	}
	return changes, l.disturbedWarmup.Load() || slices.ContainsFunc(changes, func(c result.LeaderChange) bool { return c.InWarmup })
}

// Disruptions implements [cluster.DisruptionWatcher].
func (c *Running) Disruptions() cluster.Disruptions {
	return c.disruptions.since(c.Opts.Measured.From())
}

// noteRequest takes the outcome of a client's request that has just ended.
func (c *Running) noteRequest(j *job, took time.Duration, hasFailed bool) {
	if hasFailed {
		now := c.Now()
		c.disruptions.addFailure(measure.Gap{From: now - smr.Time(took), To: now})
	}
	isOfWarmup := j.due < c.Opts.Measured.From()
	if isOfWarmup && (hasFailed || c.Now()-j.due >= smr.Time(outage.BusyPause)) {
		c.disruptions.disturbedWarmup.Store(true)
	}
}

// noteSuccession records the latest succession, with which the clients have left a node.
func (c *Running) noteSuccession(from smr.NodeID) {
	s := c.successions[len(c.successions)-1]
	if s.leader == from {
		return
	}
	c.disruptions.addChange(serverChange{s, c.Now(), from, c.Endpoints[from-1].Name, c.Endpoints[s.leader-1].Name})
}

// reportFailovers adds the changes of server to a result, and warns if they are unknown or were not measured.
func (c *Running) reportFailovers(o *cluster.Outcome, run *result.Run) {
	changes, inWarmup := c.disruptions.report(c.Opts.Measured.From())
	facts := run.Running
	switch why := c.identities.whyUnconfirmed(); {
	case len(c.nodes) > 1:
		facts.LeaderChanges = changes
	case why == "":
		facts.LeaderChanges, facts.Identified = changes, true
	case !facts.NoFailoverExpected && (!facts.Undisturbed || run.Unavailable >= int64(outage.BusyPause)):
		o.Warn(result.WarnUnconfirmedFailover, "the failover was not confirmed, because "+why+
			"; a restart or a reload of a proxy looks the same")
	}
	facts.Undisturbed = facts.Undisturbed && !(facts.Identified && len(changes) > 0)
	if inWarmup {
		o.Warn(result.WarnWarmupOutage, "the cluster failed over or stopped serving during the warm-up, which no metric of "+
			"outages covers; cause the failover only once consbench is measuring")
	}
}

// keptItsServer reports whether the identity shows that a single address has led to the same server throughout.
func (c *Running) keptItsServer() bool {
	changes, _ := c.disruptions.report(c.Opts.Measured.From())
	return c.identities.whyUnconfirmed() == "" && len(changes) == 0
}
