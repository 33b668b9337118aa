// Package journal checks that simulated programs are deterministic.
package journal

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"hash/crc32"
	"io"
	"math"
	"os"
	"strconv"

	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/cluster/program/internal/process"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// maxJournal is the size at which a journal stops keeping lines, in bytes.
const maxJournal = 256 << 20

const usualCauses = "The usual causes are the iteration order of a hash map or set, the real clock, random numbers that do not come from the seed, and threads"

// Journal checks that nodes are deterministic. It records which node prints what, and when, in one simulation.
// After Rewind, it makes a second simulation fail at the first line that differs. It keeps the lines in a temporary
// file of limited size. The rest of a long run is covered by a checksum, which Finish compares.
type Journal struct {
	file    *os.File
	limit   int64 // the file holds the steps that begin before this offset
	writer  *bufio.Writer
	first   *bufio.Scanner // nil before Rewind
	lines   int            // the number of messages that have been compared
	heading []byte         // a buffer for the line that precedes the output of a step

	current  digest // of the run in progress
	recorded digest // of the first run; zero before Rewind
}

// digest summarizes all steps of a run.
type digest struct {
	steps    int
	size     int64
	checksum uint32
}

func (d *digest) add(heading, output []byte) {
	d.steps++
	d.size += int64(len(heading) + len(output))
	d.checksum = crc32.Update(d.checksum, crc32.IEEETable, heading)
	d.checksum = crc32.Update(d.checksum, crc32.IEEETable, output)
}

// New returns an empty journal in dir, or in the system's temporary directory if dir is empty.
func New(dir string) (*Journal, error) {
	f, err := os.CreateTemp(dir, "consbench-journal-")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(f.Name()) // It lasts until it is closed.
	return &Journal{file: f, limit: maxJournal, writer: bufio.NewWriter(f)}, nil
}

// Rewind ends the recording.
func (j *Journal) Rewind() error {
	j.recorded = j.current
	j.current = digest{}
	j.first = bufio.NewScanner(io.NewSectionReader(j.file, 0, math.MaxInt64))
	j.first.Buffer(nil, process.MaxLine)
	return j.writer.Flush()
}

// Finish returns an error unless the second run, which must be complete, has repeated all of the first.
func (j *Journal) Finish() error {
	const differs = "the node is not deterministic: with the same seed and input, "
	switch {
	case j.current.steps != j.recorded.steps:
		return fmt.Errorf(differs+"the first run had %d steps and the second had %d\n%s", j.recorded.steps, j.current.steps, usualCauses)
	case j.current != j.recorded:
		return fmt.Errorf(differs+"its output differs after the first %v\n%s", workload.Size(j.limit), usualCauses)
	}
	return nil
}

// Messages returns the number of messages that have been compared.
func (j *Journal) Messages() int { return j.lines }

// Close releases the file.
func (j *Journal) Close() error { return j.file.Close() }

// Twice calls simulate to record a journal, and then again to compare with it.
func Twice(simulate func(*Journal) error) error {
	j, err := New("")
	if err != nil {
		return err
	}
	defer j.Close()
	if err := cmp.Or(simulate(j), j.Rewind()); err != nil {
		return err
	}
	if err := simulate(j); err != nil {
		return err
	}
	return j.Finish()
}

// Add records or compares the output of one step. As long as all output is the same, so is all input,
// apart from the path of the data directory. j may be nil.
func (j *Journal) Add(id smr.NodeID, now smr.Time, output []byte) error {
	if j == nil {
		return nil
	}
	full := j.current.size >= j.limit
	j.heading = strconv.AppendUint(append(j.heading[:0], "a step of n"...), uint64(id), 10)
	j.heading = strconv.AppendUint(append(j.heading, " at "...), uint64(now), 10)
	j.heading = append(j.heading, "ns\n"...)
	j.current.add(j.heading, output)
	if full {
		return nil
	}
	if j.first == nil {
		_, _ = j.writer.Write(j.heading) // Rewind returns the error.
		_, _ = j.writer.Write(output)
		return nil
	}
	if err := j.compare(now, j.heading); err != nil {
		return err
	}
	for line := range bytes.Lines(output) {
		if err := j.compare(now, line); err != nil {
			return err
		}
		j.lines++
	}
	return nil
}

// compare returns an error unless line is the next line of the first run.
func (j *Journal) compare(now smr.Time, line []byte) error {
	was := []byte("the end of the run")
	if j.first.Scan() {
		was = j.first.Bytes()
	}
	is := bytes.TrimRight(line, "\r\n")
	if bytes.Equal(was, is) {
		return nil
	}
	for len(was) > 200 && bytes.HasPrefix(is, was[:200]) { // Keep the difference within the excerpts.
		was, is = was[100:], is[100:]
	}
	return fmt.Errorf("is not deterministic: with the same seed and input, message %d differs, at %v\nfirst run:  %s\nsecond run: %s\n%s",
		j.lines+1, now, phrase.Excerpt(was), phrase.Excerpt(is), usualCauses)
}
