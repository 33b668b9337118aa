package cluster

import (
	"cmp"
	"fmt"
	"path/filepath"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/wal"
)

// Storage says where replicas keep their logs. The zero value means memory that survives the crash
// of a replica in the same process.
type Storage struct {
	Disk   bool
	Policy wal.Policy
	Dir    string // in a live run, the parent of each replica's log directory
	// Separate gives each group its own log. Otherwise the groups of an event loop share one.
	Separate bool `json:",omitempty"`
	// Testing applies only to simulations.
	Testing StorageTesting `json:"-"`
}

// StorageTesting holds the settings with which a simulation searches for bugs in the logs.
type StorageTesting struct {
	Audit   bool     // compare each recovery with what the log had reported as durable
	Segment int64    // the segment size in bytes; 0 means the default
	Jitter  smr.Time // the mean extra latency of a sync
	Limits  wal.Limits
	Crashes wal.Crashes
}

// Logs describes the logs of one event loop of a node.
type Logs struct {
	Node      smr.NodeID
	Loop      int
	Groups    int                    // of this loop
	Latency   smr.Time               // of a sync, unless the log is on real files
	Syncs     *synctime.Distribution // if not nil, it replaces Latency
	Wake      wal.Waker              // for logs on real files; nil in a simulation
	Simulated bool                   // a disk log runs the real code on a simulated device
	Seed      uint64                 // of the run
	Probes    *probe.Set
	Shared    *wal.Shared
	Segment   int64         // the default size of a simulated segment in bytes; 0 leaves it to package wal
	Throttle  *wal.Throttle // the bandwidth of the simulated disk; nil means no limit

	Dictionary *wal.Dictionary // of the simulated disks; may be nil
}

// latencies returns the sync latencies of log i, or nil if they are fixed.
func (l Logs) latencies(i int) wal.Latencies {
	if l.Syncs == nil {
		return nil
	}
	device := uint64(l.Node) | uint64(l.Loop)<<16 | uint64(i)<<32
	return l.Syncs.Stream(l.Seed, device)
}

// DatabaseLatencies returns the sync latencies of a further file on the disk of the logs.
func (l Logs) DatabaseLatencies() wal.Latencies {
	if l.Syncs == nil {
		l.Syncs = synctime.Uniform(time.Duration(l.Latency), time.Duration(l.Latency))
	}
	return l.latencies(l.Groups) // No log has that number.
}

// Open opens the logs that l describes.
func (s Storage) Open(l Logs) (wal.Store, error) {
	if s.Separate && l.Groups > 1 {
		return wal.Separate(l.Groups, l.Wake, func(i int, wake wal.Waker) (wal.LargeLog, error) {
			return s.open(l, i, wal.Options{Wake: wake, Segment: SeparateSegment(l.Groups)})
		})
	}
	log, err := s.open(l, 0, wal.Options{Wake: l.Wake, Groups: l.Groups})
	if err != nil {
		return nil, err
	}
	return wal.Multiplex(log, l.Groups), nil
}

// SeparateSegment returns the segment size, in bytes, of an event loop's separate logs on disk.
func SeparateSegment(groups int) int64 { return int64(max(16<<10/groups, 128)) << 10 }

// open opens log i of an event loop. Directories have names such as n1, n1-log2 and n1-loop2-log2.
func (s Storage) open(l Logs, i int, o wal.Options) (wal.LargeLog, error) {
	o.Policy, o.Owner = s.Policy, fmt.Sprintf("consbench run, node %d", l.Node)
	switch {
	case !s.Disk:
		log := wal.NewMemory(l.Latency)
		log.Probes, log.Shared = l.Probes, l.Shared
		log.Latencies = l.latencies(i)
		return log, nil
	case l.Simulated:
		o.Segment = cmp.Or(s.Testing.Segment, o.Segment, l.Segment)
		o.Limits = s.Testing.Limits
		seed := l.Seed<<8 + uint64(l.Node) + uint64(i)<<16
		return wal.NewSimulated(o, wal.Model{
			Sync: l.Latency, Latencies: l.latencies(i), Jitter: s.Testing.Jitter, Seed: seed, Crashes: s.Testing.Crashes,
			Throttle: l.Throttle, Dictionary: l.Dictionary,
		}), nil
	}
	dir := filepath.Join(s.Dir, l.Node.String())
	if l.Loop > 0 {
		dir += fmt.Sprintf("-loop%d", l.Loop+1)
	}
	if i > 0 {
		dir += fmt.Sprintf("-log%d", i+1)
	}
	return wal.Open(dir, o)
}
