package bench

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/consbench/consbench/bench/internal/transcript"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/lists"
)

// A live run keeps the last traceEvents events of each replica, or fewer if they would not all fit
// into traceMemory.
const (
	traceEvents = 8192
	traceEvent  = 176      // bytes
	traceMemory = 64 << 20 // bytes
)

// traced returns how many events a run keeps per replica. A simulation keeps none, because it can
// be repeated instead.
func (c plan) traced() int {
	if c.Network == NetworkSim {
		return 0
	}
	return min(traceEvents, traceMemory/traceEvent/c.Replicas())
}

// maxTranscript is the maximum number of lines in a transcript.
const maxTranscript = 1_000_000

// explain writes a file that explains a failed verdict. The file goes next to the result, or
// becomes a temporary file if no result is written. No partial file is left behind.
func (r *runner) explain(kind string, content func(io.Writer) error) (path string, err error) {
	if r.cfg.Evidence != "" {
		path = fmt.Sprintf("%s.%s-%d.%s", r.cfg.Evidence, r.protocol.Name, r.cfg.Seed, kind)
		return path, atomicfile.Replace(path, content)
	}
	f, err := os.CreateTemp(r.cfg.Dir, fmt.Sprintf("consbench-%s-%d-*.%s", r.protocol.Name, r.cfg.Seed, kind))
	if err != nil {
		return "", err
	}
	w := bufio.NewWriter(f)
	if err := errors.Join(content(w), w.Flush(), f.Close()); err != nil {
		os.Remove(f.Name())
		return "", err
	}
	return f.Name(), nil
}

// trace writes the replicas' last events if the verdict is INCORRECT. The caller reports an error
// as a warning.
func (r *runner) trace(v *result.Verdict) error {
	traces := r.rings
	if v.Word() != "INCORRECT" || len(traces) == 0 || r.transcript != nil {
		return nil
	}
	path, err := r.explain("trace.txt", func(w io.Writer) error {
		fmt.Fprintf(w, "# %s, %s, %s, seed %d: INCORRECT\n", r.protocol.Name, r.cfg.size(), r.cfg.Network, r.cfg.Seed)
		for _, c := range lists.Filter(v.Checks, result.Check.Violated) {
			fmt.Fprintf(w, "# %s: %s\n", c.Name, c.Detail)
		}
		fmt.Fprintf(w, "# The last events of each replica, up to %d. Times are relative to the start of the cluster; the measured period is\n", r.cfg.traced())
		fmt.Fprintf(w, "# %.6fms to %.6fms. Only the first bytes of each message or log record are kept.\n", float64(r.notes.From)/1e6, float64(r.notes.To)/1e6)
		for _, f := range r.faults.Applied() {
			fmt.Fprintf(w, "# fault at %.6fms: %s\n", (float64(r.notes.From)+float64(f.Record.At))/1e6, f)
		}
		return transcript.WriteRings(w, &r.protocol, traces)
	})
	if err != nil {
		return fmt.Errorf("could not write the trace of the replicas' events: %w", err)
	}
	v.Trace = path
	return nil
}
