package measure

// HistogramID identifies a histogram of a [Set].
type HistogramID uint8

// The histograms that a replica records. Each has a row in [Histograms].
const (
	CommitLatency HistogramID = iota
	ExecutionLatency
	SyncTime
	SyncRecords
	SyncBytes
	numHistograms
)

// CounterID identifies a counter of a [Set].
type CounterID uint8

// The counters that a replica records.
const (
	DecidedEntries CounterID = iota
	DecidedCommands
	FastCommands
	SlowCommands
	Bundles      // frames that hosts with several groups have sent
	IdleMessages // messages of idle groups
	IdleBytes
	BundledMessages     // messages of all groups
	ProbingMicroseconds // how long hosts held back commands for links that showed no queue

	// Nanoseconds in which a group had commands that it could not propose, by reason.
	WindowWait // its core had too much in flight
	LinkWait   // flow control had found a queue on the way to a quorum
	ApplyWait  // its state machine had a backlog, or too many values to return

	// Nanoseconds in which a resource of a host was busy, while that host was not merely a follower.
	BusiestLink       // the busiest of its outgoing links with a bandwidth limit
	QuorumLink        // the same, among the least busy links that form a quorum of answering voters
	ProposerCPU       // its CPU under a cost model
	ProposerInterface // the busier direction of its network interface under a cost model

	LoopBusy    // nanoseconds in which the event loop of a replica in its own process was busy
	DiskWriting // nanoseconds in which a simulated disk with a bandwidth limit transferred data

	// Nanoseconds that commands spent in a stage, summed over all commands up to the end of the drain.
	TimeWaiting    // from reaching the node until the core accepted them
	TimeCommitting // from then until they were known to be committed
	TimeExecuting  // from then until they were answered
	TimeInPipeline // the part of TimeCommitting before they were sent to a quorum; 0 without smr.Config.Pipeline

	ExpiredBatches // batches that a proposer has held for the whole batch wait
	BatchLateness  // nanoseconds by which it held them longer

	// The sums of netsim.TCPStats over the links of a host.
	TCPSegments
	TCPRetransmitted
	TCPAbandoned

	// Nanoseconds in which TCP held back data on a link that a proposer needed, by netsim.TCPLimit.
	TCPCongestion
	TCPSendBuffer
	TCPReceiveWindow

	// The same for the proposer's slowest link to any voter.
	SlowestCongestion
	SlowestSendBuffer
	SlowestReceiveWindow

	ForwardedCommands // the commands that were answered through a follower, including retries
	numCounters
)

// Definition describes a histogram or a counter of a [Set].
type Definition struct {
	Name string // in metrics and in results
	// Doc defines the metrics of that name, and there are none if it is empty. It has complete sentences in
	// Markdown, like the definition of an [Entry]. After a change, run make reference.
	Doc string
	// Dedicated is set if results and a node's metrics have a dedicated place for a histogram. Otherwise they
	// list it under its name.
	Dedicated bool

	Since int // the [MetricSet] that added the metric of a counter
}

// Histograms defines the histograms. One that is not dedicated must hold times. One with a Doc also needs a row in
// the registry of metrics.
var Histograms = [numHistograms]Definition{
	CommitLatency: {
		Name: "commit", Dedicated: true,
		Doc: "The time from when the proposing replica took a command from its queue until that replica learned that " +
			"the command was committed. It covers the commands that were taken in the measured period. It includes " +
			"`--batch-wait`, of which each command counts the mean wait in its batch.",
	},
	ExecutionLatency: {
		Name: "execution", Dedicated: true,
		Doc: "The time from when the proposing replica took a command from its queue until that replica applied the " +
			"command, or answered it early with `--out-of-order`. Only Mencius and EPaxos have it, because there a " +
			"committed command may have to wait for other commands before it can be applied.",
	},
	SyncTime: {
		Name: "sync", Dedicated: true,
		Doc: "The time from the first log write that a disk sync covers until the end of that sync.",
	},
	SyncRecords: {Name: "sync_records", Dedicated: true},
	SyncBytes:   {Name: "sync_bytes", Dedicated: true},
}

// Counters defines the counters that are listed by name. The others need no row.
var Counters = [numCounters]Definition{}

// Set holds the counters and histograms that replicas record in the measured period. It is not safe
// for concurrent use.
type Set struct {
	Counters   [numCounters]uint64
	Histograms [numHistograms]*Histogram
	Commits    *ResponseLog // the samples of [CommitLatency]; nil unless the run is divided into periods
}

// NewSet returns an empty set whose histograms are created by histogram.
func NewSet(histogram func() *Histogram) *Set {
	s := new(Set)
	for id := range s.Histograms {
		s.Histograms[id] = histogram()
	}
	return s
}

// HasDecisions reports whether the core told the replica of its decisions before they were applied.
func (s *Set) HasDecisions() bool {
	return s.Counters[DecidedEntries] > 0 || s.Histograms[ExecutionLatency].Count() > 0
}

// Merge adds what other has recorded. Neither set may record commits afterwards.
func (s *Set) Merge(other *Set) {
	for id, n := range other.Counters {
		s.Counters[id] += n
	}
	for id, h := range other.Histograms {
		s.Histograms[id].Merge(h)
	}
	if other.Commits != nil {
		s.Commits = other.Commits.joinedWith(s.Commits)
	}
}
