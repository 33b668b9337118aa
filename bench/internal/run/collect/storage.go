package collect

import (
	"path/filepath"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/wal"
)

// Sizes of the measurement of how fast the device reads, in bytes of one log.
const (
	readLeast = 4 << 20 // less says more about the first access than about the device
	readMost  = 256 << 20
)

// reading returns the time that recoveries from files took, and the speed at which the device reads a
// whole log. It returns nil if no replica restarted.
func (r *Run) reading() *result.Reading {
	restarts := r.Outcome.Restarts
	if r.Logs == "" || len(restarts) == 0 {
		return nil
	}
	out := &result.Reading{Cold: !r.Config.Processes}
	for _, s := range restarts {
		out.Bytes += s.Bytes
		out.Took += int64(s.Took)
		out.Scan += int64(s.Spent.Scan)
		out.Wait += int64(s.Spent.Wait)
		out.Replay += int64(s.Spent.Replay)
		out.Sync += int64(s.Spent.Sync)
	}
	for id := smr.NodeID(1); int(id) <= len(r.Replicas); id++ {
		bytes, took, err := wal.ReadCold(filepath.Join(r.Logs, id.String()), readMost)
		if err != nil || bytes < readLeast || took < time.Microsecond {
			continue // a fault may have damaged the log
		}
		speed := float64(bytes) / took.Seconds()
		if out.Device == nil || speed > *out.Device {
			out.Device = &speed
		}
	}
	return out
}

// loggedCommands returns the part of the throughput of run that went through the log, as a number of commands.
// Unlike the commits, it leaves out the drain, as the recorded syncs do.
func (r *Run) loggedCommands(run *result.Run) float64 {
	rate := run.Throughput
	if run.Reads != nil && r.Config.ReadMode.OutsideLog() {
		rate -= run.Reads.Throughput
	}
	return rate * time.Duration(r.To-r.From).Seconds()
}

// storage is the part of the result about logs on disk.
func (r *Run) storage(commands float64) *result.Storage {
	if r.Config.Storage != config.StorageDisk {
		return nil
	}
	s := &result.Storage{Fsync: r.Config.Policy().String(), Durable: r.Config.Durable()}
	if recorded := r.Outcome.Recorded; recorded != nil {
		h := &recorded.Histograms
		s.Sync, s.Records, s.Bytes = latency(h[measure.SyncTime]), batching(h[measure.SyncRecords]), batching(h[measure.SyncBytes])
		if n := h[measure.SyncTime].Count(); n > 0 {
			s.Commands = commands * r.meanMembers() / float64(n)
		}
	}
	if len(r.SyncFloor) > 0 {
		s.Floor = new(int64(stat.Summarize(r.SyncFloor).Median))
	}
	if r.Config.Keep && r.Logs != "" {
		s.Files = r.Logs
	}
	s.Recovery = r.reading()
	return s
}
