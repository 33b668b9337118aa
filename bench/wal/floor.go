package wal

import (
	"os"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/support/monotonic"
)

// floorWrite is how much each write of SyncFloor appends, in bytes.
const floorWrite = 256

// SyncFloor measures the hardware lower bound for a durable write in dir: the time to
// append 256 bytes to a preallocated file and sync it. It writes to the given number of
// files concurrently, syncs each file the given number of times, and returns all durations.
func SyncFloor(dir string, files, syncs int) ([]time.Duration, error) {
	var (
		writers sync.WaitGroup
		times   = make([][]time.Duration, files)
		errs    = make([]error, files)
	)
	for i := range files {
		writers.Go(func() { times[i], errs[i] = syncFloor(dir, syncs) })
	}
	writers.Wait()
	for _, err := range errs {
		if err != nil {
			return nil, err // The other files most likely failed in the same way.
		}
	}
	return slices.Concat(times...), nil
}

func syncFloor(dir string, syncs int) (times []time.Duration, err error) {
	f, err := os.CreateTemp(dir, "consbench-floor-*")
	if err != nil {
		return nil, err
	}
	defer os.Remove(f.Name())
	defer f.Close()
	if _, err := f.Write(make([]byte, syncs*floorWrite)); err != nil { // Later writes then fill no holes and do not grow the file.
		return nil, err
	}
	if err := f.Sync(); err != nil {
		return nil, err
	}
	buf := make([]byte, floorWrite)
	for i := range syncs {
		start := monotonic.Now()
		if _, err := f.WriteAt(buf, int64(i*floorWrite)); err != nil {
			return nil, err
		}
		if err := SyncData(f); err != nil {
			return nil, err
		}
		times = append(times, monotonic.Now()-start)
	}
	return times, nil
}
