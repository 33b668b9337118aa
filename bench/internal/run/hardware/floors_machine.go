//go:build !js

package hardware

import (
	"io"
	"net"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/monotonic"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim/tcp"
)

// machineFloors measures the machine's hardware lower bounds, with files in dir.
func machineFloors(dir string) result.Floors {
	return result.Floors{Clock: clockStep(monotonic.Now), Wake: wakeTime(), Loopback: loopback(), Fdatasync: fdatasync(dir)}
}

// clockStep is the smallest step between two readings of a clock that differ. It watches a coarse clock for fewer
// steps, so that it does not delay the run.
func clockStep(now func() time.Duration) *int64 {
	const minSteps, maxSteps, timeLimit = 5, 2000, 10 * time.Millisecond
	start := now()
	step := time.Second
	for n := 1; n <= maxSteps; n++ {
		before := now()
		after := before
		for after == before {
			after = now()
		}
		step = min(step, after-before)
		if n >= minSteps && after-start > timeLimit {
			break
		}
	}
	return new(int64(step))
}

// wakeTime is the median time to wake a goroutine and be woken by it.
func wakeTime() *int64 {
	ping, pong := make(chan struct{}), make(chan struct{})
	go func() {
		for range ping {
			pong <- struct{}{}
		}
	}()
	defer close(ping)
	return median(500, func() error {
		ping <- struct{}{}
		<-pong
		return nil
	})
}

// loopback is the median round trip of one byte over a TCP connection.
func loopback() *int64 {
	l, err := net.Listen("tcp", tcp.Loopback())
	if err != nil {
		return nil
	}
	defer l.Close()
	go func() {
		c, err := l.Accept()
		if err != nil {
			return
		}
		defer c.Close()
		_, _ = io.Copy(c, c) // ends when the other end is closed
	}()
	c, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		return nil
	}
	defer c.Close()
	buf := make([]byte, 1)
	return median(300, func() error {
		if _, err := c.Write(buf); err != nil {
			return err
		}
		_, err := io.ReadFull(c, buf)
		return err
	})
}

// fdatasync is the median time of an append of 256 bytes and an fdatasync in dir.
func fdatasync(dir string) *int64 {
	times, err := wal.SyncFloor(dir, 1, 20)
	if err != nil {
		return nil
	}
	return middle(times)
}

// median calls f n times and returns the median duration, or nil if f fails.
func median(n int, f func() error) *int64 {
	times := make([]time.Duration, n)
	for i := range times {
		start := monotonic.Now()
		if err := f(); err != nil {
			return nil
		}
		times[i] = monotonic.Now() - start
	}
	return middle(times)
}

func middle(times []time.Duration) *int64 {
	return new(int64(stat.Summarize(times).Median))
}
