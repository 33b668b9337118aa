//go:build !js

package cmd

import (
	"errors"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"
)

// exitClosedPipe is the status that a shell reports for a program that SIGPIPE has ended.
const exitClosedPipe = 128 + int(syscall.SIGPIPE)

// surviveClosedPipes makes a write to a closed standard output or error fail, where it would otherwise end the program
// before a run has saved its result and cleaned up. The signal is caught and not ignored, because the programs that
// consbench starts would inherit an ignored one.
var surviveClosedPipes = sync.OnceFunc(func() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) })

// errClosedPipe says that the reader of standard output has ended, as head does. That needs no message.
var errClosedPipe = &failure{status: exitClosedPipe}

// isClosedPipe reports whether a write has failed because nobody reads its pipe.
func isClosedPipe(err error) bool { return errors.Is(err, syscall.EPIPE) }

// untilClosed is a writer that discards its text once nobody reads the pipe, so that the run which prints it can finish.
type untilClosed struct{ io.Writer }

func (w untilClosed) Write(text []byte) (int, error) {
	n, err := w.Writer.Write(text)
	if isClosedPipe(err) {
		return len(text), nil
	}
	return n, err
}
