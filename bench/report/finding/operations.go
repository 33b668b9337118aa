package finding

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// incompleteOperations finds the operations that are not done, and describes the first.
func incompleteOperations(_ *config.Config, r *result.Run) []Finding {
	first := lists.Find(r.Operations, func(o result.Operation) bool { return o.Status != result.OperationDone })
	if first == nil {
		return nil
	}
	f := Finding{Count: r.OperationsNotDone(), Subject: "the operation", Detail: OperationAt(first) + " " + HowItEnded(first)}
	if first.Status == result.OperationRefused || isRestart(*first) || first.Command != "" {
		f.Detail += ", because " + first.Reason
	}
	if n := len(r.Operations); n > 1 {
		f.Subject = fmt.Sprintf("%d of %d operations", f.Count, n)
	}
	return []Finding{f}
}

// OperationAt names an operation and its start.
func OperationAt(o *result.Operation) string { return o.Name() + " at " + doc.Seconds(o.Start()) }

// HowItEnded is the predicate of a sentence about an operation.
func HowItEnded(o *result.Operation) string {
	if o.At == nil {
		return "did not start"
	}
	took := doc.Duration(*o.Until - *o.At)
	switch o.Status {
	case result.OperationDone:
		return "took " + took
	case result.OperationUnfinished:
		return "was unfinished after " + took
	}
	verb := "failed"
	if o.Status == result.OperationRefused {
		verb = "was refused"
	}
	if *o.Until == *o.At {
		return verb + " immediately"
	}
	return verb + " after " + took
}

// OperationsMetNoCommand reports whether no command was waiting during any operation, so that a pause of 0 shows nothing.
func OperationsMetNoCommand(r *result.Run) bool {
	return !slices.ContainsFunc(r.Operations, func(o result.Operation) bool {
		pause, known := values.OfOperation(r, &o, "operation.pause")
		return !known || pause.Value > 0 || o.During == nil || o.During.Count > 0
	})
}
