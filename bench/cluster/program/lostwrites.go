package program

import (
	"errors"
	"os"
	"path/filepath"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// acknowledgedFile is the name of the list of acknowledged keys in a directory that is kept.
const acknowledgedFile = "acknowledged.csv"

// keepAcknowledged saves the acknowledged keys beside the data directories, if those are kept.
func (c *Cluster) keepAcknowledged(o *cluster.Outcome) {
	if o.LostWrites == nil || c.KeptDir() == "" {
		return
	}
	path := filepath.Join(c.KeptDir(), acknowledgedFile)
	file, err := os.Create(path)
	if err == nil {
		err = errors.Join(c.WriteAcknowledged(file), file.Close())
	}
	if err != nil {
		o.Warn(result.WarnOther, "the acknowledged keys were not saved: "+err.Error())
		return
	}
	o.LostWrites.File = path
}
