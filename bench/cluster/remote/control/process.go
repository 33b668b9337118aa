package control

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/support/child"
)

// Exit describes how a process ended.
type Exit struct {
	PID   int
	State string        // as the operating system reports it, such as "signal: killed"
	CPU   time.Duration // user and system time
	Words string        // the start of its standard error output
	Why   string        // the protocol error for which the host killed it, if any
}

// Error describes an exit that the run did not request.
func (e *Exit) Error() string {
	msg := fmt.Sprintf("process %d exited unexpectedly: %s", e.PID, e.State)
	if e.Why != "" {
		msg = fmt.Sprintf("process %d was stopped: %s", e.PID, e.Why)
	}
	if e.Words != "" {
		msg += "; its error output was:\n" + e.Words
	}
	return msg
}

// process is a child process of a [Host].
type process struct {
	cmd      *exec.Cmd
	stdin    io.WriteCloser
	requests chan Message
	closed   bool // requests is closed; guarded by the session's mutex
	stdout   watchedReader
	stderr   stderrBuffer

	gone     chan struct{} // closed when the process has exited and exit is valid
	exit     Exit
	reported chan struct{} // closed when the exit has been reported to the run
}

// maxQueuedRequests is how many requests may wait for a process to read them. A process with a full
// queue is assumed to hang.
const maxQueuedRequests = 1 << 12

// startProcess starts a process that exchanges messages over its standard input and output. onMessage
// is called for each of its messages except heartbeats. If it returns an error, the process is killed.
func startProcess(argv, env []string, onMessage func(Message) error) (*process, error) {
	p := &process{requests: make(chan Message, maxQueuedRequests), gone: make(chan struct{}), reported: make(chan struct{})}
	p.cmd = exec.Command(argv[0], argv[1:]...)
	p.cmd.Env, p.cmd.Stderr = env, &p.stderr
	var err error
	if p.stdin, err = p.cmd.StdinPipe(); err != nil {
		return nil, err
	}
	// Wait would close the pipe of StdoutPipe, but all output must be read even after an exit.
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p.cmd.Stdout = w
	exited, err := child.Start(p.cmd)
	w.Close()
	if err != nil {
		r.Close()
		return nil, err
	}
	go p.write()
	go p.read(r, exited, onMessage)
	return p, nil
}

// write sends the queued requests to the process, and closes its input when the queue is closed.
func (p *process) write() {
	defer p.stdin.Close()
	for m := range p.requests {
		_ = Write(p.stdin, m) // after an exit, the remaining requests are discarded
	}
}

// read handles the output of the process until it ends, and then records the exit.
func (p *process) read(r *os.File, exited <-chan struct{}, onMessage func(Message) error) {
	p.stdout.r = r
	go p.stdout.watch(p.gone, nil)
	// The process may be killed in the middle of a message.
	if err := receive(&p.stdout, onMessage); !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		_ = p.cmd.Process.Kill()
		_, _ = io.Copy(io.Discard, r)
		p.exit.Why = err.Error()
	}
	r.Close()
	<-exited
	state := p.cmd.ProcessState
	p.exit.PID, p.exit.State, p.exit.CPU = state.Pid(), state.String(), state.UserTime()+state.SystemTime()
	p.exit.Words = p.stderr.String()
	close(p.gone)
}

// close closes the process's input after the queued requests, which makes the process exit.
func (p *process) close() {
	if !p.closed {
		p.closed = true
		close(p.requests)
	}
}

// endLimit is how long a process may take to exit after its input is closed.
const endLimit = time.Minute

// end waits until the process has exited and all its messages have been handled. It kills the process
// immediately if kill is set, and otherwise after endLimit.
func (p *process) end(kill bool) {
	if !kill {
		select {
		case <-p.gone:
			return
		case <-time.After(endLimit):
		}
	}
	_ = p.cmd.Process.Kill() // an error means that it has already exited
	<-p.gone
}

// stderrBuffer keeps the start of a process's standard error output. For a panic, that is the message
// rather than the stacks of all goroutines. It may be read only after the process has exited.
type stderrBuffer struct {
	text []byte
}

const (
	maxStderr = 16 << 10 // bytes that are kept
	maxLines  = 12       // lines that are shown
)

func (l *stderrBuffer) Write(b []byte) (int, error) {
	l.text = append(l.text, b[:min(len(b), maxStderr-len(l.text))]...)
	return len(b), nil
}

func (l *stderrBuffer) String() string {
	text := strings.ReplaceAll(strings.TrimSpace(string(l.text)), "\t", "  ")
	lines := strings.Split(text, "\n")
	if len(lines) > maxLines {
		lines = append(lines[:maxLines], "...")
	}
	return strings.Join(lines, "\n")
}
