package workers

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/child"
)

const (
	// startLimit is how long a program may take to report that it is a worker.
	startLimit = 30 * time.Second
	// stopLimit is how long a worker may take to end its run and to remove its files. It is then killed.
	stopLimit = 5 * time.Second
)

// worker is the parent's side of a worker process. One goroutine at a time uses it.
type worker struct {
	cmd      *exec.Cmd
	exited   <-chan struct{}
	requests io.WriteCloser // Closing it interrupts the run and ends the worker.
	output   *os.File
	lines    *bufio.Reader // of output
	stderr   io.Writer
	stopped  bool
}

// startWorker starts a worker with the given limits, and waits until it is ready.
func (p *Pool) startWorker(ctx context.Context, memory budget) (*worker, error) {
	w, err := startProcess(memory, p.stderr)
	if err != nil {
		return nil, lost(err)
	}
	limited, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	greeting, err := w.await(limited)
	isSameProgram := greeting.Version == bench.ProgramVersion() && slices.Equal(greeting.Protocols, p.protocols)
	switch {
	case ctx.Err() != nil:
		err = bench.ErrInterrupted
	case err != nil:
		err = lost(err)
	case !isSameProgram || w.stopped:
		err = lost(errors.New("it did not start with the version and the protocols of this program"))
	default:
		return w, nil
	}
	w.stop()
	return nil, err
}

func startProcess(memory budget, stderr io.Writer) (*worker, error) {
	path, err := executable()
	if err != nil {
		return nil, err
	}
	output, childOutput, err := os.Pipe() // Unlike that of StdoutPipe, it can be read after the process has exited.
	if err != nil {
		return nil, err
	}
	defer childOutput.Close()
	cmd := &exec.Cmd{Path: path, Args: os.Args, Stdout: childOutput, Stderr: stderr, WaitDelay: stopLimit}
	// With more processors, the garbage collector would spend the time of the other workers.
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", fmt.Sprint("GOMEMLIMIT=", memory.soft), fmt.Sprint(Env, "=", memory.hard))
	if memory.isShare { // The pages that a run frees then stay resident for the next one, unless the kernel needs them.
		cmd.Env = append(cmd.Env, "GODEBUG=madvdontneed=0,"+os.Getenv("GODEBUG"))
	}
	w := &worker{cmd: cmd, output: output, lines: bufio.NewReader(output), stderr: stderr}
	if w.requests, err = cmd.StdinPipe(); err == nil {
		w.exited, err = child.Start(cmd)
	}
	if err != nil {
		return nil, errors.Join(err, output.Close())
	}
	return w, nil
}

// executable returns a path of this program. On Linux, it remains valid if a new build replaces the file.
func executable() (string, error) {
	path, err := os.Executable()
	if err == nil && runtime.GOOS == "linux" {
		return "/proc/self/exe", nil
	}
	return path, err
}

// run executes a run. The worker has stopped afterwards if ctx has ended, or if the error wraps [ErrLost].
func (w *worker) run(ctx context.Context, r request) (*result.File, error) {
	var answer reply
	err := json.NewEncoder(w.requests).Encode(r)
	if err == nil {
		answer, err = w.await(ctx)
	}
	switch {
	case ctx.Err() != nil:
		return answer.File, bench.ErrInterrupted
	case err != nil:
		w.stop()
		return nil, lost(err)
	case answer.Memory != nil && answer.Memory.Need == 0:
		w.stop()
		return nil, lost(answer.Memory)
	case answer.Memory != nil:
		return nil, answer.Memory
	case answer.Error != "":
		return nil, errors.New(answer.Error)
	}
	return answer.File, nil
}

// await returns the next reply. If ctx ends first, it stops the worker, which may still reply with a partial result.
func (w *worker) await(ctx context.Context) (reply, error) {
	keepRunning := context.AfterFunc(ctx, w.end)
	answer, err := w.read()
	if !keepRunning() || err != nil {
		w.stop()
	}
	if errors.Is(err, io.EOF) {
		err = errors.New(w.cmd.ProcessState.String())
	}
	return answer, err
}

// read returns the next reply, and passes on what else the worker has printed.
func (w *worker) read() (answer reply, _ error) {
	for {
		line, err := w.lines.ReadBytes('\n')
		printed, encoded, isReply := bytes.Cut(line, []byte(replyPrefix))
		if len(printed) > 0 {
			_, _ = w.stderr.Write(printed)
		}
		if err != nil {
			return answer, err
		}
		if isReply {
			err = json.Unmarshal(encoded, &answer)
			return answer, err
		}
	}
}

// end asks the process to exit, and waits for that. It is safe for concurrent use.
func (w *worker) end() {
	_ = w.requests.Close()
	select {
	case <-w.exited:
	case <-time.After(stopLimit):
		_ = w.cmd.Process.Kill()
		<-w.exited
	}
}

// stop ends the process and releases its pipes. It may be called again.
func (w *worker) stop() {
	w.end()
	_ = w.output.Close()
	w.stopped = true
}
