package bench

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/consbench/consbench/bench/config"
)

// descriptors returns a slightly low estimate of the files and connections that one process of a
// run has open at once.
func (c plan) descriptors() int {
	n, replicas := 10, c.Replicas() // the program itself has 10
	if c.Network == NetworkTCP && !c.Processes {
		n += c.groups().Hosts() * replicas * replicas // one listener per replica, and both ends of each pair's connection
	}
	if c.Processes {
		n += 5 * replicas // three pipes, a handle and the clients' connection
	}
	if c.Storage == StorageDisk && c.Network != NetworkSim && len(c.Cluster) == 0 {
		files := 4 * c.logs() // the lock, two segments and a snapshot
		if c.Processes {
			return max(n, files)
		}
		n += files * replicas
	}
	return n
}

// logs returns the number of logs on each node.
func (c plan) logs() int {
	if c.GroupLog == config.GroupLogSeparate {
		return max(c.Groups, 1)
	}
	return c.groups().Hosts()
}

// fewerDescriptors names the settings with which the run needs fewer descriptors.
func (c plan) fewerDescriptors() string {
	if c.Groups > 1 {
		return "--group-log shared, fewer --loops or fewer nodes"
	}
	return "fewer nodes"
}

// checkDescriptors rejects a run that needs more file descriptors than limit; 0 means no limit.
// Without this check, some replicas would silently fail to connect.
func (c plan) checkDescriptors(limit uint64) error {
	if need := uint64(c.descriptors()); limit > 0 && need > limit {
		return fmt.Errorf("too many open files: %d nodes need %d, and the limit is %d: raise it with ulimit -n, or use %s", c.Replicas(), need, limit, c.fewerDescriptors())
	}
	return nil
}

// shortage records the first connection that failed because the machine ran out of a resource. It
// ends the run, because replicas that cannot connect do not form a cluster.
type shortage struct {
	first   atomic.Pointer[error]
	refusal atomic.Pointer[error] // the last rejected handshake; not fatal, but it may explain why no leader is elected
}

// report receives the errors of a network.
func (s *shortage) report(err error) {
	if isExhausted(err) {
		s.first.CompareAndSwap(nil, &err)
	} else if !strings.Contains(err.Error(), byPeer) || s.refusal.Load() == nil {
		s.refusal.Store(&err)
	}
}

// byPeer is part of the text of tcp.ErrRefusedByPeer: the other end rejected the handshake. The
// rejecting end's own error gives a better reason, so it is preferred. The text is matched because
// the errors of replica processes arrive as text; a test keeps the two in agreement.
const byPeer = "refused by the peer"

// refused returns the last rejected handshake as a suffix for an error message, or "".
func (s *shortage) refused() string {
	if err := s.refusal.Load(); err != nil {
		return "; " + (*err).Error()
	}
	return ""
}

// err returns the recorded error, if any. If the limit on open files caused it, the error also says
// how many this run needs.
func (s *shortage) err(c plan) error {
	err := s.first.Load()
	if err == nil {
		return nil
	}
	if errors.Is(*err, syscall.EMFILE) {
		return fmt.Errorf("%w: the limit is %d, and %d nodes need %d: raise it with ulimit -n, or use %s", *err, descriptorLimit(), c.Replicas(), c.descriptors(), c.fewerDescriptors())
	}
	return *err
}
