package measure

import "github.com/consbench/consbench/bench/smr"

// MinSteps is the number of steps of a clock that a duration must span to count as measured.
const MinSteps = 10

// Resolves reports whether a clock that advances in steps of the given length can measure a duration.
func Resolves(step, duration smr.Time) bool { return duration >= MinSteps*step }
