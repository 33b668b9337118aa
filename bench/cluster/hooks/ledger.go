package hooks

import (
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Servers injects faults. Its methods return when the change is complete.
type Servers interface {
	// Supports reports whether a kind of fault can be injected.
	Supports(cluster.FaultKind) bool
	// Strike injects a fault into a server, which the cluster knows by name. If it returns an error, the fault is not active.
	Strike(kind cluster.FaultKind, id smr.NodeID, name string) error
	// Restore ends a fault that Strike injected.
	Restore(kind cluster.FaultKind, id smr.NodeID) error
}

// Cluster is what a [Ledger] needs from the client of the servers.
type Cluster interface {
	Now() smr.Time
	// NamesOf returns the name under which the cluster knows a server, and what messages call it, such as "n2 (pg-1)".
	NamesOf(smr.NodeID) (name, description string)
	// WatchFault is called before a fault is injected. The function that it returns is called before the fault ends.
	WatchFault(Fault) (end func(Span) Effect)
	// FaultChanged is called when a fault has begun or ended.
	FaultChanged(f Fault, isActive bool)
}

// A Ledger injects the faults of a run, and records what became of them. Only the goroutine of the run may use it.
type Ledger struct {
	servers Servers
	cluster Cluster
	active  map[Fault]*entry
	endedAt map[smr.NodeID]smr.Time

	ineffective []cluster.Ineffective
	unverified  []string

	// Unhealed lists the servers that have not returned from a fault.
	Unhealed result.Health
}

// entry is a fault that is in force.
type entry struct {
	Span
	users int // the faults of the schedule that share it
	end   func(Span) Effect
}

// NewLedger returns a ledger without faults.
func NewLedger(s Servers, c Cluster) *Ledger {
	return &Ledger{servers: s, cluster: c, active: map[Fault]*entry{}, endedAt: map[smr.NodeID]smr.Time{}}
}

// Has reports whether a kind of fault is in force on a server.
func (l *Ledger) Has(kind cluster.FaultKind, id smr.NodeID) bool {
	return l.active[Fault{kind, id}] != nil
}

// Active returns the faults that are in force, and when each began.
func (l *Ledger) Active(yield func(Fault, smr.Time) bool) {
	for f, e := range l.active {
		if !yield(f, e.Began) {
			return
		}
	}
}

// EndedAt returns when the latest fault of a server ended, or 0.
func (l *Ledger) EndedAt(id smr.NodeID) smr.Time { return l.endedAt[id] }

// Inject is [cluster.System.Inject].
func (l *Ledger) Inject(injected cluster.Fault) error {
	f := Fault{injected.Kind, injected.Node}
	switch e := l.active[f]; {
	case !l.servers.Supports(f.Kind):
		return cluster.ErrUnsupported
	case e != nil:
		e.users++
		return nil
	case f.Kind == cluster.ReplicaPause && l.Has(cluster.ReplicaCrash, f.Node):
		return nil // The injector repeats the pause after the restart.
	case f.Kind == cluster.ReplicaCrash: // Container engines do not kill a paused container.
		if err := l.restore(Fault{cluster.ReplicaPause, f.Node}); err != nil {
			return err
		}
	}
	name, _ := l.cluster.NamesOf(f.Node)
	e := &entry{users: 1, end: l.cluster.WatchFault(f)}
	e.Called = l.cluster.Now()
	err := l.servers.Strike(f.Kind, f.Node, name)
	e.Began = l.cluster.Now()
	if err != nil {
		e.end(e.Span)
		return err
	}
	l.active[f] = e
	l.cluster.FaultChanged(f, true)
	return nil
}

// Heal is [cluster.System.Heal].
func (l *Ledger) Heal(healed cluster.Fault) error {
	f := Fault{healed.Kind, healed.Node}
	if e := l.active[f]; e != nil && e.users > 1 {
		e.users--
		return nil
	}
	return l.restore(f)
}

// HealAll ends the faults that are still in force.
func (l *Ledger) HealAll() {
	for f := range l.active {
		_ = l.restore(f) // It is in Unhealed.
	}
}

// restore records the effect of a fault and undoes it, if it is in force.
func (l *Ledger) restore(f Fault) error {
	e := l.active[f]
	if e == nil {
		return nil
	}
	switch _, server := l.cluster.NamesOf(f.Node); e.end(e.Span) {
	case Ineffective:
		why := fmt.Sprintf("%s kept working after the command of %s", server, kinds[f.Kind].begin)
		l.ineffective = append(l.ineffective, cluster.Ineffective{Kind: f.Kind, Node: f.Node, At: e.Began, Why: why})
	case Unverified:
		l.unverified = append(l.unverified, fmt.Sprintf("the %s of %s could not be verified, because it was too short, "+
			"the server was already out of service, or no request could show its effect", f.Noun(), server))
	}
	err := l.servers.Restore(f.Kind, f.Node)
	if err != nil {
		l.NoteUnhealed(f.Node, fmt.Sprintf("its %s could not be ended: %v", f.Noun(), err))
	}
	delete(l.active, f)
	l.endedAt[f.Node] = l.cluster.Now()
	l.cluster.FaultChanged(f, false)
	return err
}

// NoteUnhealed records why a server has not returned from a fault.
func (l *Ledger) NoteUnhealed(id smr.NodeID, problem string) {
	_, server := l.cluster.NamesOf(id)
	l.Unhealed = append(l.Unhealed, result.MemberHealth{Name: server, Problem: problem})
}

// Report adds to o what is known about the effect and the end of the faults.
func (l *Ledger) Report(o *cluster.Outcome) {
	unhealed := lists.Map(l.Unhealed, func(m result.MemberHealth) string { return m.Name + ": " + m.Problem })
	o.Faults = &cluster.FaultEffects{Ineffective: l.ineffective, Unhealed: unhealed}
	o.Warn(result.WarnUnverifiedFault, lists.Unique(l.unverified)...)
}
