package fault

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// Amount is the magnitude of a fault. The verb determines which fields are used.
type Amount struct {
	Min, Max  smr.Time // delay: drawn uniformly from [Min, Max]; disk slow, clock jump: Min = Max
	Percent   float64  // loss, duplicate, reorder: probability per message; clock drift: change of speed
	Bandwidth int64    // slow: bytes per second
	InBits    bool     // slow: the canonical form shows the bandwidth in bits
	Factor    float64  // cpu slow: multiple of the normal time
}

// MaxFactor is the largest factor by which a CPU can be slowed.
const MaxFactor = 1e3

// Probability returns Percent as a number from 0 to 1.
func (a Amount) Probability() float64 { return a.Percent / 100 }

// Role is the way in which a target selects replicas.
type Role uint8

// The roles of the grammar. Nobody means that there is no target.
const (
	Nobody Role = iota
	Leader
	Follower
	Any
	All
	Minority
	Majority
	Node    // one replica, by number
	Nodes   // several replicas, by number
	Region  // all replicas of one or more regions; see also [Fault.CutsRegions]
	Witness // a node without data
)

var roleNames = [...]string{
	"nobody", "leader", "follower", "any", "all", "minority", "majority", "node", "nodes", "region", "witness",
}

func (r Role) String() string {
	if int(r) < len(roleNames) {
		return roleNames[r]
	}
	return "role(" + strconv.Itoa(int(r)) + ")"
}

// Side says whether a minority or majority includes the leader.
type Side uint8

// Sides of a minority or majority.
const (
	Either Side = iota
	WithLeader
	WithoutLeader
)

// Target describes the replicas that a fault affects. [Action.Resolve] chooses the actual replicas.
type Target struct {
	Role    Role
	Nodes   []smr.NodeID // Node: one; Nodes: ascending, at least one
	Regions []string     // Region: at least one
	Side    Side         // Minority, Majority
}

// drawn reports whether the target is chosen at random.
func (t Target) drawn() bool {
	return slices.Contains([]Role{Follower, Any, Minority, Majority, Witness}, t.Role)
}

func (t Target) String() string {
	switch t.Role {
	case Node:
		return "node " + strconv.FormatUint(uint64(t.Nodes[0]), 10)
	case Nodes:
		numbers := lists.Map(t.Nodes, func(id smr.NodeID) string { return strconv.Itoa(int(id)) })
		return "{" + strings.Join(numbers, ",") + "}"
	case Region:
		return "region " + t.regionList()
	}
	return t.Role.String() + [...]string{"", " with leader", " without leader"}[t.Side]
}

// regionList returns the name of the region of t, or the set of its regions.
func (t Target) regionList() string {
	if len(t.Regions) == 1 {
		return t.Regions[0]
	}
	return "{" + strings.Join(t.Regions, ",") + "}"
}

// Arrow is the direction of a link.
type Arrow uint8

// Directions of a link.
const (
	NoLink   Arrow = iota
	OneWay         // ->
	BothWays       // <->
)

var arrows = [...]string{"", "->", "<->"}

func (a Arrow) String() string { return arrows[a] }

// Fault is one entry of a schedule: an action, its targets and its timing. Times are relative to
// the start of the measured period.
type Fault struct {
	Verb   Verb
	Amount Amount

	Target Target   // for all verbs except partition; for a link, its source
	Arrow  Arrow    // NoLink if the fault has only a Target
	To     Target   // destination of a link
	Groups []Target // partition: the groups; a single group is separated from all other replicas

	With smr.NodeID // replace: the new replica; None until [Plan] has numbered it
	In   string     // add, add learner, replace: the region of the new replica; empty for the default

	Command string // run: the name of the command in the description

	Force bool // an operation is carried out even if it depends on unresponsive replicas

	At          smr.Time // start of the first occurrence
	Every       smr.Time // interval between occurrences; 0 means once
	For         smr.Time // duration; 0 means until the end of the period, or see UntilHealed; restart: the time down
	UntilHealed bool     // until a command sent after the start is acknowledged
	Jitter      smr.Time // maximum random delay of each occurrence, inclusive
}

// Silences reports whether f lets no message pass over its links.
func (f Fault) Silences() bool {
	return f.Verb.Impact() == Cuts || f.Verb.Impact() == Drops && f.Amount.Probability() >= 1
}

// String returns the canonical form of f, which parses to an equal Fault.
func (f Fault) String() string {
	if f.Verb.Operation() {
		return f.operation() + " " + f.when()
	}
	w := []string{f.Verb.String()}
	if a := f.Quantity(); a != "" {
		w = append(w, a)
	}
	w = append(w, f.Where(), f.when())
	return strings.Join(w, " ")
}

// Where returns the target part of the canonical form, such as "leader", "node 1 -> node 3" or
// "{1,2} | {3,4,5}".
func (f Fault) Where() string {
	if f.Verb.takesGroups() {
		return strings.Join(lists.Map(f.Groups, Target.String), " | ")
	}
	if f.Arrow != NoLink {
		return f.Target.String() + " " + f.Arrow.String() + " " + f.To.String()
	}
	return f.Target.String()
}

// Quantity returns the amount in canonical form, such as 40ms or 10%, or "" if the verb takes no
// amount.
func (f Fault) Quantity() string {
	switch verbs[f.Verb].amount {
	case aTime, aTimeRange, aSignedTime:
		if f.Amount.Min != f.Amount.Max {
			return formatTime(f.Amount.Min) + "-" + formatTime(f.Amount.Max)
		}
		return formatTime(f.Amount.Min)
	case aPercent, aSignedPercent:
		return strconv.FormatFloat(f.Amount.Percent, 'f', -1, 64) + "%"
	case aBandwidth:
		if f.Amount.InBits {
			return workload.Bandwidth(f.Amount.Bandwidth).String()
		}
		return workload.Size(f.Amount.Bandwidth).String() + "/s"
	case aFactor:
		return strconv.FormatFloat(f.Amount.Factor, 'f', -1, 64) + "x"
	}
	return ""
}

func (f Fault) when() string {
	var w []string
	if f.Every == 0 || f.At != f.Every {
		w = append(w, "at "+formatTime(f.At))
	}
	if f.Every != 0 {
		w = append(w, "every "+formatTime(f.Every))
	}
	if f.For != 0 {
		w = append(w, "for "+formatTime(f.For))
	}
	if f.UntilHealed {
		w = append(w, "until healed")
	}
	if f.Jitter != 0 {
		w = append(w, "jitter "+formatTime(f.Jitter))
	}
	if f.Force {
		w = append(w, "force")
	}
	return strings.Join(w, " ")
}

// targets lists the targets that the fault names.
func (f Fault) targets() []Target {
	if f.Verb.takesGroups() {
		return f.Groups
	}
	if f.Arrow != NoLink {
		return []Target{f.Target, f.To}
	}
	return []Target{f.Target}
}

func formatTime(t smr.Time) string { return workload.FormatDuration(time.Duration(t)) }

// Flag is a repeatable command line flag (pflag.Value) that collects faults in
// canonical form.
type Flag []string

// Set parses s, which may hold several faults, and appends them.
func (l *Flag) Set(s string) error {
	faults, err := Parse(s)
	*l = append(*l, lists.Map(faults, Fault.String)...)
	return err
}

func (l *Flag) String() string { return strings.Join(*l, "; ") }

// Type implements pflag.Value.
func (*Flag) Type() string { return "fault" }
