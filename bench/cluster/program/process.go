package program

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/workload"
)

// process is one running instance of the command, in its own process group.
type process struct {
	cmd           *exec.Cmd
	stdin, stdout *os.File
	lines         *bufio.Scanner // of stdout
	lifeline      *os.File       // see [tie]
	stderr        tail
	killed        sync.Once
	exited        <-chan struct{} // closed when cmd.ProcessState is set
}

// maxLine is the longest line that a node may print, in bytes.
const maxLine = 16 << 20

// startProcess starts a shell command.
func startProcess(command string) (*process, error) {
	p := &process{cmd: exec.Command("/bin/sh", "-c", "exec "+command)}
	var stdin, stdout, lifeline *os.File // the ends that the process gets
	var errs [3]error
	stdin, p.stdin, errs[0] = os.Pipe()
	p.stdout, stdout, errs[1] = os.Pipe()
	lifeline, p.lifeline, errs[2] = os.Pipe()
	defer closeAll(stdin, stdout, lifeline)
	p.cmd.Stdin, p.cmd.Stdout, p.cmd.Stderr, p.cmd.ExtraFiles = stdin, stdout, &p.stderr, []*os.File{lifeline}
	p.cmd.WaitDelay = time.Second
	err := cmp.Or(errs[:]...)
	if err == nil {
		p.exited, err = child.Start(p.cmd)
	}
	if err != nil {
		closeAll(p.stdin, p.stdout, p.lifeline)
		return nil, err
	}
	if err := tie(lifeline, p.cmd.Process.Pid); err != nil {
		p.kill()
		return nil, err
	}
	p.lines = bufio.NewScanner(p.stdout)
	p.lines.Buffer(make([]byte, 16<<10), maxLine)
	return p, nil
}

func closeAll(files ...*os.File) {
	for _, f := range files {
		f.Close()
	}
}

// kill ends the process group, and waits for the process.
func (p *process) kill() {
	p.killed.Do(func() { _ = child.KillGroup(p.cmd.Process) }) // Its ID may be reused afterwards.
	<-p.exited
	closeAll(p.stdin, p.stdout, p.lifeline)
}

// whyClosed explains why stdout has no more lines.
func (p *process) whyClosed() error {
	if errors.Is(p.lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("printed a line of more than %v", workload.Size(maxLine))
	}
	select {
	case <-p.exited:
		return fmt.Errorf("ended by itself (%v)", p.cmd.ProcessState)
	case <-time.After(2 * p.cmd.WaitDelay):
		return errors.New("closed its stdout")
	}
}

// tail keeps the end of what is written to it.
type tail struct{ text []byte }

// The most that is kept and shown of stderr.
const tailBytes, tailLines = 8 << 10, 12

func (t *tail) Write(b []byte) (int, error) {
	t.text = append(t.text, b...)
	if len(t.text) > 2*tailBytes {
		t.text = append(t.text[:0], t.text[len(t.text)-tailBytes:]...)
	}
	return len(b), nil
}

// String returns the end of an error message. The process must have exited.
func (t *tail) String() string {
	lines := slices.Collect(bytes.Lines(t.text))
	if len(lines) == 0 {
		return "\nIts stderr was empty."
	}
	text := "\nIts stderr ends with:"
	for _, line := range lines[max(0, len(lines)-tailLines):] {
		text += "\n| " + excerpt(line)
	}
	return text
}

// Pool keeps the idle processes of one command that has the extension [Reuse], for later incarnations and
// clusters. It is safe for concurrent use. A nil Pool keeps nothing.
type Pool chan *process

// NewPool returns an empty pool.
func NewPool() Pool { return make(Pool, 256) }

// get returns an idle process or a new one.
func (pool Pool) get(command string) (*process, error) {
	select {
	case p := <-pool:
		return p, nil
	default:
		return startProcess(command)
	}
}

// put keeps an idle process, or kills it if there is no room.
func (pool Pool) put(p *process) {
	select {
	case pool <- p:
	default:
		p.kill()
	}
}

// Close kills the idle processes. No cluster may still use the pool.
func (pool Pool) Close() {
	for len(pool) > 0 {
		(<-pool).kill()
	}
}
