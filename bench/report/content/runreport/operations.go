package runreport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// operationBlocks returns the figures of the operations of a run, with their notes. The default report summarizes
// many operations in one line.
func operationBlocks(r *result.Run) []doc.Block {
	shown := r.Operations[:min(len(r.Operations), 4*listed)]
	var each doc.Facts
	var notes []doc.Block
	for _, o := range lists.Pointers(shown) {
		name := finding.OperationAt(o)
		if o.At != nil {
			each.Add("Operation", name+": "+strings.Join(operationFigures(r, o), ", "))
		}
		if o.Status == result.OperationDone && o.Reason != "" {
			notes = append(notes, doc.Note(name+": "+o.Reason))
		} else if f := faultDuring(r, o); f != nil {
			notes = append(notes, doc.Note(fmt.Sprintf("%s: its results include the effect of the %s at %s", name, f.Action, doc.Seconds(f.At))))
		}
		if o.Forced {
			notes = append(notes, doc.Note(name+" was forced, so it was not checked for unresponsive replicas"))
		}
	}
	level := verboseUnless(len(each) <= few)
	out := []doc.Block{
		slices.Concat(level.Facts(each), worstOperations(r), notDone(r), preferenceFacts(r),
			doc.Verbose.Facts(append(handovers(r), finalMembers(r)...))),
		level.Of(append(notes, notShown(len(r.Operations)-len(shown)))...),
	}
	note := func(applies func(result.Operation) bool, text string) {
		if slices.ContainsFunc(r.Operations, applies) {
			out = append(out, doc.Note(text))
		}
	}
	note(func(o result.Operation) bool { return o.Unchecked },
		"the operations were not checked for unresponsive replicas, because this system does not report what its leader has seen acknowledged")
	note(func(o result.Operation) bool { return o.LagUnknown && o.IsTransfer() },
		"the nodes did not report positions in the log that could be compared, "+
			"so the preferred node may have been behind when it was asked to take over")
	note(func(o result.Operation) bool { return o.LagUnknown && !o.IsTransfer() },
		"a restarted node did not report a position in the log that could be compared with the others, "+
			"so its operation waited only until it answered, and it may still have been behind")
	return out
}

// operationFigures returns the figures that an operation has, such as "longest pause 2.38ms".
func operationFigures(r *result.Run, o *result.Operation) (figures []string) {
	duration, known := values.OfOperation(r, o, "operation.duration")
	if o.Status != result.OperationDone {
		figures = append(figures, string(o.Status))
	} else if known {
		figures = append(figures, "took "+wording.Time(duration))
	}
	if o.ExitStatus != nil {
		figures = append(figures, fmt.Sprint("exit status ", *o.ExitStatus))
	}
	if o.Groups != nil {
		figures = append(figures, doc.Plural(*o.Groups, "group"))
	}
	if restart := o.Restart; restart != nil && restart.Killed {
		figures = append(figures, "killed after "+doc.Duration(restart.Shutdown))
	} else if restart != nil && restart.Shutdown > 0 {
		figures = append(figures, "shutdown "+doc.Duration(restart.Shutdown))
	}
	if o.Restart != nil && o.For > 0 {
		figures = append(figures, "down "+doc.Duration(o.Restart.Down))
	}
	if catchUp, known := values.OfOperation(r, o, "operation.catch_up"); known {
		text := "catch-up " + wording.Time(catchUp)
		if bytes, known := values.OfOperation(r, o, "operation.catch_up_bytes"); known {
			text += " (" + doc.Bound(formatBytes(bytes.Value), bytes.AtLeast) + ")"
		}
		figures = append(figures, text)
	}
	if pause, known := values.OfOperation(r, o, "operation.pause"); known {
		figures = append(figures, "longest pause "+wording.Time(pause))
	}
	return figures
}

// faultDuring returns the first fault that was injected during an operation, or nil.
func faultDuring(r *result.Run, o *result.Operation) *result.Fault {
	return lists.Find(r.Faults, func(f result.Fault) bool { return wasApplied(f) && o.At != nil && *o.At <= f.At && f.At < *o.Until })
}

// notDone returns a fact for each of the first operations that are not done.
func notDone(r *result.Run) (facts doc.Facts) {
	for i := range r.Operations {
		if o := &r.Operations[i]; o.Status != result.OperationDone && len(facts) < listed {
			facts = append(facts, doc.Bad.Fact("Not done", finding.OperationAt(o)+" "+finding.HowItEnded(o)+": "+o.Reason))
		}
	}
	return facts
}

// handovers lists the elections that operations caused.
func handovers(r *result.Run) doc.Facts {
	var items []string
	for _, e := range r.Elections {
		switch {
		case e.Operation == nil:
		case e.Elected == nil:
			items = append(items, "one elected no leader")
		default:
			items = append(items, fmt.Sprintf("n%d took over at %s", e.Leader, doc.Seconds(*e.Elected)))
		}
	}
	if len(items) == 0 {
		return nil
	}
	return doc.Facts{{Label: "Handovers", Items: append([]string{doc.Count(len(items)) + " planned"}, items[:min(len(items), listed)]...)}}
}

// finalMembers compares the first and the last membership, if the membership changed.
func finalMembers(r *result.Run) doc.Facts {
	changes := lists.FlatMap(r.Operations, func(o result.Operation) []result.MembershipChange { return o.Changes })
	if len(changes) == 0 {
		return nil
	}
	var initial []uint32
	for id := range min(r.Nodes, smr.MaxNodes) {
		initial = append(initial, uint32(id+1))
	}
	names := func(ids []uint32) string {
		words := lists.Map(ids, func(id uint32) string { return fmt.Sprintf("n%d", id) })
		return "{" + strings.Join(words, " ") + "}"
	}
	last := changes[len(changes)-1]
	end := "voters " + names(last.Voters)
	if len(last.Learners) > 0 {
		end += " and learners " + names(last.Learners)
	}
	return doc.Labeled("Members", "voters "+names(initial)+" at the start", end+" at the end")
}

// worstOperations summarizes many operations, and says what is known about the cause of their longest pause.
func worstOperations(r *result.Run) (facts doc.Facts) {
	duration, hasDuration := values.Of(r, "operation.duration")
	pause, hasPause := values.Of(r, "operation.pause")
	var figures []string
	if hasDuration && len(r.Operations) > few && r.OperationsNotDone() == 0 {
		figures = append(figures, fmt.Sprintf("the longest of %d took %s", len(r.Operations), wording.Time(duration)))
	}
	cause := ""
	if applied(r) == 0 { // Otherwise a fault may have caused the longest outage.
		cause = finding.CauseOfOutage(r, 0, r.Measured)
	}
	if hasPause && (len(r.Operations) > few || cause != "") {
		figures = append(figures, "the longest pause for clients was "+wording.Time(pause)+inOneGroup(r)+cause)
	}
	if hasPause && finding.OperationsMetNoCommand(r) {
		figures = append(figures, "no command was waiting at that time, so the effect on clients was not tested")
	}
	return doc.Labeled("Operation", strings.Join(figures, "; "))
}
