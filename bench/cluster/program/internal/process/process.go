package process

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/secret"
	"github.com/consbench/consbench/bench/workload"
)

// Process is one running instance of a node's commands, and its standard streams.
type Process struct {
	*processes.Owner
	Stdin, Stdout *os.File
	Lines         *bufio.Scanner // of stdout
	Stderr        Tail           // the end of it
	stderrPipe    *stderrPipe
	redacting     *secret.Writer // nil unless the output may contain secrets
}

// MaxLine is the longest line that a node may print, in bytes.
const MaxLine = 16 << 20

// A starter starts a node like [processes.Start].
type Starter func(processes.Spec) (*processes.Owner, error)

// InShell returns the words that run a prelude, and then a long-lived shell command.
func InShell(prelude, command string) []string {
	script, _ := child.ShellScript(command)
	return []string{"/bin/sh", "-c", prelude + script}
}

// startProcess starts a node with pipes as its streams, and copies its stderr to log.
func startProcess(spec processes.Spec, log io.Writer, start Starter) (*Process, error) {
	p := new(Process)
	var stdin, stdout, stderr *os.File // the ends that the process gets
	var logged *os.File
	var errs [3]error
	stdin, p.Stdin, errs[0] = os.Pipe()
	p.Stdout, stdout, errs[1] = os.Pipe()
	logged, stderr, errs[2] = os.Pipe()
	defer closeAll(stdin, stdout, stderr)
	spec.Stdin, spec.Stdout, spec.Stderr = stdin, stdout, stderr
	err := cmp.Or(errs[:]...)
	if err == nil {
		p.Owner, err = start(spec)
	}
	if err != nil {
		closeAll(p.Stdin, p.Stdout, logged)
		return nil, err
	}
	kept := io.MultiWriter(&p.Stderr, log)
	if spec.Redact != nil {
		p.redacting = secret.NewWriter(kept, spec.Redact)
		kept = p.redacting
	}
	p.stderrPipe = copyStderr(logged, kept)
	p.Lines = bufio.NewScanner(p.Stdout)
	p.Lines.Buffer(make([]byte, 16<<10), MaxLine)
	return p, nil
}

func closeAll(files ...*os.File) {
	for _, f := range files {
		f.Close()
	}
}

// End kills all processes, and closes their streams.
func (p *Process) End() {
	p.Kill()
	p.stderrPipe.close()
	if p.redacting != nil {
		p.redacting.Flush()
	}
	closeAll(p.Stdin, p.Stdout)
}

// WhyClosed explains why stdout has no more lines.
func (p *Process) WhyClosed() error {
	if errors.Is(p.Lines.Err(), bufio.ErrTooLong) {
		return fmt.Errorf("printed a line of more than %v", workload.Size(MaxLine))
	}
	select {
	case <-p.Exited():
		return fmt.Errorf("ended by itself (%v)", p.Exit())
	case <-time.After(2 * time.Second):
		return errors.New("closed its stdout")
	}
}

// WasKilled reports whether SIGKILL has ended the process.
func (p *Process) WasKilled() bool {
	return async.IsClosed(p.Exited()) && p.Exit().Signal() == syscall.SIGKILL
}

// The exit statuses of a shell that cannot start a command.
const StatusNotExecutable, StatusNotFound = 126, 127

// FlushStderr copies what the process has written to its stderr so far.
func (p *Process) FlushStderr() { p.stderrPipe.flush() }
