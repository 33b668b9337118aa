package result

import "slices"

// Kind holds the results for either the reads or the writes of a workload that has reads. The
// fields are defined like those of the same name in [Commands] and [Run], but cover only one kind of
// operation. The latencies are in [Latencies] and [Region].
type Kind struct {
	Offered      uint64  `json:"offered"`
	Acknowledged uint64  `json:"acknowledged"`
	Throughput   float64 `json:"throughput_per_s"`
	Goodput      float64 `json:"goodput_per_s"`
	Unavailable  int64   `json:"unavailable_ns"`

	// UnavailableAtLeast marks Unavailable as a lower bound, because an outage had not ended, or
	// because all clients of a closed loop were waiting for the other kind of operation.
	UnavailableAtLeast bool `json:"unavailable_at_least,omitempty"`
}

// WriteOutage is the unavailability of the writes and compare-and-swaps of a program or an external cluster, in a
// workload with keys that has no [Run.Writes]. Its fields are defined like those of [Kind].
type WriteOutage struct {
	Unavailable        int64 `json:"unavailable_ns"`
	UnavailableAtLeast bool  `json:"unavailable_at_least,omitempty"`
}

// PerOperation holds cluster-wide totals divided by the number of acknowledged reads and writes. It
// covers the same time as [PerCommit].
type PerOperation struct {
	Messages  float64 `json:"messages"`   // messages of all kinds between replicas
	WireBytes float64 `json:"wire_bytes"` // bytes of those messages
	LogBytes  float64 `json:"log_bytes"`
	Fsyncs    float64 `json:"fsyncs"`
	Allocs    float64 `json:"allocs"` // whole process
	CPU       float64 `json:"cpu_ns"` // whole process, user and system
}

// Staleness describes how far out of date the reads of a run in stale mode were.
type Staleness struct {
	Stale uint64 `json:"stale"` // reads that returned a value whose replacement had been acknowledged before they started

	// Age has a sample for each examined read: the time from that acknowledgement to the start of
	// the read, or 0 if the read was not stale.
	Age Latency `json:"age_ns"`

	AtLeast uint64 `json:"at_least,omitempty"` // stale reads whose age is only a lower bound
	Sampled bool   `json:"sampled,omitempty"`  // only a random sample of the reads was examined
}

// HasReads reports whether the workloads of both sides had reads.
func (a *Against) HasReads() bool {
	return slices.ContainsFunc(a.Lines, func(l Line) bool { return l.Metric == "read.offered" && l.A.Count > 0 && l.B.Count > 0 })
}
