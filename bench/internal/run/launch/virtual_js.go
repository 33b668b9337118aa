package launch

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

// A js/wasm build only simulates. Leaving out the real networks makes it a third smaller.

// HasNetworks reports whether this build can reach other processes.
const HasNetworks = false

// These backends fail in this build.
var (
	Program   Func = simulationOnly
	External  Func = simulationOnly
	Library   Func = simulationOnly
	Processes Func = simulationOnly
	InProcess Func = simulationOnly
)

func simulationOnly(*Setup) (cluster.System, error) {
	return nil, errors.New("this build supports only simulation (--network sim)")
}

// CountWitnesses returns 0, because this build starts no servers.
func CountWitnesses(*smr.Protocol) int { return 0 }

func isExhausted(error) bool { return false }
