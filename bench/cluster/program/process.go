package program

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/workload"
)

// process is one running instance of a node's commands, and its standard streams.
type process struct {
	*processes.Owner
	stdin, stdout *os.File
	lines         *bufio.Scanner // of stdout
	stderr        tail
	stderrPipe    *stderrPipe
}

// maxLine is the longest line that a node may print, in bytes.
const maxLine = 16 << 20

// A starter starts a node like [processes.Start].
type starter func(processes.Spec) (*processes.Owner, error)

// inShell returns the words that run a prelude, and then a long-lived shell command.
func inShell(prelude, command string) []string {
	script, _ := child.ShellScript(command)
	return []string{"/bin/sh", "-c", prelude + script}
}

// startProcess starts a node with pipes as its streams, and copies its stderr to log.
func startProcess(spec processes.Spec, log io.Writer, start starter) (*process, error) {
	p := new(process)
	var stdin, stdout, stderr *os.File // the ends that the process gets
	var logged *os.File
	var errs [3]error
	stdin, p.stdin, errs[0] = os.Pipe()
	p.stdout, stdout, errs[1] = os.Pipe()
	logged, stderr, errs[2] = os.Pipe()
	defer closeAll(stdin, stdout, stderr)
	spec.Stdin, spec.Stdout, spec.Stderr = stdin, stdout, stderr
	err := cmp.Or(errs[:]...)
	if err == nil {
		p.Owner, err = start(spec)
	}
	if err != nil {
		closeAll(p.stdin, p.stdout, logged)
		return nil, err
	}
	p.stderrPipe = copyStderr(logged, io.MultiWriter(&p.stderr, log))
	p.lines = bufio.NewScanner(p.stdout)
	p.lines.Buffer(make([]byte, 16<<10), maxLine)
	return p, nil
}

func closeAll(files ...*os.File) {
	for _, f := range files {
		f.Close()
	}
}

// kill ends all processes, and closes their streams.
func (p *process) kill() {
	p.Kill()
	p.stderrPipe.close()
	closeAll(p.stdin, p.stdout)
}

// whyClosed explains why stdout has no more lines.
func (p *process) whyClosed() error {
	if errors.Is(p.lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("printed a line of more than %v", workload.Size(maxLine))
	}
	select {
	case <-p.Exited():
		return fmt.Errorf("ended by itself (%v)", p.Exit())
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
func (pool Pool) get(spec processes.Spec, log io.Writer, start starter) (*process, error) {
	if pool != nil {
		log = io.Discard
	}
	select {
	case p := <-pool:
		return p, nil
	default:
		return startProcess(spec, log, start)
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
