package transcript

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/support/lists"
)

// Sentence describes the events of one line, without the time and the replica.
//
// The first words of each sentence are an interface: protocols match them in [smr.Rule.When].
func (p *Printer) Sentence(line ...Event) string {
	e := &line[0]
	term := invariant.Term(p.Protocol, e.Term)
	switch e.Kind {
	case Started:
		return "STARTS" + p.state(e, term)
	case Restarted:
		if e.Text != "" {
			return "RESTARTS " + e.Text
		}
		return "RESTARTS" + p.state(e, term)
	case Crashed:
		if e.Text != "" {
			return "CRASHES, " + e.Text
		}
		return "CRASHES"
	case Received:
		return fmt.Sprintf("<- %v  %s", e.Peer, e.Text)
	case Sent:
		peers := lists.Map(line, func(e Event) string { return e.Peer.String() })
		return fmt.Sprintf("-> %s  %s", strings.Join(peers, ", "), e.Text)
	case Dropped:
		return fmt.Sprintf("DROPPED %v -> %v (%s): %s", e.Node, e.Peer, e.Reason, e.Text)
	case Proposed:
		return fmt.Sprintf("proposes %s for its clients", list(line, named))
	case Declined:
		if p.Protocol.Routing() == smr.ToNearest {
			return "cannot propose now, so it rejects " + e.Value
		}
		return fmt.Sprintf("does not lead, so it rejects %s", e.Value)
	case Written:
		return fmt.Sprintf("writes %d: %s", e.Write, e.Text)
	case Accepted:
		if e.Instance != 0 {
			return strings.Replace(e.Text, e.Name, named(*e), 1)
		}
		return fmt.Sprintf("accepts %s in %s", e.Value, term)
	case Promised:
		switch {
		case e.Peer != smr.None:
			return fmt.Sprintf("votes for %v", e.Peer)
		case p.Protocol.LogMatching:
			return "enters " + term
		}
		return "promises " + term
	case Persisted:
		return fmt.Sprintf("has write %d on stable storage", e.Write)
	case Committed:
		return p.commits(line)
	case Decided:
		return decides(line)
	case Saved:
		return fmt.Sprintf("has saved a snapshot at index %d", e.Snapshot)
	case Installed:
		return fmt.Sprintf("INSTALLS a peer's snapshot at index %d", e.Snapshot)
	case LeftBehind:
		return fmt.Sprintf("must send %v a snapshot: the entries that it needs are no longer in the log", e.Peer)
	case Members:
		return "HAS THE MEMBERSHIP " + e.Text
	case ReadRequested, ReadConfirmed, ReadRefused, ReadServed:
		return readSentence(e)
	case Election:
		return election(e, term)
	}
	return e.Text
}

// commits describes a line of committed entries.
func (p *Printer) commits(line []Event) string {
	e := &line[0]
	text := "commits " + Range(e.First, line[len(line)-1].Last)
	switch {
	case e.Instance != 0:
		return "executes " + list(line, named)
	case e.Value == "":
		return text
	case p.Protocol.OwnedSlots:
		return text + ": " + slots(line)
	}
	return text + ": " + list(line, named)
}

// state describes the state in which a replica starts.
func (p *Printer) state(e *Event, term string) string {
	log := "an empty log"
	if e.Last >= e.First {
		log = "log " + Range(e.First, e.Last)
	}
	text := fmt.Sprintf(" in %s with %s, commit %d", term, log, e.Commit)
	if p.Protocol.Ordering() == smr.PerKey {
		text = fmt.Sprintf(" with %d instances executed and %d waiting", e.Commit, e.Last-e.Commit)
	}
	if e.Snapshot > 0 {
		text += fmt.Sprintf(", snapshot at %d", e.Snapshot)
	}
	return text
}

func election(e *Event, term string) string {
	switch e.Step {
	case smr.TimedOut:
		return "TIMES OUT waiting for a leader"
	case smr.Campaign:
		return "CAMPAIGNS in " + term
	case smr.Elected:
		return "IS ELECTED in " + term
	case smr.Following:
		return fmt.Sprintf("FOLLOWS %v in %s", e.Peer, term)
	case smr.SteppedDown:
		return "STEPS DOWN from " + term
	case smr.Serving:
		return "SERVES in " + term + ": all earlier entries are committed"
	}
	return strings.ToUpper(e.Step.String()) + " in " + term
}

// Range formats the indexes from first to last, inclusive.
func Range(first, last uint64) string {
	if first == last {
		return fmt.Sprint(first)
	}
	return fmt.Sprintf("%d to %d", first, last)
}

// maxValues is the number of values that a line lists by name.
const maxValues = 4

// list joins the names of the first items, and counts the rest.
func list[T any](items []T, name func(T) string) string {
	shown := min(len(items), maxValues)
	return Join(lists.Map(items[:shown], name), len(items)-shown)
}

// Join lists the names. If more is positive, it adds that this many names were omitted.
func Join(names []string, more int) string {
	text := strings.Join(names, ", ")
	if more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
