package launch

import (
	"fmt"
	"os"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/run/plan"
	"github.com/consbench/consbench/bench/wal"
)

// LogFiles is a directory that a run owns. It holds one log directory per replica and nothing else.
type LogFiles struct {
	dir    string
	remove func() error // nil if the files are to be kept
}

// MakeLogFiles creates the log directory of one run, or returns nil if the run has no log files.
// The directory is new, so no existing file is touched.
func MakeLogFiles(c plan.Plan, protocol string) (*LogFiles, error) {
	if c.Storage != config.StorageDisk || c.Network == config.NetworkSim || len(c.Cluster) > 0 {
		return nil, nil
	}
	f := &LogFiles{}
	name := fmt.Sprintf("%s-seed%d-", protocol, c.Seed)
	var err error
	if c.Keep {
		f.dir, err = os.MkdirTemp(c.Dir, "consbench-"+name)
	} else {
		f.dir, f.remove, err = wal.MakeTemporary(c.Dir, name)
	}
	if err != nil {
		return nil, &config.FieldError{Flag: "dir", Msg: err.Error()}
	}
	return f, nil
}

// Path returns the directory, or "" if the run has no log files.
func (f *LogFiles) Path() string {
	if f == nil {
		return ""
	}
	return f.dir
}

// Close removes the directory, unless it is to be kept.
func (f *LogFiles) Close() error {
	if f == nil || f.remove == nil {
		return nil
	}
	return f.remove()
}
