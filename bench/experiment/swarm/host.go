package swarm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/local"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
)

// leastPart is the smallest size of a part of a snapshot, in bytes.
const leastPart = 32

// hostLimit describes one field of Case.Limits.
type hostLimit struct {
	name    string
	value   *int
	choices []int // what generated cases use
	least   int   // the lowest value with which a host can make progress
}

// hostLimits lists the limits of the hosts. The choices for snapshots follow the size of the state, so that
// a snapshot takes several steps, but does not use up the events of the case.
func (c *Case) hostLimits() []hostLimit {
	l, state := &c.Limits, c.stateSize()
	parts := []int{leastPart + state/16, leastPart + state/6, leastPart + state/2}
	entry := command.Size(c.Size)
	values := []int{1, 3 * entry}
	// A replica drops what it cannot hold, and clients then back off without a bound. So only retries may overflow.
	requests := c.Sessions * c.Open
	if c.Groups > 1 { // Each worker rounds up to whole windows.
		requests += max(c.Workers, 1) * command.WindowSize
	}
	return []hostLimit{
		{"snapshot_after", &l.SnapshotAfter, []int{2*entry + state/16, 8*entry + state/8}, 1},
		{"stream_step", &l.StreamStep, parts, leastPart},
		{"stream_final", &l.StreamFinal, values, 1},
		{"stream_passes", &l.StreamPasses, []int{2}, 2},
		{"stream_window", &l.StreamWindow, parts[1:], leastPart},
		{"chunk", &l.Chunk, parts, leastPart},
		{"gaps", &l.Gaps, []int{2, 3}, 2},
		{"value_block", &l.ValueBlock, values, 1},
		{"mail_per_turn", &l.MailPerTurn, parts[1:], 1},
		{"answers_per_turn", &l.AnswersPerTurn, values, 1},
		{"held_writes", &l.HeldWrites, []int{requests * entry}, entry},
		{"held_reads", &l.HeldReads, []int{requests}, 1},
		{"values_per_entry", &l.ValuesPerEntry, values, 1},
		{"values_in_flight", &l.ValuesInFlight, values, 1},
		{"queued", &l.Queued, []int{1, 4 * entry, 32 * entry}, 1},
		{"recoveries", &l.Recoveries, []int{1, 1, 2}, 1},
		{"groups_per_turn", &l.GroupsPerTurn, []int{1 + c.Groups/8, 1 + c.Groups/2}, 1},
		{"bundle", &l.Bundle, []int{128, 1 << 10}, 1},
		{"lend_from", &l.LendFrom, []int{1, 256}, 1},
	}
}

// stateSize estimates the bytes in a snapshot of one group.
func (c *Case) stateSize() int {
	perSession, perKey := 24, 8
	if c.Keys > 0 {
		perSession += 8 * command.WindowSize
	}
	if c.KeyValue.ReadMode != "" {
		perKey += c.Size
	}
	groups := c.activeGroups()
	return (c.Sessions/groups+2)*perSession + (c.Keys/groups+1)*perKey
}

// validateHost returns an error for an invalid setting of the hosts.
func (c *Case) validateHost() error {
	if c.Workers < 0 || c.Workers > c.Sessions {
		return errors.New("case: workers must be between 0 and sessions")
	}
	for _, l := range c.hostLimits() {
		if v := *l.value; v != 0 && (v < l.least || v > maxBytes) {
			return fmt.Errorf("case: limits.%s must be between %d and %d, or 0 for the default", l.name, l.least, maxBytes)
		}
	}
	return nil
}

// withHost adds the groups and the other settings of the hosts to o.
func (r *run) withHost(o local.Options) local.Options {
	o.Replica.Limits, o.Connections = r.Limits, r.Connections
	o.Disks = local.SimulatedDisks{Blocking: r.Storage.Blocking, DatabaseSync: smr.Time(r.Storage.Database)}
	o.Followed, o.AtSnapshot = r.followed, r.checkState
	o.MissedWake = func(g *replica.Group, work string) {
		r.failIn(g.Number, invariant.Progress, g.Core.ID, "missed a wake-up, and waits although it has %s", work)
	}
	o.Clients.Workers = max(r.Workers, 1)
	o.Replica.Operations = r.drainsInTrial() || slices.ContainsFunc(r.Operations, func(op Operation) bool { return op.Careful })
	window := r.Open
	if r.Groups > 1 {
		o.Clients.Groups, o.Replica.Groups = r.grouping(), r.grouping()
		o.Replica.Sessions, window = o.Clients.PerGroup()
		o.Replica.Core.MaxFrame += command.BundleHeader
		if len(r.Trials)+len(r.Lasting) > 0 {
			o.Replica.Sessions++ // see everyGroupServes
		}
	}
	if r.Forward {
		o.SetForwarding(client.ForwardAlways)
	}
	if r.FewResults {
		o.Replica.Inflight = window
	}
	return o
}

// replicasOf returns the replicas of a group on the nodes that are up.
func (r *run) replicasOf(group int) (all []*replica.Group) {
	for _, id := range cluster.Members(r.Nodes) {
		if h := r.local.Host(id); h != nil {
			all = append(all, h.Groups[group])
		}
	}
	return all
}

// leadersOf returns the replicas that believe that they lead a group.
func (r *run) leadersOf(group int) []*replica.Group {
	return slices.DeleteFunc(r.replicasOf(group), func(g *replica.Group) bool { return g.Status().Role != smr.Leader })
}

// checkState requires all states of a group at one index to be equal, byte for byte. It is called whenever a
// snapshot is taken or loaded, because later writes would hide what the snapshot has lost.
func (r *run) checkState(g *replica.Group) {
	state := g.State()
	if state.Unordered() || state.Index == 0 {
		return
	}
	r.image = state.AppendImage(r.image[:0])
	sum := binary.LittleEndian.Uint32(r.image[len(r.image)-4:]) // An image ends with its checksum.
	states := r.groups[g.Number].states
	if earlier, ok := states[state.Index]; ok && earlier != sum && r.stateDiffers == nil {
		v := r.violation(invariant.Agreement, g.Core.ID,
			"has other keys, sessions or results after entry %d than a replica had there before", state.Index)
		v.Entries = []uint64{state.Index}
		r.stateDiffers = func() { r.blame(g.Number, v) }
	}
	states[state.Index] = sum
}

// checkStates calls checkState for all replicas.
func (r *run) checkStates() {
	for number := range r.groups {
		for _, g := range r.replicasOf(number) {
			r.checkState(g)
		}
	}
}

// verifyHosts reports the faults of the hosts that have had no effect on the clients.
func (r *run) verifyHosts() {
	r.checkStates()
	if r.stateDiffers != nil {
		r.stateDiffers()
	}
	if n := r.local.Totals().Malformed; n > 0 {
		r.fail(invariant.Contract, smr.None, "the replicas rejected %d messages as malformed", n)
	}
}
