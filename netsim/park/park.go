package park

import (
	"cmp"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/monotonic"
)

// Clock is a monotonic clock that started at 0.
type Clock struct{ start time.Duration }

// NewClock returns a clock whose current time is 0.
func NewClock() *Clock { return &Clock{monotonic.Now()} }

// NewClockAt returns a clock whose current time is t.
func NewClockAt(t smr.Time) *Clock { return &Clock{monotonic.Now() - time.Duration(t)} }

// Now returns the current time of the clock.
func (c *Clock) Now() smr.Time { return smr.Time(monotonic.Now() - c.start) }

// Options configures a Parker.
type Options struct {
	// Precise makes Park meet deadlines within about 100 us instead of 1 ms on an idle
	// machine. It costs a file descriptor, and a system call whenever the deadline moves
	// earlier. It has no effect on systems without timerfd.
	Precise bool
	// Early is how long before a deadline Park stops sleeping and polls the clock instead.
	// It is meant for use with Precise, because waking up takes as long as many commands,
	// and occasionally a hundred times longer. Park yields to other goroutines while it
	// polls, but socket I/O may have to wait for another processor.
	Early smr.Time
	// Yields is how many times Park yields to other goroutines before it sleeps. 0 means
	// DefaultYields, and a negative number means none.
	Yields int
}

// DefaultYields is enough for two event loops on one core to exchange messages without ever
// sleeping.
const DefaultYields = 4

// States of a Parker.
const (
	running  = iota // the goroutine is running, and no Wake is pending
	notified        // Wake was called
	parked          // the goroutine sleeps, or is about to
	rang            // the alarm has woken it
)

// Parker parks one goroutine. Any goroutine may call Wake and Parked; only the parked
// goroutine may call the other methods.
type Parker struct {
	state atomic.Uint32
	rung  atomic.Bool   // the alarm has gone off since it was set
	sleep chan struct{} // holds one token for each transition out of parked

	clock  *Clock
	yields int
	early  smr.Time
	armed  smr.Time // when the alarm goes off
	timer  *time.Timer
	alarm  *alarm // nil unless precise
}

// New returns a Parker on clock. Close it when its goroutine ends.
func New(clock *Clock, o Options) *Parker {
	p := &Parker{sleep: make(chan struct{}, 1), clock: clock, yields: max(cmp.Or(o.Yields, DefaultYields), 0), early: o.Early, armed: smr.Never}
	p.timer = time.AfterFunc(time.Hour, p.ring)
	p.timer.Stop()
	if o.Precise {
		p.alarm = newAlarm(p.ring)
	}
	return p
}

// Wake makes the current or the next Park return true. It never blocks.
func (p *Parker) Wake() {
	if p.state.Load() == notified {
		return
	}
	if p.state.Swap(notified) == parked {
		p.sleep <- struct{}{}
	}
}

// Parked reports whether the goroutine is asleep. Any goroutine may call it.
func (p *Parker) Parked() bool { return p.state.Load() == parked }

func (p *Parker) ring() {
	p.rung.Store(true)
	if p.state.CompareAndSwap(parked, rang) {
		p.sleep <- struct{}{}
	}
}

// Take reports whether Wake was called since Park or Take last returned true, and clears
// that notification. It is the non-blocking form of Park.
func (p *Parker) Take() bool { return p.state.CompareAndSwap(notified, running) }

// Park waits until Wake is called or the deadline expires, and reports whether Wake was
// called. A deadline of Never waits indefinitely. A pending Wake takes precedence over an
// expired deadline.
func (p *Parker) Park(deadline smr.Time) bool {
	if p.Take() {
		return true
	}
	for range p.yields {
		runtime.Gosched()
		if p.Take() {
			return true
		}
	}
	for {
		if deadline != smr.Never {
			now := p.clock.Now()
			if now >= deadline {
				return p.Take()
			}
			if deadline-now <= p.early {
				if p.Take() {
					return true
				}
				runtime.Gosched()
				continue
			}
			if at := deadline - p.early; at < p.armed || p.rung.Load() {
				p.set(at, now)
			}
		}
		if !p.state.CompareAndSwap(running, parked) {
			p.state.Store(running)
			return true
		}
		// The alarm may have fired between the check above and the change to parked. If
		// another goroutine changes the state from parked first, it sends a token.
		if p.rung.Load() && p.state.CompareAndSwap(parked, running) {
			p.armed = smr.Never
			p.rung.Store(false)
			continue
		}
		<-p.sleep
		if p.state.Swap(running) == notified {
			return true
		}
	}
}

func (p *Parker) set(deadline, now smr.Time) {
	p.rung.Store(false)
	p.armed = deadline
	p.timer.Reset(time.Duration(deadline - now))
	if p.alarm != nil {
		p.alarm.set(time.Duration(deadline - now))
	}
}

// Close releases the Parker's resources. Calling Wake afterwards is harmless.
func (p *Parker) Close() {
	p.timer.Stop()
	if p.alarm != nil {
		p.alarm.close()
		p.alarm = nil
	}
}
