package servers

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// connectionCounts is what the connections have added to the measured period. It is safe for concurrent use.
type connectionCounts struct {
	queued         atomic.Uint64 // the requests that had to wait for a connection
	openings       openings
	rejectedLogins rejectedLogins
}

// openings counts the clients' measured requests that had to open a connection. It is safe for concurrent use.
type openings struct {
	mu      sync.Mutex
	count   uint64
	longest time.Duration
}

func (o *openings) add(took time.Duration) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.count++
	o.longest = max(o.longest, took)
}

// rejectedLogins counts the measured requests that a server's limit on connections has delayed. It is safe for
// concurrent use.
type rejectedLogins struct {
	mu sync.Mutex

	lowLimit rejections // the limit has no room for the clients' connections
	filled   rejections // sessions that the clients had abandoned took that room

	// The most sessions that had been abandoned at one node when it rejected a login.
	abandoned   int
	abandonedAt smr.NodeID
}

// rejections are the delayed requests that have one cause.
type rejections struct {
	count uint64
	first string // the server's error
}

// add counts a request at a node. abandoned is the result of [described.Answer.AbandonedSessions].
func (r *rejectedLogins) add(node smr.NodeID, err error, abandoned int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	cause := &r.lowLimit
	if abandoned > 0 {
		cause = &r.filled
	}
	cause.count++
	if cause.first == "" {
		cause.first = phrase.Excerpt([]byte(err.Error()))
	}
	if abandoned > r.abandoned {
		r.abandoned, r.abandonedAt = abandoned, node
	}
}

// report adds to o what the connections have added to the figures. All requests must have ended.
// unqueued is the number of measured requests that did not wait for the clients' own limit.
func (s *connectionCounts) report(o *cluster.Outcome, d *described.Description, unqueued uint64) {
	// If a tenth of the requests waited, the report must say so before it blames the cluster.
	codeFor := func(delayed uint64, otherwise result.WarningCode) result.WarningCode {
		if (d.UsesSQL || d.Running) && 10*delayed >= unqueued+s.queued.Load() {
			return result.WarnConnections
		}
		return otherwise
	}
	fix := "lower the load"
	if d.UsesSQL {
		fix = "raise connections under sql in " + d.Path + ", and if the throughput then stays the same, the cluster is the limit"
		o.Setup = append(o.Setup, fmt.Sprintf("the clients had %d SQL connections to each server", d.Connections))
	}
	if d.Running {
		fix = "raise connections in the server config if the servers can afford it (see docs/your-system/running-clusters.md), or lower the load"
	}
	if r := &s.rejectedLogins; r.filled.count > 0 {
		o.Warn(codeFor(r.filled.count, result.WarnLoadGenerator), fmt.Sprintf("sessions that consbench itself had abandoned "+
			"filled the limit on connections of %v, which delayed %s of the requests (\"%s\"); the clients had given up on "+
			"%d statements there, and a database keeps such a session until its statement ends",
			r.abandonedAt, workload.Count(r.filled.count), r.filled.first, r.abandoned))
	}
	if rejected := s.rejectedLogins.lowLimit; rejected.count > 0 { // More connections of the clients would not help.
		o.Warn(codeFor(rejected.count, result.WarnNodeErrors), fmt.Sprintf("the servers' limit on connections delayed %s of the requests "+
			"(they rejected a connection with \"%s\"); raise that limit, such as max_connections, well above the clients' %d "+
			"connections to each server", workload.Count(rejected.count), rejected.first, d.Connections))
	} else if queued := s.queued.Load(); queued > 0 {
		o.Warn(codeFor(queued, result.WarnLoadGenerator), fmt.Sprintf("the client of consbench may limit this run: "+
			"%d requests waited for one of its %d connections to a server, which also happens if the servers or their links "+
			"are overloaded; %s", queued, d.Connections, fix))
	}
	if d.UsesSQL && s.openings.count > 0 { // The other protocols need no login.
		o.Warn(result.WarnRemark, fmt.Sprintf("the response times and outages include up to %s for opening an SQL connection, "+
			"which %s of the requests needed first",
			workload.FormatDuration(s.openings.longest.Round(100*time.Microsecond)), workload.Count(s.openings.count)))
	}
}
