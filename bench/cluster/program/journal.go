package program

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"os"

	"github.com/consbench/consbench/bench/smr"
)

// Journal checks that nodes are deterministic. It records what they print in one simulation. After Rewind,
// it makes a second simulation fail at the first line that differs. It keeps the lines in a temporary file.
type Journal struct {
	file   *os.File
	writer *bufio.Writer
	first  *bufio.Scanner // nil before Rewind
	lines  int            // that have been compared
}

// NewJournal returns an empty journal in dir, or in the system's temporary directory if dir is empty.
func NewJournal(dir string) (*Journal, error) {
	f, err := os.CreateTemp(dir, "consbench-journal-")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(f.Name()) // It lasts until it is closed.
	return &Journal{file: f, writer: bufio.NewWriter(f)}, nil
}

// Rewind ends the recording.
func (j *Journal) Rewind() error {
	j.first = bufio.NewScanner(io.NewSectionReader(j.file, 0, math.MaxInt64))
	j.first.Buffer(nil, maxLine)
	return j.writer.Flush()
}

// Close releases the file.
func (j *Journal) Close() error { return j.file.Close() }

// Twice calls simulate to record a journal, and then again to compare with it.
func Twice(simulate func(*Journal) error) error {
	j, err := NewJournal("")
	if err != nil {
		return err
	}
	defer j.Close()
	if err := cmp.Or(simulate(j), j.Rewind()); err != nil {
		return err
	}
	return simulate(j)
}

// add records or compares the output of one step. As long as all output is the same, so is all input,
// apart from the path of the data directory. j may be nil.
func (j *Journal) add(now smr.Time, output []byte) error {
	if j == nil {
		return nil
	}
	if j.first == nil {
		_, _ = j.writer.Write(output) // Rewind returns the error
		return nil
	}
	for line := range bytes.Lines(output) {
		j.first.Scan()
		j.lines++
		if was, is := j.first.Bytes(), bytes.TrimRight(line, "\r\n"); !bytes.Equal(was, is) {
			for len(was) > 200 && bytes.HasPrefix(is, was[:200]) { // Keep the difference within the excerpts.
				was, is = was[100:], is[100:]
			}
			return fmt.Errorf("is not deterministic: with the same seed and input, message %d differs, at %v\nfirst run:  %s\nsecond run: %s\n"+
				"The usual causes are the iteration order of a hash map or set, the real clock, random numbers that do not come from the seed, and threads",
				j.lines, now, excerpt(was), excerpt(is))
		}
	}
	return nil
}
