package lag

import (
	"cmp"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

const (
	// FinestInterval is the time between the samples of a short simulation. It is well below the default heartbeat.
	FinestInterval = smr.Time(10 * time.Millisecond)
	// mostStatuses bounds the memory of the regular samples to 2 MiB. Longer runs and larger clusters get fewer.
	mostStatuses = 1 << 16
)

// status is what a sample holds about one replica.
type status struct {
	at       smr.Time // when the replica reported it
	applied  uint64
	installs uint32

	member, learner bool
	voter           bool // in a joint membership, only the new voters count, because the old ones were able to commit it
	up              bool
	live            bool // it is running, and neither paused nor shutting down
	lostLog         bool
	leads           bool

	starting   bool
	silent     bool // its report is too old to show that it is current
	renumbered bool
}

// Log holds samples of the progress of all replicas. Its times are relative to the start of the measured period.
type Log struct {
	nodes    int
	routing  smr.Routing
	interval smr.Time
	next     smr.Time // when a sample is due

	times    []smr.Time
	statuses []status // one per replica for each time
}

// NewLog returns a log for a measured period of the given length. Its regular samples are at least interval apart.
// It takes those, and the given number of further ones, without allocating.
func NewLog(nodes int, routing smr.Routing, length, interval smr.Time, further int) *Log {
	interval = max(interval, length/smr.Time(mostStatuses/nodes))
	samples := int(length/interval) + 2 + further
	return &Log{
		nodes: nodes, routing: routing, interval: interval,
		times: make([]smr.Time, 0, samples), statuses: make([]status, 0, samples*nodes),
	}
}

// Due reports whether it is time for a sample.
func (l *Log) Due(now smr.Time) bool { return now >= l.next }

// MakeDue asks for a sample before the next regular one, because the state of the cluster has changed.
func (l *Log) MakeDue() { l.next = 0 }

// Add records a sample. origin is the start of the measured period on the clock of the cluster.
func (l *Log) Add(now, origin smr.Time, replicas []cluster.ReplicaStatus) {
	members := cluster.Membership(replicas)
	leader := cluster.Leader(replicas, l.routing)
	for i := range replicas {
		r := &replicas[i]
		runs := r.Live || r.Contact != cluster.Reporting
		s := status{
			at: cmp.Or(r.Reported, origin+now) - origin, applied: r.View.Applied, installs: uint32(r.View.Installs),
			member: members.Contains(r.ID), voter: members.Voters.Has(i), learner: members.Learners.Has(i),
			up: r.Up, live: runs && !r.Stopping, lostLog: r.NonVoter, leads: r.ID == leader,
			starting: r.Starting, silent: r.Contact == cluster.Silent, renumbered: r.Renumbered,
		}
		if viewIsEmpty := runs && !r.Live; viewIsEmpty && len(l.times) > 0 {
			previous := l.sample(len(l.times) - 1)[i]
			s.at, s.applied = previous.at, previous.applied
		}
		l.statuses = append(l.statuses, s)
	}
	l.times = append(l.times, now)
	l.next = (now/l.interval + 1) * l.interval // A late sample must not delay the following ones.
}

// Bytes returns the memory of the samples.
func (l *Log) Bytes() int64 { return measure.SliceBytes(l.times) + measure.SliceBytes(l.statuses) }

// sample returns the statuses of sample k.
func (l *Log) sample(k int) []status { return l.statuses[k*l.nodes:][:l.nodes] }

// AllReported reports whether every voter has reported that it applied something. A system that does not report its
// progress would otherwise seem to have no lag.
func (l *Log) AllReported() bool {
	var voters, reporters smr.Set
	for i, s := range l.statuses {
		if s.voter {
			voters.Add(i % l.nodes)
		}
		if s.applied > 0 {
			reporters.Add(i % l.nodes)
		}
	}
	return voters.Intersection(reporters) == voters
}
