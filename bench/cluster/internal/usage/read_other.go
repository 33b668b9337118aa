//go:build !linux

package usage

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
)

// Read fails, because the usage of a running process is read from /proc.
func Read(*processes.Owner) (cluster.NodeUsage, error) {
	return cluster.NodeUsage{}, errors.ErrUnsupported
}
