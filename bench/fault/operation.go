package fault

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// operands lists the targets and the clauses that each operation accepts.
var operands = map[Verb]struct {
	roles   []Role
	example string // the roles in words
	clauses string // the words that can begin a clause
}{
	Transfer:   {[]Role{Node, Follower, Region}, "node 2, follower or region eu-west-1", "at every jitter force"},
	Drain:      {[]Role{Node, Nodes, Leader, Region}, "node 2, {1,2}, leader or region eu-west-1", "at every jitter force"},
	Add:        {[]Role{Node}, "node 4 or learner 4", "in at jitter force"},
	AddLearner: {[]Role{Node}, "4", "in at jitter force"},
	Promote:    {[]Role{Node}, "node 4", "at jitter force"},
	Remove:     {[]Role{Node, Leader, Follower}, "node 2, leader or follower", "at jitter force"},
	Replace:    {[]Role{Node, Leader, Follower}, "node 2, leader or follower", "with in at jitter force"},
	Restart:    {[]Role{Node, Leader, Follower, Any, All, Nodes, Witness}, "node 2, leader, follower or all in turn", "at every for jitter force"},
	Run:        {[]Role{Node, Leader, Follower, Witness}, "node 2, leader, follower or witness", "at every jitter"},
	Prefer:     {[]Role{Node, Region}, "node 2 or region eu-west-1", "at every jitter"},
}

// otherWords maps the names that other systems have for faults and operations to advice.
var otherWords = map[string]string{
	"demote": "remove the voter and add it again, as in remove node 2 at 2s; add learner 2 at 3s",
	"stop":   "use crash to end a process, or pause to suspend it",
	"hang":   "use pause", "freeze": "use pause", "suspend": "use pause",
	"disconnect": "use isolate", "split": "use partition", "netsplit": "use partition",
	"drop": "use loss, as in loss 5% all at 2s", "packet-loss": "use loss, as in loss 5% all at 2s",
	"lag": "use delay, as in delay 50ms node 2 at 2s", "latency": "use delay, as in delay 50ms node 2 at 2s",
	"join":         "use add, as in add node 4 at 2s",
	"leave":        "use remove, as in remove node 2 at 2s",
	"delete":       "use remove, as in remove node 2 at 2s",
	"decommission": "use remove, as in remove node 2 at 2s",
	"swap":         "use replace, as in replace node 2 at 2s",
	"move":         "use transfer to move the leader, as in transfer to node 2 at 2s, or replace to move a replica, as in replace node 2 in eu-west-1 at 2s",
	"move-leader":  "use transfer, as in transfer to node 2 at 2s",
	"handover":     "use transfer, as in transfer to node 2 at 2s",
	"reboot":       "use restart, as in restart node 2 at 2s for 5s",
	"upgrade":      "use restart with --upgrade-to, as in restart all in turn at 2s",
	"stepdown":     "use transfer, as in transfer to follower at 2s",
}

// joinWords begin the clauses that describe a new replica.
var joinWords = []string{"with", "in"}

// MayOperate reports whether the text of a schedule may contain an operation. It is much faster
// than [Parse].
func MayOperate(text string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(Operations, func(v Verb) bool { return v != AddLearner && strings.Contains(text, v.String()) })
}

// Joins returns the replica that f brings into the cluster, or [smr.None] if there is none.
func (f Fault) Joins() smr.NodeID {
	if f.Verb == Add || f.Verb == AddLearner {
		return f.Target.node()
	}
	return f.With
}

// InTurn reports whether f restarts several replicas, one after another.
func (f Fault) InTurn() bool {
	return f.Verb.Restarts() && (f.Target.Role == All || f.Target.Role == Nodes)
}

// turns returns how many replicas one occurrence of the restart f stops, if the cluster has that many members.
func (f Fault) turns(members int) int {
	switch f.Target.Role {
	case All:
		return members
	case Nodes:
		return min(len(f.Target.Nodes), members)
	}
	return 1
}

// PeriodForRestart returns a length of the measured period, in whole seconds, for the first occurrence of the restart
// f. It allows each replica as much time to catch up as it was down.
func (f Fault) PeriodForRestart(members int) smr.Time {
	const second = smr.Time(time.Second)
	perTurn := min(2*f.For, longestTurn)
	end := f.At + f.Jitter + smr.Time(f.turns(members))*perTurn
	return (end + second - 1) / second * second
}

// longestTurn keeps the sum of the times of all replicas from overflowing.
const longestTurn = smr.Never / 4 / smr.MaxNodes

// node returns the replica that t names by its number, or [smr.None] for any other role.
func (t Target) node() smr.NodeID {
	if t.Role != Node {
		return smr.None
	}
	return t.Nodes[0]
}

// Names reports whether t names a replica by its number or by its region, which is "" if it has none.
func (t Target) Names(id smr.NodeID, region string) bool {
	return slices.Contains(t.Nodes, id) || slices.Contains(t.Regions, region)
}

// lead returns the words of an operation before its target.
func (v Verb) lead() string {
	if v == Transfer {
		return "transfer to"
	}
	return v.String()
}

// lead returns the words of the operation f before its target.
func (f Fault) lead() string {
	if f.Verb.RunsCommand() {
		return f.Verb.lead() + " " + f.Command + " on"
	}
	return f.Verb.lead()
}

// operation returns the canonical form of an operation without its timing.
func (f Fault) operation() string {
	text := f.lead() + " " + f.Target.String()
	if f.Verb == AddLearner {
		text = strings.Replace(text, " node", "", 1)
	}
	if f.InTurn() {
		text += " in turn"
	}
	if f.With != smr.None {
		text += " with node " + strconv.Itoa(int(f.With))
	}
	if f.In != "" {
		text += " in " + f.In
	}
	return text
}

var commandName = regexp.MustCompile(`^[a-z][a-z0-9_-]*$`)

// IsCommandName reports whether a schedule can refer to a command by this name.
func IsCommandName(name string) bool { return commandName.MatchString(name) && name != "on" }

// command reads the name of a command, and the word that introduces its target.
func (p *parser) command() (name string, err error) {
	t := p.next()
	name = strings.ToLower(t.text)
	if !IsCommandName(name) {
		return "", p.errorAt(t, "expected a name from the key commands of the server config, as in run failover on node 2")
	}
	if t := p.peek(); !p.accept("on") {
		return "", p.errorAt(t, `expected "on" and a node, as in run %s on node 2; the command itself belongs in the server config`, name)
	}
	return name, nil
}

// operation reads the target of an operation.
func (p *parser) operation(f *Fault) (err error) {
	if f.Verb.RunsCommand() {
		f.Command, err = p.command()
		if err != nil {
			return err
		}
	}
	accepts := operands[f.Verb]
	expected := fmt.Sprintf("a target such as %s after %q", accepts.example, f.lead())
	if t := p.peek(); f.Verb == Transfer && !p.accept("to") {
		return p.errorAt(t, `expected "to" after "transfer", as in transfer to node 2`)
	}
	t := p.peek()
	word := strings.ToLower(t.text)
	switch {
	case f.Verb == AddLearner:
		p.accept("node")
		f.Target, err = p.node("add learner 4")
		return err
	case plain.MatchString(word):
		return p.errorAt(t, "expected \"node\" before the number: did you mean %s node %s?", f.lead(), word)
	case slices.Contains([]string{"learner", "voter", "member", "replica"}, word) && plain.MatchString(p.tokens[p.i+1].text):
		return p.errorAt(t, "expected \"node\" before the number: did you mean %s node %s?", f.lead(), p.tokens[p.i+1].text)
	case word != "{" && !slices.Contains(targetWords, word) && !shortNode.MatchString(word):
		known := lists.Map(accepts.roles, Role.String)
		if f.Verb == Add {
			known = append(known, "learner")
		}
		return p.unknown(t, expected, known)
	}
	f.Target, err = p.target(expected)
	if err != nil {
		return err
	}
	if f.InTurn() && !(p.accept("in") && p.accept("turn")) {
		return p.errorAt(p.peek(), `expected "in turn", as in restart %s in turn at 2s; to stop the nodes at once, use crash`, f.Target)
	}
	if slices.Contains(accepts.roles, f.Target.Role) {
		return nil
	}
	t.end = p.tokens[p.i-1].end
	if f.Verb != Transfer && f.Verb != Prefer && (f.Target.Role == Nodes || f.Target.Role == Region) {
		return p.errorAt(t, "expected %s; write one operation for each replica", expected)
	}
	return p.errorAt(t, "expected %s", expected)
}

// clauseWordsOf returns the words that can begin a clause of v.
func clauseWordsOf(v Verb) []string {
	return strings.Fields(cmp.Or(operands[v].clauses, "at every for until jitter"))
}

// joinClause reads a clause that begins with one of joinWords.
func (p *parser) joinClause(f *Fault) (err error) {
	t := p.next()
	with := strings.EqualFold(t.text, "with")
	switch {
	case with && f.Verb != Replace:
		return p.errorAt(t, `"with" applies only to replace, as in replace node 2 with node 4`)
	case f.Verb == Restart:
		return p.errorAt(t, `"in turn" follows a target of several nodes, as in restart all in turn`)
	case f.Verb != Add && f.Verb != AddLearner && f.Verb != Replace:
		return p.errorAt(t, `"in" gives the region of a new replica, so it applies only to add and replace`)
	case with && f.With != smr.None, !with && f.In != "":
		return p.errorAt(t, "%q is given twice", strings.ToLower(t.text))
	case !with:
		f.In, err = p.regionOfNew()
		return err
	}
	t = p.peek()
	if !p.accept("node") && !shortNode.MatchString(t.text) {
		return p.errorAt(t, `expected a node after "with", as in with node 4`)
	}
	f.With, err = p.number("a node number, as in with node 4")
	if err != nil {
		return err
	}
	if f.With == f.Target.node() {
		return p.errorAt(p.tokens[p.i-1], "node %d cannot replace itself", f.With)
	}
	return nil
}

// regionOfNew reads the name after "in". The word "region" may come before it.
func (p *parser) regionOfNew() (string, error) {
	keywords := slices.Concat(clauseWords, joinWords)
	if p.accept("region") && !p.atName(keywords) {
		return "region", nil
	}
	if !p.atName(keywords) {
		return "", p.errorAt(p.peek(), "expected the name of a region, as in add node 4 in eu-west-1")
	}
	return p.regionName("add node 4 in eu-west-1", keywords)
}
