package disks

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/synctime"
)

// disk is the disk of one node, across its restarts.
type disk struct {
	set       *Set
	id        smr.NodeID
	dir       string
	latencies *synctime.Stream // nil if the run has no sync latency

	// These fields belong to the goroutine that starts and kills the node, and injects its faults.
	copied    bool  // there is a copy of the directory from the current stall
	uncopied  error // why the current stall has no copy
	powerless bool  // the node is about to be killed by a power loss

	mu       sync.Mutex
	group    *group // nil while the node is down
	stalled  bool
	extra    time.Duration
	waiting  map[*call]bool // the suspended syncs; true if their delay has passed
	creating bool           // a process with the filter has created a file in dir
}

// call is a suspended sync.
type call struct {
	thread  int
	proceed func()
}

func (d *disk) start(cmd *exec.Cmd) (exited <-chan struct{}, err error) {
	if d.isStalled() {
		d.takeCopy(nil, false)
	}
	g, exited, err := startGroup(cmd, d)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.group, d.waiting = g, map[*call]bool{}
	go g.serve()
	return exited, nil
}

// suspend lets a sync of g proceed after its delay, and not during a stall.
func (d *disk) suspend(g *group, c *call) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if g != d.group {
		return
	}
	if d.set.control.Measured.From() != smr.Never {
		d.set.syncs.Add(1)
	}
	delay := d.extra
	if d.latencies != nil && !d.set.selfDelayed.Load() {
		delay += time.Duration(d.latencies.Next())
	}
	d.waiting[c] = delay == 0
	if delay == 0 {
		d.release()
		return
	}
	time.AfterFunc(delay, func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		if g == d.group {
			d.waiting[c] = true
			d.release()
		}
	})
}

// release lets the syncs proceed whose delay has passed. The caller holds d.mu, so none proceeds once stalled is set.
func (d *disk) release() {
	for c, due := range d.waiting {
		if due && !d.stalled {
			delete(d.waiting, c)
			c.proceed()
		}
	}
}

// holds reports whether a thread is suspended in a sync.
func (d *disk) holds(thread int) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	for c := range d.waiting {
		if c.thread == thread {
			return true
		}
	}
	return false
}

// sawCreation records that a process with the filter creates a file in the directory.
func (d *disk) sawCreation() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.creating = true
}

// cannotFollow records that the node does something that may make data durable without the disk's knowledge.
func (d *disk) cannotFollow(what string) {
	d.set.unfollowed.CompareAndSwap(nil, new(fmt.Errorf("%v %s", d.id, what)))
}

func (d *disk) isStalled() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.stalled
}

func (d *disk) impaired() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.stalled || d.extra > 0
}

func (d *disk) slow(extra time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.extra = extra
}

// stall holds all further syncs. If the node may lose power, it also copies what the disk holds now.
func (d *disk) stall(paused bool) {
	d.mu.Lock()
	g, wasStalled := d.group, d.stalled
	d.stalled = true
	d.mu.Unlock()
	if g != nil && !wasStalled {
		d.takeCopy(g, paused)
	}
}

func (d *disk) resume() {
	d.mu.Lock()
	d.stalled = false
	d.release()
	d.mu.Unlock()
	d.dropCopy()
}

func (d *disk) copyDir() string { return d.dir + ".synced" }

// takeCopy copies the directory while the processes of g, which may be nil, are stopped.
func (d *disk) takeCopy(g *group, paused bool) {
	if d.set.control.Hold == 0 {
		return
	}
	d.dropCopy()
	if g != nil {
		if !paused {
			defer g.resume()
		}
		if d.uncopied = g.stop(); d.uncopied != nil {
			return
		}
	}
	if err := copyTree(d.dir, d.copyDir()); err != nil {
		d.dropCopy()
		d.uncopied = fmt.Errorf("the directory of %v could not be copied: %w", d.id, err)
		return
	}
	d.copied = true
}

// dropCopy removes the copy. If that fails, the next copy fails too, and the run removes the parent directory.
func (d *disk) dropCopy() {
	_ = os.RemoveAll(d.copyDir())
	d.copied, d.uncopied = false, nil
}

func (d *disk) cutPower() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.powerless = d.group != nil
}

func (d *disk) killed() {
	d.mu.Lock()
	g, creating, powerless := d.group, d.creating, d.powerless
	d.group, d.waiting, d.powerless = nil, nil, false
	d.mu.Unlock()
	if g == nil {
		return
	}
	err := g.close()
	if powerless {
		if err == nil {
			err = d.restore(creating)
		}
		d.set.recordLoss(err)
	}
	d.dropCopy()
}

// restore replaces the directory with its copy, unless the result might be a state that no power loss could leave.
func (d *disk) restore(creating bool) error {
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
	_ = os.RemoveAll(lost) // The run removes the parent directory.
	return nil
}
