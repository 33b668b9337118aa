//go:build !linux

package program

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
)

// readUsage fails, because the usage of a running process is read from /proc.
func readUsage(int) (cluster.NodeUsage, error) { return cluster.NodeUsage{}, errors.ErrUnsupported }
