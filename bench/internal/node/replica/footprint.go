package replica

import (
	"fmt"
	"time"
)

// Footprint is the size in bytes of the versions and values that a replica stores. It is 0 unless
// the workload is a key-value workload. Its methods say what a state of that size requires.
type Footprint int64

// FootprintOf returns the footprint of a key-value state.
func FootprintOf(keys, valueSize int) Footprint { return Footprint(keys) * Footprint(8+valueSize) }

// Footprint returns the footprint of a replica with these options.
func (o *Options) Footprint() Footprint {
	if !o.KeyValue {
		return 0
	}
	return FootprintOf(o.Keys, o.meanValueSize())
}

// Memory returns the bytes of memory that a replica needs for the state, for the log and the
// preserved values between two snapshots, and for garbage. A replica that receives a snapshot
// needs f more.
func (f Footprint) Memory() int64 { return int64(f + f/8) }

// Disk returns the bytes of disk space that a replica needs for two snapshots and the log between
// them.
func (f Footprint) Disk() int64 { return int64(3 * f) }

// LoadTime returns a generous bound on the time to preload, restore or receive the state.
func (f Footprint) LoadTime() time.Duration {
	const bytesPerMillisecond = 20 << 10
	return time.Duration(f/bytesPerMillisecond) * time.Millisecond
}

// GCPercent returns the GOGC value for a process that runs replicas with this footprint. Values
// produce no garbage, so gogc is scaled to apply only to the rest of a replica's heap. Otherwise the
// default of 400 would let the process grow to five times its state.
func (f Footprint) GCPercent(gogc int) int {
	const rest, least = 16 << 20, 5
	return min(gogc, max(least, int(float64(gogc)*rest/float64(rest+f))))
}

// String describes the footprint for an error message.
func (f Footprint) String() string {
	return fmt.Sprintf("each replica stores %.2f GiB (--keys times --size)", float64(f)/(1<<30))
}

// GroupMemory is a lower bound in bytes on the memory of one replica of one of several groups.
const GroupMemory = 10 << 10
