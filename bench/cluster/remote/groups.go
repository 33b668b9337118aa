package remote

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster/remote/control"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
)

// checkGroups returns an error unless a process can run the given groups.
func checkGroups(g command.Groups) error {
	if g != (command.Groups{}) && (!g.Many() || g.Count > command.MaxGroups || g.Active < 1 || g.Active > g.Count || g.Loops != 1) {
		return fmt.Errorf("a process cannot run %d groups, %d of them active, on %d worker loops", g.Count, g.Active, g.Loops)
	}
	return nil
}

// memberGroup is what a member has reported about one group, in all its incarnations.
type memberGroup struct {
	events  measure.EventLog
	applied uint64
	kept    uint64 // entries that must survive a restart
}

// recordGroups records the events and the progress in a report. It returns an error if this is the first
// report of an incarnation that has lost committed entries. The caller holds m.mu.
func (m *member) recordGroups(rep *report) (err error) {
	ofEvent, progress := rep.groups.ofEvent, rep.groups.progress
	if len(m.groups) == 1 {
		ofEvent, progress = make([]uint16, len(rep.events)), []groupProgress{progressOf(0, rep.Status, rep.Applied)}
	}
	unknown := func(group uint16) bool { return int(group) >= len(m.groups) }
	if len(ofEvent) != len(rep.events) || slices.ContainsFunc(ofEvent, unknown) ||
		m.fresh && len(progress) != len(m.groups) || slices.ContainsFunc(progress, func(p groupProgress) bool { return unknown(p.Group) }) {
		return fmt.Errorf("%w: a report does not match the groups of the run", control.ErrMessage)
	}
	for i, group := range ofEvent {
		m.groups[group].events.Add(rep.events[i : i+1])
	}
	for _, p := range progress {
		g := &m.groups[p.Group]
		if err == nil && m.fresh && p.Last < g.kept {
			err = m.inGroup(int(p.Group), fmt.Errorf("recovered entries up to %d, but entries up to %d were committed and on its disk", p.Last, g.kept))
		}
		g.applied, g.kept = p.Applied, max(g.kept, p.Kept)
	}
	m.fresh = false
	return err
}

// inGroup prefixes err with the name of a group, if there are several.
func (m *member) inGroup(group int, err error) error {
	if len(m.groups) == 1 {
		return err
	}
	return fmt.Errorf("group %d: %w", group+1, err)
}

// stateWindow is the number of msgState requests in flight. They must fit into the queue of a [control.Host].
const stateWindow = 1024

// fetchStates returns the state machine of each group of a paused member. Each has its own message, so
// that their total size is not limited.
func (m *member) fetchStates(o *replica.Options) ([]*replica.State, error) {
	replies := []control.Pending{m.host.Ask(msgState, nil)}
	states := make([]*replica.State, len(m.groups))
	for i := range states {
		for len(replies) < min(i+stateWindow, len(states)) {
			replies = append(replies, m.host.Ask(msgState, binary.AppendUvarint(nil, uint64(len(replies)))))
		}
		summary, err := replies[i].Wait()
		if err == nil {
			m.mu.Lock()
			options, applied := o.ForGroup(i), m.groups[i].applied
			m.mu.Unlock()
			states[i], err = options.ReadSummary(applied, summary)
		}
		if err != nil {
			return nil, m.inGroup(i, fmt.Errorf("could not read its state machine: %w", err))
		}
	}
	return states, nil
}
