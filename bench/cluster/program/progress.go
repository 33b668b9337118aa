package program

import (
	"errors"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

// progressInterval is the shortest time between the progress messages of a node in real time. It keeps them far below
// the lines that the watchdog allows, and their cost to the router independent of the load.
const progressInterval = smr.Time(10 * time.Millisecond)

// offerProgress adds the extension [Progress] to the fields of init, if the run can use it. Older releases reject
// its name, so a node lists it only if it is offered.
func (o *Options) offerProgress(offer map[string]any) {
	if !o.WantsProgress {
		return
	}
	interval := progressInterval
	if o.Simulated { // A timer for these messages would add steps, and so change the simulation.
		interval = 0
	}
	offer["progress_interval"] = interval
}

// setProgress processes a progress message.
func (n *node) setProgress(m *message) error {
	applied, ok := m.integer("applied")
	switch {
	case !ok:
		return errors.New("a progress message whose field applied is not a whole number")
	case n.initialized && !n.reportsProgress:
		return fmt.Errorf("a progress message, but its init_ok did not list the extension %q", Progress)
	}
	n.setApplied(applied)
	return nil
}

// setApplied records a position in the log, and notices if it cannot be compared with the earlier ones. A position may
// be lower after a restart, but only while the node applies its log again, which a leader does before it serves writes.
func (n *node) setApplied(applied uint64) {
	hasReplayed := n.ledWriteAt != 0 && n.ledWriteAt < n.reportedAt
	if applied < n.applied || hasReplayed && applied < n.furthest {
		n.cluster.renumbered = true
	}
	n.applied = applied
	n.furthest = max(n.furthest, applied)
}

// contact says whether a described server that runs still tells its status. A program reports without being asked.
func (n *node) contact() cluster.Contact {
	if n.session != nil && !n.paused && n.cluster.Now() > n.session.freshUntil {
		return cluster.Silent
	}
	return cluster.Reporting
}

// reportedApplied returns the number of entries that the node has applied, or 0 unless all nodes report theirs.
func (n *node) reportedApplied() uint64 {
	c := n.cluster
	if !c.opts.WantsProgress || !c.Uses(Progress) {
		return 0
	}
	return n.applied
}
