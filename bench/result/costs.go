package result

import "github.com/consbench/consbench/bench/cost"

// PerCommit holds cluster-wide totals divided by the number of distinct commands committed.
// Counting starts when the cluster is idle just before the measured period, and stops at the end of
// the drain. A cost that the run could not observe is stored as 0; package values reports it as unknown.
type PerCommit struct {
	Messages   float64 `json:"messages"`   // replication and election messages
	Heartbeats float64 `json:"heartbeats"` // heartbeat messages
	CatchUp    float64 `json:"catch_up"`   // catch-up messages, including snapshot chunks
	WireBytes  float64 `json:"wire_bytes"` // bytes of replication and election messages
	LogBytes   float64 `json:"log_bytes"`
	Fsyncs     float64 `json:"fsyncs"`
	Allocs     float64 `json:"allocs"` // whole process
	CPU        float64 `json:"cpu_ns"` // whole process, user and system; 0 if not measured
}

// ClientCPU is the CPU use of the process that sent the load to an external cluster, in the measured
// period.
type ClientCPU struct {
	Used         float64 `json:"used"`             // the mean number of busy processors
	Available    float64 `json:"available"`        // the number of processors that it could use
	PerOperation float64 `json:"per_operation_ns"` // user and system time per operation of the throughput; 0 if there was none
}

// CrossRegion is the traffic between regions. It covers the same time as [PerCommit].
type CrossRegion struct {
	ReplicaBytes uint64 `json:"replica_bytes"` // between replicas
	ClientBytes  uint64 `json:"client_bytes"`  // between clients and replicas, in both directions
}

// NodeUsage is the resource usage of the processes that --exec started, as the operating system reports
// it. Only live runs on Linux have it.
type NodeUsage struct {
	// CPUPerOperation is the user and system time of all nodes in the measured period, per operation of
	// the throughput. It is null if there was no operation.
	CPUPerOperation *float64 `json:"cpu_per_operation_ns"`
	PeakRSS         int64    `json:"peak_rss_bytes"` // the highest peak resident set size of any one node
}

// Heap is the memory that a simulated run retained, measured after forced garbage collections.
type Heap struct {
	Live       int64  `json:"live_bytes"`   // at the end of the measured period
	Growth     int64  `json:"growth_bytes"` // in the second half of the measured period; negative if the heap shrank
	Operations uint64 `json:"operations"`   // acknowledged in that half; if it is 0, Growth has no meaning
}

// Totals holds the counts from which [PerCommit] is computed, and the other counters of a run.
type Totals struct {
	Commits    uint64            `json:"commits"` // distinct commands, including acknowledged reads that went through the log
	Entries    uint64            `json:"entries"` // log entries: batches of commands, and empty entries
	Frames     map[string]uint64 `json:"frames"`  // messages by kind
	FrameBytes map[string]uint64 `json:"frame_bytes"`
	Dropped    uint64            `json:"dropped"`    // messages lost by the network, whether or not the loss was injected
	Overflowed uint64            `json:"overflowed"` // messages dropped because a queue was full
	LogBytes   uint64            `json:"log_bytes"`
	Fsyncs     uint64            `json:"fsyncs"`
	Snapshots  uint64            `json:"snapshots"`            // snapshots taken
	Installs   uint64            `json:"installs"`             // snapshots received from a peer
	Recoveries []Recovery        `json:"recoveries"`           // restarts
	Stopped    []Stop            `json:"stopped,omitempty"`    // stops that no injected fault explains
	NonVoters  []uint32          `json:"non_voters,omitempty"` // replicas that lost their logs
	Events     uint64            `json:"events"`               // simulator events; 0 in a live run
}

// Cost records the CPU activity of replicas and clients in the measured period. It is present in a
// simulation with a cost model and in a live calibration run.
type Cost struct {
	Replicas []Work `json:"replicas"`
	Clients  []Work `json:"clients,omitempty"` // only if clients share CPUs with replicas
	CPU      int64  `json:"cpu_ns,omitempty"`  // live runs: total CPU time of the process

	Bottleneck *Bottleneck `json:"bottleneck,omitempty"` // nil in a live run and in older files
}

// Work records the operations and the busy time of one CPU.
type Work struct {
	Busy    int64     `json:"busy_ns"`
	Sending int64     `json:"sending_ns"` // time for which the network interface was sending
	Done    cost.Work `json:"done"`

	Receiving int64 `json:"receiving_ns,omitempty"` // time for which the network interface was receiving
}

// Storage records the disk activity of all replicas in the measured period.
type Storage struct {
	Fsync    string   `json:"fsync"` // always, batch or off
	Durable  bool     `json:"durable"`
	Sync     Latency  `json:"sync_ns"`             // from the first write that a sync covers to the end of the sync
	Floor    *int64   `json:"floor_ns"`            // hardware lower bound: median time to append 256 B and call fdatasync, on one file per node in parallel; null in simulation
	Records  Batching `json:"records_a_sync"`      // records made durable per sync
	Bytes    Batching `json:"bytes_a_sync"`        // bytes made durable per sync, including framing
	Commands float64  `json:"commands_a_sync"`     // mean commands per sync at one replica
	Files    string   `json:"directory,omitempty"` // directory of the logs, if they were kept

	Recovery *Reading `json:"recovery,omitempty"` // time spent reading log files at restarts
}

// Batching is a distribution of batch sizes. A quantile is 0 if there are too few samples.
type Batching struct {
	Mean float64 `json:"mean"`
	P50  int64   `json:"p50,omitempty"`
	P99  int64   `json:"p99,omitempty"`
	Max  int64   `json:"max"`
}

// Recovery is one restart of a crashed replica.
type Recovery struct {
	Node    uint32 `json:"node"`
	At      int64  `json:"at_ns"`
	Took    int64  `json:"took_ns"` // live runs: time from starting to read the log until the replica was running
	Records uint64 `json:"records"` // replayed
	Bytes   uint64 `json:"bytes"`
	Torn    uint64 `json:"torn_bytes,omitempty"` // bytes truncated after the last complete record
	Lost    bool   `json:"lost,omitempty"`       // the log was lost, so the replica no longer votes

	// CatchUp is the time from At until the replica had applied as much as any replica had at its restart. It is 0 if
	// that was not measured, and a lower bound if another crash or the end of the measured period came first.
	CatchUp        int64 `json:"catch_up_ns,omitempty"`
	CatchUpAtLeast bool  `json:"catch_up_at_least,omitempty"`
}
