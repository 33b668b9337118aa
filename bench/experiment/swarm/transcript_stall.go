package swarm

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
)

// maxMessages limits how many messages of a stuck replica are printed.
const maxMessages = 16

// isStall reports whether v is a failure of progress.
func isStall(v *invariant.Violation) bool {
	return v.Invariant == invariant.Progress || v.Invariant == invariant.Recovery
}

// position returns the last entry that a replica has committed, installed or recovered, and when it did.
func (t *caseTranscript) position(id smr.NodeID) (index uint64, at smr.Time) {
	e := t.last(id, transcript.Committed, transcript.Installed, transcript.Restarted)
	switch {
	case e == nil:
		return 0, 0
	case e.Kind == transcript.Committed:
		return e.Last, e.At
	}
	return max(e.Commit, e.Snapshot), e.At
}

// stuck returns the replica whose messages best explain a stall, and the reason for that choice.
func (t *caseTranscript) stuck(v *invariant.Violation) (id smr.NodeID, why string) {
	if v.Node != smr.None {
		return v.Node, "which is stuck"
	}
	replicas := t.run.cluster.Replicas()
	members, reached := cluster.Membership(replicas), t.run.reached()
	lasting := len(t.run.inForceAt(v.At)) > 0
	var healthy []smr.NodeID
	for i := range replicas {
		cutOff := lasting && reached[i].Len() < t.run.Nodes-t.run.spare()
		if s := &replicas[i]; !s.Gone && !cutOff && members.Contains(s.ID) {
			healthy = append(healthy, s.ID)
		}
	}
	if len(healthy) == 0 {
		healthy = cluster.Members(t.run.Nodes)
	}
	byPosition := func(a, b smr.NodeID) int {
		x, _ := t.position(a)
		y, _ := t.position(b)
		return cmp.Compare(x, y)
	}
	last := slices.MinFunc(healthy, byPosition)
	if byPosition(last, slices.MaxFunc(healthy, byPosition)) < 0 {
		return last, "which is furthest behind"
	}
	for _, e := range slices.Backward(t.past) {
		if e.Kind == transcript.Election && e.Step == smr.Elected {
			return e.Node, "which was elected last"
		}
	}
	return last, "as no replica is known to be behind the others"
}

// messageType identifies the messages of a replica that are printed as one line.
type messageType struct {
	kind       transcript.Kind
	node, peer smr.NodeID
	name       string
	reason     string
}

func typeOf(e *transcript.Event) messageType {
	name := e.Label
	if name == "" {
		name, _, _ = strings.Cut(e.Text, " ")
	}
	if i := strings.IndexAny(name, "0123456789#"); i > 0 {
		name = name[:i]
	}
	return messageType{e.Kind, e.Node, e.Peer, name, e.Reason}
}

// printMessages prints what the stuck replica has sent, received and missed since it last advanced.
// Only the last message of each type is printed, so that heartbeats do not displace the others.
func (t *caseTranscript) printMessages(v *invariant.Violation) {
	id, why := t.stuck(v)
	_, advanced := t.position(id)
	since := max(0, min(advanced, v.At-smr.Time(t.run.ElectionMax)))
	counts := make(map[messageType]int)
	var latest []*transcript.Event // the newest first
	for i := len(t.past) - 1; i >= 0 && t.past[i].At >= since; i-- {
		e := &t.past[i]
		exchanged := (e.Kind == transcript.Sent || e.Kind == transcript.Received) && e.Node == id
		dropped := e.Kind == transcript.Dropped && (e.Node == id || e.Peer == id)
		if !exchanged && !dropped {
			continue
		}
		key := typeOf(e)
		if counts[key]++; counts[key] == 1 {
			latest = append(latest, e)
		}
	}
	t.print("")
	t.printer.Paragraph("", fmt.Sprintf("Last messages of %v, %s (the last of each type and peer, with their number since %.3f):", id, why, float64(since)/1e6))
	const indent = "            "
	if len(latest) == 0 {
		t.print(indent + "It has sent and received nothing.")
	}
	if len(latest) > maxMessages {
		t.print(fmt.Sprintf("%s(%d earlier lines are omitted)", indent, len(latest)-maxMessages))
		latest = latest[:maxMessages]
	}
	for _, e := range slices.Backward(latest) {
		head := fmt.Sprintf(" %9.3f %5dx  ", float64(e.At)/1e6, counts[typeOf(e)])
		t.printer.Paragraph(head, t.printer.Sentence(*e))
	}
}
