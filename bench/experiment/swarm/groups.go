package swarm

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
)

// maxGroups limits Case.Groups.
const maxGroups = 1024

// groupOperations lists the operations of a case with several groups.
var groupOperations = []OperationKind{Transfer, Drain}

// watchedGroup holds what a run knows about one consensus group.
type watchedGroup struct {
	number   int // counted from 0
	judge    *invariant.Judge
	cores    []*checkedCore    // the latest incarnation of each replica
	archives []archive         // by recipient; nil unless Replay faults may occur
	leases   *leases           // nil unless leaders hold leases
	steps    *stepDetector     // nil unless something may wait for a moment
	states   map[uint64]uint32 // checksums of the state, by applied index; see [run.checkState]
}

// watchGroups creates the judges of all groups.
func (r *run) watchGroups() {
	for number := range max(r.Groups, 1) {
		g := &watchedGroup{
			number: number, judge: invariant.New(r.protocol, r.core()),
			cores: make([]*checkedCore, r.Nodes), states: map[uint64]uint32{},
		}
		if r.KeyValue.ReadMode == smr.ReadLease {
			g.leases = newLeases(r, g)
		}
		r.groups = append(r.groups, g)
	}
}

// blame attributes a violation to one group, which a transcript then follows.
func (r *run) blame(group int, v *invariant.Violation) {
	if r.Groups > 1 && r.broken == nil {
		r.out.Group = group
		v.Text += fmt.Sprintf(" (group %d)", group+1)
	}
	r.found(v)
	panic(stop{})
}

// failIn is [run.fail] for a violation in one group.
func (r *run) failIn(group int, what invariant.Invariant, node smr.NodeID, format string, args ...any) {
	r.blame(group, r.violation(what, node, format, args...))
}

// stuckGroup returns the first of several groups that lacks a leader or has a replica that lags. It ignores
// nodes with a lasting fault, whose replicas may lag in every group.
func (r *run) stuckGroup() (number int, ok bool) {
	faulty := func(g *replica.Group) bool { return r.down.Has(int(g.Core.ID) - 1) }
	for number := range r.Groups {
		leaders := slices.DeleteFunc(r.leadersOf(number), faulty)
		if len(leaders) != 1 {
			return number, true
		}
		lead := leaders[0].Status()
		for _, g := range slices.DeleteFunc(r.replicasOf(number), faulty) {
			if g.State().Index != lead.Last || g.Status().Term != lead.Term {
				return number, true
			}
		}
	}
	return 0, false
}

// hostsGroups reports whether generated cases of p may have several groups.
func hostsGroups(p *smr.Protocol) bool {
	return supports(p, capability.Groups) && p.CannotSurvive == 0
}

// activeGroups returns the number of groups that take commands.
func (c *Case) activeGroups() int { return max(c.Groups-c.IdleGroups, 1) }

// grouping returns the groups of the case.
func (c *Case) grouping() command.Groups {
	if c.Groups <= 1 {
		return command.Groups{}
	}
	return command.Groups{Count: c.Groups, Active: c.activeGroups(), Loops: 1, Sleep: c.Sleep, FreeLinks: c.FreeLinks}
}

// setGroups changes the number of groups, and keeps at least one of them active.
func (c *Case) setGroups(n int) {
	c.Groups, c.IdleGroups = n, min(c.IdleGroups, n-1)
	if n <= 1 {
		c.Groups, c.IdleGroups, c.Sleep, c.Storage.Separate = 0, 0, false, false
		c.FreeLinks = false
	}
}

// validateGroups returns an error if a case with several groups has a feature that needs a single one.
func (c *Case) validateGroups() error {
	needsOneGroup := func(o Operation) bool { return !slices.Contains(groupOperations, o.Kind) }
	switch {
	case c.Groups < 0 || c.Groups > maxGroups:
		return fmt.Errorf("case: groups must be between 0 and %d", maxGroups)
	case c.IdleGroups < 0 || c.IdleGroups >= max(c.Groups, 1):
		return errors.New("case: idle_groups must be between 0 and one less than groups")
	case c.Groups > 1 && (c.Reconfigures || c.EveryVoter || c.Bandwidth > 0):
		return errors.New("case: several groups cannot be combined with reconfigures, every_voter or bandwidth")
	case c.Groups > 1 && slices.ContainsFunc(c.Operations, needsOneGroup):
		return fmt.Errorf("case: several groups support only the operations %q", groupOperations)
	}
	return nil
}
