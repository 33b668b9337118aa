package parallel

import (
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/machine"
)

const mib = 1 << 20

// atOnce runs a simulation of one second for each estimate, each of which really takes size bytes. It
// returns how many started in each second.
func atOnce(t *testing.T, jobs int, limits machine.Memory, size int64, estimates []int64) (started []int) {
	synctest.Test(t, func(*testing.T) {
		var mu sync.Mutex
		l := newLimiter(jobs, limits, func() int64 {
			mu.Lock()
			defer mu.Unlock()
			return size * int64(slices.Max(started))
		})
		begin := time.Now()
		var all sync.WaitGroup
		for _, estimate := range estimates {
			all.Go(func() {
				release := l.Acquire(estimate)
				defer release()
				second := int(time.Since(begin) / time.Second)
				mu.Lock()
				if second == len(started) {
					started = append(started, 0)
				}
				started[second]++
				mu.Unlock()
				time.Sleep(time.Second)
			})
			synctest.Wait() // The requests arrive in order.
		}
		all.Wait()
	})
	return started
}

func TestLimiter(t *testing.T) {
	nine := make([]int64, 9)
	tight := machine.Memory{Shared: 1600 * mib}
	for name, c := range map[string]struct {
		jobs      int
		limits    machine.Memory
		size      int64
		estimates []int64
		want      []int
	}{
		"ample memory":   {4, machine.Memory{Shared: 64 << 30}, 200 * mib, nine, []int{4, 4, 1}},
		"unknown memory": {4, machine.Memory{}, 200 * mib, nine, []int{4, 4, 1}},
		"no jobs":        {0, machine.Memory{}, mib, nine[:2], []int{1, 1}},
		"little memory":  {16, tight, 200 * mib, nine, []int{1, 4, 4}},
		"address space":  {16, machine.Memory{AddressSpace: 3200 * mib, Reserved: 1600 * mib}, 200 * mib, nine, []int{1, 4, 4}},
		"tiny runs":      {16, machine.Memory{Shared: 512 * mib}, mib, nine, []int{1, 4, 4}},
		"huge runs":      {16, tight, 1500 * mib, nine[:3], []int{1, 1, 1}},
		"one large run":  {16, tight, 200 * mib, []int64{0, 0, 0, 900 * mib, 0, 0}, []int{1, 2, 1, 2}},
	} {
		if got := atOnce(t, c.jobs, c.limits, c.size, c.estimates); !slices.Equal(got, c.want) {
			t.Errorf("%s: %v simulations ran at a time, want %v", name, got, c.want)
		}
	}
}

func TestNewSimulationsDoNotLowerTheEstimate(t *testing.T) {
	l := newLimiter(16, machine.Memory{Shared: 1600 * mib}, func() int64 { return 200 * mib })
	l.Acquire(0)()
	for range 3 {
		defer l.Acquire(0)()
	}
	l.Acquire(0)()
	if got := l.need(0); got != 200*mib {
		t.Errorf("the estimate is %d MiB, but the first simulation took 200 MiB", got/mib)
	}
}

func TestWorkers(t *testing.T) {
	l := newLimiter(16, machine.Memory{Shared: 4 << 30}, nil)
	for each, want := range map[int64]int{0: 16, Unmeasured: 4, 8 << 30: 1} {
		if got := l.Workers(each); got != want {
			t.Errorf("%d workers of %d bytes, want %d", got, each, want)
		}
	}
}

func TestRunMemoryFollowsTheConfiguration(t *testing.T) {
	cfg := config.Defaults()
	cfg.Nodes = 3
	small := RunMemory(&cfg)
	cfg.Nodes = 7
	if large := RunMemory(&cfg); small < 30*mib || large < 2*small {
		t.Errorf("the estimates are %d MiB for 3 nodes and %d MiB for 7", small/mib, large/mib)
	}
}
