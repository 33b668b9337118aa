// Package nodelog keeps what the process of a node logs, with the time at which each line arrived.
package nodelog

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// limit is the number of bytes at the end of a log that are kept.
const limit = 64 << 20

// Log keeps the end of the output of all incarnations of a node, in a file that it uses as a ring buffer. Each
// line in that file starts with its time in nanoseconds. A Log is safe for concurrent use.
type Log struct {
	path  string
	clock func() smr.Time
	limit int64

	mu      sync.Mutex
	file    *os.File // nil until the first write
	written int64
	midLine bool
	buffer  []byte
	err     error // the first one
}

// New returns an empty log that will use the file at path.
func New(path string, clock func() smr.Time) *Log {
	return &Log{path: path, clock: clock, limit: limit}
}

// Write implements [io.Writer]. It never fails, because a full disk must not close the stderr of the node.
func (l *Log) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.add(b)
	return len(b), nil
}

// Restarted marks the start of an incarnation, unless the log is empty.
func (l *Log) Restarted() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.midLine {
		l.add([]byte("\n"))
	}
	if l.written > 0 {
		l.add([]byte("[consbench: restarted]\n"))
	}
}

func (l *Log) add(text []byte) {
	now := l.clock()
	l.buffer = l.buffer[:0]
	for line := range bytes.Lines(text) {
		if !l.midLine {
			l.buffer = append(strconv.AppendInt(l.buffer, int64(now), 10), ' ')
		}
		l.buffer = append(l.buffer, line...)
		l.midLine = line[len(line)-1] != '\n'
	}
	if l.file == nil && l.err == nil {
		l.file, l.err = os.Create(l.path)
	}
	for rest := l.buffer; len(rest) > 0 && l.err == nil; {
		offset := l.written % l.limit
		size := min(int64(len(rest)), l.limit-offset)
		_, l.err = l.file.WriteAt(rest[:size], offset)
		l.written += size
		rest = rest[size:]
	}
}

// Empty reports whether the node has logged nothing.
func (l *Log) Empty() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.written == 0 && l.err == nil
}

// Stamp formats a time as the start of a line.
func Stamp(t smr.Time) string { return fmt.Sprintf("%12.3fms  ", float64(t)/1e6) }

// CopyTo writes the lines that have been kept to w, with their times since origin.
func (l *Log) CopyTo(w io.Writer, origin smr.Time) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err != nil || l.written == 0 {
		return l.err
	}
	lines := l.scan()
	if l.written > l.limit && lines.Scan() { // This line may have lost its time.
		fmt.Fprintf(w, "[consbench: only the last %v were kept]\n%s\n", workload.Size(l.limit), lines.Bytes())
	}
	for lines.Scan() {
		digits, text, _ := bytes.Cut(lines.Bytes(), []byte(" "))
		at, err := strconv.ParseInt(string(digits), 10, 64)
		if err != nil {
			return err
		}
		if _, err := fmt.Fprintf(w, "%s%s\n", Stamp(smr.Time(at)-origin), text); err != nil {
			return err
		}
	}
	return lines.Err()
}

// scan returns the lines of the file, from the oldest. The caller holds l.mu.
func (l *Log) scan() *bufio.Scanner {
	oldest := max(l.written-l.limit, 0) % l.limit
	older := io.NewSectionReader(l.file, oldest, l.limit)
	newer := io.NewSectionReader(l.file, 0, oldest)
	lines := bufio.NewScanner(io.MultiReader(older, newer))
	lines.Buffer(nil, int(l.limit)+1)
	return lines
}

// LastLines returns the last n lines without their times, as far as they can be read.
func (l *Log) LastLines(n int) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var last []string
	for lines := l.scan(); lines.Scan(); {
		_, text, _ := strings.Cut(lines.Text(), " ")
		last = append(last, text)
		last = last[max(0, len(last)-n):]
	}
	return strings.Join(last, "\n")
}

// Close removes the file.
func (l *Log) Close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	_ = l.file.Close() // There may be none, and its contents are no longer needed.
	_ = os.Remove(l.path)
}

// SaveFunc writes a file whose name ends with suffix, and returns its path.
type SaveFunc = func(suffix string, content func(io.Writer) error) (path string, err error)

// SaveAll saves the logs that are not empty, and returns their paths. logs[i] belongs to node i+1.
func SaveAll(logs []*Log, origin smr.Time, save SaveFunc) (paths []string, _ error) {
	for i, l := range logs {
		if l.Empty() {
			continue
		}
		id := smr.NodeID(i + 1)
		path, err := save(id.String()+".log", func(w io.Writer) error { return l.CopyTo(w, origin) })
		if err != nil {
			return paths, fmt.Errorf("could not save the log of %v: %w", id, err)
		}
		paths = append(paths, path)
	}
	return paths, nil
}

// Source is a system whose nodes have logs.
type Source interface {
	// SaveLogs is [SaveAll] for the nodes of a system that has stopped. origin is a time on the system's clock.
	SaveLogs(origin smr.Time, save SaveFunc) (paths []string, err error)
}
