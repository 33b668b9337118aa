package resources

import (
	"errors"
	"fmt"
	"strings"
	"syscall"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/run/plan"
)

// descriptors returns a slightly low estimate of the files and connections that one process of a
// run has open at once.
func descriptors(c plan.Plan) int {
	n, replicas := 10, c.Replicas() // the program itself has 10
	if c.Network == config.NetworkTCP && !c.Processes {
		n += c.GroupLayout().Hosts() * replicas * replicas // one listener per replica, and both ends of each pair's connection
	}
	if c.Processes {
		n += 5 * replicas // three pipes, a handle and the clients' connection
	}
	if c.Storage == config.StorageDisk && c.Network != config.NetworkSim && len(c.Cluster) == 0 {
		files := 4 * c.Logs() // the lock, two segments and a snapshot
		if c.Processes {
			return max(n, files)
		}
		n += files * replicas
	}
	return n
}

// fewerFiles names the settings with which the run needs fewer files and connections.
func fewerFiles(c plan.Plan) string {
	var fixes []string
	loops := c.GroupLayout().Hosts()
	onDisk := c.Storage == config.StorageDisk
	if onDisk && c.GroupLog == config.GroupLogSeparate && c.Groups > 1 {
		fixes = append(fixes, "--group-log shared", "fewer --groups")
	}
	if loops > 1 {
		fixes = append(fixes, fmt.Sprintf("fewer --loops than %d", loops))
	}
	if len(fixes) == 0 {
		return "fewer nodes"
	}
	return strings.Join(fixes, ", ") + " or fewer nodes"
}

// CheckDescriptors rejects a run that needs more file descriptors than limit; 0 means no limit.
// Without this check, some replicas would silently fail to connect.
func CheckDescriptors(c plan.Plan, limit uint64) error {
	if need := uint64(descriptors(c)); limit > 0 && need > limit {
		return fmt.Errorf("too many open files: %d nodes need %d, and the limit is %d: raise it with ulimit -n, or use %s", c.Replicas(), need, limit, fewerFiles(c))
	}
	return nil
}

// ExplainDescriptors adds to err how many descriptors the run needs, if the limit on open files caused it.
func ExplainDescriptors(c plan.Plan, err error) error {
	if !errors.Is(err, syscall.EMFILE) {
		return err
	}
	return fmt.Errorf("%w: the limit is %d, and %d nodes need %d: raise it with ulimit -n, or use %s",
		err, DescriptorLimit(), c.Replicas(), descriptors(c), fewerFiles(c))
}
