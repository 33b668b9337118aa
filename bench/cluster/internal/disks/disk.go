package disks

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/netsim/park"
)

// disk is the disk of one node, across its restarts.
type disk struct {
	set       *Set
	id        smr.NodeID
	dir       string
	latencies *synctime.Stream // nil if the run has no sync latency

	// These fields belong to the goroutine that starts and kills the node, and injects its faults.
	copied    bool           // there is a copy of the directory from the current stall
	uncopied  error          // why the current stall has no copy
	inexact   []string       // the files of the copy that may have unsynced writes
	loss      *loss          // the power loss that is about to kill the node, or nil
	comparing sync.WaitGroup // for the goroutine that finds what the last power loss discarded

	// releasing is held while a sync is recorded and released, so none proceeds once a stall has begun. It is locked
	// before mu, which is never held during a copy.
	releasing sync.Mutex
	tracker   *tracker // nil while the node is down, and in a run without power losses

	mu            sync.Mutex
	group         *group       // nil while the node is down
	releaser      *park.Parker // wakes the goroutine that releases the syncs of group
	stalled       bool
	held          bool // a stall is about to begin, and already holds the syncs
	extra         time.Duration
	waiting       []*call   // the suspended syncs
	creating      bool      // a process with the filter has created a file in dir
	expectedUntil time.Time // see [disk.expectStall]
	copyDue       bool      // the tracker has yet to prepare for that stall
}

// call is a suspended sync.
type call struct {
	thread  int
	number  uint32 // of the system call
	args    [6]uint64
	due     smr.Time // the end of its delay
	proceed func()
}

func (d *disk) start(spec processes.Spec) (*processes.Owner, error) {
	d.comparing.Wait()
	d.releasing.Lock()
	defer d.releasing.Unlock()
	if d.set.control.Hold > 0 {
		d.tracker = newTracker(d.dir, &d.set.untracked, d.expectsStall())
	}
	if d.isStalled() {
		d.takeCopy(nil, false)
	}
	g, err := startGroup(spec, d)
	if err != nil {
		d.dropTracker()
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.group = g
	d.releaser = park.New(d.set.clock, park.Options{Precise: true, Yields: -1}) // Go's timers can be 1 ms late.
	go g.serve()
	go d.releaseAll(g, d.releaser)
	return g.owner, nil
}

// suspend lets a sync of g proceed after its delay, and not during a stall.
func (d *disk) suspend(g *group, c *call) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if g != d.group {
		return
	}
	d.set.sawSync.Store(true)
	if d.set.isMeasuring() {
		d.set.syncs.Add(1)
	}
	c.due = d.set.clock.Now() + smr.Time(d.extra)
	if d.latencies != nil && !d.set.selfDelayed.Load() {
		c.due += d.latencies.Next()
	}
	d.waiting = append(d.waiting, c)
	d.releaser.Wake()
}

// releaseAll releases the syncs of g until it has been killed. Another goroutine receives them, because a signal can
// interrupt a call that has not been received yet.
func (d *disk) releaseAll(g *group, parker *park.Parker) {
	defer parker.Close()
	for {
		next, isRunning := d.releaseNext(g)
		if !isRunning {
			return
		}
		parker.Park(next)
	}
}

// releaseNext lets at most one sync proceed, and returns when to call it again.
func (d *disk) releaseNext(g *group) (next smr.Time, isRunning bool) {
	d.releasing.Lock()
	defer d.releasing.Unlock()
	d.mu.Lock()
	if g != d.group {
		d.mu.Unlock()
		return smr.Never, false
	}
	c, next := d.takeDue()
	copyDue := d.copyDue
	d.copyDue = false
	d.mu.Unlock()

	if d.tracker != nil {
		began := time.Now()
		if c != nil {
			d.tracker.recordSync(c, d.expectsStall())
		}
		if copyDue {
			d.tracker.copyUnknown()
		}
		d.set.recordCopying(time.Since(began))
	}
	if c != nil {
		c.proceed()
	}
	return next, true
}

// takeDue returns when the first waiting sync may proceed. If that time has come, it also removes and returns that
// sync. The caller holds d.mu.
func (d *disk) takeDue() (*call, smr.Time) {
	if d.stalled || d.held || len(d.waiting) == 0 {
		return nil, smr.Never
	}
	first := slices.MinFunc(d.waiting, func(a, b *call) int { return cmp.Compare(a.due, b.due) })
	if first.due > d.set.clock.Now() {
		return nil, first.due
	}
	d.waiting = slices.DeleteFunc(d.waiting, func(c *call) bool { return c == first })
	return first, first.due
}

// holds reports whether a thread is suspended in a sync.
func (d *disk) holds(thread int) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.ContainsFunc(d.waiting, func(c *call) bool { return c.thread == thread })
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

func (d *disk) hold() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.held = true
}

// stall holds all further syncs. If the node may lose power, it also copies what the disk holds now.
func (d *disk) stall(paused bool) {
	d.releasing.Lock()
	defer d.releasing.Unlock()
	d.mu.Lock()
	g, wasStalled := d.group, d.stalled
	d.stalled, d.held = true, false
	d.expectedUntil, d.copyDue = time.Time{}, false
	d.mu.Unlock()
	if g != nil && !wasStalled {
		d.takeCopy(g, paused)
	}
}

func (d *disk) resume() {
	d.mu.Lock()
	d.stalled = false
	if d.group != nil {
		d.releaser.Wake()
	}
	d.mu.Unlock()
	d.dropCopy()
}

func (d *disk) killed() {
	d.releasing.Lock()
	defer d.releasing.Unlock()
	d.mu.Lock()
	g, releaser, creating, loss := d.group, d.releaser, d.creating, d.loss
	d.group, d.waiting, d.loss = nil, nil, nil
	d.mu.Unlock()
	if g == nil {
		return
	}
	releaser.Wake()
	g.close()
	if loss != nil {
		loss.uncopied = d.restore(loss, creating)
		d.set.recordLoss(loss)
	}
	d.dropCopy()
	d.dropTracker()
}
