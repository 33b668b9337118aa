package evidence

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/fallback"
	"github.com/consbench/consbench/bench/support/lists"
)

// Save writes a file that explains a failed verdict. The file goes into the folder or next to the result, or
// becomes a temporary file if no result is written. If that fails, it goes to package fallback. No partial file is
// left behind.
func (r *Recorder) Save(kind string, content func(io.Writer) error) (path string, err error) {
	if r.folder != nil {
		return r.saveInFolder(kind, content)
	}
	if path, err = r.saveAlone(kind, content); err == nil {
		return path, nil
	}
	if path, lost := fallback.Write(r.fallbackName(kind), content); lost == nil {
		return path, nil
	}
	return "", err
}

// saveAlone writes a file of a run that has no folder.
func (r *Recorder) saveAlone(kind string, content func(io.Writer) error) (path string, err error) {
	if r.cfg.Evidence != "" {
		path = r.besideResult(kind)
		return path, atomicfile.Replace(path, content)
	}
	f, err := os.CreateTemp(r.cfg.Dir, r.temporaryName(kind))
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

func (r *Recorder) besideResult(kind string) string {
	return fmt.Sprintf("%s.%s-%d.%s", r.cfg.Evidence, r.protocol.Name, r.cfg.Seed, kind)
}

func (r *Recorder) fallbackName(kind string) string {
	return fmt.Sprintf("%s-%d.%s", r.protocol.Name, r.cfg.Seed, kind)
}

func (r *Recorder) temporaryName(kind string) (pattern string) {
	return fmt.Sprintf("consbench-%s-%d-*.%s", r.protocol.Name, r.cfg.Seed, kind)
}

// SaveTrace writes the replicas' last events if the verdict is INCORRECT. from and to delimit the
// measured period.
func (r *Recorder) SaveTrace(v *result.Verdict, from, to smr.Time, faults []*inject.Applied) error {
	traces := r.rings
	if !v.Violated() || len(traces) == 0 || r.transcript != nil {
		return nil
	}
	path, err := r.Save("trace.txt", func(w io.Writer) error {
		fmt.Fprintf(w, "# %s, %s, %s, seed %d: INCORRECT\n", r.protocol.Name, size(r.cfg), r.cfg.Network, r.cfg.Seed)
		for _, c := range lists.Filter(v.Checks, result.Check.Violated) {
			fmt.Fprintf(w, "# %s: %s\n", c.Name, c.Detail)
		}
		fmt.Fprintf(w, "# The last events of each replica, up to %d. Times are relative to the start of the cluster; the measured period is\n", traced(r.cfg))
		fmt.Fprintf(w, "# %.6fms to %.6fms. Only the first bytes of each message or log record are kept.\n", float64(from)/1e6, float64(to)/1e6)
		for _, f := range faults {
			fmt.Fprintf(w, "# fault at %.6fms: %s\n", (float64(from)+float64(f.Record.At))/1e6, f)
		}
		return transcript.WriteRings(w, r.protocol, traces)
	})
	if err != nil {
		return fmt.Errorf("could not write the trace of the replicas' events: %w", err)
	}
	v.Trace = path
	return nil
}
