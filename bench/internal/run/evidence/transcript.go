package evidence

import (
	"fmt"
	"io"

	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/smr"
)

// maxTranscript is the maximum number of lines in a transcript.
const maxTranscript = 1_000_000

// runTranscript writes the events of a run, one per line. A nil runTranscript writes nothing. It is
// not safe for concurrent use, which a simulation does not need.
type runTranscript struct {
	*transcript.Recorder
	printer transcript.Printer
	left    int // lines left before the transcript is truncated
	err     error
}

func newRunTranscript(w io.Writer, p *smr.Protocol, lines int) *runTranscript {
	t := &runTranscript{left: lines}
	t.printer = transcript.Printer{Protocol: p, Print: func(line string) {
		switch {
		case t.left == 0 || t.err != nil:
			return
		case t.left == 1:
			line = "The transcript ends here because it is too long. The run continues."
			t.IgnoreDrops()
		}
		t.left--
		_, t.err = fmt.Fprintln(w, line)
	}}
	t.Recorder = transcript.NewRecorder(p, t.printer.Add)
	t.RecordDrops()
	return t
}

// MakeRoom ensures that the next line is written even if the transcript has been truncated.
func (t *runTranscript) MakeRoom() {
	if t != nil {
		t.printer.Flush()
		t.left = max(t.left, 2)
	}
}

// Close flushes the transcript and returns the first write error.
func (t *runTranscript) Close() error {
	if t == nil {
		return nil
	}
	t.printer.Flush()
	return t.err
}
