package cluster

import (
	"errors"
	"time"

	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// System is a replicated log under test. Each backend implements it; see the package comment. All
// methods must be called from one goroutine.
type System interface {
	// Workload returns the clients, which also provide the system's clock.
	Workload() *Clients
	// Replicas returns the status of every replica, ordered by ID starting at 1.
	Replicas() []ReplicaStatus
	// Settled reports whether all replicas have applied the same entry and nothing is in flight.
	Settled() bool

	// Supports reports whether Inject accepts a kind of fault. A run does not ask, because it has checked
	// its schedule against package capability before the system starts.
	Supports(FaultKind) bool
	// Inject starts a fault. If it returns an error, the fault is not active.
	Inject(Fault) error
	// Heal ends a fault that Inject started. It returns an error if a replica cannot restart.
	Heal(Fault) error

	// Stats returns the work done and the resources used since the system started.
	Stats() Stats
	// Freeze stops the replicas if the system is settled, and reports whether it was. Otherwise the
	// replicas keep running.
	Freeze() bool
	// Stop stops the replicas and the clients, and returns the final state.
	Stop() *Outcome
	// Close releases processes, sockets and files. It may be called without Stop.
	Close() error
}

// Stats is the work that a system has done and the resources that it has used.
type Stats struct {
	Totals
	measure.Usage
	Nodes *NodeUsage // nil unless the operating system reports it for the nodes of --exec

	Servers *NodeUsage // the same for the servers of --start

	CrossRegion CrossRegionBytes
}

// NodeUsage is the resource usage of the processes that --exec started, including their children and the
// incarnations that have crashed.
type NodeUsage struct {
	CPU     smr.Time // user and system time of all nodes
	PeakRSS int64    // the highest peak resident set size of any one node, in bytes
}

// FaultKind is a kind of replica or link fault.
type FaultKind uint8

const (
	ReplicaCrash  FaultKind = iota // the replica stops and loses its volatile state
	ReplicaPause                   // the replica stops running but keeps its state
	LinkFailure                    // Link is applied to the link from Node to To
	DiskFailure                    // Disk is applied to the replica's log device
	ClockDrift                     // the replica's clock rate changes by Drift
	ClockJump                      // the replica's clock is moved by Jump
	SlowProcessor                  // the replica's work takes Slowdown times as long
)

// Fault is one fault on one replica or link. Equal link faults and equal drifts accumulate, and
// each must be healed separately.
type Fault struct {
	Kind     FaultKind
	At       smr.Time // when it starts or ends, if that is in the future; see [Ahead]
	Node     smr.NodeID
	To       smr.NodeID
	Link     LinkFault
	Disk     wal.Fault // replaces an active fault of the same kind
	Drift    float64   // fraction of true time that the clock gains; negative if it loses
	Jump     smr.Time  // if negative, the clock stands still for that long instead of going back
	Slowdown float64   // factor on the time that work takes; replaces the active one

	// PowerLoss says that a crash must also discard the unsynced writes that would survive the end of a process.
	PowerLoss bool
}

// Ahead is implemented by a system that needs advance notice to start or end a fault on time.
type Ahead interface {
	// Ahead returns how much notice the system needs.
	Ahead() smr.Time
}

// Preparing is implemented by a system that decides for itself when the load can start. Other
// systems are ready when they have a leader.
type Preparing interface {
	// Ready reports whether the load can start.
	Ready() bool
}

// Starter is implemented by a system whose start can take long.
type Starter interface {
	// StartProgress returns a few lines about how far the start has come, or "".
	StartProgress() string
}

// Guesser is implemented by a system that may take a node for the leader only because its clients use that node.
type Guesser interface {
	// GuessesLeader reports whether nothing has shown which node leads.
	GuessesLeader() bool
}

// ProofWatcher is implemented by a [Prover] that can tell what holds up the final proof.
type ProofWatcher interface {
	// AwaitedByProof returns a few words on what the proof waits for, or "".
	AwaitedByProof() string
}

// Limiter is implemented by a system that may have time limits of its own.
type Limiter interface {
	// Limits returns those limits.
	Limits() Limits
	// StartError returns why the system has not started, or nil if it does not know. It may block until the limit on
	// the start has passed.
	StartError() error
}

// Limits are the times that a system may take. A field is 0 if the usual limit applies.
type Limits struct {
	Start smr.Time // until the load can begin, and until a replica that has restarted serves again
	Stop  smr.Time // until a replica that was asked to shut down has ended
}

// UsualStartLimit returns how long a cluster with the given maximum election timeout may take to start. It is generous,
// because reaching it ends the run.
func UsualStartLimit(electionMax smr.Time) smr.Time {
	return max(smr.Time(time.Minute), 4*electionMax)
}

// ProgressReader is implemented by a system that can update the result of [System.Replicas] without allocating.
// Allocations count as costs of a run.
type ProgressReader interface {
	// ReadProgress stores the status of every replica in all, except for the fields Acks and Failed.
	ReadProgress(all []ReplicaStatus)
}

// Volatile is implemented by a system whose replicas may be unable to restart.
type Volatile interface {
	// LosesLogs reports whether a replica that crashes loses its log.
	LosesLogs() bool
}

// Abandoner is implemented by a system that outlives the run, and so must be cleaned up even if the
// run fails.
type Abandoner interface {
	// Abandon stops the system. It returns the health of its members, and whether the run left data behind.
	Abandon() result.Health
}

// DataHolder is implemented by a system whose nodes may have data directories that the run removes.
type DataHolder interface {
	// ReleaseData ends the nodes of a system that has stopped, and returns those directories. The caller may move them.
	ReleaseData() []string
}

// Leaver is like [Abandoner] for a system that ends its faults itself.
type Leaver interface {
	// Leave stops the system unless it has stopped, and returns what [Abandoner.Abandon] does.
	Leave() result.Health
}

// OutageWatcher is implemented by a system that may stay out of service, because consbench does not control its faults.
type OutageWatcher interface {
	// Unserved returns for how long the system has served none of the requests of the load or of the final checks. It is
	// safe for concurrent use.
	Unserved() smr.Time
}

// InterimReporter is implemented by a system whose final checks can take long.
type InterimReporter interface {
	// ReportInterim calls use with what is known when the clients have been silenced. The system keeps running, but
	// changes nothing that the outcome refers to until use returns. use must not call the system.
	ReportInterim(use func(*Outcome))
}

// Administrator is implemented by a system that can transfer leadership or change its membership.
type Administrator interface {
	// Request passes a request to a replica that is live. It does not wait for the outcome, which
	// shows in [System.Replicas]. It returns an error if the request could not be delivered.
	Request(smr.NodeID, replica.Request) error
}

// Dispatcher is an [Administrator] for servers that change one member at a time, and may refuse a request for now.
// It repeats the latest request until a leader accepts it.
type Dispatcher interface {
	Administrator
	// Transfers reports whether the servers can transfer the leadership.
	Transfers() bool
	// Objections returns what the servers have objected to the requests since the last call of Withdraw.
	Objections() Objections
	// Withdraw ends the repetitions. A request that was sent may still take effect.
	Withdraw()
}

// Objections are the replies in which servers did not accept a request.
type Objections struct {
	Count  int
	Latest string // names the step, and quotes the reply
	Final  bool   // the latest one will not pass, so the request is no longer repeated
}

// Terminator is implemented by a system whose replicas can shut down in good order. To start one again, the caller
// injects a crash, which ends what is left of it, and heals that.
type Terminator interface {
	// Terminate sends SIGTERM to the processes of a replica that is up. Their exit is then no failure.
	Terminate(smr.NodeID)
	// Terminating reports whether any of those processes is still running.
	Terminating(smr.NodeID) bool
}

// ErrUnsupported is returned by Inject for a fault that the system does not support.
var ErrUnsupported = errors.New("this system does not support this kind of fault")

// ErrUnhealthy is wrapped by the error of a run that did not start, because a member of the external
// cluster reports a problem.
var ErrUnhealthy = errors.New("the cluster is already unhealthy")
