//go:build !unix

package measure

import (
	"github.com/consbench/consbench/bench/smr"
)

// ProcessorTime returns 0, because this system does not report CPU time.
func ProcessorTime() smr.Time { return 0 }
