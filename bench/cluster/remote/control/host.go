package control

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/support/async"
)

// Skew is how far [Now] is ahead of the machine's clock, in nanoseconds. Tests that simulate several
// machines on one set it at startup.
var Skew int64

// Host starts and stops a process on behalf of the run at the other end of a connection. It runs one
// process at a time.
type Host struct {
	Command []string // the program and its arguments; nil means this program, with Arguments
	// Arguments are passed to this program if Command is nil.
	Arguments []string
	Env       []string // added to this process's environment

	// Skew is how far this host's clock is ahead of [Now], for tests that simulate several machines.
	Skew int64

	// Heard is called for each message from the process that is not a response. The body is valid only
	// during the call. It may be nil.
	Heard func(Kind, []byte)
	// Ended is called when a process has exited. It may be nil.
	Ended func(*Exit)
}

// session is the host's end of one connection.
type session struct {
	host  *Host
	tasks sync.WaitGroup // goroutines that run scheduled requests, stop the process or wait for its exit
	over  chan struct{}  // closed when the connection has ended

	out async.Writer

	mu      sync.Mutex
	process *process            // the most recent process, or nil
	pending map[uint32]struct{} // IDs of the requests that the process has not responded to
}

// Serve handles requests from stream until it ends, and then stops the process.
func (h *Host) Serve(stream io.ReadWriteCloser) {
	s := &session{host: h, out: async.Writer{To: stream}, over: make(chan struct{}), pending: make(map[uint32]struct{})}
	go sendHeartbeats(s.over, func(m Message) {
		if !s.isProcessSilent() {
			s.write(m)
		}
	})
	r := bufio.NewReader(stream)
	for {
		m, err := Read(r, nil)
		if err != nil {
			break
		}
		s.handle(m)
	}
	stream.Close()
	close(s.over)
	s.stop(s.isProcessSilent()) // a frozen process would not notice the end of its input
	s.tasks.Wait()
}

// isProcessSilent reports whether a process is running but has stopped sending heartbeats.
func (s *session) isProcessSilent() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.process != nil && !s.process.isGone() && s.process.stdout.silence() >= processLimit
}

// handle executes a request, schedules it, or forwards it to the process.
func (s *session) handle(m Message) {
	switch m.Kind {
	case Clock:
		s.write(Message{m.ID, Done, binary.LittleEndian.AppendUint64(nil, uint64(Now()+s.host.Skew))})
	case Start:
		if err := s.start(m); err != nil {
			s.fail(m.ID, err)
		}
	case Kill, End:
		s.tasks.Go(func() { s.stopFor(m) })
	case At:
		if len(m.Body) < 9 {
			s.fail(m.ID, ErrMessage)
			return
		}
		instant, request := int64(binary.LittleEndian.Uint64(m.Body)), Message{m.ID, Kind(m.Body[8]), m.Body[9:]}
		s.tasks.Go(func() {
			select {
			case <-time.After(time.Duration(instant - Now() - s.host.Skew)):
				s.handle(request)
			case <-s.over:
			}
		})
	default:
		s.forward(m)
	}
}

// write sends a message to the run. If the run is gone, the session ends anyway.
func (s *session) write(m Message) { _ = Write(&s.out, m) }

func (s *session) fail(id uint32, why error) { s.write(Answer(id, nil, why)) }

// start starts the process and forwards the Start request to it.
func (s *session) start(m Message) error {
	s.mu.Lock()
	last := s.process
	s.mu.Unlock()
	if last != nil {
		if !last.isGone() {
			return fmt.Errorf("process %d is already running", last.cmd.Process.Pid)
		}
		<-last.reported // report the previous exit before the next process starts
	}
	argv := s.host.Command
	if argv == nil {
		self, err := os.Executable()
		if err != nil {
			return fmt.Errorf("cannot find this program's executable: %w", err)
		}
		argv = append([]string{self}, s.host.Arguments...)
	}
	p, err := startProcess(argv, append(os.Environ(), s.host.Env...), s.relay)
	if err != nil {
		return fmt.Errorf("cannot start a process: %w", err)
	}
	s.mu.Lock()
	s.process = p
	s.mu.Unlock()
	s.tasks.Go(func() { s.reportExit(p) })
	s.forward(m)
	return nil
}

func (p *process) isGone() bool { return async.IsClosed(p.gone) }

var errNone = errors.New("no process is running")

// forward queues a request for the process, or fails the request if that is not possible.
func (s *session) forward(m Message) {
	s.mu.Lock()
	p := s.process
	var err error
	switch {
	case p == nil:
		err = errNone
	case p.isGone():
		err = &p.exit
	case p.closed:
		err = fmt.Errorf("process %d is shutting down", p.cmd.Process.Pid)
	default:
		select {
		case p.requests <- m:
			s.pending[m.ID] = struct{}{}
		default:
			err = fmt.Errorf("process %d is not reading its control requests", p.cmd.Process.Pid)
		}
	}
	s.mu.Unlock()
	if err != nil {
		s.fail(m.ID, err)
	}
}

// relay passes a message from the process on to the run.
func (s *session) relay(m Message) error {
	switch {
	case m.ID == 0:
		if s.host.Heard != nil {
			s.host.Heard(m.Kind, m.Body)
		}
	case m.Kind != Done && m.Kind != Failed:
		return fmt.Errorf("%w: expected a response, but got kind %d", ErrMessage, m.Kind)
	default:
		s.mu.Lock()
		_, asked := s.pending[m.ID]
		delete(s.pending, m.ID)
		s.mu.Unlock()
		if !asked {
			return fmt.Errorf("%w: the response matches no pending request", ErrMessage)
		}
	}
	s.write(m)
	return nil
}

// reportExit waits for a process to exit and fails its pending requests. It also notifies the run if
// the exit was not requested.
func (s *session) reportExit(p *process) {
	<-p.gone
	if s.host.Ended != nil {
		s.host.Ended(&p.exit)
	}
	s.mu.Lock()
	pending, asked := s.pending, p.closed
	s.pending = make(map[uint32]struct{})
	p.close()
	s.mu.Unlock()
	if !asked { // first, so that the run knows why its requests fail
		s.write(Message{0, Exited, Encode(p.exit)})
	}
	for id := range pending {
		s.fail(id, &p.exit)
	}
	close(p.reported)
}

// stop stops the process, if there is one, and waits for it to exit.
func (s *session) stop(kill bool) *process {
	s.mu.Lock()
	p := s.process
	if p != nil {
		p.close()
	}
	s.mu.Unlock()
	if p != nil {
		p.end(kill)
	}
	return p
}

// stopFor handles a Kill or End request, and responds with the process's Exit.
func (s *session) stopFor(m Message) {
	if p := s.stop(m.Kind == Kill); p == nil {
		s.fail(m.ID, errNone)
	} else {
		s.write(Message{m.ID, Done, Encode(p.exit)})
	}
}
