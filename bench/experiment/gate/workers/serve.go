package workers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Env is the environment variable that marks a worker. A program that finds it set must call [Serve] instead of
// running its command. The value is the number of bytes of memory that the worker may take.
const Env = "CONSBENCH_WORKER_PROCESS"

// request asks a worker for one run. It is sent as JSON to the worker's standard input.
type request struct {
	Config   bench.Config
	Evidence string // [bench.Config.Evidence], which the JSON of Config lacks
	Floors   result.Floors
	Run      int // see [bench.Options.OnlyRun]
	Heap     bool
}

// replyPrefix begins a reply, which takes the rest of a line of the worker's standard output. A user's program or
// protocol may print there too.
const replyPrefix = "\x00consbench worker: "

// reply is the outcome of a request, or the greeting of a new worker.
type reply struct {
	File   *result.File         `json:",omitempty"`
	Error  string               `json:",omitempty"`
	Memory *machine.MemoryError `json:",omitempty"` // the run was refused or stopped

	// These belong to the greeting.
	Version   string   `json:",omitempty"`
	Protocols []string `json:",omitempty"`
}

// failure returns the reply for an error, which may be nil.
func failure(err error) (r reply) {
	if err != nil {
		r.Error = err.Error()
		r.Memory, _ = errors.AsType[*machine.MemoryError](err)
	}
	return r
}

func (r reply) send(out io.Writer) error {
	encoded, err := json.Marshal(r)
	if err == nil {
		_, err = fmt.Fprintf(out, "%s%s\n", replyPrefix, encoded)
	}
	return err
}

// Serve makes this process a worker, which executes the requests of its parent until in is closed. fix tells the user
// how a run can need less memory.
func Serve(local Local, known []smr.Protocol, fix string, in io.Reader, out io.Writer) error {
	allowed, err := strconv.ParseInt(os.Getenv(Env), 10, 64)
	if err != nil {
		return fmt.Errorf("%s is reserved for the worker processes of a gate: %w", Env, err)
	}
	signal.Ignore(os.Interrupt, syscall.SIGTERM) // The parent decides when a run ends.
	machine.UseHugePages()
	limits := machine.MemoryLimits()
	limits.Shared = allowed
	ctx, stopGuard := limits.Guard(context.Background(), fix, func(err error) {
		_ = failure(err).send(out)
		os.Exit(1)
	})
	defer stopGuard()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if err := (reply{Version: bench.ProgramVersion(), Protocols: coreNames(known)}).send(out); err != nil {
		return err
	}
	for r := range receive(in, cancel) {
		r.Config.Evidence = r.Evidence
		bench.KnowFloors(r.Config.Dir, r.Floors)
		file, err := local(bench.Options{Heap: r.Heap, OnlyRun: r.Run})(ctx, r.Config, known, nil)
		if ctx.Err() != nil {
			err = context.Cause(ctx)
		}
		answer := failure(err)
		answer.File = file
		if err := answer.send(out); err != nil {
			return err
		}
	}
	return nil
}

// receive delivers the requests of in. At its end, it calls interrupt. It ends the process if the run does not stop
// then, because the parent may be gone.
func receive(in io.Reader, interrupt func()) <-chan request {
	requests := make(chan request, 1)
	go func() {
		defer close(requests)
		for decoder := json.NewDecoder(in); ; {
			var r request
			if decoder.Decode(&r) != nil {
				interrupt()
				time.AfterFunc(stopLimit, func() { os.Exit(1) })
				return
			}
			requests <- r
		}
	}()
	return requests
}
