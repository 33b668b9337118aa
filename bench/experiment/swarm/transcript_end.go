package swarm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/consistency"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// ends holds the evidence for the invariants that are checked over a whole run.
type ends struct {
	undone smr.Time // when all faults were healed; Never until then
	names  []string
	states []*replica.State
}

// last returns a replica's latest event of one of the given kinds, or nil if there is none.
func (t *caseTranscript) last(id smr.NodeID, kinds ...transcript.Kind) *transcript.Event {
	for i := len(t.past) - 1; i >= 0; i-- {
		if e := &t.past[i]; slices.Contains(kinds, e.Kind) && e.Node == id {
			return e
		}
	}
	return nil
}

// setStates records the final states of the replicas, after the cluster has settled.
func (t *caseTranscript) setStates(names []string, states []*replica.State) {
	if t != nil {
		t.names, t.states = names, states
	}
}

// printActivity prints the last activity of each replica.
func (t *caseTranscript) printActivity(now smr.Time) {
	t.print("")
	since := ""
	if lasting := t.run.inForceAt(now); len(lasting) > 0 {
		since = fmt.Sprintf(" (still in force: %s)", describeAll(lasting, t.run.Nodes))
	} else if t.undone != smr.Never {
		since = fmt.Sprintf(" (all faults were healed at %.3f)", float64(t.undone)/1e6)
	}
	t.print("Last commit of each replica" + since + ":")
	for id := smr.NodeID(1); int(id) <= t.run.Nodes; id++ {
		at, words := "--", []string{"never committed an entry"}
		if t.protocol.Command != "" {
			words[0] = "its commits are not visible"
		} else if e := t.last(id, transcript.Committed); e != nil {
			at, words[0] = fmt.Sprintf("%.3f", float64(e.At)/1e6), fmt.Sprintf("entry %d", e.Last)
		}
		if e := t.last(id, transcript.Election); e != nil {
			words = append(words, fmt.Sprintf("last election event at %.3f: %s", float64(e.At)/1e6, t.printer.Sentence(*e)))
		}
		if e := t.last(id, transcript.Received); e != nil {
			words = append(words, fmt.Sprintf("last message at %.3f, from %v", float64(e.At)/1e6, e.Peer))
		}
		t.printer.Paragraph(fmt.Sprintf(" %9s  %-3s ", at, id), strings.Join(words, "; "))
	}
}

// maxDifferences limits how many sessions and keys are printed.
const maxDifferences = 4

// differ prints the final states of the replicas and their differences.
func (t *caseTranscript) differ() {
	if len(t.states) == 0 {
		return
	}
	t.print("")
	note := ""
	if len(t.states) > 2 {
		note = " (* = differs from the most common value)"
	}
	t.print("Final state of the replicas" + note + ":")
	type holding struct{ index, digest, commands uint64 }
	printGroups(t, "state", true, func(s *replica.State) holding { return holding{s.Index, s.Digest, s.Commands} }, func(h holding) string {
		return fmt.Sprintf("entry %d, digest %016x, %d commands took effect", h.index, h.digest, h.commands)
	})
	printed := 0
	for id := range t.states[0].Sessions {
		if printed == maxDifferences {
			break
		}
		if printGroups(t, fmt.Sprintf("session %d", id), false, func(s *replica.State) replica.Session { return s.Sessions[id] }, seen) {
			printed++
		}
	}
	for k := range t.states[0].Keys {
		if printed == maxDifferences {
			break
		}
		if printGroups(t, fmt.Sprintf("key %d", k+1), false, func(s *replica.State) uint64 { return s.Keys[k] }, consistency.ValueName) {
			printed++
		}
	}
	if printed == 0 {
		t.print("            All replicas have the same sessions and keys.")
	}
	t.since()
}

// seen describes a replica's record of a session.
func seen(s replica.Session) string {
	var has []string
	if s.Seen.Base > 0 {
		has = append(has, transcript.Range(0, s.Seen.Base-1))
	}
	for i := uint64(1); i < command.WindowSize; i++ {
		if s.Seen.Bits>>i&1 == 1 {
			first := i
			for s.Seen.Bits>>i>>1&1 == 1 {
				i++
			}
			has = append(has, transcript.Range(s.Seen.Base+first, s.Seen.Base+i))
		}
	}
	if has == nil {
		has = []string{"none"}
	}
	return fmt.Sprintf("has commands %s; %d took effect", strings.Join(has, ", "), s.Effects)
}

// printGroups prints one part of the state, grouping the replicas that agree on it, and reports whether
// they differ. If all agree, it prints only if always is set.
func printGroups[T comparable](t *caseTranscript, what string, always bool, of func(*replica.State) T, words func(T) string) bool {
	var holders lists.Groups[T, string]
	for i, s := range t.states {
		holders.Add(of(s), t.names[i])
	}
	if len(holders) == 1 && !always {
		return false
	}
	most := slices.MaxFunc(holders, func(a, b lists.Group[T, string]) int { return len(a.Values) - len(b.Values) })
	for _, g := range holders {
		mark := ' '
		if len(g.Values) < len(most.Values) {
			mark = '*'
		}
		t.printer.Paragraph(fmt.Sprintf("%c%10s  ", mark, what), strings.Join(g.Values, ", ")+": "+words(g.Key))
	}
	return len(holders) > 1
}

// since prints the last restart or snapshot installation of each replica.
func (t *caseTranscript) since() {
	for i, s := range t.states {
		id := smr.NodeID(0)
		if _, err := fmt.Sscanf(t.names[i], "n%d", &id); err != nil {
			continue
		}
		if e := t.last(id, transcript.Restarted, transcript.Installed); e != nil {
			t.printer.Paragraph(fmt.Sprintf(" %9.3f  ", float64(e.At)/1e6), fmt.Sprintf("%s %s, and has since applied the entries up to %d", t.names[i], t.printer.Sentence(*e), s.Index))
		}
	}
}

// maxOperations limits how many operations are printed before the one that cannot be linearized.
const maxOperations = 12

// printHistory prints the operation that cannot be linearized and the operations before it.
func (t *caseTranscript) printHistory() {
	m := t.run.out.Misfit
	if m == nil { // A read returned wrong bytes, which the violation itself describes.
		return
	}
	found, rival, shown := m.Operations[m.At].Found, m.Rival(), 0
	t.print("")
	t.print(fmt.Sprintf("Operations on key %d up to the violation (* = cannot be linearized; a value", m.Key))
	if t.protocol.Command != "" {
		t.print("is the msg_id of the request that wrote it):")
	} else {
		t.print("is named session.number after the command that wrote it):")
	}
	for i, o := range m.Operations {
		wrote := !o.OnlyReads() && o.ID == found
		if unseen := m.Open(i) && (o.OnlyReads() || !m.Seen(o.ID)); i != m.At && i != rival && !wrote &&
			(unseen || i < m.At-maxOperations || shown > 2*maxOperations) {
			continue // irrelevant or too old
		}
		shown++
		mark, end := ' ', "no response yet"
		if i == m.At {
			mark = '*'
		}
		if m.Open(i) {
			o.Return = -1
		} else {
			end = fmt.Sprintf("returned at %.3f", float64(o.Return)/1e6)
		}
		t.printer.Paragraph(fmt.Sprintf("%c%9.3f  ", mark, float64(o.Call)/1e6), fmt.Sprintf("%v, %s", &o, end))
	}
	if why := cmp.Or(m.StaleRead(), m.Why()); why != "" {
		t.printer.Paragraph("", "The history is not linearizable: "+why+".")
	}
}
