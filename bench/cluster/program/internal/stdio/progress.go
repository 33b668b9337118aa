package stdio

import (
	"errors"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/smr"
)

// progressInterval is the shortest time between the progress messages of a node in real time. It keeps them far below
// the lines that the watchdog allows, and their cost to the router independent of the load.
const progressInterval = smr.Time(10 * time.Millisecond)

// offerProgress adds the extension [extension.Progress] to the fields of init, if the run can use it. Older releases reject
// its name, so a node lists it only if it is offered.
func offerProgress(o *options.Options, offer map[string]any) {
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
	case n.Serving() && !n.reportsProgress:
		return fmt.Errorf("a progress message, but its init_ok did not list the extension %q", extension.Progress)
	}
	n.SetApplied(applied)
	return nil
}
