package disks

import (
	"errors"
	"fmt"
	"os"
	"time"
)

// lateStall is how much later than announced a stall may begin. It never begins if its fault chooses another target.
const lateStall = time.Second

// expectStall makes the tracker copy large files too, until the next stall.
func (d *disk) expectStall() {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.stalled {
		return
	}
	d.expectedUntil = time.Now().Add(time.Duration(d.set.control.Hold) + lateStall)
	if d.group != nil {
		d.copyDue = true
		d.releaser.Wake()
	}
}

func (d *disk) expectsStall() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Now().Before(d.expectedUntil)
}

func (d *disk) copyDir() string { return d.dir + ".synced" }

// takeCopy copies the durable state while the processes of g, which may be nil, are stopped. The caller holds
// d.releasing.
func (d *disk) takeCopy(g *group, paused bool) {
	if d.tracker == nil {
		return
	}
	d.dropCopy()
	if g != nil {
		if !paused {
			defer g.owner.Resume()
		}
		if d.uncopied = g.stop(); d.uncopied != nil {
			return
		}
	}
	inexact, err := d.tracker.copyDurable(d.copyDir())
	if err != nil {
		d.dropCopy()
		d.uncopied = fmt.Errorf("the directory of %v could not be copied: %w", d.id, err)
		return
	}
	d.copied, d.inexact = true, inexact
}

// dropCopy removes the copy. If that fails, the next copy fails too, and the run removes the parent directory.
func (d *disk) dropCopy() {
	_ = os.RemoveAll(d.copyDir())
	d.copied, d.uncopied, d.inexact = false, nil, nil
}

func (d *disk) dropTracker() {
	if d.tracker != nil {
		d.tracker.close()
		d.tracker = nil
	}
}

// cutPower makes the end of a running node a power loss.
func (d *disk) cutPower(l *loss) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.group != nil {
		d.loss = l
	}
}

// restore replaces the directory with its copy, unless the result might be a state that no power loss could leave.
// The caller holds d.releasing.
func (d *disk) restore(l *loss, creating bool) error {
	if files, _ := os.ReadDir(d.dir); len(files) > 0 && !creating {
		d.cannotFollow("has files that none of its own processes created, as if it ran in a container")
	}
	switch unfollowed := d.set.unfollowed.Load(); {
	case unfollowed != nil:
		return *unfollowed
	case d.uncopied != nil:
		return d.uncopied
	case !d.copied:
		return errors.New("the fault found its target too late to hold the syncs")
	}
	lost := d.dir + ".lost"
	if err := os.Rename(d.dir, lost); err != nil {
		return err
	}
	if err := os.Rename(d.copyDir(), d.dir); err != nil {
		return errors.Join(err, os.Rename(lost, d.dir))
	}
	l.inexact, l.used = d.inexact, d.tracker.used
	tracker := d.tracker
	d.tracker = nil
	d.comparing.Go(func() { // The caller may be the loop that routes the messages of the other nodes.
		l.files = tracker.listDiscarded(lost, l.wallTime)
		tracker.close()
		_ = os.RemoveAll(lost) // The run removes the parent directory.
	})
	return nil
}
