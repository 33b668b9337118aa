package program

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/consbench/consbench/bench/workload"
)

// stderrLimit is the number of bytes at the end of a node's stderr that are kept.
const stderrLimit = 64 << 20

// stderrLog keeps the end of the stderr of all incarnations of a node, in a file that it uses as a ring
// buffer. Only the running process writes to it, and it is read when there is none.
type stderrLog struct {
	path    string
	limit   int64
	file    *os.File // nil until the first write
	written int64
	err     error // the first one
}

// Write implements [io.Writer]. It never fails, because a full disk must not close the stderr of the node.
func (l *stderrLog) Write(b []byte) (int, error) {
	if l.file == nil && l.err == nil {
		l.file, l.err = os.Create(l.path)
	}
	for rest := b; len(rest) > 0 && l.err == nil; {
		offset := l.written % l.limit
		size := min(int64(len(rest)), l.limit-offset)
		_, l.err = l.file.WriteAt(rest[:size], offset)
		l.written += size
		rest = rest[size:]
	}
	return len(b), nil
}

// copyTo writes what has been kept to w, in order.
func (l *stderrLog) copyTo(w io.Writer) error {
	if l.err != nil {
		return l.err
	}
	dropped := max(l.written-l.limit, 0)
	if dropped > 0 {
		fmt.Fprintf(w, "[consbench: only the last %v were kept]\n", workload.Size(l.limit))
	}
	oldest := dropped % l.limit
	older := io.NewSectionReader(l.file, oldest, l.limit)
	newer := io.NewSectionReader(l.file, 0, oldest)
	_, err := io.Copy(w, io.MultiReader(older, newer))
	return err
}

// SaveFunc writes a file whose name ends with suffix, and returns its path.
type SaveFunc = func(suffix string, content func(io.Writer) error) (path string, err error)

// SaveStderr ends the nodes, saves the stderr of each one that wrote any, and returns the paths. A cluster
// with a [Pool] saves nothing, because its processes serve many nodes.
func (c *Cluster) SaveStderr(save SaveFunc) (paths []string, _ error) {
	c.end()
	for _, n := range c.nodes {
		if n.stderr.written == 0 && n.stderr.err == nil {
			continue
		}
		path, err := save(n.id.String()+".log", n.stderr.copyTo)
		if err != nil {
			return paths, fmt.Errorf("could not save the stderr of %v: %w", n.id, err)
		}
		paths = append(paths, path)
	}
	return paths, nil
}

// tail keeps the end of what is written to it.
type tail struct{ text []byte }

// The most that is kept and shown of stderr.
const tailBytes, tailLines = 8 << 10, 12

func (t *tail) Write(b []byte) (int, error) {
	t.text = append(t.text, b...)
	if len(t.text) > 2*tailBytes {
		t.text = append(t.text[:0], t.text[len(t.text)-tailBytes:]...)
	}
	return len(b), nil
}

// String returns the end of an error message. The process must have exited.
func (t *tail) String() string {
	lines := slices.Collect(bytes.Lines(t.text))
	if len(lines) == 0 {
		return "\nIts stderr was empty."
	}
	text := "\nIts stderr ends with:"
	for _, line := range lines[max(0, len(lines)-tailLines):] {
		text += "\n| " + excerpt(line)
	}
	return text
}
