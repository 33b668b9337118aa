package bench

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// A js/wasm build only simulates. It has no machine to measure, and leaving out the real networks
// makes it a third smaller.

const hasNetworks = false

var startProgram = simulationOnly

var startExternal, startLibrary, startProcesses, startInProcess = simulationOnly, simulationOnly, simulationOnly, simulationOnly

func simulationOnly(*runner) (cluster.System, error) {
	return nil, errors.New("this build supports only simulation (--network sim)")
}

func isExhausted(error) bool                   { return false }
func machineFloors(string) (f result.Floors)   { return f }
func (r *runner) measureFloors() error         { return nil }
func (r *runner) measureFloorsAgain() []string { return nil }
