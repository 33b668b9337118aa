//go:build !unix && !windows

package measure

import (
	"github.com/consbench/consbench/bench/smr"
)

// ProcessorTimeStep is 0, because [ProcessorTime] never advances.
const ProcessorTimeStep smr.Time = 0

// ProcessorTime returns 0, because this system does not report CPU time.
func ProcessorTime() smr.Time { return 0 }
