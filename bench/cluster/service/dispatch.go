package service

import (
	"context"
	"encoding/binary"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/mailbox"
)

// maxCalls bounds the operations in flight. Further commands wait, and the wait counts towards
// their latency.
const maxCalls = 1 << 14

// dispatcher passes the clients' commands to goroutines, each of which performs one at a time. It has
// no goroutine of its own, because every handover adds to the latency and the CPU time of a command.
type dispatcher struct {
	box     *mailbox.Box
	perform func(*call)
	running sync.WaitGroup

	mu      sync.Mutex
	started int
	idle    []chan call // the inputs of the goroutines that wait for a command
	backlog []call      // the commands that wait for a goroutine
	stopped bool
}

// Wake implements [netsim.Waker]. It starts the commands in the mailbox, and never waits for one.
func (d *dispatcher) Wake() {
	d.mu.Lock()
	defer d.mu.Unlock()
	for rest := d.box.Swap(); len(rest) > 0 && !d.stopped; {
		k, size, err := command.Next(rest)
		if err != nil {
			panic("service: a client sent a malformed command")
		}
		one := call{Command: k, size: int(binary.LittleEndian.Uint32(rest[4:]))}
		rest = rest[size:]
		switch last := len(d.idle) - 1; {
		case last >= 0: // the latest goroutine is the most likely to be in the CPU cache
			d.idle[last] <- one
			d.idle = d.idle[:last]
		case d.started < maxCalls:
			d.started++
			input := make(chan call, 1)
			input <- one
			d.running.Go(func() { d.work(input) })
		default:
			d.backlog = append(d.backlog, one)
		}
	}
}

// work performs commands until the dispatcher stops.
func (d *dispatcher) work(input chan call) {
	var one call
	for next := range input {
		next.answer = one.answer[:0]
		one = next
		d.perform(&one)

		d.mu.Lock()
		switch {
		case d.stopped:
			close(input)
		case len(d.backlog) > 0:
			input <- d.backlog[0]
			d.backlog = d.backlog[1:]
		default:
			d.idle = append(d.idle, input)
		}
		d.mu.Unlock()
	}
}

// stop drops the commands that wait, and returns when those in flight have ended.
func (d *dispatcher) stop() {
	d.mu.Lock()
	for _, input := range d.idle {
		close(input)
	}
	d.idle, d.backlog, d.stopped = nil, nil, true
	d.mu.Unlock()
	d.running.Wait()
}

// deadlineStep is the most by which an attempt may outlast its timeout.
const deadlineStep = 10 * time.Millisecond

// deadlines lets the attempts that begin within one deadlineStep share a context, so that an attempt
// needs no timer and no allocation for its timeout.
type deadlines struct {
	latest atomic.Pointer[deadline]
}

type deadline struct {
	ctx   context.Context
	until smr.Time // attempts that begin before this time use ctx
}

// after returns a context that ends with parent, or between limit and limit+deadlineStep from now.
// All calls must have the same parent and limit.
func (d *deadlines) after(parent context.Context, now smr.Time, limit time.Duration) context.Context {
	if latest := d.latest.Load(); latest != nil && now < latest.until {
		return latest.ctx
	}
	ctx, cancel := context.WithTimeout(parent, limit+deadlineStep)
	_ = cancel // the timeout or the end of parent releases the context
	d.latest.Store(&deadline{ctx, now + smr.Time(deadlineStep)})
	return ctx
}
