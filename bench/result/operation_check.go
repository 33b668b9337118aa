package result

import (
	"fmt"
	"slices"
)

// validateOperations checks the operations of a run, and the references of its elections to them.
func (r *Run) validateOperations(path string) error {
	for i := range r.Operations {
		if err := r.Operations[i].validate(fmt.Sprintf("%s.operations[%d]", path, i)); err != nil {
			return err
		}
	}
	for i, e := range r.Elections {
		if e.Operation != nil && (*e.Operation < 0 || *e.Operation >= len(r.Operations)) {
			return wrong(fmt.Sprintf("%s.elections[%d].operation", path, i), "%d is not the index of an operation", *e.Operation)
		}
	}
	return nil
}

func (o *Operation) validate(path string) error {
	started := o.Status != OperationNotStarted
	switch {
	case !slices.Contains([]OperationStatus{OperationDone, OperationFailed, OperationRefused, OperationUnfinished, OperationNotStarted}, o.Status):
		return wrong(path+".status", "%q is not done, failed, refused, unfinished or not started", o.Status)
	case (o.At != nil) != started || (o.Until != nil) != started:
		return wrong(path, "at_ns and until_ns must be null if the operation was not started, and set otherwise")
	case started && *o.Until < *o.At:
		return wrong(path+".until_ns", "%d is before at_ns", *o.Until)
	}
	unsigned := unsignedFields{{"intended_ns", float64(o.Intended)}, {"for_ns", float64(o.For)}}
	unsigned.add("at_ns", o.At)
	unsigned.add("pause_ns", o.Pause)
	if o.CatchUp != nil {
		unsigned.add("catch_up.time_ns", &o.CatchUp.Time)
	}
	for i, w := range []*Window{o.Before, o.During} {
		if name := [...]string{"before", "during"}[i]; w != nil {
			unsigned.add(name+".p99_ns", w.P99)
			unsigned.add(name+".max_ns", w.Max)
		}
	}
	return unsigned.validate(path)
}
