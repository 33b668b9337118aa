package bench

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
)

// A js/wasm build only simulates. Leaving out the real networks makes it a third smaller.

const hasNetworks = false

var startProgram = simulationOnly

var startExternal, startLibrary, startProcesses, startInProcess = simulationOnly, simulationOnly, simulationOnly, simulationOnly

func simulationOnly(*runner) (cluster.System, error) {
	return nil, errors.New("this build supports only simulation (--network sim)")
}

func isExhausted(error) bool { return false }
