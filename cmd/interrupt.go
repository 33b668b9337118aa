//go:build !js

package cmd

import (
	"context"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench"
)

// together is the period after the first signal in which further signals are ignored. timeout(1)
// signals a program and then its process group, and a closing terminal sends SIGHUP after SIGINT.
// Such signals can arrive while the result is being printed.
var together = 250 * time.Millisecond // tests make it longer

// interruption is the first signal that asked a run to end.
type interruption struct {
	signals chan os.Signal
	ended   chan struct{}
	got     atomic.Int32
	cancel  context.CancelCauseFunc
}

// interruptible returns a context that ends at the first SIGINT, SIGTERM or, unless
// nohup has it ignored, SIGHUP. A later one kills the program, as it does by default. The exception is the first
// SIGTERM after another signal, which only cuts the final checks short.
func interruptible(parent context.Context) (context.Context, *interruption) {
	ctx, cancel := context.WithCancelCause(parent)
	i := &interruption{signals: make(chan os.Signal, 1), ended: make(chan struct{}), cancel: cancel}
	signal.Notify(i.signals, os.Interrupt, syscall.SIGTERM)
	if !signal.Ignored(syscall.SIGHUP) { // the terminal is gone: the result need not be
		signal.Notify(i.signals, syscall.SIGHUP)
	}
	go func() {
		defer signal.Stop(i.signals)
		select {
		case s := <-i.signals:
			i.handle(s)
		case <-i.ended:
		}
	}()
	return ctx, i
}

// handle takes the first signal, and returns when any further one may kill the program. Supervisors such as Docker and
// systemd send SIGKILL some seconds after SIGTERM.
func (i *interruption) handle(first os.Signal) {
	if n, ok := first.(syscall.Signal); ok {
		i.got.Store(int32(n))
	}
	rest := time.After(together)
	if first == syscall.SIGTERM {
		i.cancel(bench.ErrTerminated)
		<-rest
		return
	}
	terminations := make(chan os.Signal, 1)
	signal.Notify(terminations, syscall.SIGTERM)
	defer signal.Stop(terminations)
	cause := bench.Interruption{Terminated: make(chan struct{})}
	i.cancel(cause)
	<-rest
	signal.Stop(i.signals)
	select {
	case <-terminations:
		close(cause.Terminated)
		time.Sleep(together)
	case <-i.ended:
	}
}

// stop cancels the context. Signals that follow the first within the together period are still
// ignored.
func (i *interruption) stop() {
	close(i.ended)
	i.cancel(nil)
}

// came reports whether there was a signal.
func (i *interruption) came() bool { return i.got.Load() != 0 }

// status returns 128 plus the signal number, as a shell does.
func (i *interruption) status() int {
	if n := i.got.Load(); n != 0 {
		return 128 + int(n)
	}
	return 128 + int(syscall.SIGINT)
}
