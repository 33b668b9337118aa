package stdio

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim"
)

// Limits on the bytes that wait in this process for one node.
const (
	maxOutput = 2 * process.MaxLine // printed in one simulated step
	maxQueued = 1 << 20             // in each direction; further output waits in the pipe, and further input in the network
)

// patience is how long a node may take in real time to answer, or to read its input.
const patience = 10 * time.Second

// smallestPipe is the number of bytes that an empty pipe takes without blocking on any system.
const smallestPipe = 4096

// exchange writes one step of input in simulation, and appends the node's lines to output, up to and
// including the first one whose type is last. They may have up to limit bytes.
func exchange(p *process.Process, input, output []byte, last string, limit int) ([]byte, error) {
	_ = p.Stdout.SetReadDeadline(time.Now().Add(patience))
	_ = p.Stdin.SetWriteDeadline(time.Now().Add(patience))
	if len(input) > smallestPipe { // The node may fill stdout before it has read everything.
		var writer sync.WaitGroup
		defer writer.Wait()
		writer.Go(func() { _, _ = p.Stdin.Write(input) })
	} else {
		_, _ = p.Stdin.Write(input) // stdout shows why it failed
	}
	for p.Lines.Scan() {
		line := p.Lines.Bytes()
		output = append(append(output, line...), '\n')
		if len(output) > limit {
			return nil, fmt.Errorf("floods: it printed more than %v without %s", workload.Size(limit), last)
		}
		if last == "init_ok" {
			if m, err := parse(line); err != nil || number('c', m.dest) > 0 {
				return output, nil // No init_ok will follow any other answer.
			}
		}
		if bytes.Contains(line, []byte(last)) || len(line) > 0 && line[0] != '{' {
			if m, err := parse(line); err != nil || m.is(last) && number('n', m.dest) == 0 {
				return output, nil // The caller reports the error when it routes the line.
			}
		}
	}
	if errors.Is(p.Lines.Err(), os.ErrDeadlineExceeded) {
		return nil, errSilent(last)
	}
	return nil, p.WhyClosed()
}

// errSilent is the error of a node that has not printed an expected type of message.
func errSilent(expected string) error {
	return fmt.Errorf("did not print %s within %v; %s", expected, patience, flushAdvice)
}

const flushAdvice = "check that it ends each message with a newline and flushes stdout"

// queue holds the lines that one goroutine passes to another, and measures how long they wait.
type queue struct {
	mu           sync.Mutex
	data         []byte
	lines, since int64 // the number of lines, and the sum of the times at which they were due
	closed       error // why no more lines will be added
}

// add appends a line, and returns the size of the queue.
func (q *queue) add(due smr.Time, line []byte) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.data = append(append(q.data, line...), '\n')
	q.lines, q.since = q.lines+1, q.since+int64(due)
	return len(q.data)
}

func (q *queue) size() int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.data)
}

// take returns all lines in exchange for a buffer, and adds their waits in the measured period to w.
func (q *queue) take(buffer []byte, c *Cluster, w *gateway.Waits) ([]byte, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if now := c.Now(); c.Opts.Measured.Has(now) {
		w.Add(q.lines, smr.Time(q.lines*int64(now)-q.since))
	}
	buffer, q.data, q.lines, q.since = q.data, buffer[:0], 0, 0
	return buffer, q.closed
}

// pipes moves the lines of a process in real time.
type pipes struct {
	input, output queue
	flush         driver.WakeChannel // wakes the writer
	writes        atomic.Uint64      // counts the starts and ends of writes, so it is odd during one
	running       sync.WaitGroup
}

// newPipes starts a reader and a writer, which end with the process.
func newPipes(p *process.Process, c *Cluster, loop netsim.Waker) *pipes {
	s := &pipes{flush: make(driver.WakeChannel, 1)}
	s.running.Go(func() { s.read(p, c, loop) })
	s.running.Go(func() { s.write(p, c, loop) })
	return s
}

func (s *pipes) read(p *process.Process, c *Cluster, loop netsim.Waker) {
	for p.Lines.Scan() {
		size := s.output.add(c.Now(), p.Lines.Bytes())
		for loop.Wake(); size > maxQueued; size = s.output.size() {
			select {
			case <-p.Exited():
				s.close(p.WhyClosed(), loop)
				return
			case <-time.After(time.Millisecond):
			}
		}
	}
	p.AwaitShutdown()
	s.close(p.WhyClosed(), loop)
}

// close tells the event loop that the process has failed.
func (s *pipes) close(why error, loop netsim.Waker) {
	s.output.mu.Lock()
	defer s.output.mu.Unlock()
	s.output.closed = why
	loop.Wake()
}

func (s *pipes) write(p *process.Process, c *Cluster, loop netsim.Waker) {
	var lines []byte
	for waits := &c.Writing; ; {
		select {
		case <-p.Exited():
			return
		case <-s.flush:
		}
		lines, _ = s.input.take(lines, c, waits)
		if len(lines) >= maxQueued {
			loop.Wake() // There is room again.
		}
		began := time.Now()
		for chunk := range slices.Chunk(lines, 16*smallestPipe) {
			s.writes.Add(1)
			if _, err := p.Stdin.Write(chunk); err != nil {
				return // The write never ends, so the node is reported for not reading.
			}
			s.writes.Add(1)
		}
		waits = &c.Writing
		if time.Since(began) > time.Millisecond {
			waits = &c.blocked // The next lines have waited for the node, and not for the router.
		}
	}
}
