package bench

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// partialError is the error of a run that a node has ended, together with the figures up to that moment.
type partialError struct {
	error
	run *result.Run
}

func (e *partialError) Unwrap() error { return e.error }

// keepsFigures reports whether [Options.KeepPartial] applies to a run that has failed with err.
func (r *runner) keepsFigures(err error, p period) bool {
	_, isOfNode := errors.AsType[cluster.NodeFailure](err)
	hasMeasured := p.wall > 0 && p.to > p.from // The first is set when the period has ended.
	return r.options.KeepPartial && isOfNode && hasMeasured
}

// withFigures returns err as a [partialError] if [Options.KeepPartial] applies to it. The run gets no verdict, because
// its drain and its final proof are missing.
func (r *runner) withFigures(err error, p period, end ending, last stopped) error {
	if !r.keepsFigures(err, p) {
		return err
	}
	if effects := last.outcome.Faults; effects != nil {
		r.faults.Retract(effects.Ineffective)
	}
	recorded := r.recorded(p, end, last)
	recorded.Interrupted, recorded.NodeFailed = true, true
	return &partialError{err, recorded.Result(result.Verdict{})}
}
