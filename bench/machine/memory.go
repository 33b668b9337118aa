package machine

import (
	"context"
	"fmt"
	"math"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Memory holds the limits on the memory of this process, in bytes. A limit is 0 if there is none or
// it is unknown.
type Memory struct {
	AddressSpace int64 // RLIMIT_AS, which applies to each process separately; known only on Linux
	Reserved     int64 // the address space that the process uses for other things than its heap
	Shared       int64 // the memory and swap space that all processes share
	ByCgroup     bool  // a cgroup determines Shared
}

// MemoryLimits returns the current limits.
func MemoryLimits() Memory {
	m := systemMemory()
	if m.AddressSpace = addressSpaceLimit(); m.AddressSpace > 0 {
		mapped, _ := memoryInUse()
		m.Reserved = max(0, mapped-RuntimeMemory())
	}
	return m
}

// RuntimeMemory returns the bytes that the Go runtime has mapped and can use again.
func RuntimeMemory() int64 {
	total := []metrics.Sample{{Name: "/memory/classes/total:bytes"}}
	metrics.Read(total)
	return int64(total[0].Value.Uint64())
}

// ResidentMemory returns the bytes that this process has in physical memory.
func ResidentMemory() int64 {
	_, resident := memoryInUse()
	return resident
}

// A MemoryError reports that a task does not fit into memory, or onto a disk.
type MemoryError struct {
	Need  int64  // a lower bound in bytes; 0 if the task was stopped when it reached the limit
	Have  int64  // the bytes that the limit leaves
	Limit string // names the limit
	Fix   string // how to need less memory
	Disk  bool   // the limit is on disk space
}

func (e *MemoryError) Error() string {
	if e.Need == 0 {
		return fmt.Sprintf("stopped because memory was about to run out: %s allows %s; %s", e.Limit, gibibytes(e.Have), e.Fix)
	}
	what := "memory"
	if e.Disk {
		what = "disk space"
	}
	return fmt.Sprintf("not enough %s: at least %s is needed, but %s allows %s; %s", what, gibibytes(e.Need), e.Limit, gibibytes(e.Have), e.Fix)
}

// Is makes the error of a stopped task match [context.Canceled].
func (e *MemoryError) Is(target error) bool { return e.Need == 0 && target == context.Canceled }

func gibibytes(n int64) string { return fmt.Sprintf("%.2f GiB", float64(n)/(1<<30)) }

func (m Memory) addressSpaceError(need int64, fix string) error {
	return &MemoryError{Need: need, Have: max(0, m.AddressSpace-m.Reserved), Limit: "the address space limit (ulimit -v)", Fix: fix}
}

func (m Memory) sharedError(need int64, fix string) error {
	if m.ByCgroup {
		return &MemoryError{Need: need, Have: m.Shared, Limit: "the cgroup's memory limit", Fix: fix}
	}
	return &MemoryError{Need: need, Have: m.Shared, Limit: "this machine's memory", Fix: fix}
}

// Check returns a [MemoryError] with the given fix if a task does not fit. process is the number of
// bytes that its largest process needs, and total is the sum over all its processes.
func (m Memory) Check(process, total int64, fix string) error {
	switch {
	case m.AddressSpace > 0 && process > m.AddressSpace-m.Reserved:
		return m.addressSpaceError(process, fix)
	case m.Shared > 0 && total > m.Shared:
		return m.sharedError(total, fix)
	}
	return nil
}

// addressMargin is the address space that a stopped task needs in order to end. The Go heap and the
// C library both reserve address space in steps of 64 MiB.
const (
	addressMargin = 3 * addressStep
	addressStep   = 64 << 20
)

// headroom returns how many more bytes a process with the given usage may take, or a [MemoryError] if
// it has reached a limit. A small process is never stopped, because it may be close to a tight
// address space limit from the start.
func (m Memory) headroom(mapped, resident int64, fix string) (int64, error) {
	left := int64(math.MaxInt64)
	if m.AddressSpace > 0 {
		if left = m.AddressSpace - addressMargin - mapped; left < 0 && resident > addressMargin {
			return 0, m.addressSpaceError(0, fix)
		}
	}
	if m.Shared > 0 {
		usable := m.Shared - m.Shared/20
		if resident > usable {
			return 0, m.sharedError(0, fix)
		}
		left = min(left, usable-resident)
	}
	return left, nil
}

// exhausted reports whether a process with the given usage cannot grow by another step.
func (m Memory) exhausted(mapped, resident int64) bool {
	noAddresses := m.AddressSpace > 0 && mapped > m.AddressSpace-addressStep
	noMemory := m.Shared > 0 && resident > m.Shared-m.Shared/100
	return noAddresses || noMemory
}

// endsInTime waits until stopped is closed. It reports false if the process grows to a limit before that.
func (m Memory) endsInTime(stopped <-chan struct{}, inUse func() (mapped, resident int64)) bool {
	_, before := inUse()
	for {
		select {
		case <-stopped:
			return true
		case <-time.After(time.Millisecond):
		}
		mapped, resident := inUse()
		if resident > before+addressStep/8 && m.exhausted(mapped, resident) {
			return false
		}
	}
}

// Guard returns a context that is cancelled shortly before this process reaches one of the limits.
// Its cause is then a [MemoryError] with the given fix. The caller must call stop.
//
// Some steps cannot be interrupted, such as the start of thousands of groups. If the process keeps growing
// until it is about to crash, the guard calls exit with the same error.
//
// The guard checks more often as the limit gets closer. With ample memory it checks once per second,
// so that it does not disturb live runs.
func (m Memory) Guard(parent context.Context, fix string, exit func(error)) (ctx context.Context, stop func()) {
	const fastest = 4 // bytes per nanosecond by which a process is assumed to grow at most
	ctx, cancel := context.WithCancelCause(parent)
	stopped, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		for m.AddressSpace > 0 || m.Shared > 0 {
			mapped, resident := memoryInUse()
			left, err := m.headroom(mapped, resident, fix)
			if err != nil {
				// While the task ends, collect garbage instead of growing the heap.
				defer debug.SetMemoryLimit(debug.SetMemoryLimit(resident))
				cancel(err)
				if !m.endsInTime(stopped, memoryInUse) {
					exit(err)
				}
				return
			}
			select {
			case <-stopped:
				return
			case <-time.After(min(max(time.Duration(left/fastest), 5*time.Millisecond), time.Second)):
			}
		}
	}()
	return ctx, func() {
		close(stopped)
		<-done
		cancel(nil)
	}
}
