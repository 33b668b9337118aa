package swarm

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// describe returns what f does in a cluster of the given size, in the words of --fault if it has them.
func (f *Fault) describe(nodes int) string {
	s := f.scheduled(nodes)
	switch f.Kind {
	case CrashPoint:
		return fmt.Sprintf("%s will crash on visit %d to %s, and restart after %v", s.Where(), f.Nth, f.Point, f.For)
	case PowerLoss:
		return "all nodes lose power and restart at random times"
	case Hold:
		return fmt.Sprintf("messages on %s are late by at least %v and may be overtaken", s.Where(), f.Extra)
	case Replay:
		return fmt.Sprintf("%s will receive copies of old messages", s.Where())
	case Disconnect:
		return fmt.Sprintf("%s will see connections go down and up", s.Where())
	case DiskTear:
		return fmt.Sprintf("a crash of %s will keep a part of the unsynced data", s.Where())
	case Depose:
		return fmt.Sprintf("every new leader will be isolated for %v", f.Extra)
	case Interrupt:
		return fmt.Sprintf("replicas will be interrupted in the middle of a round, up to %d at a time", f.Nth)
	}
	return strings.TrimSpace(s.Verb.String()+" "+s.Quantity()) + " " + s.Where()
}

// fault records the start of a fault, and returns its position in Account.Effects.
func (t *caseTranscript) fault(now smr.Time, f *Fault) (effect int) {
	if t == nil {
		return 0
	}
	words := f.describe(t.run.Nodes)
	e := Effect{Text: words, Kind: f.Kind, From: now, To: now, Nodes: f.scheduled(t.run.Nodes).Target.Nodes}
	if f.Kind != Jump && f.Kind != DiskCorrupt && f.Kind != CrashPoint {
		e.To += smr.Time(f.For)
		words += fmt.Sprintf(", until %.3f", float64(e.To)/1e6)
	}
	t.note(now, smr.None, "FAULT: %s", words)
	return t.account.begins(e)
}

// operation records a step of an operation.
func (t *caseTranscript) operation(now smr.Time, format string, args ...any) {
	if t != nil {
		t.note(now, smr.None, format, args...)
	}
}

func members(side uint64) string {
	set := smr.Set{side}
	return strings.Join(lists.Map(set.IDs(), smr.NodeID.String), ", ")
}

func (t *caseTranscript) healed(now smr.Time) {
	if t != nil {
		t.undone = now
		t.account.undone(now)
		t.note(now, smr.None, "all faults are healed")
	}
}

// interrupted records that a round of a replica reaches only some peers. It returns the position of
// the effect in the account.
func (t *caseTranscript) interrupted(now, until smr.Time, id smr.NodeID, what round, reached smr.Set, how departure) (effect int) {
	if t == nil {
		return 0
	}
	whom := "no peer"
	if reached.Len() > 0 {
		whom = "at most {" + members(reached[0]) + "}"
	}
	text := fmt.Sprintf("%v %s, but reaches %s; %s", id, rounds[what], whom, how)
	t.note(now, smr.None, "FAULT: %s, until %.3f at the latest", text, float64(until)/1e6)
	return t.account.begins(Effect{Text: text, Kind: Isolate, From: now, To: until, Nodes: []smr.NodeID{id}})
}

// impaired records a link that an interruption affects.
func (t *caseTranscript) impaired(effect int, from, to smr.NodeID) {
	if t != nil && t.account != nil {
		e := &t.account.Effects[effect]
		e.Links = append(e.Links, [2]smr.NodeID{from, to})
	}
}

// returned records that an interruption ends early.
func (t *caseTranscript) returned(now smr.Time, id smr.NodeID, effect int) {
	if t == nil {
		return
	}
	t.note(now, smr.None, "the interruption of %v ends", id)
	if t.account != nil {
		t.account.Effects[effect].To = now
	}
}
