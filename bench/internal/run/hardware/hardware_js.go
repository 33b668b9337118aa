package hardware

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// A js/wasm build only simulates, and has no machine to measure.

func machineFloors(string) result.Floors { return result.Floors{} }

// Measure does nothing, because no bound applies to a simulation.
func (*Bounds) Measure(*config.Config, string) error { return nil }
