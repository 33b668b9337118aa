package swarm

import (
	"errors"
	"math/rand/v2"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/wal"
)

// Storage holds the settings of the logs and their devices. Zero selects the default. All fields
// except Separate, Uneven, Blocking and Database apply only to a case with files.
type Storage struct {
	Separate bool        `json:"separate,omitempty"`  // each group has its own log
	Uneven   bool        `json:"uneven,omitempty"`    // each sync takes from a tenth of [Case.Sync] to all of it
	SyncEach bool        `json:"sync_each,omitempty"` // every record has its own sync
	Jitter   bool        `json:"jitter,omitempty"`    // the latency of syncs varies
	Segment  int         `json:"segment,omitempty"`   // bytes
	Limits   wal.Limits  `json:"limits,omitzero"`
	Crashes  wal.Crashes `json:"crashes,omitzero"`

	Blocking bool `json:"blocking,omitempty"` // a replica handles no input and no timer while its log syncs
	Database Time `json:"database,omitempty"` // the interval at which the state machine commits its database; 0 = never
}

// leastSegment is the smallest segment size of a case, in bytes.
const leastSegment = 128

// unevenEvery is the distance between the seeds whose cases may have [Storage.Uneven].
const unevenEvery = 7

// drawStorage draws the storage settings for c, whose other fields must be final.
func drawStorage(c *Case) Storage {
	rng := rand.New(rand.NewPCG(c.Seed, 0xd15c))
	s := Storage{Separate: c.Groups > 1 && rng.IntN(4) == 0}
	s.Uneven = c.Sync > 0 && c.Bandwidth == 0 && c.Seed%unevenEvery == 0
	if !c.Files {
		return s
	}
	s.Limits.ReadChunk = pick(rng, 0, 13, 100, 1000)
	s.Crashes = wal.Crashes{
		Killed:   float64(pick(rng, 0, 30, 60)) / 100,
		Torn:     float64(pick(rng, 0, 50, 100)) / 100,
		Repeated: float64(pick(rng, 0, 50)) / 100,
	}
	if c.Bandwidth > 0 { // The load of a recovery case assumes one sync for each batch.
		return s
	}
	s.Jitter = rng.IntN(2) == 0
	s.Segment = pick(rng, 0, 256, 1<<10, 4<<10, 16<<10)
	s.Limits.StreamBuffer = pick(rng, 0, 1, 256)
	s.Limits.StreamSync = pick(rng, 0, 64, 1<<10)
	s.Limits.CopyStep = pick(rng, 0, 64, 256, 2<<10)
	s.Limits.Reclaim = pick(rng, 0, 25, 100)
	s.SyncEach = rng.IntN(8) == 0

	// Small sizes multiply the number of syncs. A slow device would then need longer than an election
	// timeout for every write, and no protocol could make progress.
	if syncsPerElection := c.ElectionMin / max(c.Sync, 1); syncsPerElection < 50 {
		s.SyncEach = false
		s.Segment *= 16
		s.Limits.CopyStep *= 16
	}
	return s
}

// serverEvery is the distance between the seeds whose cases may have [Storage.Blocking] or [Storage.Database].
const serverEvery = 11

// server draws blocking syncs and a database. To a core, the first is a series of pauses, and a database that hangs
// causes the loss of messages.
func (d *drawer) server(p *smr.Protocol) {
	c := d.c
	if c.Seed%serverEvery != 0 {
		return
	}
	c.Storage.Blocking = Pause.suits(p) && !oneIn(d, 3)
	if Loss.suits(p) && !c.OutOfOrder && !oneIn(d, 3) {
		c.Storage.Database = pick(d, ms+c.Sync, c.Heartbeat, c.ElectionMax)
	}
}

func (s Storage) validate() error {
	if s.Database < 0 || s.Database > maxSpan {
		return errors.New("case: storage.database must be between 0 and an hour")
	}
	if s.Segment != 0 && (s.Segment < leastSegment || s.Segment > maxBytes) {
		return errors.New("case: storage.segment must be 0, or between 128 bytes and 64 MiB")
	}
	l := s.Limits
	for _, limit := range []int{l.StreamBuffer, l.StreamSync, l.CopyStep, l.Reclaim, l.ReadChunk} {
		if limit < 0 || limit > maxBytes {
			return errors.New("case: each of storage.limits must be between 0 and 67108864")
		}
	}
	if !share(s.Crashes.Killed) || !share(s.Crashes.Torn) || !share(s.Crashes.Repeated) {
		return errors.New("case: each of storage.crashes must be between 0 and 1")
	}
	return nil
}

// syncs returns the distribution of the sync latency of c, or nil if it has none. It never exceeds c.Sync, on
// which the deadlines of the case rest.
func (s Storage) syncs(c *Case) *synctime.Distribution {
	if !s.Uneven {
		return nil
	}
	return synctime.Uniform(time.Duration(c.Sync/10), time.Duration(c.Sync))
}

// options returns the storage of the cluster that runs c.
func (s Storage) options(c *Case) cluster.Storage {
	o := cluster.Storage{Disk: c.Files, Separate: s.Separate}
	o.Testing = cluster.StorageTesting{Audit: true, Segment: int64(s.Segment), Limits: s.Limits, Crashes: s.Crashes}
	if s.SyncEach {
		o.Policy = wal.Always
	}
	if s.Jitter {
		o.Testing.Jitter = smr.Time(c.Sync) / 4
	}
	return o
}
