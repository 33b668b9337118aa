package program

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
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
	stderrPipe    *stderrPipe
	killed        sync.Once
	terminating   atomic.Bool     // it has been asked to shut down
	exited        <-chan struct{} // closed when cmd.ProcessState is set
}

// maxLine is the longest line that a node may print, in bytes.
const maxLine = 16 << 20

// A starter starts a command like [child.Start].
type starter func(*exec.Cmd) (exited <-chan struct{}, err error)

// startProcess starts a shell command, and copies its stderr to log.
func startProcess(command string, log io.Writer, start starter) (*process, error) {
	script, _ := child.ShellScript(command)
	p := &process{cmd: exec.Command("/bin/sh", "-c", script)}
	var stdin, stdout, stderr, lifeline *os.File // the ends that the process gets
	var logged *os.File
	var errs [4]error
	stdin, p.stdin, errs[0] = os.Pipe()
	p.stdout, stdout, errs[1] = os.Pipe()
	lifeline, p.lifeline, errs[2] = os.Pipe()
	logged, stderr, errs[3] = os.Pipe()
	defer closeAll(stdin, stdout, stderr, lifeline)
	p.cmd.Stdin, p.cmd.Stdout, p.cmd.ExtraFiles = stdin, stdout, []*os.File{lifeline}
	p.cmd.Stderr = stderr
	err := cmp.Or(errs[:]...)
	if err == nil {
		p.exited, err = start(p.cmd)
	}
	if err != nil {
		closeAll(p.stdin, p.stdout, p.lifeline, logged)
		return nil, err
	}
	p.stderrPipe = copyStderr(logged, io.MultiWriter(&p.stderr, log))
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
	p.stderrPipe.close()
	closeAll(p.stdin, p.stdout, p.lifeline)
}

// awaitShutdown waits for the whole process group if that has been asked to shut down.
func (p *process) awaitShutdown() {
	if p.terminating.Load() {
		<-p.exited
		child.AwaitGroup(p.cmd.Process)
	}
}

// whyClosed explains why stdout has no more lines.
func (p *process) whyClosed() error {
	if errors.Is(p.lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("printed a line of more than %v", workload.Size(maxLine))
	}
	select {
	case <-p.exited:
		return fmt.Errorf("ended by itself (%v)", p.cmd.ProcessState)
	case <-time.After(2 * time.Second):
		return errors.New("closed its stdout")
	}
}

// Pool keeps the idle processes of one command that has the extension [Reuse], for later incarnations and
// clusters. It is safe for concurrent use. A nil Pool keeps nothing.
type Pool chan *process

// NewPool returns an empty pool.
func NewPool() Pool { return make(Pool, 256) }

// get returns an idle process or a new one. Only a process that will not be reused copies its stderr to log.
func (pool Pool) get(command string, log io.Writer, start starter) (*process, error) {
	if pool != nil {
		log = io.Discard
	}
	select {
	case p := <-pool:
		return p, nil
	default:
		return startProcess(command, log, start)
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
