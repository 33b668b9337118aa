package measure

import (
	"runtime"

	"github.com/consbench/consbench/bench/smr"
)

// Costs are the cumulative counters of one replica, across restarts. The costs of a period are the
// difference between two readings.
type Costs struct {
	Frames     [smr.AllKinds]uint64 // handed to the network, by kind
	FrameBytes [smr.AllKinds]uint64 // head and body, including transport overhead
	Dropped    uint64               // messages lost by the network, whether or not the loss was injected
	Overflowed uint64               // messages dropped because a queue was full
	LinkDelay  uint64               // nanoseconds of modelled delay, summed over all messages
	OrderWait  uint64               // further nanoseconds for which they waited for earlier messages
	BufferWait uint64               // nanoseconds that the links would have lost to a default TCP socket buffer

	LogRecords uint64
	LogBytes   uint64 // head and body of records
	Fsyncs     uint64

	Snapshots uint64 // taken
	Installs  uint64 // received from a peer
}

// Add adds o to c.
func (c *Costs) Add(o *Costs) { c.each(o, func(a *uint64, b uint64) { *a += b }) }

// Sub subtracts o, an earlier reading of c.
func (c *Costs) Sub(o *Costs) { c.each(o, func(a *uint64, b uint64) { *a -= b }) }

func (c *Costs) each(o *Costs, f func(*uint64, uint64)) {
	for k := range c.Frames {
		f(&c.Frames[k], o.Frames[k])
		f(&c.FrameBytes[k], o.FrameBytes[k])
	}
	f(&c.Dropped, o.Dropped)
	f(&c.Overflowed, o.Overflowed)
	f(&c.LinkDelay, o.LinkDelay)
	f(&c.OrderWait, o.OrderWait)
	f(&c.BufferWait, o.BufferWait)
	f(&c.LogRecords, o.LogRecords)
	f(&c.LogBytes, o.LogBytes)
	f(&c.Fsyncs, o.Fsyncs)
	f(&c.Snapshots, o.Snapshots)
	f(&c.Installs, o.Installs)
}

// Sent counts a message of n bytes.
func (c *Costs) Sent(kind smr.Kind, n int) {
	c.Frames[kind]++
	c.FrameBytes[kind] += uint64(n)
}

// Usage is the resource usage of the whole process, including clients and measurement.
type Usage struct {
	Allocs uint64   // objects allocated
	CPU    smr.Time // user and system
}

// Sub returns the usage since before.
func (u Usage) Sub(before Usage) Usage {
	return Usage{u.Allocs - before.Allocs, u.CPU - before.CPU}
}

// ReadUsage returns what the process has used so far. It stops the world briefly, so call it only
// at the boundaries of the measured period.
func ReadUsage() Usage {
	var m runtime.MemStats
	runtime.ReadMemStats(&m) // stops the world and counts exactly; runtime/metrics lags by a span of objects per processor
	return Usage{Allocs: m.Mallocs, CPU: ProcessorTime()}
}

// PerCommit is the cost of one distinct command committed, by the whole cluster.
type PerCommit struct {
	Messages   float64 // replication and election messages
	Heartbeats float64
	CatchUp    float64
	WireBytes  float64 // of replication and election messages
	LogBytes   float64
	Fsyncs     float64
	Allocs     float64 // of the process
	CPU        float64 // of the process, nanoseconds
}

// Per divides the summed costs of all replicas and the usage of the process by the number of
// distinct commands committed. It returns zeros if there were none.
func (c *Costs) Per(commits uint64, u Usage) PerCommit {
	if commits == 0 {
		return PerCommit{}
	}
	per := func(n uint64) float64 { return float64(n) / float64(commits) }
	return PerCommit{
		Messages:   per(c.Frames[smr.Replication] + c.Frames[smr.Election]),
		Heartbeats: per(c.Frames[smr.Heartbeat]),
		CatchUp:    per(c.Frames[smr.CatchUp]),
		WireBytes:  per(c.FrameBytes[smr.Replication] + c.FrameBytes[smr.Election]),
		LogBytes:   per(c.LogBytes),
		Fsyncs:     per(c.Fsyncs),
		Allocs:     per(u.Allocs),
		CPU:        float64(u.CPU) / float64(commits),
	}
}
