package process

import (
	"bytes"
	"errors"
	"io"
	"os"
	"slices"
	"sync"
	"syscall"

	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
)

// stderrPipe copies the stderr of a process in the background. Unlike the copy of package exec, it can be flushed,
// so that a line is logged at the simulated time of the step that printed it.
type stderrPipe struct {
	file    *os.File
	raw     syscall.RawConn
	to      io.Writer
	copying sync.WaitGroup

	mu     sync.Mutex
	buffer [64 << 10]byte // as large as a pipe, so that one read empties it
}

// copyStderr starts to copy from the reading end of a pipe.
func copyStderr(file *os.File, to io.Writer) *stderrPipe {
	p := &stderrPipe{file: file, to: to}
	p.raw, _ = file.SyscallConn() // It fails only for a nil file.
	p.copying.Go(func() {
		ended := false
		read := func(fd uintptr) (ready bool) {
			n, err := p.copyOnce(fd)
			ended = n <= 0
			return !errors.Is(err, syscall.EAGAIN)
		}
		for !ended {
			if err := p.raw.Read(read); err != nil {
				return
			}
		}
	})
	return p
}

func (p *stderrPipe) copyOnce(fd uintptr) (int, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	n, err := readNow(fd, p.buffer[:])
	if n > 0 {
		_, _ = p.to.Write(p.buffer[:n]) // Neither a log nor a tail fails.
	}
	return n, err
}

// flush copies what the process has written so far.
func (p *stderrPipe) flush() {
	_ = p.raw.Control(func(fd uintptr) { _, _ = p.copyOnce(fd) }) // A closed pipe has nothing left.
}

// close flushes the pipe and ends the copy.
func (p *stderrPipe) close() {
	p.flush()
	p.file.Close()
	p.copying.Wait()
}

// Tail keeps the end of what is written to it.
type Tail struct{ text []byte }

// The most that is kept and shown of stderr.
const tailBytes, tailLines = 8 << 10, 12

func (t *Tail) Write(b []byte) (int, error) {
	t.text = append(t.text, b...)
	if len(t.text) > 2*tailBytes {
		t.text = append(t.text[:0], t.text[len(t.text)-tailBytes:]...)
	}
	return len(b), nil
}

// Describe returns the end of an error message. stream names what was kept. The process must have exited.
func (t *Tail) Describe(stream string) string {
	lines := slices.Collect(bytes.Lines(t.text))
	if len(lines) == 0 {
		return "\nIts " + stream + " was empty."
	}
	text := "\nIts " + stream + " ends with:"
	for _, line := range lines[max(0, len(lines)-tailLines):] {
		text += "\n| " + phrase.Excerpt(line)
	}
	return text
}

// DescribeLog is like [Tail.Describe], for the log of a node that may still run.
func DescribeLog(log *nodelog.Log) string {
	end := Tail{text: []byte(log.LastLines(tailLines))}
	return end.Describe("output")
}
