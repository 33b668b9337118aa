package replica

import (
	"fmt"
	"math"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// Devices are the network port and the log device of a host.
type Devices struct {
	Port netsim.Port
	Log  wal.Store
	TCP  netsim.TCPReporter // nil unless the links of Port are TCP connections

	// These apply only to simulations.
	Blocking bool      // the host handles no input and no timer while Log syncs; see blocking.go
	Database *Database // nil if the state machines do not write to the disk
}

// Host is one incarnation of a node, or of one of its worker loops. It owns the devices and the event loop,
// and runs its groups on them. It is not safe for concurrent use; other goroutines read its [Board] instead.
type Host struct {
	Groups []*Group // in ascending order of their numbers; never empty

	devices     Devices
	board       *Board
	mux         *mux                         // nil if the cluster has a single group
	liveness    *liveness                    // nil unless idle groups sleep
	heartbeat   smr.Time                     // the heartbeat interval of all groups
	now         smr.Time                     // the time of the current iteration; it never decreases
	err         error                        // the log's failure; once it is set, the host stays stopped
	peerChanged func(id smr.NodeID, up bool) // the port's callback; it is stored so that iterations do not allocate
	nextMail    func() *netsim.Mail          // see [netsim.Reader]
	lender      netsim.Lender                // the port, or nil if it is not a Lender
	offer       arena.Offer                  // the input of the core that is being called; see [Sharing]
	usage       usage
	syncing     []*Group // with Devices.Blocking, the groups whose syncs the host waits for
	blocked     bool     // the last iteration has only waited for them
	forwarded   bool     // a [forwarder] has sent a message in this iteration
}

// NewHost creates an incarnation of a node and recovers its groups from the log. Incarnations are
// numbered from 0. The caller then calls [Host.Start], followed by [Host.Turn].
//
// If the entire log was lost, the replica becomes a non-voter. The caller must then set
// Core.NonVoter for every later incarnation.
func NewHost(d Devices, o Options, p Parts, b *Board, incarnation int) (*Host, wal.Recovery, error) {
	o.Limits.setDefaults()
	h := &Host{devices: d, board: b, heartbeat: o.Core.Heartbeat, nextMail: netsim.Reader(d.Port)}
	h.lender, _ = d.Port.(netsim.Lender)
	if p.Recorded == nil {
		p.Recorded = measure.NewSet(measure.NewLazyHistogram)
	}
	if o.Divided > 0 && p.Recorded.Commits == nil {
		p.Recorded.Commits = measure.NewResponseLog(o.Divided)
	}
	if o.Groups.Many() {
		h.mux = newMux(h, &o, p, b)
	}
	if o.Groups.Sleep {
		h.liveness = newLiveness(h, o.Core, incarnation)
	}
	h.peerChanged = func(id smr.NodeID, up bool) {
		if h.mux != nil {
			h.mux.links[id].Reset()
		}
		for _, g := range h.Groups {
			g.core.Peer(h.now, id, up)
		}
		if up && h.liveness != nil {
			h.liveness.beatAt = h.now
		}
		h.WakeAll()
	}
	recovery, err := d.Log.Load(func(i int) (wal.Recovery, error) {
		number := i*o.Groups.Hosts() + o.Loop
		g := &Group{Options: o.ForGroup(number), Parts: p, Number: number, index: i, host: h, log: d.Log.Group(i), board: b}
		h.Groups = append(h.Groups, g)
		if h.mux != nil {
			h.mux.attach(g)
		}
		return g.open(incarnation)
	})
	if err != nil {
		return nil, recovery, fmt.Errorf("%v cannot recover: %w", o.Core.ID, err)
	}
	return h, recovery, nil
}

// Start ends recovery; timers run from now.
func (h *Host) Start(now smr.Time) {
	for _, g := range h.Groups {
		g.start(now)
	}
	if h.mux != nil {
		h.mux.prefetcher = newPrefetcher(h.Groups)
		h.mux.publish()
	}
}

// WakeAll makes the next iterations run every group. Call it when their deadlines may have moved.
func (h *Host) WakeAll() {
	if h.mux != nil {
		for i := range h.Groups {
			h.mux.wake(i)
		}
	}
}

// Turn runs one event-loop iteration, as described in the package documentation. It returns
// when the next iteration is due if no input arrives. now must not decrease between calls.
// Turn does nothing once the log has failed.
func (h *Host) Turn(now smr.Time) (wake smr.Time) {
	if h.Stopped() {
		return smr.Never
	}
	h.now = max(h.now, now) // It may advance further; see refreshLeaseClock.
	h.sampleUsage()
	database := h.devices.Database
	if database != nil {
		h.advanceDatabase()
	}
	if len(h.syncing) > 0 {
		wake = h.pollSyncs()
	}
	if h.Stopped() {
		return smr.Never
	}
	h.blocked = len(h.syncing) > 0
	if h.blocked {
		wake = min(wake, h.runStateMachines())
		return min(wake, database.wake())
	}
	more := h.receive()
	if h.mux != nil {
		wake = smr.Never
		if h.liveness != nil {
			wake = h.liveness.tick(h.now)
		}
		wake = min(wake, h.mux.turn())
	} else {
		g := h.Groups[0]
		running := g.advance()
		if running {
			h.devices.Port.Flush(h.now)
			wake = g.respond(h.now)
		}
	}
	if h.forwarded {
		h.flushReplies()
	}
	switch {
	case h.Stopped():
		return smr.Never
	case more || wake == h.now:
		return h.now
	}
	return min(wake, h.devices.Port.Due(), database.wake())
}

// flushReplies sends the responses to forwarded commands, which groups produce after their other messages have left.
func (h *Host) flushReplies() {
	h.forwarded = false
	if h.mux != nil {
		h.mux.sendBundles()
	}
	h.devices.Port.Flush(h.now)
}

// mailPerTurn limits the bytes of inbound messages processed in one iteration. A replica
// that has fallen behind can have megabytes queued. It must send acknowledgements as it
// goes, or its peers' send windows close and it never catches up.
const mailPerTurn = 512 << 10

// mailPerClockRead is how many inbound messages are processed between two readings of the clock.
// An iteration with fewer messages does not read it.
const mailPerClockRead = 4

// receive passes inbound messages to their groups, and reports whether more may be queued. It stops
// after about half a heartbeat interval. Replies are sent only at the end of an iteration, so a
// replica with a slow CPU and a backlog would otherwise be silent for so long that it seems dead. A leader whose quorum
// needs that replica stays in place as long as the replies arrive within the election timeout.
func (h *Host) receive() (more bool) {
	port := h.devices.Port
	first := h.Groups[0]
	port.PeerChanges(h.peerChanged)
	port.Poll(h.now)
	until := smr.Never
	bytes, limit := 0, first.Limits.MailPerTurn
	if h.devices.Blocking { // An iteration can take a whole sync, so the limit would cap the rate of the input.
		limit = math.MaxInt
	}
	for n := 1; bytes < limit; n++ {
		m := h.nextMail()
		if m == nil {
			return false
		}
		bytes += m.Size()
		h.usage.spoke[uint8(m.From)] = true
		if h.mux == nil {
			first.deliver(m)
		} else if !h.receiveShared(m) {
			first.counters.Malformed++
		}
		if n%mailPerClockRead == 0 {
			now := first.Clock()
			until = min(until, now+h.heartbeat/2)
			if now > until {
				break
			}
		}
	}
	first.Core.Probes.Hit(probe.ReplicaMailLimit)
	return true
}

// receiveShared processes a frame on a host with several groups, and reports whether it was well formed.
func (h *Host) receiveShared(frame *netsim.Mail) bool {
	if h.liveness != nil {
		return h.liveness.receive(frame)
	}
	return h.mux.unbundle(frame)
}

// send queues a message of g until the end of the iteration. The body of a core's message is not copied
// if that can be avoided.
func (h *Host) send(now smr.Time, g *Group, channel uint8, f *smr.Frame) {
	switch {
	case h.mux != nil:
		h.mux.bundle(now, g, channel, f)
	case channel == channelCore && h.lender != nil:
		h.lender.Lend(now, f.To, channel, f.Head, f.Body, f.Place)
	default:
		h.devices.Port.Send(now, f.To, channel, f.Head, f.Body)
	}
}

// Stopped reports whether the host has stopped because its log failed. It must not continue, because it
// could not remember any further promise or acknowledgement.
func (h *Host) Stopped() bool { return h.err != nil }

// Failure returns the log's error, or nil.
func (h *Host) Failure() error { return h.err }

// Counters returns the statistics of this incarnation. Call it from the host's goroutine
// or while the host is not running.
func (h *Host) Counters() (sum Counters) {
	for _, g := range h.Groups {
		sum.Add(&g.counters)
		sum.Verification.Add(g.entries.EntryCounts)
	}
	return sum
}

// States returns the state machine of each group. They must not be read while Turn runs.
func (h *Host) States() []*State { return lists.Map(h.Groups, (*Group).State) }
