//go:build !linux

package usage

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
)

// Read fails, because the usage of a running process is read from /proc.
func Read(int) (cluster.NodeUsage, error) { return cluster.NodeUsage{}, errors.ErrUnsupported }
