package described

import (
	"context"
	"fmt"
	"slices"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/smr"
)

// Step is a request to the leader that concerns one node, its target. Its value is its key in the section operations.
type Step string

// The steps.
const (
	Add      Step = "add"
	Promote  Step = "promote"
	Remove   Step = "remove"
	Transfer Step = "transfer"
)

var operationKeys = []string{"members", "add", "start", "promote", "remove", "transfer", "retry"}

// operations holds the requests of the section operations. Its lists have an item for each target.
type operations struct {
	members []*request // they differ only in the selector is
	steps   map[Step][]*request
	retry   selectors
}

// decodeOperations reads the section n, which has the given keys. n is nil if it is missing.
func (d *decoder) decodeOperations(n *yaml.Node, keys map[string]*yaml.Node) {
	o := &d.server.operations
	o.steps, o.retry = map[Step][]*request{}, d.selectors(keys["retry"], "operations.retry")
	d.operations = map[string]bool{}
	for key := range keys {
		d.operations[key] = true
	}
	needsID := false
	for _, step := range []Step{Add, Promote, Remove, Transfer} {
		operands := []string{memberID}
		if step == Add { // The servers have yet to choose the ID.
			operands = nil
		}
		o.steps[step] = d.forEachTarget(keys[string(step)], "step", "operations."+string(step), operands)
		needsID = needsID || o.steps[step] != nil && o.steps[step][0].uses(memberID)
	}
	o.members = d.forEachTarget(keys["members"], "members", "operations.members", nil)
	changesMembers := d.operations["add"] || d.operations["start"] || d.operations["promote"] || d.operations["remove"]
	switch {
	case o.members == nil && (changesMembers || needsID):
		d.At(n, "operations", "the key members is missing; it lists the members, which shows their IDs and when a change is in force")
	case o.members == nil:
	case o.members[0].finds["each"] == nil || o.members[0].finds["is"] == nil:
		d.At(keys["members"], "operations.members", "needs the keys each and is, which select the entries and recognize that of a node")
	case needsID && o.members[0].finds["id"] == nil:
		d.At(keys["members"], "operations.members", "the key id is missing; it selects {%s} in an entry", memberID)
	default:
		d.operations["learner"] = o.members[0].finds["learner"] != nil
	}
}

// forEachTarget reads a request once for each node as its target. It stops at a mistake, which would only repeat.
func (d *decoder) forEachTarget(n *yaml.Node, section, path string, operands []string) (all []*request) {
	for i := 0; n != nil && i < len(d.layout.Dirs) && (i == 0 || d.Err() == nil); i++ {
		d.target = smr.NodeID(i + 1)
		all = append(all, d.request(n, section, path, operands))
	}
	d.target = smr.None
	return all
}

// addsNodes reports whether the description can add a node. One that joins by itself needs only its command.
func (d *Description) addsNodes() bool {
	return d.operations["add"] || d.operations["start"] || d.JoinsInTurn
}

// Lacks returns the key that the description would need for a verb, or "" if it has all of them.
func (d *Description) Lacks(v fault.Verb) string {
	adds := v == fault.Add || v == fault.AddLearner || v == fault.Replace
	hasLearners := d.operations["learner"]
	promotes := v == fault.Promote || hasLearners && (v == fault.Add || v == fault.Replace)
	switch {
	case v.MovesLeader() && !d.operations["transfer"]:
		return "operations.transfer"
	case adds && !d.addsNodes():
		return "operations.add, or operations.start for a server that joins by itself"
	case adds && !d.operations["members"]:
		return "operations.members"
	case (v == fault.AddLearner || v == fault.Promote) && !hasLearners:
		return "operations.members.learner"
	case promotes && !d.operations["promote"]:
		return "operations.promote"
	case (v == fault.Remove || v == fault.Replace) && !d.operations["remove"]:
		return "operations.remove"
	case (v.MovesLeader() || v.ChangesMembers()) && !d.FindsLeader:
		return "status.leads"
	}
	return ""
}

// CheckSchedule returns an error for the first operation that the servers cannot carry out. The schedule must have
// been planned for a cluster that starts with the given number of nodes.
func (d *Description) CheckSchedule(schedule []fault.Fault, nodes int) error {
	var added []smr.NodeID
	for _, f := range schedule {
		if err := d.checkCommand(f); err != nil {
			return err
		}
		if f.Verb.ChangesMembers() && len(d.Witnesses) > 0 {
			return fmt.Errorf("%s: the members of a cluster with witnesses cannot be changed; remove the operation, or the key witnesses in %s", f, d.Path)
		}
		if key := d.Lacks(f.Verb); key != "" {
			return fmt.Errorf("%s: %s lacks the key %s; add it (see docs/your-system/server-config.md), or remove the operation", f, d.Path, key)
		}
		id := f.Joins()
		if id != smr.None && (int(id) <= nodes || slices.Contains(added, id)) {
			return fmt.Errorf("%s: a server that has been removed cannot join again; use a new node number", f)
		}
		added = append(added, id)
	}
	return nil
}

// Members is the list of members that a server has given.
type Members struct {
	smr.Membership
	ids    map[smr.NodeID]string
	answer Answer
}

// Members asks the server for the members of its cluster. An error is a [*Failure].
func (s *Server) Members(ctx context.Context) (*Members, error) {
	requests := s.operations.members
	list := &Members{ids: map[smr.NodeID]string{}, answer: s.ask(ctx, requests[0], Operands{})}
	if list.answer.Outcome != Done {
		return nil, s.failure(&list.answer, "did not list its members")
	}
	for _, text := range requests[0].finds["each"].each(list.answer.reply) {
		entry := &protocol.Reply{Body: text}
		i := slices.IndexFunc(requests, func(r *request) bool { return r.finds["is"].match(entry) })
		if i < 0 {
			return nil, s.failure(&list.answer, "listed a member that is not recognized as a node; correct the keys each and is")
		}
		finds := requests[i].finds
		id, _ := finds["id"].find(entry)
		if finds["id"] != nil && !plainWord.Match(id) { // The ID becomes part of commands.
			return nil, s.failure(&list.answer, "listed a member in which id finds no single word")
		}
		list.ids[smr.NodeID(i+1)] = string(id)
		if finds["learner"].match(entry) {
			list.Learners.Add(i)
		} else {
			list.Voters.Add(i)
		}
	}
	if list.Voters.Len() == 0 {
		return nil, s.failure(&list.answer, "gave a list without a voter; correct the keys each and learner")
	}
	return list, nil
}

// shows reports whether a step has taken effect.
func (m *Members) shows(step Step, target smr.NodeID) bool {
	return step == Add && m.Contains(target) || step == Promote && m.Votes(target) || step == Remove && !m.Contains(target)
}

// Operate asks the server for a step, unless its list of members shows that an earlier attempt has taken effect.
// It returns nil if the server has accepted the step. A failure that is not Passing would only repeat.
func (s *Server) Operate(ctx context.Context, step Step, target smr.NodeID) *Failure {
	o := &s.operations
	if o.steps[step] == nil { // The node adds itself.
		return nil
	}
	var operands Operands
	if o.members != nil {
		list, err := s.Members(ctx)
		if err != nil {
			failure := err.(*Failure)
			failure.Passing = true // The list has worked at the start.
			return failure
		}
		if list.shows(step, target) {
			return nil
		}
		operands.MemberID = list.ids[target]
	}
	a := s.ask(ctx, o.steps[step][target-1], operands)
	if a.Outcome == Done {
		return nil
	}
	failure := s.failure(&a, "did not accept the request")
	failure.Passing = failure.Passing || o.retry.match(a.reply) || s.isDeposed(ctx)
	return failure
}

// isDeposed reports whether the server says that it does not lead. Its successor may accept what it has rejected.
func (s *Server) isDeposed(ctx context.Context) bool {
	status, err := s.Status(ctx)
	return s.Description.FindsLeader && err == nil && !status.Leads
}
