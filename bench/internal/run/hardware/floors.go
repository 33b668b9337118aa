// Package hardware measures what the machine can do without any protocol. A result shows these bounds
// beside its own figures.
package hardware

import (
	"sync"

	"github.com/consbench/consbench/bench/result"
)

// floors caches the hardware lower bounds by directory, so that consecutive short runs do not
// measure the same machine repeatedly.
var floors sync.Map // from a directory to its result.Floors

// KnowFloors sets what [Floors] returns for dir.
func KnowFloors(dir string, f result.Floors) { floors.Store(dir, f) }

// Floors returns the machine's hardware lower bounds, with files in dir. The first call for a directory
// measures them.
func Floors(dir string) result.Floors {
	if f, known := floors.Load(dir); known {
		return f.(result.Floors)
	}
	f := machineFloors(dir)
	KnowFloors(dir, f)
	return f
}
